//! Running nodes under strace, and reading what it wrote.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::Call;
use crate::process::Cluster;

/// The calls that show when bytes were received, sent, and made durable.
const CALLS: &str = "trace=read,readv,recvfrom,write,writev,pwrite64,sendto,fdatasync,fsync";
/// Bytes of an argument that strace prints: more than a client sends at once here.
const ARGUMENT_BYTES: &str = "65536";

/// The location of the nodes' strace output.
pub struct Tracer {
    dir: PathBuf,
}

/// Checks whether this host allows one process to trace another.
///
/// # Errors
/// The error output of strace, or why it does not run.
pub fn may_trace() -> Result<(), String> {
    let output = Command::new("strace").args(["-f", "-o", "/dev/null", "true"]).output();
    match output {
        Ok(output) if output.status.success() => Ok(()),
        Ok(output) => Err(String::from_utf8_lossy(&output.stderr).trim().to_owned()),
        Err(error) => Err(format!("strace: {error}")),
    }
}

impl Tracer {
    /// Restarts every node of the cluster under strace, and waits until all groups have a leader.
    ///
    /// # Panics
    /// When a node does not restart, or the groups get no leaders.
    pub fn restart(cluster: &mut Cluster) -> Self {
        let dir = cluster.dir().join("trace");
        fs::create_dir(&dir).expect("a directory can be made");
        let tracer = Self { dir };
        let nodes: Vec<u16> = cluster.nodes().collect();
        cluster.kill_all(&nodes);
        for node in &nodes {
            // Write one file per thread, so that each line is a whole call. Calls that are not traced cost nothing.
            let mut wrapper: Vec<OsString> = ["strace", "-ff", "-ttt", "-T", "-yy", "--seccomp-bpf"]
                .map(Into::into)
                .into();
            wrapper.extend(["-s", ARGUMENT_BYTES, "-e", CALLS, "-o"].map(Into::into));
            wrapper.push(tracer.dir.join(format!("n{node}")).into());
            cluster.start_node_under(*node, &wrapper.iter().map(OsString::as_os_str).collect::<Vec<&OsStr>>());
        }
        nodes.iter().for_each(|node| cluster.wait_until_up(*node));
        cluster.wait_for_leaders();
        tracer
    }

    /// Returns all calls of all nodes so far, sorted by start time.
    ///
    /// # Panics
    /// When the files cannot be read.
    #[must_use]
    pub fn calls(&self) -> Vec<Call> {
        let mut calls = Vec::new();
        for entry in fs::read_dir(&self.dir).expect("the trace directory exists") {
            calls.extend(read_thread_trace(&entry.expect("the directory can be listed").path()));
        }
        calls.sort_by_key(|call| call.began_us);
        calls
    }
}

fn read_thread_trace(path: &Path) -> Vec<Call> {
    let text = fs::read(path).expect("the file can be read");
    String::from_utf8_lossy(&text).lines().filter_map(Call::parse).collect()
}
