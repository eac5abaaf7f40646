//! How the background workers of a node are.

use serde::{Deserialize, Serialize};

/// One background worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkerRow {
    /// What it does, such as `queue`.
    pub name: String,
    /// How it is.
    pub state: WorkerState,
    /// How often it has panicked since the node started.
    pub panics: u64,
    /// The message of the last panic.
    pub last_panic: Option<String>,
}

/// How a worker is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum WorkerState {
    /// It works, or waits for work.
    Running,
    /// It has panicked within the last minutes.
    Failing,
    /// Its work is done for good.
    Done,
}
