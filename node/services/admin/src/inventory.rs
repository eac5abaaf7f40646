//! Reports the cluster's nodes and shelves, and reads them for the calls that change them.

use admin_api::GetInventory;
use cluster_config::{Inventory, NodeEntry};
use cluster_directory::{DirectoryCommand, Read, Topology};
use mail_model::Level;
use membership::machines::can_change;

use super::CallContext;
use super::failure::ApiError;

pub(super) async fn get(node: CallContext, call: GetInventory) -> Result<Inventory, ApiError> {
    if call.is_fresh {
        fresh_topology(&node).await?;
        node.local.machines.save().await.map_err(ApiError::unavailable)?;
    }
    Ok((*node.local.machines.current()).clone())
}

/// Reads the topology from a quorum, and applies it on this node immediately.
pub(super) async fn fresh_topology(node: &CallContext) -> Result<Topology, ApiError> {
    let topology = node.directory.topology(Read::Fresh).await?;
    let topology = topology.ok_or_else(|| ApiError::unavailable("the directory is not bootstrapped yet"))?;
    node.local.machines.merge_topology(&topology);
    Ok(topology)
}

/// Like [`fresh_topology`], but fails unless nodes and shelves can be changed.
pub(super) async fn changeable_topology(node: &CallContext) -> Result<Topology, ApiError> {
    let topology = fresh_topology(node).await?;
    ensure_changeable(&topology)?;
    Ok(topology)
}

/// Fails unless nodes, shelves and groups can be changed.
fn ensure_changeable(topology: &Topology) -> Result<(), ApiError> {
    let required_level = Level::GROWTH;
    if topology.cluster.level < required_level {
        return Err(ApiError::refused(format_args!(
            "this needs level {required_level}: holdfast upgrade status says how to get there"
        )));
    }
    if !can_change(topology) {
        return Err(ApiError::unavailable(format_args!(
            "the system group is still taking up level {required_level}"
        )));
    }
    Ok(())
}

/// Makes a change, and returns the resulting inventory.
pub(super) async fn change(node: &CallContext, command: impl Into<DirectoryCommand>) -> Result<Inventory, ApiError> {
    node.directory.change(command).await?;
    // A removal may have removed the leader of the system group.
    if fresh_topology(node).await.is_err() {
        fresh_topology(node).await.map_err(ApiError::uncertain)?;
    }
    Ok((*node.local.machines.current()).clone())
}

/// Looks up a node by name.
pub(super) fn entry(node: &CallContext, name: &str) -> Result<NodeEntry, ApiError> {
    let inventory = node.local.machines.current();
    inventory.node(name).cloned().ok_or_else(|| {
        let names: Vec<&str> = inventory.nodes.iter().map(|node| node.name.as_str()).collect();
        ApiError::refused(format_args!(
            "the cluster has no node {name}: it has {}",
            names.join(", ")
        ))
    })
}
