//! The state of imports, and of comparisons with an old server.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How far a comparison is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum VerificationState {
    /// It is still running.
    Running {
        /// The messages that it has read from the old server.
        messages: u64,
    },
    /// It has this result.
    Done(Verification),
}

/// The result of comparing an account with the old server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Verification {
    /// The messages that were read from the old server.
    pub messages: u64,
    /// Those that the owner has deleted here.
    pub deleted: u64,
    /// The number of messages, folders and active scripts that are not here, or could not be read.
    pub missing_count: u64,
    /// The first of those.
    pub missing: Vec<String>,
    /// What else the old server has that is not copied.
    pub notes: Vec<String>,
}

/// Interrupted imports, or migrations that fail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StuckTransfers {
    /// Whether they are imports.
    pub is_import: bool,
    /// How many accounts are affected.
    pub accounts: usize,
    /// The first of them.
    pub address: String,
    /// The error of its migration.
    pub error: String,
}
