//! Closes deliveries in batches once their clients have received our reply (DESIGN M14).
//!
//! Invariant: only its session closes a delivery. If the node or the session fails first, the delivery stays open until the
//! duplicate detection window ends. Pending closes are applied before this node delivers the same message again.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, StreamExt};
use mail_model::{AccountId, GroupId};
use parking_lot::{Mutex, MutexGuard};

use super::{Mailstore, StoreError};
use crate::command::{CloseDeliveries, CloseScope, ClosedDelivery};
use crate::id::DeliveryKey;
use crate::limits::{CLOSE_INTERVAL, CLOSES_PER_COMMAND, COMMAND_TIMEOUT, PENDING_CLOSES_MAX};

/// A recipient and its delivery key.
type RecipientKey = (AccountId, DeliveryKey);

#[derive(Default)]
struct GroupPendingCloses {
    /// Includes those that are being closed now.
    deliveries: VecDeque<ClosedDelivery>,
    /// The number of deliveries removed from the front of `deliveries`, and so the sequence number of the first one in it.
    removed_count: u64,
    /// Held while closing them, so that another task can wait for completion.
    flush_lock: Arc<tokio::sync::Mutex<()>>,
}

/// The deliveries that are waiting to be closed.
#[derive(Default)]
pub(super) struct PendingCloses {
    state: Mutex<PendingClosesState>,
}

#[derive(Default)]
struct PendingClosesState {
    groups: BTreeMap<GroupId, GroupPendingCloses>,
    /// How often each recipient key occurs in `groups`. A fast path: almost no delivery matches a pending one.
    key_counts: HashMap<RecipientKey, u32>,
}

impl PendingClosesState {
    fn add(&mut self, group: GroupId, closed: ClosedDelivery) {
        *self.key_counts.entry(recipient_key(&closed)).or_default() += 1;
        let waiting = self.groups.entry(group).or_default();
        waiting.deliveries.push_back(closed);
        if waiting.deliveries.len() > PENDING_CLOSES_MAX {
            self.remove_first(group);
        }
    }

    fn remove_first(&mut self, group: GroupId) {
        let Some(waiting) = self.groups.get_mut(&group) else {
            return;
        };
        let Some(first) = waiting.deliveries.pop_front() else {
            return;
        };
        waiting.removed_count += 1;
        if let Entry::Occupied(mut count) = self.key_counts.entry(recipient_key(&first)) {
            *count.get_mut() -= 1;
            if *count.get() == 0 {
                count.remove();
            }
        }
    }

    /// Whether `group` has a pending close that matches one of `recipients`.
    fn has_pending(&self, group: GroupId, recipients: &[RecipientKey]) -> bool {
        let is_match = |closed: &ClosedDelivery| recipients.contains(&recipient_key(closed));
        recipients.iter().any(|key| self.key_counts.contains_key(key))
            && self
                .groups
                .get(&group)
                .is_some_and(|waiting| waiting.deliveries.iter().any(is_match))
    }
}

fn recipient_key(closed: &ClosedDelivery) -> RecipientKey {
    (closed.account, closed.key)
}

impl PendingCloses {
    fn lock(&self) -> MutexGuard<'_, PendingClosesState> {
        self.state.lock()
    }

    fn add(&self, group: GroupId, closed: ClosedDelivery) {
        self.lock().add(group, closed);
    }

    /// Whether `group` has a pending close that matches one of `recipients`.
    fn has_pending(&self, group: GroupId, recipients: &[RecipientKey]) -> bool {
        self.lock().has_pending(group, recipients)
    }

    /// The groups besides `group` with a pending close in the account of one of `recipients`: those that it has moved from.
    fn former_groups(&self, group: GroupId, recipients: &[RecipientKey]) -> Vec<GroupId> {
        let state = self.lock();
        if !recipients.iter().any(|key| state.key_counts.contains_key(key)) {
            return Vec::new();
        }
        let is_match =
            |closed: &ClosedDelivery| closed.scope.is_for_account() && recipients.contains(&recipient_key(closed));
        let groups = state.groups.iter();
        let former = groups.filter(|(other, waiting)| **other != group && waiting.deliveries.iter().any(is_match));
        former.map(|(other, _)| *other).collect()
    }

    fn flush_lock(&self, group: GroupId) -> Arc<tokio::sync::Mutex<()>> {
        self.lock().groups.entry(group).or_default().flush_lock.clone()
    }

    /// Returns the next batch of a group, and the sequence number after its last delivery.
    fn next_batch(&self, group: GroupId) -> (Vec<ClosedDelivery>, u64) {
        let mut state = self.lock();
        let waiting = state.groups.entry(group).or_default();
        let batch: Vec<_> = waiting.deliveries.iter().take(CLOSES_PER_COMMAND).collect();
        let end_sequence = waiting.removed_count + batch.len() as u64;
        (batch.into_iter().copied().collect(), end_sequence)
    }

    /// Removes the deliveries before sequence number `end_sequence`, which are now closed.
    fn remove_closed(&self, group: GroupId, end_sequence: u64) {
        let mut state = self.lock();
        while state
            .groups
            .get(&group)
            .is_some_and(|waiting| waiting.removed_count < end_sequence)
        {
            state.remove_first(group);
        }
    }

    fn groups(&self) -> Vec<GroupId> {
        self.lock().groups.keys().copied().collect()
    }
}

