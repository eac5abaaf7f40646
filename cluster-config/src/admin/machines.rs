//! Calls that add and remove nodes and shelves. Each may be repeated.

use serde::{Deserialize, Serialize};

use super::{Call, Done, Drained};
use crate::{Inventory, NodeEntry};

/// Which nodes and shelves does the cluster have?
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetInventory {
    /// The node first asks a majority of the system group, and acts on the answer.
    pub is_fresh: bool,
}
call!(GetInventory, "inventory", Inventory);

/// Enters a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddNode {
    /// The node, with its address.
    pub node: NodeEntry,
    /// It takes the place of the node of the same name.
    pub replace: bool,
    /// That node is replaced even though it runs.
    pub accept_risk: bool,
}
call!(change AddNode, "node/add", Inventory);

/// Fails as that call would, and changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckNewNode(pub AddNode);
call!(CheckNewNode, "node/check", Done);

/// Moves all replicas away from a node, or stops that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrainNode {
    /// Its name.
    pub node: String,
    /// Whether it is to be empty.
    pub drained: bool,
    /// Even if the cluster survives less afterwards.
    pub accept_risk: bool,
}
call!(change DrainNode, "node/drain", Drained);

/// Removes a node for ever.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveNode {
    /// Its name.
    pub node: String,
    /// Its key is in the wrong hands.
    pub refuse: bool,
    /// Replicas that it still holds are given up.
    pub accept_risk: bool,
}
call!(change RemoveNode, "node/remove", Removal);

/// Has the node that is asked make and use a shelf of its cluster file, or take over the labels and weight of one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddShelf {
    /// The name of that node.
    pub node: String,
    /// The name of the shelf.
    pub shelf: String,
    /// Even if no disk seems to be mounted there.
    pub accept_risk: bool,
}
call!(change AddShelf, "shelf/add", Inventory);

/// Removes a shelf for ever.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveShelf {
    /// The name of its node.
    pub node: String,
    /// Its name.
    pub shelf: String,
    /// Replicas that it still holds are given up.
    pub accept_risk: bool,
}
call!(change RemoveShelf, "shelf/remove", Removal);

/// A node or shelf is removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removal {
    /// The groups that have lost a voter by this call.
    pub weakened: Vec<u32>,
    /// The cluster afterwards.
    pub inventory: Inventory,
}
