//! The call that gets what is needed to issue certificates.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the data needed to issue certificates for the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetAuthority {}

/// The reply to [`GetAuthority`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Authority {
    /// Id of the cluster.
    pub cluster: String,
    /// The key of the cluster's CA, sealed under the recovery key.
    pub sealed_key: String,
    /// The cluster's nodes.
    pub nodes: Vec<NodeIdRow>,
    /// The bootstrap plan, in the same form as in a node's state directory.
    pub founding_plan: String,
    /// The cluster's current nodes and shelves. Absent from an older node.
    #[serde(default)]
    pub inventory: Option<cluster_config::Inventory>,
}

/// The name and id of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeIdRow {
    /// The node's name in the cluster file.
    pub name: String,
    /// The node's id, as in its certificate.
    pub id: String,
}
