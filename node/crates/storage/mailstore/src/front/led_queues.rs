//! The queues of the groups that this node leads.

use mail_model::GroupId;
use replication::Token;

use super::{Mailstore, QueueKind};
use crate::query::CountQueue;

/// Tracks which of the groups led by this node have queued deliveries.
pub struct LedQueues {
    store: Mailstore,
}

impl LedQueues {
    /// Covers whichever groups this node currently leads.
    #[must_use]
    pub fn new(store: Mailstore) -> Self {
        Self { store }
    }

    /// Returns the groups whose queues may be non-empty. There may be thousands of groups, and most have nothing queued.
    #[must_use]
    pub fn groups(&self) -> Vec<GroupId> {
        self.store.led_groups_not_known_empty(QueueKind::Local)
    }

    /// Counts the queued deliveries in the groups that answer.
    pub async fn count(&self) -> u64 {
        let mut total = 0;
        for group in self.groups() {
            if let Ok((count, token)) = self.store.query(group, Token::default(), CountQueue).await {
                total += count;
                if count == 0 {
                    self.store.record_empty(group, QueueKind::Local, token);
                }
            }
        }
        total
    }
}
