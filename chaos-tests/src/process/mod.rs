//! Clusters of real processes on real disks, for tests that kill them. `holdfast demo` bootstraps and starts a cluster. Tests
//! kill its nodes and restart them as an operator would.
//!
//! This is the only harness of its kind. When it cannot do what a test asks, it panics with the last state that it saw. When a
//! test fails, the cluster preserves its directory and prints the end of each node's log.
//!
//! Must not know: the internals of a node. It uses only ports, signals, documented files, and the operator's tool.

mod backoff;
pub mod client;
mod cluster;
mod demo;
pub mod limits;
#[doc(hidden)]
pub mod ports;
mod private_network;
#[doc(hidden)]
pub mod programs;
mod template;
#[doc(hidden)]
pub mod tool;
mod wait;

pub use cluster::{Cluster, Shape};
pub use private_network::PrivateNetwork;
pub use programs::{Programs, directory};
pub use wait::{wait_for, wait_for_ok, wait_until};

/// Runs a script of `chaos-tests/scenarios` in a network namespace of its own. Its first argument is the [`directory`].
///
/// # Panics
/// When the script fails, and as [`PrivateNetwork::enter_or_skip`] does.
pub fn run_python_scenario(script: &str, arguments: &[&str]) {
    let Some(_network) = PrivateNetwork::enter_or_skip() else {
        return;
    };
    let script = format!("{}/scenarios/{script}", env!("CARGO_MANIFEST_DIR"));
    let mut python = std::process::Command::new("python3");
    let status = python.args(["-B", &script]).arg(directory()).args(arguments).status();
    assert!(status.expect("python3 runs").success());
}
