//! The copies of deleted mail that remain in backups.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A folder that still has copies of deleted messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemainingCopiesRow {
    /// The folder's name.
    pub folder: String,
    /// The number of deleted messages of which the folder has a copy.
    pub messages: u64,
}
