//! The status of a node's background workers.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One background worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WorkerRow {
    /// The worker's name, such as `queue`.
    pub name: String,
    /// The worker's state.
    pub state: WorkerState,
    /// How often the worker has panicked since the node started.
    pub panics: u64,
    /// The message of the last panic.
    pub last_panic: Option<String>,
}

/// The state of a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum WorkerState {
    /// The worker is working or idle.
    Running,
    /// The worker has panicked in the last few minutes.
    Failing,
    /// The worker has finished and will not run again.
    Done,
}
