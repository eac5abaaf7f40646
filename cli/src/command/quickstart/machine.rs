//! Runs shell scripts as root, on this machine or over SSH.
//!
//! Invariant: a machine runs one script at a time. A script outlives an interrupted `quickstart`, so that Ctrl-C does not stop
//! `mkfs` or `--init-shelves` halfway. The next run waits for it.

use std::io::Write;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};

use anyhow::{Context, bail};
use mail_model::Domain;

use crate::limits::{SCRIPT_ERROR_LINES, SSH_TIMEOUT};
use crate::shell;

/// Locked while a script runs.
const SCRIPT_LOCK_FILE: &str = "/run/holdfast-quickstart-script.lock";
/// The exit status with which `ssh` reports its own errors.
const SSH_FAILED: i32 = 255;

pub(super) enum Machine {
    Local,
    Remote(Domain),
}

impl Machine {
    /// Runs a script that stops at its first error, and returns its standard output.
    pub(super) fn run(&self, script: &str, arguments: &[&str]) -> anyhow::Result<String> {
        self.run_with_input(script, arguments, Stdio::null())
    }

    /// Like [`Self::run`], with `input` as the script's standard input.
    pub(super) fn run_with_input(&self, script: &str, arguments: &[&str], input: Stdio) -> anyhow::Result<String> {
        let mut command = self.command(script, arguments);
        let program = command.get_program().display().to_string();
        let output = command.stdin(input).process_group(0).output();
        let output = output.with_context(|| format!("run {program}"))?;
        if output.status.success() {
            return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
        }
        let stderr = String::from_utf8_lossy(&output.stderr);
        let lines = Vec::from_iter(stderr.lines());
        let cause = lines[lines.len().saturating_sub(SCRIPT_ERROR_LINES)..].join("\n    ");
        match self {
            Self::Remote(host) if output.status.code() == Some(SSH_FAILED) => {
                bail!("{cause}\n    this must work without a prompt: ssh root@{host} true")
            }
            _ if cause.is_empty() => bail!("a script failed with {}", output.status),
            _ => bail!(cause),
        }
    }

    /// Atomically replaces a file. `owner` is `USER:GROUP`, and `mode` is octal.
    pub(super) fn write_file(&self, path: &str, text: &str, owner: &str, mode: &str) -> anyhow::Result<()> {
        let (reader, mut writer) = std::io::pipe()?;
        let arguments = [path, owner, mode, &text.len().to_string()];
        std::thread::scope(|scope| {
            // If the write fails, so does the script, which checks the length.
            scope.spawn(move || writer.write_all(text.as_bytes()));
            self.run_with_input(include_str!("scripts/write-file.sh"), &arguments, reader.into())
        })
        .with_context(|| format!("write {path}"))?;
        Ok(())
    }

    fn command(&self, script: &str, arguments: &[&str]) -> Command {
        // With --close, a daemon that the script starts does not inherit the lock.
        let flock_arguments = ["--close", SCRIPT_LOCK_FILE, "sh", "-euc", script, "quickstart"];
        let flock_arguments = flock_arguments.iter().chain(arguments);
        match self {
            Self::Local => {
                let mut flock = Command::new("flock");
                flock.args(flock_arguments);
                flock
            }
            Self::Remote(host) => {
                let timeout_s = SSH_TIMEOUT.as_secs();
                let mut ssh = Command::new("ssh");
                ssh.args(["-T", "-oBatchMode=yes", "-oServerAliveCountMax=1"])
                    .arg(format!("-oConnectTimeout={timeout_s}"))
                    .arg(format!("-oServerAliveInterval={timeout_s}"))
                    .arg(format!("root@{host}"))
                    .arg("flock")
                    .args(flock_arguments.map(shell::quote));
                ssh
            }
        }
    }
}
