//! Propagates the commit index to followers. A leader learns that an entry is committed only after it has sent the entry. An
//! immediate notification would cost one more frame per follower and write. The next entry carries the commit index anyway, and
//! nodes that wait for the commit learn of it earlier:
//!
//! | who | learns the commit index |
//! |---|---|
//! | replicas of the node that asked for the write, or for the latest position | with the reply |
//! | all others | with the next entry, or in a separate frame after a delay |
//!
//! openraft applies entries once it receives their commit index. After passing a commit index to openraft, a follower pauses
//! briefly and then passes on the latest commit index. Entries that arrive quickly are thus applied in one batch. This is
//! cheaper, because most of them change the same rows and each batch has a fixed cost.
//!
//! Invariants
//! - Entries and heartbeats are never delayed. Nor is anything in the system group, because directory changes take effect on
//!   every node immediately.
//! - A commit index for entries that some follower may lack is delayed by at most one check interval. These frames also report
//!   how far the leader's own log is synced, which matters if the leader loses an entry that not all followers have.
//! - A replica accepts a commit index from a reply only if it comes from the leader that it follows and is in contact with. A
//!   commit is never undone.
//! - An entry that a local caller waits for is applied immediately.
//! - openraft receives a commit index only under the vote of the leader that announced it, or of a later leader.
//! - A commit index whose entry is from a later leader than the request's vote is ignored. Releases up to 0.30.0 can send such a
//!   request just after they lose the leadership, and the follower may still have entries that the later leader overwrote.
//!   The system group has no [`CommitTracker`], and relies on the same check in openraft.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::StreamExt;
use futures::stream::{self, BoxStream};
use mail_model::GroupId;
use openraft::raft::AppendEntriesRequest;
use openraft::type_config::TypeConfigExt;
use parking_lot::Mutex;

use crate::limits::{COMMIT_NOTIFY_CHECK_INTERVAL_MS, COMMIT_NOTIFY_CHECKS};
use crate::types::{GroupTypes, LogId, Vote};

/// The followers of one leader. Clones share the set.
#[derive(Clone, Default)]
pub(crate) struct Followers(Arc<Mutex<Vec<Weak<AtomicU64>>>>);

impl Followers {
    /// Registers a follower until the result is dropped. The result holds the last index that the follower acknowledged.
    pub(crate) fn register(&self) -> Arc<AtomicU64> {
        let acked = Arc::new(AtomicU64::new(0));
        let mut followers = self.0.lock();
        followers.retain(|acked| acked.strong_count() > 0);
        followers.push(Arc::downgrade(&acked));
        acked
    }

    fn all_acknowledged(&self, index: u64) -> bool {
        let followers = self.0.lock();
        let has_entry = |acked: Arc<AtomicU64>| acked.load(Ordering::Relaxed) >= index;
        followers.iter().filter_map(Weak::upgrade).all(has_entry)
    }
}

/// Filters a leader's requests to one follower. Drops commit-only requests that the next request soon supersedes.
pub(crate) fn coalesce_commits<C: GroupTypes>(
    group: GroupId,
    followers: Followers,
    requests: BoxStream<'static, AppendEntriesRequest<C>>,
) -> BoxStream<'static, AppendEntriesRequest<C>> {
    if group == GroupId::SYSTEM {
        return requests;
    }
    let check_interval = Duration::from_millis(COMMIT_NOTIFY_CHECK_INTERVAL_MS);
    let coalesced = stream::unfold(
        (requests.fuse(), followers),
        move |(mut requests, followers)| async move {
            let mut request = requests.next().await?;
            for _ in 0..COMMIT_NOTIFY_CHECKS {
                if !request.entries.is_empty() {
                    break;
                }
                let committed = request.leader_commit.map_or(0, |committed| committed.index);
                match C::timeout(check_interval, requests.next()).await {
                    Ok(Some(next)) => request = next,
                    Err(_) if followers.all_acknowledged(committed) => {}
                    // A heartbeat has its own stream, which ends after it.
                    Ok(None) | Err(_) => break,
                }
            }
            Some((request, (requests, followers)))
        },
    );
    coalesced.boxed()
}

/// The commit index that a follower knows, and the commit index that it has passed to openraft.
#[derive(Default)]
pub(crate) struct CommitTracker {
    leader: Option<Vote>,
    known_commit: Option<LogId>,
    forwarded_commit: Option<LogId>,
    /// openraft was notified recently, and gets the latest commit index when the pause ends.
    is_pausing: bool,
    /// The highest index that a local caller has waited for.
    awaited_index: u64,
}

