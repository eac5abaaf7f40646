//! Changes that an administrator makes to the queue of a mail group.

use serde::{Deserialize, Serialize};

use super::Call;

/// Retries or removes queued deliveries. Any node can be asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeQueue {
    /// The group that holds them.
    pub group: u32,
    /// What to do.
    pub action: QueueAction,
    /// With which deliveries.
    pub filter: QueueFilter,
}
call!(change ChangeQueue, "queue/change", QueueChanged);

/// See [`ChangeQueue`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum QueueAction {
    /// Makes an extra attempt now.
    Retry,
    /// Tells the sender or the postmaster, and then gives the delivery up (DESIGN M13).
    Remove,
}

/// Selects deliveries. A node refuses a field that it does not know: it would select too much without it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QueueFilter {
    /// Ids of transactions; empty for any.
    pub ids: Vec<String>,
    /// A forward path without brackets; `None` for any.
    pub recipient: Option<String>,
}

impl QueueFilter {
    /// Whether it selects a delivery. Case does not matter.
    #[must_use]
    pub fn selects(&self, id: &str, recipient: &str) -> bool {
        let has_id = self.ids.is_empty() || self.ids.iter().any(|named| named.eq_ignore_ascii_case(id));
        has_id && self.recipient.iter().all(|named| named.eq_ignore_ascii_case(recipient))
    }
}

/// What became of the selected deliveries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueChanged {
    /// How many are in their mailboxes now.
    pub delivered: usize,
    /// How many were given up. A retry does that only if the account is gone.
    pub removed: usize,
    /// How many are still in the queue.
    pub waiting: usize,
    /// What kept deliveries from being tried or removed, a line each.
    pub troubles: Vec<String>,
}
