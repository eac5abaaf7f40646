//! Runs shell scripts on this machine, or as root over SSH.
//!
//! Invariant: root runs one script at a time on a machine. A script outlives an interrupted command, so that Ctrl-C does not stop
//! `mkfs` or `--init-shelves` halfway. The next run waits for it.

use std::io::Write;
use std::net::{IpAddr, ToSocketAddrs};
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};

use anyhow::{Context, bail};
use nix::ifaddrs::getifaddrs;
use nix::unistd::Uid;

use crate::limits::{SCRIPT_ERROR_LINES, SSH_TIMEOUT};
use crate::shell;

/// Locked while a script runs.
const SCRIPT_LOCK_FILE: &str = "/run/holdfast-script.lock";
/// The exit status with which `ssh` reports its own errors.
const SSH_FAILED: i32 = 255;

pub(crate) enum Machine {
    Local,
    Remote(String),
}

impl Machine {
    /// Returns the machine with this name or address. Blocks.
    pub(crate) fn at(host: &str) -> anyhow::Result<Self> {
        let interfaces = getifaddrs().context("list the network interfaces")?;
        let own_addresses = Vec::from_iter(interfaces.filter_map(|interface| {
            let address = interface.address?;
            let v4 = address.as_sockaddr_in().map(|address| IpAddr::from(address.ip()));
            v4.or(address.as_sockaddr_in6().map(|address| address.ip().into()))
        }));
        let mut addresses = (host, 0).to_socket_addrs().with_context(|| format!("resolve {host}"))?;
        let is_local = addresses.any(|address| address.ip().is_loopback() || own_addresses.contains(&address.ip()));
        Ok(if is_local {
            Self::Local
        } else {
            Self::Remote(host.to_owned())
        })
    }

    /// Runs a script that stops at its first error, and returns its standard output.
    pub(crate) fn run(&self, script: &str, arguments: &[&str]) -> anyhow::Result<String> {
        self.run_with_input(script, arguments, Stdio::null())
    }

    /// Like [`Self::run`], with `input` as the script's standard input.
    pub(crate) fn run_with_input(&self, script: &str, arguments: &[&str], input: Stdio) -> anyhow::Result<String> {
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
    pub(crate) fn write_file(&self, path: &str, text: &str, owner: &str, mode: &str) -> anyhow::Result<()> {
        let (reader, mut writer) = std::io::pipe()?;
        let arguments = [path, owner, mode, &text.len().to_string()];
        std::thread::scope(|scope| {
            // If the write fails, so does the script, which checks the length.
            scope.spawn(move || writer.write_all(text.as_bytes()));
            self.run_with_input(include_str!("machine/write-file.sh"), &arguments, reader.into())
        })
        .with_context(|| format!("write {path}"))?;
        Ok(())
    }

    fn command(&self, script: &str, arguments: &[&str]) -> Command {
        // With --close, a daemon that the script starts does not inherit the lock.
        let shell_arguments = ["-euc", script, "holdfast"];
        let shell_arguments = shell_arguments.iter().chain(arguments);
        let flock_arguments = ["--close", SCRIPT_LOCK_FILE, "sh"]
            .iter()
            .chain(shell_arguments.clone());
        match self {
            // Only root can create the lock file.
            Self::Local if !Uid::effective().is_root() => {
                let mut shell = Command::new("sh");
                shell.args(shell_arguments);
                shell
            }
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
