//! The call behind `holdfast dns`, and the one that nodes with floating addresses make among themselves.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::Call;
use crate::dns::PublicNode;

/// Where do clients reach the nodes?
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetPublic {}
call!(GetPublic, "dns/public", PublicReport);

/// Where clients reach the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicReport {
    /// All nodes, by name.
    pub nodes: Vec<PublicNode>,
    /// The node whose turn it is to hold the floating addresses.
    pub holder: Option<String>,
}

/// Which connections to the floating addresses does this node have? Only another node may ask.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListFloating {}
call!(ListFloating, "floating/connections", Vec<FloatingConnection>);

/// A TCP connection to a floating address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FloatingConnection {
    /// The floating address, and the port of a listener.
    pub server: SocketAddr,
    /// The other end.
    pub client: SocketAddr,
}
