//! The queues of the groups that this node leads.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use mail_model::GroupId;
use replication::Token;

use super::Mailstore;
use crate::query::CountQueue;

/// Tracks which of the groups led by this node have queued deliveries.
pub struct LedQueues {
    store: Mailstore,
    /// Groups whose queue was empty at the last count, with the token of that count. The queue stays empty until the group
    /// applies another entry.
    empty_at: Mutex<BTreeMap<GroupId, Token>>,
}

impl LedQueues {
    /// Covers whichever groups this node currently leads.
    #[must_use]
    pub fn new(store: Mailstore) -> Self {
        let empty = Mutex::default();
        Self { store, empty_at: empty }
    }

    /// Returns the groups whose queues may be non-empty. There may be hundreds of groups, and most have nothing queued.
    #[must_use]
    pub fn groups(&self) -> Vec<GroupId> {
        let mut groups = self.store.led_groups();
        groups.retain(|group| !self.is_known_empty(*group));
        groups
    }

    /// Counts the queued deliveries in the groups that answer.
    pub async fn count(&self) -> u64 {
        let (mut total, mut empty) = (0, BTreeMap::new());
        for group in self.store.led_groups() {
            if let Ok((count, token)) = self.store.query(group, Token::default(), CountQueue).await {
                total += count;
                if count == 0 {
                    empty.insert(group, token);
                }
            }
        }
        *self.empty_at.lock().unwrap_or_else(PoisonError::into_inner) = empty;
        total
    }

    fn is_known_empty(&self, group: GroupId) -> bool {
        let empty = self.empty_at.lock().unwrap_or_else(PoisonError::into_inner);
        let applied = self.store.client().local_applied_index(group);
        applied.is_some() && empty.get(&group).copied() == applied
    }
}
