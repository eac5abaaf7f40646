//! The call for `holdfast dns`.

use cluster_config::dns::PublicNode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the addresses at which clients reach the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetPublicAddresses {}

/// The reply to [`GetPublicAddresses`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PublicAddressReport {
    /// All nodes, by name.
    pub nodes: Vec<PublicNode>,
    /// The node that should currently hold the floating addresses.
    pub holder: Option<String>,
}
