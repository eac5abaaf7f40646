//! The connections to floating addresses, which nodes ask each other for.

use std::net::SocketAddr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::NodeCall;

/// Lists this node's connections to the floating addresses. Only another node may call it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListFloatingConnections {}

impl NodeCall for ListFloatingConnections {
    const PATH: &'static str = "/v1/floating/connections";
    type Reply = Vec<FloatingConnection>;
}

/// A TCP connection to a floating address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FloatingConnection {
    /// The floating address, and the port of a listener.
    pub server: SocketAddr,
    /// The client's address and port.
    pub client: SocketAddr,
}
