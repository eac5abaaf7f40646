//! Reports the cluster's nodes and shelves, and reads them for the calls that change them.

use cluster_config::admin::GetInventory;
use cluster_config::{Inventory, NodeEntry};
use cluster_directory::{DirectoryCommand, Read, Topology};
use mail_model::Level;
use membership::machines::can_change;

use super::Node;
use super::failure::Fail;

pub(super) async fn get(node: Node, call: GetInventory) -> Result<Inventory, Fail> {
    if call.is_fresh {
        fresh(&node).await?;
        node.local.machines.save().await.map_err(Fail::unavailable)?;
    }
    Ok((*node.local.machines.now()).clone())
}

/// Reads the topology from a quorum, and applies it on this node at once.
pub(super) async fn fresh(node: &Node) -> Result<Topology, Fail> {
    let topology = node.directory.topology(Read::Fresh).await?;
    let topology = topology.ok_or_else(|| Fail::unavailable("the directory is not founded yet"))?;
    node.local.machines.learn(&topology);
    Ok(topology)
}

/// Like [`fresh_topology`], but fails unless nodes and shelves can be changed.
pub(super) async fn changeable(node: &Node) -> Result<Topology, Fail> {
    let (topology, needed) = (fresh(node).await?, Level::GROWTH);
    if topology.cluster.level < needed {
        return Err(Fail::refused(format_args!(
            "this needs level {needed}: holdfast upgrade status says how to get there"
        )));
    }
    if !can_change(&topology) {
        return Err(Fail::unavailable(format_args!(
            "the system group is still taking up level {needed}"
        )));
    }
    Ok(topology)
}

/// Makes a change, and returns the inventory after it.
pub(super) async fn change(node: &Node, command: impl Into<DirectoryCommand>) -> Result<Inventory, Fail> {
    node.directory.change(command).await?;
    // A removal may have removed the leader of the system group.
    if fresh(node).await.is_err() {
        fresh(node).await.map_err(Fail::uncertain)?;
    }
    Ok((*node.local.machines.now()).clone())
}

/// Looks up a node by name.
pub(super) fn entry(node: &Node, name: &str) -> Result<NodeEntry, Fail> {
    let inventory = node.local.machines.now();
    inventory.node(name).cloned().ok_or_else(|| {
        let names: Vec<&str> = inventory.nodes.iter().map(|node| node.name.as_str()).collect();
        Fail::refused(format_args!(
            "the cluster has no node {name}: it has {}",
            names.join(", ")
        ))
    })
}
