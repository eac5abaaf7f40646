//! The call behind `holdfast dns`.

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
