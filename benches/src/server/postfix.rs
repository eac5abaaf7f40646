//! Runs the distribution's Postfix with a private configuration and queue below the run's directory. It relays for loopback and
//! syncs each message. The packaged configuration is neither used nor modified.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Context;

use super::process::{Process, run_checked, wait_listening};
use super::{Launcher, Server, loopback};
use crate::limits::{CONNECTIONS, POSTFIX_CONNECT_TIMEOUT, POSTFIX_SENDERS};

const PORT: u16 = 2525;

/// The services of `master.cf` that a relay needs, except those that receive and send mail.
const SERVICES: &str = "\
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
flush unix n - n 1000? 0 flush
proxymap unix - - n - - proxymap
error unix - - n - - error
retry unix - - n - - error
anvil unix - - n - 1 anvil
scache unix - - n - 1 scache
postlog unix-dgram n - n - 1 postlogd
";

/// `name` is the host name. The caller has its own network namespace, where the port is free.
pub(super) fn start(dir: &Path, name: &str) -> anyhow::Result<Server> {
    let default = |key| {
        let output = run_checked(Command::new("/usr/sbin/postconf").args(["-dh", key])).context("install postfix")?;
        anyhow::Ok(String::from_utf8_lossy(&output).trim().to_owned())
    };
    let (dir_name, seconds, clients) = (dir.display(), POSTFIX_CONNECT_TIMEOUT.as_secs(), CONNECTIONS[2]);
    let main = format!(
        "compatibility_level = 3.6\nqueue_directory = {dir_name}/queue\ndata_directory = {dir_name}/data\nmaillog_file = {dir_name}/log\n\
         maillog_file_prefixes = {dir_name}\nmyhostname = {name}\nmydestination =\nalias_maps =\nmynetworks = 127.0.0.0/8\n\
         inet_interfaces = loopback-only\ninet_protocols = ipv4\nsmtpd_peername_lookup = no\nin_flow_delay = 0\n\
         smtp_connect_timeout = {seconds}s\n"
    );
    let master = format!(
        "{} inet n - n - {clients} smtpd\nsmtp unix - - n - {POSTFIX_SENDERS} smtp\n{SERVICES}",
        loopback(PORT)
    );
    fs::create_dir_all(dir.join("queue")).with_context(|| format!("make {dir_name}"))?;
    fs::write(dir.join("main.cf"), main)?;
    fs::write(dir.join("master.cf"), master)?;
    // This creates the queue directories.
    run_checked(Command::new("/usr/sbin/postfix").arg("-c").arg(dir).arg("check"))?;
    let launcher = Master {
        program: Path::new(&default("daemon_directory")?).join("master"),
        dir: dir.to_owned(),
        address: loopback(PORT),
    };
    let mut processes = launcher.launch()?;
    launcher.wait_ready(&mut processes).context("start Postfix")?;
    Ok(Server {
        name: format!("Postfix {}", default("mail_version")?),
        description: "Postfix, one copy".to_owned(),
        is_second_build: false,
        smtp: vec![launcher.address],
        lmtp: Vec::new(),
        imap: Vec::new(),
        imaps: Vec::new(),
        pop3: Vec::new(),
        http: Vec::new(),
        trust_anchor: PathBuf::new(),
        dir: dir.to_owned(),
        roots: processes.iter().map(|process| process.child.id()).collect(),
        processes,
        launcher: Box::new(launcher),
    })
}

/// The process that starts all others.
struct Master {
    program: PathBuf,
    dir: PathBuf,
    address: SocketAddr,
}

impl Launcher for Master {
    fn launch(&self) -> anyhow::Result<Vec<Process>> {
        let mut command = Command::new(&self.program);
        command.arg("-c").arg(&self.dir).stdin(Stdio::null());
        Ok(vec![Process::start(command)?])
    }

    fn wait_ready(&self, processes: &mut [Process]) -> anyhow::Result<()> {
        let master = processes.first_mut().context("Postfix is not running")?;
        wait_listening(master, self.address, &self.dir.join("log"))
    }
}
