//! Runs Dovecot with the full-text index fts-xapian. The settings are those of its README, except that it indexes only on request.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::Context;

use super::{Server, run_checked};
use crate::disk;

const SETTINGS: &str = "\
mail_plugins = fts fts_xapian
plugin {
  fts = xapian
  fts_xapian = partial=3 full=20
  fts_enforced = yes
}
default_vsz_limit = 0
";

pub(crate) fn start(dir: &Path) -> anyhow::Result<Server> {
    let mut server = Server::dovecot(dir)?;
    let file = dir.join("dovecot.conf");
    let settings = fs::read_to_string(&file).with_context(|| format!("read {}", file.display()))?;
    fs::write(&file, settings + SETTINGS).with_context(|| format!("write {}", file.display()))?;
    server.name = "fts-xapian".to_owned();
    server.description += ", fts-xapian with partial=3 full=20";
    server.restart(false)?;
    // Dovecot starts without the plugin, and fails only when it opens a mailbox.
    index_inbox(&server, 1).context("use fts-xapian: install dovecot-fts-xapian, or leave out --xapian")?;
    Ok(server)
}

/// Indexes the INBOX of an account. Returns when that is done.
pub(crate) fn index_inbox(server: &Server, account: usize) -> anyhow::Result<()> {
    let mut command = Command::new("doveadm");
    command.arg("-c").arg(server.dir.join("dovecot.conf"));
    command.args(["index", "-u", &format!("user{account}@demo.test"), "INBOX"]);
    run_checked(command.stdin(Stdio::null())).map(drop)
}

/// Returns the size of an account's index.
pub(crate) fn index_bytes(server: &Server, account: usize) -> anyhow::Result<u64> {
    disk::octets_below(&server.dir.join(format!("mail/user{account}/xapian-indexes")))
}
