//! The calls for `holdfast dns` and for coordinating floating addresses between nodes.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::Call;
use crate::dns::PublicNode;

/// Gets the addresses at which clients reach the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetPublicAddresses {}
call!(GetPublicAddresses, "dns/public", PublicAddressReport);

/// The reply to [`GetPublicAddresses`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicAddressReport {
    /// All nodes, by name.
    pub nodes: Vec<PublicNode>,
    /// The node that should currently hold the floating addresses.
    pub holder: Option<String>,
}

/// Lists this node's connections to the floating addresses. Only another node may call it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListFloatingConnections {}
call!(ListFloatingConnections, "floating/connections", Vec<FloatingConnection>);

/// A TCP connection to a floating address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FloatingConnection {
    /// The floating address, and the port of a listener.
    pub server: SocketAddr,
    /// The client's address and port.
    pub client: SocketAddr,
}
