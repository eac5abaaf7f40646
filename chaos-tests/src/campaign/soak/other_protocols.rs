//! Runs `scenarios/soak_clients.py`, which uses and checks the protocols that a campaign's clients do not speak.

use std::io::Read;
use std::process::{Child, Command, Stdio};

use crate::campaign::Violation;
use crate::process::{Cluster, directory};

/// The account of these clients.
pub(super) const ACCOUNT: &str = "soak@demo.test";

/// The running script. It prints its failures itself, and ends when its input is closed.
pub(super) struct OtherProtocols(Child);

impl OtherProtocols {
    pub(super) fn start(cluster: &Cluster) -> Self {
        let mut python = Command::new("python3");
        python.args(["-B", concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/soak_clients.py")]);
        python.arg(directory()).arg(cluster.dir());
        python.arg(cluster.port(0, 0).to_string()).arg(ACCOUNT);
        python.stdin(Stdio::piped()).stdout(Stdio::piped());
        Self(python.spawn().expect("python3 runs"))
    }

    pub(super) fn check_running(&mut self) -> Result<(), Violation> {
        match self.0.try_wait().expect("the script is a child") {
            None => Ok(()),
            Some(status) => Err(Violation(format!("soak_clients.py ended early, with {status}"))),
        }
    }

    /// Returns the script's counts.
    pub(super) fn stop(&mut self) -> Result<String, Violation> {
        drop(self.0.stdin.take());
        let mut counts = String::new();
        let stdout = self.0.stdout.as_mut().expect("a pipe");
        stdout.read_to_string(&mut counts).expect("the script writes text");
        match self.0.wait().expect("the script is a child") {
            status if status.success() => Ok(counts),
            status => Err(Violation(format!("soak_clients.py failed with {status}"))),
        }
    }
}

impl Drop for OtherProtocols {
    fn drop(&mut self) {
        let _has_ended = self.0.kill();
        let _status = self.0.wait();
    }
}
