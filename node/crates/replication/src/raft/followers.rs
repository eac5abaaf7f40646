//! A leader's followers: how far each has acknowledged, and which one can get new entries late.
//!
//! With three replicas, the leader and one follower commit an entry. The request to the other follower is *deferred*: it waits
//! for other requests to share its frame and its sync (`peers/shared_frames.rs`). It then does not compete with the write that a
//! client waits for. To Raft this is only network delay, so no safety rule depends on it.
//!
//! Invariants
//! - Entries are deferred only among three voters. With a learner or a joint membership, a commit may need a certain follower.
//! - No entry is deferred for both followers.
//! - An entry is never deferred for the node that proposed it, which may read it next.
//! - A request is deferred only while the other follower is prompt and lacks no earlier entry. So a follower that fails or slows
//!   down delays one write of each group, by [`DEFER_ENTRIES_MS`](crate::limits::DEFER_ENTRIES_MS).
//! - A follower gets its deferred entries before it is asked to lead. Without them it would lose the election.

use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use mail_model::NodeId;
use openraft::EntryPayload;
use openraft::type_config::TypeConfigExt;

use crate::limits::{DEFERRED_CATCH_UP_MS, PROMPT_FOLLOWER_MS};
use crate::types::{CommandKind, Entry, GroupTypes, Membership};

/// One follower, as its leader sees it.
pub(crate) struct Follower {
    node: NodeId,
    /// The last index that it has acknowledged.
    acked_index: AtomicU64,
    /// Whether it quickly acknowledged the last entries that were not deferred.
    is_prompt: AtomicBool,
}

impl Follower {
    pub(crate) fn new(node: NodeId) -> Arc<Self> {
        Arc::new(Self {
            node,
            acked_index: AtomicU64::new(0),
            is_prompt: AtomicBool::new(false),
        })
    }

    pub(crate) fn record_acknowledged(&self, index: u64) {
        self.acked_index.fetch_max(index, Ordering::Relaxed);
    }

    /// Records how long the reply to entries took that were not deferred. `None` if they were not acknowledged.
    pub(crate) fn record_latency(&self, latency: Option<Duration>) {
        let is_prompt = latency.is_some_and(|latency| latency <= Duration::from_millis(PROMPT_FOLLOWER_MS));
        self.is_prompt.store(is_prompt, Ordering::Relaxed);
    }

    fn acked_index(&self) -> u64 {
        self.acked_index.load(Ordering::Relaxed)
    }

    /// Whether this follower is to get `entry` before `other` does. All groups make the same choice, so that their deferred
    /// requests share frames.
    fn comes_before(&self, other: &Self, entry: &Entry) -> bool {
        let EntryPayload::Normal(command) = &entry.payload else {
            return false;
        };
        let proposer = command.request.node;
        command.kind == CommandKind::App && proposer != other.node && (proposer == self.node || self.node < other.node)
    }
}

/// While it exists, a leader defers nothing.
pub(crate) struct Suspension(Arc<AtomicUsize>);

impl Drop for Suspension {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

/// The followers of one leader. Clones share the set.
#[derive(Clone, Default)]
pub(crate) struct Followers {
    registered: Arc<Mutex<Vec<Weak<Follower>>>>,
    has_three_voters: Arc<AtomicBool>,
    suspensions: Arc<AtomicUsize>,
}

impl Followers {
    fn lock(&self) -> MutexGuard<'_, Vec<Weak<Follower>>> {
        self.registered.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the group's current members.
    pub(crate) fn set_membership(&self, membership: &Membership) {
        let has_three_voters = matches!(membership.get_joint_config().as_slice(), [voters] if voters.len() == 3);
        self.has_three_voters.store(has_three_voters, Ordering::Relaxed);
    }

    /// Defers no further request until the result is dropped.
    pub(crate) fn suspend_deferral(&self) -> Suspension {
        self.suspensions.fetch_add(1, Ordering::Relaxed);
        Suspension(self.suspensions.clone())
    }

    /// Waits until a follower on `node` has acknowledged `index`, but no longer than a deferral can delay that.
    pub(crate) async fn wait_for_deferred<C: GroupTypes>(&self, node: NodeId, index: u64) {
        for _ in 0..DEFERRED_CATCH_UP_MS {
            if self.has_acknowledged(node, index) {
                return;
            }
            C::sleep(Duration::from_millis(1)).await;
        }
    }

    fn has_acknowledged(&self, node: NodeId, index: u64) -> bool {
        let has_entry = |follower: Arc<Follower>| follower.node == node && follower.acked_index() >= index;
        self.lock().iter().filter_map(Weak::upgrade).any(has_entry)
    }

    /// Registers a follower on `node` until the result is dropped.
    pub(crate) fn register(&self, node: NodeId) -> Arc<Follower> {
        let follower = Follower::new(node);
        let mut followers = self.lock();
        followers.retain(|follower| follower.strong_count() > 0);
        followers.push(Arc::downgrade(&follower));
        follower
    }

    pub(crate) fn all_acknowledged(&self, index: u64) -> bool {
        let followers = self.lock();
        let has_entry = |follower: Arc<Follower>| follower.acked_index() >= index;
        followers.iter().filter_map(Weak::upgrade).all(has_entry)
    }

