//! Calls that read the cluster's journal.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists a page of the cluster's journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListEvents {
    /// Lists only events with higher numbers; absent for the newest events.
    #[serde(default)]
    pub after: Option<u64>,
    /// The maximum number of events.
    pub limit: u32,
}

/// Lists a node's events that are not in the journal yet. The journal accepts no events while the system group has no quorum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListPendingEvents {}

/// A cluster event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EventRow {
    /// The event's number in the journal; `None` while only the reporting node has the event.
    #[serde(default)]
    pub number: Option<u64>,
    /// The event's time by the reporting node's clock, in milliseconds since 1970.
    pub time_ms: u64,
    /// The reporting node.
    pub node: String,
    /// The kind of event, one word. `docs/admin/events.md` has a section for each kind.
    pub kind: String,
    /// The type of `subject`: `node`, `shelf`, `group` or `replica`.
    pub about: String,
    /// The affected object; a shelf is written as `node/shelf`.
    pub subject: String,
    /// The event in one line.
    pub text: String,
    /// The supporting observations, one line each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<String>,
}
