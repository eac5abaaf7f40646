//! `holdfast node restore`: recreates the state directory of a node that has lost its system disk.
//!
//! Invariant: all checks for a wrong node name run before the prompt for the recovery key.

mod checks;

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use anyhow::{Context, ensure};
use clap::Args;
use cluster_config::{ClusterConfig, Inventory, NodeConfig, PLAN_FILE, ShelfDir};
use serde::Serialize;

use crate::bootstrap;
use crate::bootstrap::LostNodeState;
use crate::command::Global;
use crate::command::ca::{AuthorityData, unknown_node_message};

#[derive(Args)]
pub(in crate::command) struct Restore {
    /// The node's name in the cluster file
    #[arg(value_name = "NODE")]
    node: String,
    /// A shelf whose disk was also lost (repeatable); a new shelf is created in its empty directory
    #[arg(long, value_name = "SHELF", conflicts_with = "out")]
    new_shelf: Vec<String>,
    /// Write into this directory, to be copied to the node's machine as its state directory
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Read the plan and CA from this directory, such as the state directory of another node [default: a shelf of the node, or
    /// else any node that answers]
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    /// Restore the node even though it still answers: the running node is locked out when the restored node starts
    #[arg(long)]
    accept_risk: bool,
}

/// The JSON result.
#[derive(Serialize)]
struct Restored {
    node: String,
    /// The node's new state directory.
    state_dir: String,
    /// Human-readable next steps.
    next: String,
}

pub(super) fn run(global: &Global, restore: &Restore) -> anyhow::Result<()> {
    let config = global.cluster()?;
    let node = config.node(&restore.node);
    let node = node.with_context(|| unknown_node_message(&config, &restore.node))?;
    let shelves = restore.new_shelf.iter().map(|name| find_shelf(node, name));
    let shelves: Vec<&ShelfDir> = shelves.collect::<anyhow::Result<_>>()?;
    let state_dir = restore.out.as_deref().unwrap_or(&node.state_dir);
    let source_dir = restore.from.as_deref().or_else(|| shelf_with_plan(node));
    let ca_data = AuthorityData::find(global, &config, source_dir)?;
    // Check before prompting for the recovery key.
    let id = ca_data.node(&restore.node)?;
    // The shelves of a node that was removed while it was down do not record the removal.
    let inventory = Inventory::load(&config.admin_dir).ok().flatten();
    ensure!(
        !inventory.is_some_and(|inventory| inventory.has_removed(id)),
        "node {name} was removed or replaced, and cannot come back: empty its shelves, and use holdfast node replace {name}",
        name = node.name
    );
    let lost = LostNodeState {
        node,
        state_dir,
        shelves: &shelves,
    };
    // With --out this is another machine, whose own shelves may have the same paths.
    if restore.out.is_none() {
        checks::ensure_own_shelves(node, &ca_data.inventory)?;
    }
    if !restore.accept_risk {
        global.block_on(checks::ensure_not_running(node, id, &ca_data))??;
    }
    checks::ensure_no_files(&config, lost, &ca_data.inventory)?;
    bootstrap::restore(
        &config,
        (&ca_data.plan, &ca_data.inventory),
        &ca_data.authority()?,
        lost,
        SystemTime::now(),
    )?;
    let instructions = next_step(&config, node, restore.out.as_deref());
    let state_dir = state_dir.display().to_string();
    let text = format!(
        "{state_dir} is restored as the state directory of {}\n{instructions}",
        node.name
    );
    let node = node.name.to_string();
    global.report_done(
        &text,
        &Restored {
            node,
            state_dir,
            next: instructions,
        },
    )
}

fn find_shelf<'n>(node: &'n NodeConfig, name: &str) -> anyhow::Result<&'n ShelfDir> {
    let found = node.shelves.iter().find(|shelf| shelf.name.as_str() == name);
    found.with_context(|| format!("node {} has no shelf {name}", node.name))
}

/// A shelf of the node that is on this machine, and has a copy of the plan.
fn shelf_with_plan(node: &NodeConfig) -> Option<&Path> {
    let mut dirs = node.shelves.iter().map(|shelf| shelf.path.as_path());
    dirs.find(|dir| dir.join(PLAN_FILE).is_file())
}

fn next_step(config: &ClusterConfig, node: &NodeConfig, out: Option<&Path>) -> String {
    let (name, file) = (&node.name, config.file.display());
    let start =
        format!("start the node: systemctl start holdfast-node@{name}, or holdfast-node --config {file} --node {name}");
    match out {
        Some(dir) => {
            let (from, to) = (dir.display(), node.state_dir.display());
            format!("copy {from} to the machine of {name}, as {to}, and delete it here; then {start}")
        }
        None => format!("next, {start}"),
    }
}
