//! Calls that add and remove nodes and shelves. Each call is safe to repeat.

use cluster_config::{Inventory, NodeEntry};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the cluster's nodes and shelves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetInventory {
    /// Whether the node first reads the inventory from a quorum of the system group, and applies that inventory.
    pub is_fresh: bool,
}

/// Adds a node to the inventory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddNode {
    /// The node, with its address.
    pub node: NodeEntry,
    /// Replaces the node of the same name.
    pub replace: bool,
    /// Replaces that node even if it is running.
    pub accept_risk: bool,
}

/// A dry run of [`AddNode`]: fails in the same way, and changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckNewNode(pub AddNode);

/// Moves all replicas off a node, or cancels the drain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrainNode {
    /// The node's name.
    pub node: String,
    /// `true` starts the drain, `false` cancels it.
    pub drained: bool,
    /// Drains the node even if that reduces the cluster's fault tolerance.
    pub accept_risk: bool,
}

/// Removes a node permanently.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveNode {
    /// The node's name.
    pub node: String,
    /// Whether the node's key is compromised.
    pub refuse: bool,
    /// Abandons the replicas that the node still holds.
    pub accept_risk: bool,
}

/// Makes the called node create and use a shelf from its cluster file, or update the labels and weight of an existing shelf.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddShelf {
    /// The name of the called node.
    pub node: String,
    /// The name of the shelf.
    pub shelf: String,
    /// Adds the shelf even if no disk seems to be mounted at its path.
    pub accept_risk: bool,
}

/// Removes a shelf permanently.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveShelf {
    /// The name of the shelf's node.
    pub node: String,
    /// The shelf's name.
    pub shelf: String,
    /// Abandons the replicas that the shelf still holds.
    pub accept_risk: bool,
}

/// The result of removing a node or shelf.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Removal {
    /// The groups that lost a voter because of this call.
    pub weakened: Vec<u32>,
    /// The inventory after the removal.
    pub inventory: Inventory,
}