impl Mailstore {
    /// Before a delivery, applies pending closes that match it. A client that received our reply and sends the same message again
    /// intends a second copy, even if the closer has not run yet.
    pub(super) async fn flush_matching_closes(
        &self,
        group: GroupId,
        recipients: &[RecipientKey],
        timeout: Duration,
    ) -> Result<(), StoreError> {
        if self.inner.pending_closes.has_pending(group, recipients) {
            self.flush_closes(group, timeout).await?;
        }
        Ok(())
    }

    /// Like `flush_matching_closes`, in the group that has the accounts. It includes the closes that wait at their former groups.
    pub(super) async fn flush_closes_of_accounts(
        &self,
        group: GroupId,
        recipients: &[RecipientKey],
        timeout: Duration,
    ) -> Result<(), StoreError> {
        for former_group in self.inner.pending_closes.former_groups(group, recipients) {
            self.flush_closes(former_group, timeout).await?;
        }
        self.flush_matching_closes(group, recipients, timeout).await
    }

    async fn flush_closes(&self, group: GroupId, timeout: Duration) -> Result<(), StoreError> {
        let pending = &self.inner.pending_closes;
        let flush_lock = pending.flush_lock(group);
        let _guard = flush_lock.lock().await;
        loop {
            let (deliveries, end_sequence) = pending.next_batch(group);
            if deliveries.is_empty() {
                return Ok(());
            }
            let command = CloseDeliveries { deliveries };
            let (moved, _) = self.run(group, command.clone(), None, timeout).await?;
            for (account, new_group) in moved {
                let is_moved = |closed: &&ClosedDelivery| closed.account == account && closed.scope.is_for_account();
                for closed in command.deliveries.iter().filter(is_moved) {
                    pending.add(new_group, *closed);
                }
            }
            pending.remove_closed(group, end_sequence);
        }
    }
}

/// The deliveries of one transaction, open until the client is known to have our reply.
#[must_use = "close it when the client goes on"]
pub struct OpenDeliveries {
    store: Mailstore,
    deliveries: Vec<(GroupId, ClosedDelivery)>,
}

impl OpenDeliveries {
    pub(super) fn new(store: Mailstore) -> Self {
        let deliveries = Vec::new();
        Self { store, deliveries }
    }

    /// Adds a delivery that is to be closed in `group`.
    pub(super) fn add(&mut self, group: GroupId, closed: ClosedDelivery) {
        self.deliveries.push((group, closed));
    }

    /// Retains only the deliveries to accounts for which `was_accepted` holds, and those to remote recipients. The others stay
    /// open permanently: the client got a failure reply for them, and will send the message again.
    pub fn retain(&mut self, was_accepted: impl Fn(AccountId) -> bool) {
        self.deliveries
            .retain(|(_, closed)| closed.scope == CloseScope::Outbound || was_accepted(closed.account));
    }

    /// Call when the client sends its next command after the reply that accepted the message. Never blocks.
    pub fn close(self) {
        for (group, closed) in self.deliveries {
            self.store.inner.pending_closes.add(group, closed);
        }
    }
}

/// A worker that closes the deliveries that this node's sessions report.
pub struct DeliveryCloser {
    store: Mailstore,
}

impl DeliveryCloser {
    /// For the sessions that use `store` or a clone of it.
    #[must_use]
    pub fn new(store: Mailstore) -> Self {
        Self { store }
    }

    /// Runs forever. Cancel safe: deliveries that are not closed yet stay open.
    pub async fn run(&self) {
        let mut ticker = tokio::time::interval(CLOSE_INTERVAL);
        ticker.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            ticker.tick().await;
            self.run_once().await;
        }
    }

    /// Closes the pending deliveries of all groups concurrently. Failures are retried in the next round.
    pub async fn run_once(&self) {
        let groups = stream::iter(self.store.inner.pending_closes.groups());
        let close = |group| async move {
            if let Err(error) = self.store.flush_closes(group, COMMAND_TIMEOUT).await {
                tracing::debug!(%group, %error, "failed to close deliveries, will retry");
            }
        };
        groups.for_each_concurrent(None, close).await;
    }
}
