//! Chooses the led groups that a worker has to visit, at no cost for idle groups.
//!
//! Invariants
//! - A led group is returned when it is first seen, after each change of its applied index or level, and while the worker names it
//!   as pending. A worker must therefore name each group whose work is due or has failed.
//! - The worker must read at the applied index or later. While the local disk is slow, a replica that lags could answer otherwise.
//! - A new leader applies an entry, which reports its group as changed. The report may come just before the replica shows as the
//!   leader, so such a group is checked again for [`LEADERSHIP_RECHECK_PERIOD`].
//! - A leader that is cut off reports nothing. That loss is found at once for a pending group, and otherwise by a full pass.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, Level};
use replication::Token;
use tokio::time::Instant;

use super::Mailstore;
use crate::limits::{FULL_PASS_INTERVAL, LEADERSHIP_RECHECK_PERIOD};

/// What one worker has seen of the groups.
#[derive(Default)]
pub struct GroupVisits {
    mark: u64,
    full_pass_at: Option<Instant>,
    /// The led groups, as they were last returned.
    seen: BTreeMap<GroupId, (Option<Token>, Level)>,
    /// Groups that have changed and were not led, with the end of their checks.
    rechecks: BTreeMap<GroupId, Instant>,
}

/// The groups of one round of a worker, in ascending order.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct GroupRound {
    /// The led groups that have changed or are pending.
    pub visit: Vec<GroupId>,
    /// The groups that an earlier round has returned, and that this node no longer leads.
    pub lost: Vec<GroupId>,
}

impl GroupVisits {
    /// Starts a round. `pending` has the groups of earlier rounds that need a visit even if they have not changed.
    pub fn next_round(&mut self, store: &Mailstore, pending: impl IntoIterator<Item = GroupId>) -> GroupRound {
        let (now, pending) = (Instant::now(), BTreeSet::from_iter(pending));
        let changed = store.client().changed_mail_groups(&mut self.mark);
        let is_full_pass = changed.is_none() || self.full_pass_at.is_none_or(|at| at <= now);
        for group in changed.unwrap_or_default() {
            self.rechecks.insert(group, now + LEADERSHIP_RECHECK_PERIOD);
        }
        let mut candidates = BTreeSet::from_iter(pending.iter().chain(self.rechecks.keys()).copied());
        self.rechecks.retain(|_, until| now < *until);
        if is_full_pass {
            self.full_pass_at = Some(now + FULL_PASS_INTERVAL);
            candidates.extend(store.led_groups());
            candidates.extend(self.seen.keys().copied());
        }
        let mut round = GroupRound::default();
        for group in candidates {
            if store.leads(group) {
                self.rechecks.remove(&group);
                let state = (store.applied_token(group), store.client().level(group));
                if self.seen.insert(group, state) != Some(state) || state.0.is_none() || pending.contains(&group) {
                    round.visit.push(group);
                }
            } else if self.seen.remove(&group).is_some() {
                round.lost.push(group);
            }
        }
        round
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use bytes::Bytes;
    use futures::future::BoxFuture;
    use mail_model::BlobId;
    use parking_lot::Mutex;
    use replication::{Applied, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError};

    use super::*;

    #[derive(Default)]
    struct State {
        led: BTreeMap<GroupId, Token>,
        changed: Vec<GroupId>,
        lookups: usize,
        /// The least index that each query has asked for.
        queries: Vec<Token>,
    }

    #[derive(Default)]
    struct Groups(Mutex<State>);

    impl GroupClient for Groups {
        fn propose(&self, _: GroupId, _: Command, _: Duration) -> BoxFuture<'_, Result<Applied, ProposeError>> {
            unreachable!()
        }

        fn read_index(&self, _: GroupId, _: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
            unreachable!()
        }

        fn query(
            &self,
            group: GroupId,
            at_least: Token,
            _: Bytes,
            _: Duration,
        ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
            self.0.lock().queries.push(at_least);
            let reason = String::new();
            Box::pin(std::future::ready(Err(ReadError::Unavailable { group, reason })))
        }

        fn read_blob(&self, _: BlobId, _: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
            unreachable!()
        }

        fn subscribe(&self, _: GroupId, _: u64) -> Feed {
            unreachable!()
        }

        fn mail_groups(&self) -> Vec<GroupId> {
            (1..=100).map(GroupId).collect()
        }

        fn leads(&self, group: GroupId) -> bool {
            let mut state = self.0.lock();
            state.lookups += 1;
            state.led.contains_key(&group)
        }

        fn local_applied_index(&self, group: GroupId) -> Option<Token> {
            self.0.lock().led.get(&group).copied()
        }

        fn changed_mail_groups(&self, _: &mut u64) -> Option<Vec<GroupId>> {
            Some(std::mem::take(&mut self.0.lock().changed))
        }
    }

    #[tokio::test]
    async fn workers_accept_no_answer_from_before_the_applied_index() {
        let (groups, group) = (Arc::new(Groups::default()), GroupId(1));
        groups.0.lock().led.insert(group, Token(7));
        let store = Mailstore::new(groups.clone());
        assert!(store.list_schedules(group).await.is_err());
        assert!(store.due_submissions(group).await.is_err());
        assert!(store.pending_replies(group, None).await.is_err());
        assert_eq!(groups.0.lock().queries, [Token(7); 3]);
    }

    #[tokio::test(start_paused = true)]
    async fn only_changed_and_pending_groups_are_looked_at() {
        let groups = Arc::new(Groups::default());
        let (store, mut visits) = (Mailstore::new(groups.clone()), GroupVisits::default());
        let state = || groups.0.lock();
        let [one, two, last] = [1, 2, 100].map(GroupId);
        state().led = (1..100).map(|group| (GroupId(group), Token(1))).collect();
        assert_eq!(visits.next_round(&store, None).visit.len(), 99);
        state().lookups = 0;
        assert_eq!(visits.next_round(&store, None), GroupRound::default());
        assert_eq!(state().lookups, 0);

        state().led.insert(one, Token(2));
        state().changed = vec![one, last];
        assert_eq!(visits.next_round(&store, [two]).visit, [one, two]);
        assert_eq!(state().lookups, 3);

        // The new leader shows after its change, and the old one without any.
        state().led.insert(last, Token(1));
        state().led.remove(&two);
        let round = visits.next_round(&store, [two]);
        assert_eq!((round.visit, round.lost), (vec![last], vec![two]));

        state().led.insert(one, Token(3));
        state().led.remove(&last);
        tokio::time::advance(FULL_PASS_INTERVAL).await;
        let round = visits.next_round(&store, None);
        assert_eq!((round.visit, round.lost), (vec![one], vec![last]));
    }
}
