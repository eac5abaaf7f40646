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
    /// Its failure domains, including the labels of its node.
    #[n(0)]
    pub labels: Labels,
    /// Its share of the replicas, in percent of the usual one.
    #[n(1)]
    pub weight: u32,
}

/// A node that is permanently excluded from the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedNode {
    /// Its id.
    #[n(0)]
    pub id: NodeId,
    /// Its last name. Another node may have it now.
    #[n(1)]
    pub name: String,
    /// An administrator has declared its key compromised.
    #[n(2)]
    pub is_refused: bool,
}

/// A shelf that is never used again. Retired replicas still name it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedShelf {
    /// Its id.
    #[n(0)]
    pub id: ShelfId,
    /// The node that had it.
    #[n(1)]
    pub node: NodeId,
    /// Its last name.
    #[n(2)]
    pub name: String,
}