impl CommitTracker {
    /// Records a leader's request and rewrites its commit index to the value that openraft should get now. Returns whether a
    /// pause starts.
    pub(crate) fn on_request<C: GroupTypes>(&mut self, request: &mut AppendEntriesRequest<C>) -> bool {
        // A later leader's commit index must not appear in this leader's request: openraft would commit the wrong entries.
        let sender = request.vote.leader_id;
        request.leader_commit = request.leader_commit.filter(|committed| committed.leader_id <= sender);
        if self.is_outdated(request.vote) {
            return false;
        }
        let starts_pause = self.record_commit(request.vote, request.leader_commit);
        request.leader_commit = self.forwarded_commit;
        starts_pause
    }

    /// Records a commit index from a reply of `leader`. Returns the index to pass to openraft now, and whether a pause starts.
    pub(crate) fn on_reply(&mut self, leader: Vote, committed: LogId) -> (Option<(Vote, LogId)>, bool) {
        if self.is_outdated(leader) {
            return (None, false);
        }
        let previous = self.forwarded_commit;
        let starts_pause = self.record_commit(leader, Some(committed));
        let update = self.forwarded_commit.filter(|forwarded| Some(*forwarded) > previous);
        (update.map(|forwarded| (leader, forwarded)), starts_pause)
    }

    /// Records that a caller waits for `index`. Returns the commit index to pass to openraft now.
    pub(crate) fn record_waiter(&mut self, index: u64) -> Option<(Vote, LogId)> {
        self.awaited_index = self.awaited_index.max(index);
        self.take_pending()
    }

    /// Ends a pause. Returns the commit index to pass to openraft now. If a commit index is pending, another pause starts.
    pub(crate) fn after_pause(&mut self) -> Option<(Vote, LogId)> {
        let pending = self.take_pending();
        self.is_pausing = pending.is_some();
        pending
    }

    fn is_outdated(&self, leader: Vote) -> bool {
        self.leader.is_some_and(|current_leader| leader < current_leader)
    }

    fn record_commit(&mut self, leader: Vote, committed: Option<LogId>) -> bool {
        self.leader = Some(leader);
        self.known_commit = self.known_commit.max(committed);
        let is_awaited = self.awaited_index > self.forwarded_commit.map_or(0, |forwarded| forwarded.index);
        let should_forward = !self.is_pausing || is_awaited;
        should_forward && self.take_pending().is_some() && !std::mem::replace(&mut self.is_pausing, true)
    }

