//! Calls about the keys that sign outgoing mail.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the cluster's DKIM keys, and which of them sign for each domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetDkim {}

/// Generates new keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RotateDkim {
    /// Whether to remove all current keys immediately.
    pub revoke: bool,
}
