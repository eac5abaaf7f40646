//! Calls that add and remove nodes and shelves. Each is safe to repeat.

use serde::{Deserialize, Serialize};

use super::{Call, Done, DrainReply};
use crate::{Inventory, NodeEntry};

/// Gets the cluster's nodes and shelves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetInventory {
    /// The node first reads the inventory from a quorum of the system group, and applies it.
    pub is_fresh: bool,
}
call!(GetInventory, "inventory", Inventory);

/// Adds a node to the inventory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddNode {
    /// The node, with its address.
    pub node: NodeEntry,
    /// Replaces the node of the same name.
    pub replace: bool,
    /// Replaces that node even if it is running.
    pub accept_risk: bool,
}
call!(change AddNode, "node/add", Inventory);

/// A dry run of [`AddNode`]: fails in the same way, and changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckNewNode(pub AddNode);
call!(CheckNewNode, "node/check", Done);

/// Moves all replicas off a node, or cancels the drain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrainNode {
    /// Its name.
    pub node: String,
    /// `true` starts the drain, `false` cancels it.
    pub drained: bool,
    /// Drains it even if that reduces the cluster's fault tolerance.
    pub accept_risk: bool,
}
call!(change DrainNode, "node/drain", DrainReply);

/// Removes a node permanently.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveNode {
    /// Its name.
    pub node: String,
    /// Its key is compromised.
    pub refuse: bool,
    /// Abandons the replicas that it still holds.
    pub accept_risk: bool,
}
call!(change RemoveNode, "node/remove", Removal);

/// Makes the called node create and use a shelf from its cluster file, or update the labels and weight of an existing one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddShelf {
    /// The name of that node.
    pub node: String,
    /// The name of the shelf.
    pub shelf: String,
    /// Adds the shelf even if no disk seems to be mounted at its path.
    pub accept_risk: bool,
}
call!(change AddShelf, "shelf/add", Inventory);

/// Removes a shelf permanently.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveShelf {
    /// The name of its node.
    pub node: String,
    /// Its name.
    pub shelf: String,
    /// Abandons the replicas that it still holds.
    pub accept_risk: bool,
}
call!(change RemoveShelf, "shelf/remove", Removal);

/// The result of removing a node or shelf.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removal {
    /// The groups that have lost a voter by this call.
    pub weakened: Vec<u32>,
    /// The cluster afterwards.
    pub inventory: Inventory,
}
