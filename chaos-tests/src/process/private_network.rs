//! A private network namespace for one cluster, so that its nodes can be partitioned.
//!
//! Invariant: nothing outside the namespace is reached or changed. It disappears with its last process.

use std::process::{Command, Stdio};

use nix::sched::{CloneFlags, unshare};

/// The firewall table for the rules. It exists only in this namespace.
const TABLE: &str = "inet cuts";

/// The network namespace of the calling thread, and of all threads and processes that it starts from now on. It has only a
/// loopback device.
pub struct PrivateNetwork(());

impl PrivateNetwork {
    /// Permanently moves the calling thread into a new network namespace.
    ///
    /// # Panics
    /// When that is not permitted: it requires root.
    #[must_use]
    pub fn enter() -> Self {
        unshare(CloneFlags::CLONE_NEWNET).expect("a private network namespace requires root");
        Self::configure()
    }

    /// Like [`Self::enter`], but lets a test be skipped: returns `None`, and prints why, if this host refuses the namespace and
    /// `HOLDFAST_WITHOUT_NAMESPACES` is set.
    ///
    /// # Panics
    /// When the host refuses the namespace and the variable is not set.
    #[must_use]
    pub fn enter_or_skip() -> Option<Self> {
        const SKIP_ENV: &str = "HOLDFAST_WITHOUT_NAMESPACES";
        let Err(reason) = unshare(CloneFlags::CLONE_NEWNET) else {
            return Some(Self::configure());
        };
        assert!(
            std::env::var_os(SKIP_ENV).is_some(),
            "this host cannot create a network namespace, and {SKIP_ENV} is not set: {reason}"
        );
        eprintln!("skipped because {SKIP_ENV} is set, and this host cannot create a network namespace: {reason}");
        None
    }

    fn configure() -> Self {
        run("ip", &["link", "set", "lo", "up"]);
        run(
            "nft",
            &[&format!(
                "add table {TABLE}; add chain {TABLE} input {{ type filter hook input priority 0; }}"
            )],
        );
        Self(())
    }

    /// Replaces `/etc/hosts` and `/etc/resolv.conf` with these texts. The calling thread gets its own mount namespace for that.
    ///
    /// # Panics
    /// When that is not permitted.
    pub fn set_resolver_files(&self, hosts: &str, resolvers: &str) {
        unshare(CloneFlags::CLONE_NEWNS).expect("a private mount namespace requires root");
        run("mount", &["--make-rprivate", "/"]);
        for (path, text) in [("/etc/hosts", hosts), ("/etc/resolv.conf", resolvers)] {
            // The mount keeps the file alive after it is unlinked.
            let file = tempfile::NamedTempFile::new().expect("a file");
            std::fs::write(&file, text).expect("the file can be written");
            run("mount", &["--bind", &file.path().display().to_string(), path]);
        }
    }

    /// Blocks UDP from one port to another.
    ///
    /// # Panics
    /// When the rule cannot be added.
    pub fn cut(&self, from: u16, to: u16) {
        let rule = format!("add rule {TABLE} input udp sport {from} udp dport {to} drop");
        run("nft", &[&rule]);
    }

    /// Blocks UDP between a port and all other ports, in both directions.
    ///
    /// # Panics
    /// When the rules cannot be added.
    pub fn isolate(&self, port: u16) {
        for (own, other) in [("sport", "dport"), ("dport", "sport")] {
            let rule = format!("add rule {TABLE} input udp {own} {port} udp {other} != {port} drop");
            run("nft", &[&rule]);
        }
    }

    /// Makes the firewall reject connections to a TCP port, even if something listens there.
    ///
    /// # Panics
    /// When the rule cannot be added.
    pub fn refuse(&self, port: u16) {
        run(
            "nft",
            &[&format!(
                "add rule {TABLE} input tcp dport {port} reject with tcp reset"
            )],
        );
    }

    /// Removes all blocking rules.
    ///
    /// # Panics
    /// When the rules cannot be removed.
    pub fn heal(&self) {
        run("nft", &[&format!("flush chain {TABLE} input")]);
    }
}

fn run(program: &str, arguments: &[&str]) {
    let mut command = Command::new(program);
    // Administration programs are not in every user's PATH.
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
