//! Tests of the module `mailstore::front::visits`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use mail_model::{BlobId, GroupId};
use mailstore::Mailstore;
use mailstore::front::{GroupRound, GroupVisits};
use mailstore::limits::FULL_PASS_INTERVAL;
use parking_lot::Mutex;
use replication::{Applied, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError, Token};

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
