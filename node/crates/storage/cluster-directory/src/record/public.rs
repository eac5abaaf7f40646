//! Where clients reach the cluster, from [`mail_model::Level::SERVICE_ADDRESSES`] on (DESIGN D27).

use std::collections::BTreeMap;
use std::net::IpAddr;

use mail_model::NodeId;
use minicbor::{Decode, Encode};

/// Where clients reach a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct PublicEndpoints {
    /// The node's addresses, as clients see them.
    #[n(0)]
    pub addresses: Vec<IpAddr>,
    /// The port of each enabled listener, keyed by the listener's standard port.
    #[n(1)]
    pub ports: BTreeMap<u16, u16>,
}

/// One node's term as holder of the floating addresses. The default is the state before the first term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct FloatingTerm {
    /// The term number, which increases by one with each change.
    #[n(0)]
    pub number: u64,
    /// The node that holds the floating addresses; `None` while any node may take them.
    #[n(1)]
    pub holder: Option<NodeId>,
    /// Whether the holder of an earlier term may still have had the addresses when this term began.
    #[n(2)]
    pub may_overlap: bool,
}