    fn take_pending(&mut self) -> Option<(Vote, LogId)> {
        let (leader, commit) = (self.leader?, self.known_commit?);
        (self.forwarded_commit.replace(commit) < Some(commit)).then_some((leader, commit))
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ReplicaId;
    use openraft::EntryPayload;
    use tokio::time::Instant;

    use super::*;
    use crate::types::{Entry, LeaderId, TokioTypes, Vote};

    const GROUP: GroupId = GroupId(1);

    /// A request with the given number of entries and commit index.
    fn request((entries, committed): (usize, u64)) -> AppendEntriesRequest<TokioTypes> {
        let leader_id = LeaderId {
            term: 1,
            node_id: ReplicaId(1),
        };
        let log_id_at = |index| LogId { leader_id, index };
        let entry = |index| Entry {
            log_id: log_id_at(index),
            payload: EntryPayload::Blank,
        };
        AppendEntriesRequest {
            vote: Vote {
                leader_id,
                committed: true,
            },
            prev_log_id: Some(log_id_at(9)),
            entries: (10..).take(entries).map(entry).collect(),
            leader_commit: Some(log_id_at(committed)),
        }
    }

    /// The requests that pass the filter.
    async fn filtered_requests(group: GroupId, requests: &[(usize, u64)]) -> Vec<(usize, u64)> {
        let requests: Vec<_> = requests.iter().copied().map(request).collect();
        let sent = coalesce_commits::<TokioTypes>(group, Followers::default(), stream::iter(requests).boxed());
        let summarize = |request: AppendEntriesRequest<TokioTypes>| {
            let committed = request.leader_commit.expect("each says it");
            (request.entries.len(), committed.index)
        };
        sent.map(summarize).collect().await
    }

    #[tokio::test(start_paused = true)]
    async fn commit_index_is_sent_with_the_next_entry_or_alone_if_none_follows() {
        let requests = [(2, 5), (0, 6), (0, 7), (1, 7), (0, 8)];
        assert_eq!(filtered_requests(GROUP, &requests).await, [(2, 5), (1, 7), (0, 8)]);
        assert_eq!(filtered_requests(GroupId::SYSTEM, &requests).await, requests);
    }

    #[tokio::test(start_paused = true)]
    async fn commit_index_is_barely_delayed_if_a_follower_lacks_the_entry() {
        let followers = Followers::default();
        let (one, other) = (followers.register(), followers.register());
        one.store(6, Ordering::Relaxed);
        for (acked_index, expected_checks) in [(5, 1), (6, COMMIT_NOTIFY_CHECKS)] {
            other.store(acked_index, Ordering::Relaxed);
            let requests = stream::iter([request((0, 6))]).chain(stream::pending());
            let mut sent = coalesce_commits::<TokioTypes>(GROUP, followers.clone(), requests.boxed());
            let started_at = Instant::now();
            assert!(sent.next().await.is_some_and(|request| request.entries.is_empty()));
            let actual_checks = started_at.elapsed().as_millis() / u128::from(COMMIT_NOTIFY_CHECK_INTERVAL_MS);
            assert_eq!(actual_checks, u128::from(expected_checks), "{acked_index}");
        }
        drop(other);
        assert!(followers.all_acknowledged(6) && !followers.all_acknowledged(7));
    }

    const LEADER: LeaderId = LeaderId {
        term: 1,
        node_id: ReplicaId(1),
    };
    const VOTE: Vote = Vote {
        leader_id: LEADER,
        committed: true,
    };

    fn log_id(index: u64) -> LogId {
        LogId {
            leader_id: LEADER,
            index,
        }
    }

    /// The commit index that openraft gets for a request with the commit index `committed`, and whether a pause starts.
    fn forwarded(tracker: &mut CommitTracker, committed: u64) -> (u64, bool) {
        let mut request = request((1, committed));
        let starts_pause = tracker.on_request(&mut request);
        (
            request.leader_commit.map_or(0, |committed| committed.index),
            starts_pause,
        )
    }

    #[test]
    fn follower_batches_commits_that_arrive_during_a_pause() {
        let mut tracker = CommitTracker::default();
        assert_eq!(
            [5, 6].map(|committed| forwarded(&mut tracker, committed)),
            [(5, true), (5, false)]
        );
        assert_eq!(tracker.on_reply(VOTE, log_id(7)), (None, false));
        assert_eq!(tracker.after_pause(), Some((VOTE, log_id(7))));
        assert_eq!(forwarded(&mut tracker, 8), (7, false), "it pauses again");
        assert_eq!(tracker.after_pause(), Some((VOTE, log_id(8))));
        assert_eq!(tracker.after_pause(), None);
        assert_eq!(tracker.on_reply(VOTE, log_id(9)), (Some((VOTE, log_id(9))), true));
    }

    #[test]
    fn awaited_entry_is_applied_immediately() {
        let mut tracker = CommitTracker::default();
        forwarded(&mut tracker, 5);
        assert_eq!(tracker.record_waiter(7), None, "nothing is known of it");
        assert_eq!(
            [6, 7, 8].map(|committed| forwarded(&mut tracker, committed).0),
            [6, 7, 7]
        );
        assert_eq!(tracker.record_waiter(8), Some((VOTE, log_id(8))));
        assert_eq!(tracker.record_waiter(8), None, "that was told");
    }

    #[test]
    fn commit_index_of_a_later_leader_than_the_sender_is_ignored() {
        let node_id = ReplicaId(2);
        for leader_id in [LeaderId { term: 2, ..LEADER }, LeaderId { node_id, ..LEADER }] {
            let mut tracker = CommitTracker::default();
            forwarded(&mut tracker, 5);
            tracker.after_pause();
            let mut request = request((1, 10));
            request.leader_commit = Some(LogId { leader_id, index: 10 });
            tracker.on_request(&mut request);
            assert_eq!(request.leader_commit, Some(log_id(5)));
            assert_eq!(tracker.record_waiter(10), None, "it is not passed on later either");
        }
    }

    #[test]
    fn commit_index_is_never_forwarded_under_an_earlier_leaders_vote() {
        let mut tracker = CommitTracker::default();
        forwarded(&mut tracker, 5);
        let later_leader = LeaderId { term: 2, ..LEADER };
        let committed = LogId {
            leader_id: later_leader,
            index: 9,
        };
        let mut request = request((1, 9));
        request.vote.leader_id = later_leader;
        request.leader_commit = Some(committed);
        tracker.after_pause();
        tracker.on_request(&mut request);
        assert_eq!(request.leader_commit, Some(committed));
        assert_eq!(forwarded(&mut tracker, 6), (6, false), "as it was said");
        assert_eq!(tracker.on_reply(VOTE, log_id(7)), (None, false));
    }
}
