//! Runs the system's `ssh`.
//!
//! Invariants
//! - `ssh` never prompts, and rejects a host whose key is unknown.
//! - With a key in the credential, `ssh` reads no user or system configuration. So `ssh` behaves the same for the tool and for a
//!   node.
//! - The key is on disk only during login, in a directory that no other user can enter.

use std::fs::{OpenOptions, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;
use std::process::Stdio;

use futures::FutureExt;
use tokio::io::AsyncReadExt;
use tokio::process::{Child, Command};

use super::Link;
use crate::destination::{Credential, SshAddress};
use crate::limits::{DESTINATION_CONNECT_TIMEOUT, SSH_STDERR_BYTES_MAX};

const COMMON_OPTIONS: [&str; 9] = [
    "BatchMode=yes",
    "StrictHostKeyChecking=yes",
    "ClearAllForwardings=yes",
    "ControlMaster=no",
    "RemoteCommand=none",
    "PermitLocalCommand=no",
    "LogLevel=ERROR",
    // Keepalives hold a connection open through a NAT, and detect a dead one within a minute.
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
];
const KEY_OPTIONS: [&str; 3] = [
    "IdentitiesOnly=yes",
    "IdentityAgent=none",
    "PreferredAuthentications=publickey",
];
const KNOWN_HOSTS_OPTIONS: [&str; 4] = [
    "GlobalKnownHostsFile=/dev/null",
    "UpdateHostKeys=no",
    "CheckHostIP=no",
    "ControlPath=none",
];

/// Starts `holdfast backup serve` at an address.
pub(super) fn start(address: &SshAddress, credential: &Credential) -> io::Result<Link> {
    let with_context = |context: &'static str| move |error| io::Error::other(format!("{context}: {error}"));
    let mut login_dir = tempfile::Builder::new();
    let login_dir = login_dir
        .prefix("holdfast-ssh")
        .permissions(Permissions::from_mode(0o700));
    let login_dir = login_dir
        .tempdir()
        .map_err(with_context("make a temporary directory for ssh"))?;
    let mut command = command(address, credential, login_dir.path()).map_err(with_context("write the keys for ssh"))?;
    command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let child = command.kill_on_drop(true).spawn();
    let mut child = child.map_err(with_context("run ssh (package openssh-client)"))?;
    let (stdout, stdin) = (child.stdout.take().zip(child.stdin.take())).ok_or(io::ErrorKind::BrokenPipe)?;
    Ok(Link {
        from: Box::new(stdout),
        to: Box::new(stdin),
        login: Some(login_dir),
        stderr_tail: stderr_tail(child).boxed(),
    })
}

fn command(address: &SshAddress, credential: &Credential, login_dir: &Path) -> io::Result<Command> {
    let mut command = Command::new("ssh");
    let mut options = Vec::from(COMMON_OPTIONS.map(String::from));
    options.push(format!("ConnectTimeout={}", DESTINATION_CONNECT_TIMEOUT.as_secs()));
    if let Some(key) = &credential.ssh_key {
        command.args(["-F", "/dev/null"]);
        options.extend(KEY_OPTIONS.map(String::from));
        options.push(file_option("IdentityFile", login_dir, key)?);
    }
    if let Some(lines) = &credential.ssh_known_hosts {
        options.extend(KNOWN_HOSTS_OPTIONS.map(String::from));
        options.push(file_option("UserKnownHostsFile", login_dir, lines)?);
    }
    options.extend(address.user.iter().map(|user| format!("User={user}")));
    options.extend(address.port.map(|port| format!("Port={port}")));
    command.args(options.iter().flat_map(|option| ["-o", option.as_str()]));
    // No terminal, agent forwarding or X11 forwarding. The address contains no quote that could end this quoting.
    let remote = format!("holdfast backup serve -- '{}'", address.dir);
    command.args(["-T", "-a", "-x", "--", &address.host, &remote]);
    Ok(command)
}

/// Writes `text` to a file that only its owner can read, and returns the `ssh` option that names the file.
fn file_option(option: &str, dir: &Path, text: &str) -> io::Result<String> {
    let path = dir.join(option);
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(&path)?;
    writeln!(file, "{}", text.trim_end())?;
    // `ssh` splits such a value at spaces, and expands `%`.
    Ok(format!("{option}=\"{}\"", path.to_string_lossy().replace('%', "%%")))
}

/// Returns the tail of the standard error of `ssh` and the remote command.
async fn stderr_tail(mut child: Child) -> String {
    let (mut tail, mut buffer) = (Vec::new(), vec![0; SSH_STDERR_BYTES_MAX]);
    while let Some(stderr) = &mut child.stderr
        && let Ok(len @ 1..) = stderr.read(&mut buffer).await
    {
        tail.extend_from_slice(&buffer[..len]);
        tail.drain(..tail.len().saturating_sub(SSH_STDERR_BYTES_MAX));
    }
    match child.wait().await {
        Ok(status) if tail.is_empty() && !status.success() => format!("ssh has ended with {status}"),
        _ => String::from_utf8_lossy(&tail).into_owned(),
    }
}
