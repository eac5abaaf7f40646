//! A network in which a cluster is alone, so that its nodes can be cut off from each other.
//!
//! Invariant: nothing outside of it is reached or changed. It is gone with the last process that is in it.

use std::process::{Command, Stdio};

use nix::sched::{CloneFlags, unshare};

/// What its rules are in: one table, which is in this network alone.
const TABLE: &str = "inet cuts";

/// The network that the calling thread is in, with all threads and processes that it starts from now on: a loopback device,
/// and nothing else.
pub struct OwnNetwork(());

impl OwnNetwork {
    /// Leaves the network that the calling thread was in, for ever.
    ///
    /// # Panics
    /// When the system does not let us: it takes root.
    #[must_use]
    pub fn enter() -> Self {
        unshare(CloneFlags::CLONE_NEWNET).expect("a network of its own takes root");
        run("ip", &["link", "set", "lo", "up"]);
        run(
            "nft",
            &[&format!(
                "add table {TABLE}; add chain {TABLE} input {{ type filter hook input priority 0; }}"
            )],
        );
        Self(())
    }

    /// From now on names are looked up by these texts, in place of the machine's `/etc/hosts` and `/etc/resolv.conf`. The calling
    /// thread gets mounts of its own for that.
    ///
    /// # Panics
    /// When the system does not let us.
    pub fn resolve_by(&self, hosts: &str, resolvers: &str) {
        unshare(CloneFlags::CLONE_NEWNS).expect("mounts of its own take root");
        run("mount", &["--make-rprivate", "/"]);
        for (path, text) in [("/etc/hosts", hosts), ("/etc/resolv.conf", resolvers)] {
            // The mount keeps the file after its name is gone.
            let file = tempfile::NamedTempFile::new().expect("a file");
            std::fs::write(&file, text).expect("it can be written");
            run("mount", &["--bind", &file.path().display().to_string(), path]);
        }
    }

    /// Nothing passes any more over UDP from one port to another.
    ///
    /// # Panics
    /// When there is no rule to be had.
    pub fn cut(&self, from: u16, to: u16) {
        let rule = format!("add rule {TABLE} input udp sport {from} udp dport {to} drop");
        run("nft", &[&rule]);
    }

    /// A firewall refuses connections to a TCP port, whatever listens there.
    ///
    /// # Panics
    /// When there is no rule to be had.
    pub fn refuse(&self, port: u16) {
        run(
            "nft",
            &[&format!(
                "add rule {TABLE} input tcp dport {port} reject with tcp reset"
            )],
        );
    }

    /// Everything passes again.
    ///
    /// # Panics
    /// When the rules stay.
    pub fn mend(&self) {
        run("nft", &[&format!("flush chain {TABLE} input")]);
    }
}

fn run(program: &str, arguments: &[&str]) {
    let mut command = Command::new(program);
    // Programs of administrators are not where everybody looks for programs.
    let path = std::env::var("PATH").unwrap_or_default();
    command
        .args(arguments)
        .env("PATH", format!("{path}:/usr/sbin:/sbin"))
        .stdin(Stdio::null());
    let output = command.output().unwrap_or_else(|error| panic!("{program}: {error}"));
    assert!(
        output.status.success(),
        "{command:?}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
}