    /// Whether the request that brings `entries` to `follower` can be deferred.
    pub(crate) fn can_defer(&self, follower: &Arc<Follower>, entries: &[Entry]) -> bool {
        if !self.has_three_voters.load(Ordering::Relaxed) || self.suspensions.load(Ordering::Relaxed) > 0 {
            return false;
        }
        let followers = self.lock();
        let running = followers.iter().filter_map(Weak::upgrade);
        let mut others = running.filter(|other| !Arc::ptr_eq(other, follower));
        let (Some(first), Some(other), None) = (entries.first(), others.next(), others.next()) else {
            return false;
        };
        // If the other follower has more, the entries may be committed, and a reader may already wait for them.
        other.acked_index() + 1 == first.log_id.index
            && other.is_prompt.load(Ordering::Relaxed)
            && entries.iter().all(|entry| other.comes_before(follower, entry))
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ReplicaId;

    use super::*;
    use crate::types::{Incarnation, LeaderId, LogCommand, LogId, RequestId, TokioTypes};

    /// The followers of a group with these sets of voters.
    fn followers_among(voter_sets: &[&[u64]]) -> Followers {
        let configs = voter_sets
            .iter()
            .map(|voters| voters.iter().copied().map(ReplicaId).collect())
            .collect();
        let followers = Followers::default();
        followers.set_membership(&Membership::new_with_defaults(configs, []));
        followers
    }

    /// Entries from index 10, proposed by these nodes.
    fn entries(proposers: &[u8]) -> Vec<Entry> {
        let leader_id = LeaderId {
            term: 1,
            node_id: ReplicaId(1),
        };
        let entry = |(index, proposer): (u64, &u8)| {
            let request = RequestId {
                node: NodeId([*proposer; 16]),
                incarnation: Incarnation::default(),
                counter: index,
                acked_below: 0,
            };
            Entry {
                log_id: LogId { leader_id, index },
                payload: EntryPayload::Normal(LogCommand::without_payload(CommandKind::App, request)),
            }
        };
        (10..).zip(proposers).map(entry).collect()
    }

    /// A prompt follower that has the entries up to index 9.
    fn caught_up(followers: &Followers, node: u8) -> Arc<Follower> {
        let follower = followers.register(NodeId([node; 16]));
        follower.record_acknowledged(9);
        follower.record_latency(Some(Duration::ZERO));
        follower
    }

    #[test]
    fn entries_are_deferred_for_one_follower_at_most_and_never_for_their_proposer() {
        let followers = followers_among(&[&[1, 2, 3]]);
        let (second, third) = (caught_up(&followers, 2), caught_up(&followers, 3));
        let deferred =
            |proposers: &[u8]| [&second, &third].map(|follower| followers.can_defer(follower, &entries(proposers)));
        assert_eq!(deferred(&[1]), [false, true]);
        assert_eq!(deferred(&[1, 2]), [false, true]);
        assert_eq!(deferred(&[3]), [true, false]);
        assert_eq!(deferred(&[1, 3]), [false, false]);
        assert_eq!(deferred(&[]), [false, false]);
        let _learner = caught_up(&followers, 4);
        assert_eq!(deferred(&[1]), [false, false]);
    }

    #[test]
    fn nothing_is_deferred_for_a_voter_that_every_commit_needs() {
        let with_learner = followers_among(&[&[1, 3]]);
        let joint = followers_among(&[&[1, 3], &[1, 2, 3]]);
        for followers in [with_learner, joint] {
            let (_second, third) = (caught_up(&followers, 2), caught_up(&followers, 3));
            assert!(!followers.can_defer(&third, &entries(&[1])));
        }
    }

    #[test]
    fn deferral_resumes_after_a_suspension() {
        let followers = followers_among(&[&[1, 2, 3]]);
        let (_second, third) = (caught_up(&followers, 2), caught_up(&followers, 3));
        let suspension = followers.suspend_deferral();
        assert!(!followers.can_defer(&third, &entries(&[1])));
        drop(suspension);
        assert!(followers.can_defer(&third, &entries(&[1])));
    }

    #[tokio::test(start_paused = true)]
    async fn wait_for_deferred_entries_is_bounded_and_concerns_one_node() {
        let followers = Followers::default();
        let (second, _third) = (caught_up(&followers, 2), caught_up(&followers, 3));
        second.record_acknowledged(10);
        for (node, expected_ms) in [(2, 0), (3, DEFERRED_CATCH_UP_MS)] {
            let started_at = tokio::time::Instant::now();
            followers.wait_for_deferred::<TokioTypes>(NodeId([node; 16]), 10).await;
            let expected = Duration::from_millis(expected_ms);
            assert!((expected..=expected * 2).contains(&started_at.elapsed()), "{node}");
        }
    }

    #[test]
    fn nothing_is_deferred_unless_the_other_follower_will_commit_it_soon() {
        let slow = Duration::from_millis(PROMPT_FOLLOWER_MS + 1);
        let fast = Some(Duration::ZERO);
        for (acked_index, latency) in [(8, fast), (10, fast), (9, Some(slow)), (9, None)] {
            let followers = followers_among(&[&[1, 2, 3]]);
            let third = caught_up(&followers, 3);
            assert!(!followers.can_defer(&third, &entries(&[1])), "it is the only follower");
            let second = followers.register(NodeId([2; 16]));
            second.record_acknowledged(acked_index);
            second.record_latency(latency);
            assert!(
                !followers.can_defer(&third, &entries(&[1])),
                "{acked_index} {latency:?}"
            );
        }
    }
}
