//! Tests of the archive commands through a real `sshd`. No node runs.

use std::fs;
use std::net::TcpListener;
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use backup_archive::DestinationErrorKind;
use backup_archive::destination::{Credential, connect};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, User, getuid};

use super::archive_fixture::{ArchiveFixture, TOOL};

/// Starts an `sshd` for each connection to a loopback port. The key `writer` is append-only, and `admin` is not. Returns the
/// port, and the count of connections.
fn sshd(fixture: &ArchiveFixture) -> (u16, Arc<AtomicUsize>) {
    let [host, writer, admin] = ["host", "writer", "admin"].map(|name| {
        let mut keygen = Command::new("ssh-keygen");
        keygen
            .args(["-q", "-t", "ed25519", "-N", "", "-f"])
            .arg(fixture.file(name));
        assert!(keygen.status().expect("openssh-client is installed").success());
        fs::read_to_string(fixture.file(&format!("{name}.pub"))).unwrap()
    });
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (port, dir) = (listener.local_addr().unwrap().port(), fixture.dir.path().display());
    let (root, programs) = (fixture.root.display(), Path::new(TOOL).parent().unwrap().display());
    let keys = format!("restrict,command=\"holdfast backup serve --append-only '{root}'\" {writer}restrict {admin}");
    let config = format!(
        "HostKey {dir}/host\nAuthorizedKeysFile {dir}/keys\nStrictModes no\nPasswordAuthentication no\nKbdInteractiveAuthentication no\n\
         KexAlgorithms curve25519-sha256\nSetEnv PATH={programs}:/usr/bin:/bin\n"
    );
    for (name, text) in [
        ("keys", keys),
        ("sshd_config", config),
        ("known", format!("other.example {admin}[127.0.0.1]:{port} {host}")),
        ("wrong", format!("[127.0.0.1]:{port} {admin}")),
    ] {
        fs::write(fixture.file(name), text).unwrap();
    }
    // Only an sshd that runs as root needs this directory, and only root can create it.
    let _ = fs::create_dir("/run/sshd");
    let (count, config) = (Arc::new(AtomicUsize::new(0)), fixture.file("sshd_config"));
    let thread_count = count.clone();
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            thread_count.fetch_add(1, Ordering::SeqCst);
            let (stream, mut sshd) = (OwnedFd::from(stream.unwrap()), Command::new("/usr/sbin/sshd"));
            sshd.arg("-if").arg(&config).stderr(Stdio::null());
            let sshd = sshd.stdin(stream.try_clone().unwrap()).stdout(stream);
            let mut sshd = sshd.spawn().expect("openssh-server is installed");
            std::thread::spawn(move || sshd.wait());
        }
    });
    (port, count)
}

/// Finds the `ssh` process that this process has started for a port. Returns its pid and its key file.
fn find_ssh_child(port: u16) -> (Pid, PathBuf) {
    let found = fs::read_dir("/proc").unwrap().find_map(|entry| {
        let dir = entry.ok()?.path();
        let status = fs::read_to_string(dir.join("status")).ok()?;
        status
            .contains(&format!("\nPPid:\t{}\n", std::process::id()))
            .then_some(())?;
        let line = fs::read_to_string(dir.join("cmdline")).ok()?;
        line.contains(&format!("\0Port={port}\0")).then_some(())?;
        let key = line.split_once("IdentityFile=\"")?.1.split_once('"')?.0;
        Some((Pid::from_raw(dir.file_name()?.to_str()?.parse().ok()?), key.into()))
    });
    found.unwrap()
}

#[tokio::test]
async fn ssh_node_key_is_append_only_and_killed_connection_reconnects() {
    let fixture = ArchiveFixture::new().await;
    let ((port, connections), user) = (sshd(&fixture), User::from_uid(getuid()).unwrap().unwrap().name);
    let address = format!("ssh://{user}@127.0.0.1:{port}{}", fixture.root.display());
    let text = |name| fs::read_to_string(fixture.file(name)).ok();
    let credential = Credential {
        ssh_key: text("writer"),
        ssh_known_hosts: text("known"),
        ..Credential::default()
    };
    let backend = connect(&address.parse().unwrap(), &credential).unwrap();
    backend.create("new", "bytes".into()).await.unwrap();
    assert_eq!(
        backend.delete("new").await.unwrap_err().kind,
        DestinationErrorKind::Denied
    );
    let (ssh, key_file) = find_ssh_child(port);
    assert!(!key_file.exists(), "the key is on disk only during the log-in");
    kill(ssh, Signal::SIGKILL).unwrap();
    assert_eq!(backend.read("new", None).await.unwrap(), "bytes");
    assert_eq!(connections.load(Ordering::SeqCst), 2);

    fs::write(
        fixture.file("saved"),
        format!("\u{feff}{}", text("admin").unwrap().trim().replace('\n', "\r\n")),
    )
    .unwrap();
    for (key, hosts, status, part) in [
        ("writer", "known", 1, "this key may only add files"),
        ("admin", "wrong", 1, "Host key verification failed"),
        ("admin", "recovery", 1, "is not known"),
        ("admin.pub", "known", 1, "not an OpenSSH private key"),
        ("saved", "known", 0, "backups of groups: 3,"),
    ] {
        let output = fixture.run_at(
            "prune",
            &address,
            &format!("--keep-days 1 --ssh-key {key} --known-hosts {hosts}"),
        );
        assert!(
            output.0 == status && (output.1.contains(part) || output.2.contains(part)),
            "{output:?}"
        );
    }
}
