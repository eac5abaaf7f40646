//! The filter of a search in a node's delivery log.

use serde::{Deserialize, Serialize};

/// Selects records of the delivery log by time and outcome. The default selects all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceFilter {
    /// The earliest time, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// The first time that is too late, in milliseconds since 1970.
    pub before_ms: Option<u64>,
    /// Values of `TraceRow::outcome`; empty for all.
    pub outcomes: Vec<String>,
}

impl TraceFilter {
    /// Whether a record with this time and outcome passes.
    #[must_use]
    pub fn selects(&self, time_ms: u64, outcome: &str) -> bool {
        self.since_ms.is_none_or(|since_ms| time_ms >= since_ms)
            && self.before_ms.is_none_or(|before_ms| time_ms < before_ms)
            && (self.outcomes.is_empty() || self.outcomes.iter().any(|wanted| wanted == outcome))
    }
}
