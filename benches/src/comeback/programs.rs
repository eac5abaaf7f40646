//! The clients that resynchronize. Each stores its INBOX state in a directory, so that every round can start from a copy of that
//! directory.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;

use anyhow::{Context, ensure};
use clap::ValueEnum;
use tokio::process::Command;

use super::changes::{Changes, Counts};
use super::{ACCOUNT, log_in};
use crate::imap::Response;

/// Files in a client's directory: its saved state, and the result of its last visit.
const STATE_FILE: &str = "memory";
const RESULT_FILE: &str = "found";

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Program {
    /// One SELECT with QRESYNC, then the envelopes of the new messages
    Qresync,
    /// mbsync, which keeps whole messages in a Maildir
    Mbsync,
    /// The IMAP library of Evolution, which keeps headers
    Evolution,
}

impl Program {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Qresync => "QRESYNC",
            Self::Mbsync => "mbsync",
            Self::Evolution => "Evolution",
        }
    }

    /// Brings the copy in `dir` up to date. The directory is empty at the first visit.
    pub(super) async fn sync_mailbox(self, server: SocketAddr, dir: &Path) -> anyhow::Result<()> {
        let visited = match self {
            Self::Qresync => qresync(server, dir).await,
            Self::Mbsync => mbsync(server, dir).await,
            Self::Evolution => evolution(server, dir).await,
        };
        visited.with_context(|| format!("run {}", self.name()))
    }

    /// Copies the directory of a client.
    pub(super) async fn copy(self, from: &Path, to: &Path) -> anyhow::Result<()> {
        // mbsync renames messages and replaces its state file, so hard links are sufficient.
        let cp_flags = if self == Self::Mbsync { "-al" } else { "-a" };
        run_checked(Command::new("cp").arg(cp_flags).arg(from).arg(to))
            .await
            .map(drop)
    }

    /// Fails unless the client received all changes at its last visit.
    pub(super) fn check(self, dir: &Path, changes: Changes) -> anyhow::Result<()> {
        let Counts { messages, unseen } = changes.expected_counts();
        let (description, expected) = match self {
            Self::Qresync => (
                "changed and vanished messages",
                format!("{} {}", changes.read() + changes.new_messages(), changes.expunged()),
            ),
            Self::Mbsync | Self::Evolution => ("messages and unseen ones", format!("{messages} {unseen}")),
        };
        let actual = match self {
            Self::Mbsync => count_maildir(&dir.join("INBOX"))?,
            Self::Qresync | Self::Evolution => fs::read_to_string(dir.join(RESULT_FILE))?,
        };
        let actual = actual.trim();
        ensure!(
            actual == expected,
            "{} knows of {actual} {description}, not {expected}",
            self.name()
        );
        Ok(())
    }
}

async fn qresync(server: SocketAddr, dir: &Path) -> anyhow::Result<()> {
    let mut client = log_in(server).await?;
    client.run("ENABLE QRESYNC").await?;
    let saved_state = fs::read_to_string(dir.join(STATE_FILE)).unwrap_or_default();
    let selected = if let Some((next, state)) = saved_state.split_once(' ') {
        let selected = client.run(&format!("SELECT INBOX (QRESYNC ({state}))")).await?;
        client.run(&format!("UID FETCH {next}:* (ENVELOPE)")).await?;
        selected
    } else {
        client.run("SELECT INBOX").await?
    };
    let code = |name: &str| {
        let rest = selected.text_after(&format!("OK [{name} "));
        let value = rest.and_then(|rest| Some(rest.split_once(']')?.0));
        value.with_context(|| format!("the SELECT response has no {name}"))
    };
    let saved_state = [code("UIDNEXT")?, code("UIDVALIDITY")?, code("HIGHESTMODSEQ")?];
    fs::write(dir.join(STATE_FILE), saved_state.join(" "))?;
    fs::write(
        dir.join(RESULT_FILE),
        format!("{} {}", selected.fetched, count_vanished(&selected)),
    )?;
    client.log_out().await
}

/// Counts the UIDs in the VANISHED responses. No two expunged UIDs are adjacent, so the UID sets contain no ranges.
fn count_vanished(answer: &Response) -> usize {
    let lines = answer.lines.iter();
    let sets = lines.filter_map(|line| line.strip_prefix("* VANISHED (EARLIER) "));
    sets.flat_map(|set| set.split(',')).count()
}

/// Runs without compression, which Dovecot does not offer by default.
async fn mbsync(server: SocketAddr, dir: &Path) -> anyhow::Result<()> {
    let (host, port, inbox) = (server.ip(), server.port(), dir.join("INBOX"));
    let text = format!(
        "FSync no\n\n\
         IMAPStore far\nHost {host}\nPort {port}\nUser user{ACCOUNT}@demo.test\nPass demo\nSSLType None\nAuthMechs LOGIN\n\
         DisableExtensions COMPRESS=DEFLATE\nTimeout 600\n\n\
         MaildirStore near\nInbox {}\n\n\
         Channel inbox\nFar :far:\nNear :near:\nCreate Near\nSync Pull\nExpunge Near\nSyncState *\n",
        inbox.display()
    );
    let file = dir.with_extension("mbsyncrc");
    fs::write(&file, text)?;
    let mut command = Command::new("mbsync");
    run_checked(command.arg("--config").arg(file).arg("inbox"))
        .await
        .map(drop)
}

/// Returns the total and unseen message counts.
fn count_maildir(maildir: &Path) -> anyhow::Result<String> {
    let (mut messages, mut unseen) = (0, 0);
    for entry in fs::read_dir(maildir.join("cur"))?.chain(fs::read_dir(maildir.join("new"))?) {
        messages += 1;
        unseen += usize::from(!entry?.file_name().as_encoded_bytes().ends_with(b":2,S"));
    }
    Ok(format!("{messages} {unseen}"))
}

async fn evolution(server: SocketAddr, dir: &Path) -> anyhow::Result<()> {
    // Only the system's Python has the system's libraries.
    let mut command = Command::new("/usr/bin/python3");
    command.args(["-c", include_str!("evolution.py")]).arg(dir);
    command.args([&server.port().to_string(), &format!("user{ACCOUNT}@demo.test"), "demo"]);
    Ok(fs::write(dir.join(RESULT_FILE), run_checked(&mut command).await?)?)
}

/// Runs a command and returns its standard output. Fails on a non-zero exit status.
async fn run_checked(command: &mut Command) -> anyhow::Result<Vec<u8>> {
    let output = command.stdin(Stdio::null()).kill_on_drop(true).output().await?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{}: {stderr}", output.status);
    Ok(output.stdout)
}
