//! The filter of a search in a node's delivery log.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Selects records of the delivery log by time, outcome, sender and recipient. The default selects all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceFilter {
    /// The earliest time, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// The first time that is too late, in milliseconds since 1970.
    pub before_ms: Option<u64>,
    /// Values of `TraceRow::outcome`; empty for all.
    pub outcomes: Vec<String>,
    /// A part of the reverse path; empty for `<>` alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sender: Option<String>,
    /// A part of the forward path. The full address of an account also selects the mail that reached it by other addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient: Option<String>,
}

impl TraceFilter {
    /// Whether a record with this time and outcome passes.
    #[must_use]
    pub fn selects(&self, time_ms: u64, outcome: &str) -> bool {
        self.since_ms.is_none_or(|since_ms| time_ms >= since_ms)
            && self.before_ms.is_none_or(|before_ms| time_ms < before_ms)
            && (self.outcomes.is_empty() || self.outcomes.iter().any(|wanted| wanted == outcome))
    }

    /// Whether a record with this reverse path passes.
    #[must_use]
    pub fn selects_sender(&self, sender: &str) -> bool {
        match self.sender.as_deref() {
            None => true,
            Some("") => sender.is_empty(),
            Some(part) => Self::contains(sender, part),
        }
    }

    /// Whether a record with this forward path passes, regardless of the account that it leads to.
    #[must_use]
    pub fn selects_recipient(&self, recipient: &str) -> bool {
        self.recipient.iter().all(|part| Self::contains(recipient, part))
    }

    /// Whether `text` contains `part`, ignoring ASCII case. All searches of the log compare addresses this way.
    #[must_use]
    pub fn contains(text: &str, part: &str) -> bool {
        let (text, part) = (text.as_bytes(), part.as_bytes());
        part.is_empty() || text.windows(part.len()).any(|window| window.eq_ignore_ascii_case(part))
    }
}
