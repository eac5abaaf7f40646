//! `holdfast node`: adds, removes and restarts nodes, and brings back one that lost its system disk.

mod join;
mod leave;
mod restart;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::SystemTime;

use anyhow::{Context, ensure};
use clap::{Args, Subcommand};
use cluster_config::{ClusterConfig, Inventory, NodeConfig, PLAN_FILE, ShelfDir};
use serde::Serialize;

use super::Global;
use super::ca::{Kept, no_node};
use crate::found::{self, Lost};

/// Add, remove and restart nodes, and bring back one that has lost its system disk
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast node add n4\n  holdfast node restart --all\n  holdfast node restore n2\n\n\
    The server itself has another page: man 8 holdfast-node."
)]
pub(super) enum Node {
    /// Add a node to the running cluster; the recovery key is read from standard input
    ///
    /// Write its table into the cluster file first. The other nodes need no restart.
    #[command(after_help = "Examples:\n  holdfast node add n4\n  holdfast node add n4 --here < recovery-key")]
    Add(join::Add),
    /// Move all replicas of a node to other nodes; it serves meanwhile
    ///
    /// A drain that would lower what the cluster survives is refused. Repeat the command to see how many replicas are left.
    #[command(after_help = "Examples:\n  holdfast node drain n2\n  holdfast node drain n2 --cancel")]
    Drain(leave::Drain),
    /// Remove a drained node for ever; it stops, and its key opens nothing any more
    #[command(after_help = "Example:\n  holdfast node remove n2")]
    Remove(leave::Remove),
    /// Let a new machine with empty disks take the name of a lost node; the recovery key is read from standard input
    ///
    /// The old node is removed, and its replicas are made anew. If its shelves have survived, use holdfast node restore.
    #[command(after_help = "Example:\n  holdfast node replace n2")]
    Replace(join::Replace),
    /// Lock out a node whose key is in the wrong hands, at once and for ever
    ///
    /// Every node cuts its connections with it, and its replicas are made anew. If it still runs, this needs --accept-risk.
    #[command(after_help = "Example:\n  holdfast node refuse n2 --accept-risk\n\n\
    Exit status: 0 every node has locked it out; 3 some have not confirmed that yet; 1 nothing was changed; 2 wrong usage")]
    Refuse(leave::Remove),
    /// Restart nodes, one after the other, so that they run the program that is installed
    ///
    /// Each waits until holdfast status ends with 0 and the loss of the node would be survived: nobody is without service. The
    /// first one that does not come back within ten minutes ends it, and the others stay as they are. systemd has to run the
    /// nodes, as with the unit holdfast-node@.service.
    #[command(
        after_help = "Examples:\n  holdfast node restart n1 n2\n  holdfast node restart --all\n\n\
        Exit status: 0 all serve again; 1 none was restarted; 2 wrong usage; 3 one did not come back in order, or only some \
        were restarted"
    )]
    Restart(restart::Restart),
    /// Make the state directory of a node anew; the recovery key is read from standard input
    ///
    /// The node is the same as before, and goes on with the shelves that it still has: with what they have if nothing of
    /// it is missing, else with new replicas from the other nodes. Run this on its machine, or carry the files there.
    /// From level 5 on, its old key stops counting when it starts.
    #[command(after_help = "\
Examples:
  holdfast node restore n2
  holdfast node restore n2 --new-shelf shelf2
  holdfast node restore n2 --out n2")]
    Restore(Restore),
}

#[derive(Args)]
pub(super) struct Restore {
    /// Its name in the cluster file
    #[arg(value_name = "NODE")]
    node: String,
    /// A shelf whose disk was lost, too, repeated for several: its directory is empty, and gets a new shelf
    #[arg(long, value_name = "SHELF", conflicts_with = "out")]
    new_shelf: Vec<String>,
    /// Write into this directory, to be carried to the machine of the node as its state directory
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Take plan and CA from this directory, such as the state directory of another node [default: a shelf of the node, or
    /// else any node that answers]
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
}

/// What was made, as JSON.
#[derive(Serialize)]
struct Restored {
    node: String,
    /// Its new state directory.
    state_dir: String,
    /// What to do with it, for a human.
    next: String,
}

pub(super) fn run(global: &Global, node: &Node) -> anyhow::Result<ExitCode> {
    match node {
        Node::Add(new) => join::add(global, new).map(|()| ExitCode::SUCCESS),
        Node::Replace(new) => join::replace(global, new).map(|()| ExitCode::SUCCESS),
        Node::Drain(old) => leave::drain(global, old).map(|()| ExitCode::SUCCESS),
        Node::Remove(old) => leave::remove(global, old).map(|()| ExitCode::SUCCESS),
        Node::Refuse(old) => leave::refuse(global, old),
        Node::Restart(nodes) => restart::run(global, nodes),
        Node::Restore(lost) => restore(global, lost).map(|()| ExitCode::SUCCESS),
    }
}

fn restore(global: &Global, restore: &Restore) -> anyhow::Result<()> {
    let config = global.cluster()?;
    let node = config.node(&restore.node);
    let node = node.with_context(|| no_node(&config, &restore.node))?;
    let shelves = restore.new_shelf.iter().map(|name| shelf(node, name));
    let shelves: Vec<&ShelfDir> = shelves.collect::<anyhow::Result<_>>()?;
    let state_dir = restore.out.as_deref().unwrap_or(&node.state_dir);
    let from = restore.from.as_deref().or_else(|| copy_on_shelf(node));
    let kept = Kept::find(global, &config, from)?;
    // Before anybody fetches the recovery key.
    let id = kept.node(&restore.node)?;
    // The shelves of a node that was removed while it was down know nothing of that.
    let known = Inventory::load(&config.admin_dir).ok().flatten();
    ensure!(
        !known.is_some_and(|known| known.has_removed(id)),
        "node {name} was removed or replaced, and cannot come back: empty its shelves, and use holdfast node replace {name}",
        name = node.name
    );
    let lost = Lost {
        node,
        state_dir,
        shelves: &shelves,
    };
    found::restore(
        &config,
        (&kept.plan, &kept.inventory),
        &kept.authority()?,
        lost,
        SystemTime::now(),
    )?;
    let next = next_step(&config, node, restore.out.as_deref());
    let state_dir = state_dir.display().to_string();
    let text = format!("{state_dir} is that of {} again\n{next}", node.name);
    let node = node.name.to_string();
    global.done(&text, &Restored { node, state_dir, next })
}

fn shelf<'n>(node: &'n NodeConfig, name: &str) -> anyhow::Result<&'n ShelfDir> {
    let found = node.shelves.iter().find(|shelf| shelf.name.as_str() == name);
    found.with_context(|| format!("node {} has no shelf {name}", node.name))
}

/// A shelf of the node that is on this machine, and has a copy of the plan.
fn copy_on_shelf(node: &NodeConfig) -> Option<&Path> {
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
            format!("carry {from} to the machine of {name}, as {to}, and delete it here; then {start}")
        }
        None => format!("next, {start}"),
    }
}
