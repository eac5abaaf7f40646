//! `holdfast node`: adds, removes and restarts nodes, and restores a node that lost its system disk.

mod join;
mod leave;
pub(super) mod restart;
mod restore;

use std::process::ExitCode;

use clap::Subcommand;

use super::Global;

/// Add, remove and restart nodes, and restore one that has lost its system disk
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast node add n4\n  holdfast node restart --all\n  holdfast node restore n2\n\n\
    The server itself has another page: man 8 holdfast-node."
)]
pub(super) enum Node {
    /// Add a node to the running cluster; the recovery key is read from standard input
    ///
    /// Write the node's table into the cluster file first. The other nodes need no restart.
    #[command(after_help = "Examples:\n  holdfast node add n4\n  holdfast node add n4 --here < recovery-key")]
    Add(join::Add),
    /// Move all replicas of a node to other nodes; the node keeps serving meanwhile
    ///
    /// A drain that would reduce the cluster's fault tolerance is refused. Repeat the command to see how many replicas are left.
    #[command(after_help = "Examples:\n  holdfast node drain n2\n  holdfast node drain n2 --cancel")]
    Drain(leave::Drain),
    /// Permanently remove a drained node; the node stops, and its key is revoked
    #[command(after_help = "Example:\n  holdfast node remove n2")]
    Remove(leave::Remove),
    /// Replace a lost node with a new machine that has empty disks; the recovery key is read from standard input
    ///
    /// The old node is removed, and its replicas are rebuilt. If the old node's shelves have survived, use holdfast node restore.
    #[command(after_help = "Example:\n  holdfast node replace n2")]
    Replace(join::Replace),
    /// Immediately and permanently lock out a node whose key is compromised
    ///
    /// Every other node closes its connections to the refused node, whose replicas are rebuilt. If the node is still running, the
    /// command needs --accept-risk.
    #[command(after_help = "Example:\n  holdfast node refuse n2 --accept-risk\n\n\
    Exit status: 0 every node has locked it out; 3 some have not confirmed that yet; 1 nothing was changed; 2 wrong usage")]
    Refuse(leave::Remove),
    /// Restart nodes one at a time, so that they run the installed release
    ///
    /// Each restart waits until all nodes, shelves and replicas are up and the cluster would survive losing the node, so service is
    /// not interrupted. A node that could not start again with its cluster file is not stopped. If a node does not come back within
    /// ten minutes, the command stops and does not restart the remaining nodes.
    /// The nodes must run under systemd, for example with the unit holdfast-node@.service.
    #[command(
        after_help = "Examples:\n  holdfast node restart n1 n2\n  holdfast node restart --all\n\n\
        Exit status: 0 all serve again; 1 none was restarted; 2 wrong usage; 3 one did not come back in order, or only some \
        were restarted"
    )]
    Restart(restart::Restart),
    /// Recreate the state directory of a node; the recovery key is read from standard input
    ///
    /// The node keeps its identity and its surviving shelves. The node uses their data if no data is missing, and otherwise gets
    /// new replicas from the other nodes. Run this command on the node's machine, or copy the files to that machine. From level 5
    /// on, the node's old key becomes invalid when the node starts.
    ///
    /// The command refuses if the shelves on this machine are those of another node, or if the node still answers.
    #[command(after_help = "\
Examples:
  holdfast node restore n2
  holdfast node restore n2 --new-shelf shelf2
  holdfast node restore n2 --out n2")]
    Restore(restore::Restore),
}

pub(super) fn run(global: &Global, node: &Node) -> anyhow::Result<ExitCode> {
    match node {
        Node::Add(new_node) => join::add(global, new_node).map(|()| ExitCode::SUCCESS),
        Node::Replace(new_node) => join::replace(global, new_node).map(|()| ExitCode::SUCCESS),
        Node::Drain(old_node) => leave::drain(global, old_node).map(|()| ExitCode::SUCCESS),
        Node::Remove(old_node) => leave::remove(global, old_node).map(|()| ExitCode::SUCCESS),
        Node::Refuse(old_node) => leave::refuse(global, old_node),
        Node::Restart(nodes) => restart::run(global, nodes),
        Node::Restore(lost_node) => restore::run(global, lost_node).map(|()| ExitCode::SUCCESS),
    }
}
