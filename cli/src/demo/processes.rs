//! The node processes of a demo: started as an operator would start them, and stopped through their pid files.
//!
//! Invariants
//! - A node that is already running, from an earlier demo or started by hand, is reused.
//! - The lock on a node's state directory shows whether the node is running, so a stale pid never gets a signal.

use std::fs::{self, File, OpenOptions};
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, bail};
use cluster_config::{ClusterConfig, LOCK_FILE, NodeConfig, PID_FILE, SHELVES_CREATED_FILE};
use futures::future::try_join_all;
use nix::errno::Errno;
use nix::fcntl::{Flock, FlockArg};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio::time::{Instant, sleep};

use crate::limits::{DEMO_LOG_LINES, DEMO_POLL_INTERVAL, DEMO_STOP_TIMEOUT};

const LOG_FILE: &str = "log";
/// The file name of the node binary, which is installed next to this binary.
pub(crate) const NODE_PROGRAM: &str = "holdfast-node";
use crate::shell;

/// The paths of the two programs.
#[derive(Clone)]
pub(crate) struct Programs {
    /// This binary.
    pub(crate) tool: PathBuf,
    /// `holdfast-node`, in the same directory as this binary.
    pub(crate) node: PathBuf,
}

impl Programs {
    pub(crate) fn find() -> anyhow::Result<Self> {
        let tool = std::env::current_exe().context("find this program")?;
        let node = tool.with_file_name(NODE_PROGRAM);
        if !node.is_file() {
            bail!(
                "there is no {}, which a demo runs: install it beside this program, or build it with cargo build -p node",
                node.display()
            );
        }
        Ok(Self { tool, node })
    }

    /// The command that starts a node, to be pasted into a shell.
    pub(crate) fn start_command(&self, config: &ClusterConfig, node: &str) -> String {
        format!(
            "{} --config {} --node {node}",
            shell::quote(&self.node),
            shell::quote(&config.file)
        )
    }
}

/// All nodes of a demo.
pub(crate) struct Nodes {
    config: ClusterConfig,
    programs: Programs,
    /// The processes that this demo started, with their node numbers.
    children: Vec<(usize, Child)>,
}

impl Nodes {
    pub(crate) fn new(config: &ClusterConfig, programs: Programs) -> Self {
        Self {
            config: config.clone(),
            programs,
            children: Vec::new(),
        }
    }

    pub(crate) fn programs(&self) -> &Programs {
        &self.programs
    }

    fn command(&self, node: &NodeConfig) -> anyhow::Result<Command> {
        let path = node.state_dir.join(LOG_FILE);
        let log = OpenOptions::new().append(true).create(true).mode(0o600).open(&path);
        let log = log.with_context(|| format!("open {}", path.display()))?;
        let mut command = Command::new(&self.programs.node);
        command
            .arg("--config")
            .arg(&self.config.file)
            .args(["--node", node.name.as_str()])
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            // Only the demo receives Ctrl-C; the demo then stops its nodes cleanly.
            .process_group(0);
        Ok(command)
    }

    /// Initializes the shelves of every node that has none yet.
    pub(crate) async fn init_shelves(&self) -> anyhow::Result<()> {
        let uninitialized = self
            .config
            .nodes
            .iter()
            .filter(|node| !node.state_dir.join(SHELVES_CREATED_FILE).exists());
        let initializations = uninitialized.map(|node| async move {
            let mut command = self.command(node)?;
            command.arg("--init-shelves");
            let exit_status = tokio::process::Command::from(command).status().await?;
            if !exit_status.success() {
                bail!("node {} failed to create its shelves:\n{}", node.name, log_tail(node));
            }
            Ok(())
        });
        try_join_all(initializations).await.map(drop)
    }

    /// Starts every node that is not running.
    pub(crate) fn start(&mut self) -> anyhow::Result<()> {
        for (number, node) in self.config.nodes.iter().enumerate() {
            if is_running(node)? {
                continue;
            }
            let child = self.command(node)?.spawn();
            let child = child.with_context(|| format!("start {}", self.programs.node.display()))?;
            self.children.push((number, child));
        }
        Ok(())
    }

    /// Fails if a node that this demo started has exited.
    pub(crate) fn ensure_alive(&mut self) -> anyhow::Result<()> {
        for (number, child) in &mut self.children {
            if child.try_wait()?.is_some() {
                let node = &self.config.nodes[*number];
                bail!("node {} did not start:\n{}", node.name, log_tail(node));
            }
        }
        Ok(())
    }

    /// Reaps nodes that have exited, to avoid zombies.
    pub(crate) fn reap(&mut self) {
        self.children
            .retain_mut(|(_, child)| matches!(child.try_wait(), Ok(None)));
    }

    /// Stops every running node, whoever started it, and waits for all nodes to exit.
    pub(crate) async fn stop(&mut self) -> anyhow::Result<()> {
        let deadline = Instant::now() + DEMO_STOP_TIMEOUT;
        let mut signalled = vec![false; self.config.nodes.len()];
        loop {
            self.reap();
            let mut running = Vec::new();
            for (number, node) in self.config.nodes.iter().enumerate() {
                if !is_running(node)? {
                    continue;
                }
                running.push(node.name.as_str());
                // A node that has just started may not have written its pid yet.
                if !signalled[number]
                    && let Some(pid) = read_pid(node)
                {
                    signalled[number] = kill(pid, Signal::SIGTERM).is_ok();
                }
            }
            if running.is_empty() && self.children.is_empty() {
                return Ok(());
            }
            if Instant::now() >= deadline {
                bail!("these nodes did not stop: {}", running.join(", "));
            }
            sleep(DEMO_POLL_INTERVAL).await;
        }
    }
}

fn read_pid(node: &NodeConfig) -> Option<Pid> {
    let text = fs::read_to_string(node.state_dir.join(PID_FILE)).ok()?;
    let pid: i32 = text.trim().parse().ok()?;
    (pid > 1).then(|| Pid::from_raw(pid))
}

/// Whether a process holds the lock on the state directory of `node`.
fn is_running(node: &NodeConfig) -> anyhow::Result<bool> {
    let path = node.state_dir.join(LOCK_FILE);
    let file = match File::open(&path) {
        Ok(file) => file,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(false),
        Err(error) => return Err(error).with_context(|| format!("open {}", path.display())),
    };
    match Flock::lock(file, FlockArg::LockSharedNonblock) {
        Ok(_free) => Ok(false),
        Err((_, Errno::EWOULDBLOCK)) => Ok(true),
        Err((_, errno)) => Err(errno).with_context(|| format!("lock {}", path.display())),
    }
}

/// The end of a node's log.
fn log_tail(node: &NodeConfig) -> String {
    let path = node.state_dir.join(LOG_FILE);
    let text = fs::read(&path).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    let mut lines: Vec<&str> = text.lines().rev().take(DEMO_LOG_LINES).collect();
    lines.reverse();
    format!("{}\n(more in {})", lines.join("\n"), path.display())
}
