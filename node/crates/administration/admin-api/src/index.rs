//! The call that rebuilds a node's search index.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Queues a rebuild of the called node's search index. The reply does not wait for the rebuild.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RebuildIndex {
    /// Any address of the account; absent for all accounts.
    pub address: Option<String>,
}
