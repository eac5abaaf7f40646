//! The records about machines and disks, from [`mail_model::Level::GROWTH`] on.

use mail_model::{NodeId, ShelfId};
use minicbor::{Decode, Encode};
use placement::Labels;

/// The address of a node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NodeAddress {
    /// A host name or an IP address.
    #[n(0)]
    pub host: String,
    /// The port for other nodes; `None` if that listener is off.
    #[n(1)]
    pub node_port: Option<u16>,
    /// The port for administrators; `None` if that listener is off.
    #[n(2)]
    pub admin_port: Option<u16>,
}

/// The attributes of a shelf that placement uses.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ShelfAttributes {
    /// The shelf's failure domains, including the labels of its node.
    #[n(0)]
    pub labels: Labels,
    /// The shelf's share of the replicas, in percent of the default share.
    #[n(1)]
    pub weight: u32,
}

/// A node that is permanently excluded from the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedNode {
    /// The node id.
    #[n(0)]
    pub id: NodeId,
    /// The node's last name. Another node may have that name now.
    #[n(1)]
    pub name: String,
    /// Whether an administrator has declared the node's key compromised.
    #[n(2)]
    pub is_refused: bool,
}

/// A shelf that is never used again. Retired replicas still refer to it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedShelf {
    /// The shelf id.
    #[n(0)]
    pub id: ShelfId,
    /// The node that owned the shelf.
    #[n(1)]
    pub node: NodeId,
    /// The shelf's last name.
    #[n(2)]
    pub name: String,
}
