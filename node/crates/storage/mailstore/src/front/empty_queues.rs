//! Remembers which queues are empty, so that workers and administrators read nothing from an idle group.
//!
//! Invariant: an answer from memory is only given for a group that this node leads, and that has applied no entry since the read.

use std::collections::HashMap;

use mail_model::GroupId;
use parking_lot::{Mutex, MutexGuard};
use replication::Token;

use super::{GroupVisits, Mailstore, StoreError};
use crate::query::{CountQueue, GetOutboundSummary, GetUndeliverableTotal, ListUnfinishedSubmissions};

/// One of the places where mail waits in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum QueueKind {
    /// Deliveries to accounts.
    Local,
    /// Mail for other sites.
    Outbound,
    /// Forwarded mail that has failed, and is kept.
    Undeliverable,
    /// Submissions that are not finished.
    Scheduled,
}

#[derive(Default)]
pub(super) struct EmptyQueues {
    /// For each queue, the last entry at which it was seen empty.
    empty_at: Mutex<HashMap<(GroupId, QueueKind), Token>>,
    /// For each kind, the led groups that were not known to be empty when last asked.
    candidates: Mutex<HashMap<QueueKind, (GroupVisits, Vec<GroupId>)>>,
}

impl EmptyQueues {
    fn lock(&self) -> MutexGuard<'_, HashMap<(GroupId, QueueKind), Token>> {
        self.empty_at.lock()
    }
}

impl Mailstore {
    /// Whether the nearest replica shows a queue as empty. `false` if none can tell. Needs no quorum.
    pub async fn is_queue_empty(&self, group: GroupId, kind: QueueKind) -> bool {
        self.is_known_empty(group, kind) || matches!(Box::pin(self.read_is_empty(group, kind)).await, Ok(true))
    }

    /// The groups that this node leads and that may have mail of this kind, in ascending order.
    pub async fn led_groups_with(&self, kind: QueueKind) -> Vec<GroupId> {
        let mut groups = Vec::new();
        for group in self.led_groups_not_known_empty(kind) {
            if !self.is_queue_empty(group, kind).await {
                groups.push(group);
            }
        }
        groups
    }

    pub(super) fn led_groups_not_known_empty(&self, kind: QueueKind) -> Vec<GroupId> {
        let mut candidates = self.inner.empty_queues.candidates.lock();
        let (visits, groups) = candidates.entry(kind).or_default();
        *groups = visits.next_round(self, groups.iter().copied()).visit;
        groups.retain(|group| !self.is_known_empty(*group, kind));
        groups.clone()
    }

    pub(super) fn is_known_empty(&self, group: GroupId, kind: QueueKind) -> bool {
        let empty_at = self.inner.empty_queues.lock().get(&(group, kind)).copied();
        empty_at.is_some() && empty_at == self.applied_token(group) && self.leads(group)
    }

    pub(super) fn record_empty(&self, group: GroupId, kind: QueueKind, as_of: Token) {
        self.inner.empty_queues.lock().insert((group, kind), as_of);
    }

    async fn read_is_empty(&self, group: GroupId, kind: QueueKind) -> Result<bool, StoreError> {
        let applied = self.applied_token(group).unwrap_or_default();
        let (is_empty, as_of) = match kind {
            QueueKind::Outbound if !self.supports_outbound(group) => return Ok(true),
            QueueKind::Undeliverable if !self.outbound(group).supports_forwarding() => return Ok(true),
            // Such a group may have submissions, but cannot list them.
            QueueKind::Scheduled if !self.supports_submission_holds(group) => return Ok(false),
            QueueKind::Local => {
                let (count, as_of) = self.query(group, applied, CountQueue).await?;
                (count == 0, as_of)
            }
            QueueKind::Outbound => {
                let (summary, as_of) = self.query(group, applied, GetOutboundSummary).await?;
                (summary.rows == 0, as_of)
            }
            QueueKind::Undeliverable => {
                let (total, as_of) = self.query(group, applied, GetUndeliverableTotal).await?;
                (total.messages == 0, as_of)
            }
            QueueKind::Scheduled => {
                let query = ListUnfinishedSubmissions { after: None };
                let (page, as_of) = self.query(group, applied, query).await?;
                (page.is_empty(), as_of)
            }
        };
        if is_empty {
            self.record_empty(group, kind, as_of);
        }
        Ok(is_empty)
    }
}
