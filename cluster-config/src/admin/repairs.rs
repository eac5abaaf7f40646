//! The repairs that the planner has not started.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Voters of one shelf that are lost or unreachable, and have no successor yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PendingRepair {
    /// The shelf, as `node/shelf`.
    pub shelf: String,
    /// The groups of the replicas.
    pub groups: Vec<u32>,
    /// When they will be rebuilt, if the shelves stay as they are.
    pub start: RepairStart,
}

/// See [`PendingRepair::start`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum RepairStart {
    /// After a delay, in which an unreachable shelf may return.
    After {
        /// What is left of the delay.
        seconds: u64,
    },
    /// Once fewer shelves have been lost within the last ten minutes.
    TooManyLosses,
    /// Never, because no other shelf can take them.
    NoShelf,
    /// A value of a later release.
    #[serde(other)]
    Unknown,
}
