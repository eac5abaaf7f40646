//! A follower's view of its leader. `raft/commit_index.rs` has the rules for accepting a commit index.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use mail_model::LogIndex;
use openraft::Instant;
use openraft::raft::AppendEntriesRequest;
use openraft::type_config::TypeConfigExt;
use parking_lot::MutexGuard;

use super::Replica;
use crate::api::Token;
use crate::limits::{APPLY_BATCH_DELAY_MS, LEADER_SILENCE_TIMEOUT_MS};
use crate::raft::commit_index::CommitTracker;
use crate::record::Record;
use crate::types::{GroupTypes, InstantOf, LogId, Vote};

impl<C: GroupTypes> Replica<C> {
    pub(super) fn last_leader_contact(&self) -> MutexGuard<'_, Option<InstantOf<C>>> {
        self.last_leader_contact.lock()
    }

    pub(super) fn commit_tracker(&self) -> MutexGuard<'_, CommitTracker> {
        self.commit_tracker.lock()
    }

    /// Whether this replica has recently received a message from a leader.
    pub(super) fn has_recent_leader_contact(&self) -> bool {
        let silence_timeout = Duration::from_millis(LEADER_SILENCE_TIMEOUT_MS);
        self.last_leader_contact()
            .is_some_and(|contact_at| contact_at.elapsed() < silence_timeout)
    }

    pub(crate) fn current_vote(&self) -> Vote {
        self.metrics().vote
    }

    /// The last stored vote. The replica has answered no later leader or candidate, because votes are stored before the reply.
    pub(crate) fn last_vote(&self) -> Option<Vote> {
        Vote::from_record(&self.machine.store().vote()?).ok()
    }

    /// Records a commit index that the leader sent to this node, if this replica follows that leader. The entry may arrive later.
    pub(crate) fn record_committed(self: &Arc<Self>, committed: LogId) {
        let leader = Vote {
            leader_id: committed.leader_id,
            committed: true,
        };
        let is_new = leader.leader_id.node_id != self.id() && self.applied().0 < committed.index;
        if !is_new || !self.follows(leader) {
            return;
        }
        let (update, starts_pause) = self.commit_tracker().on_reply(leader, committed);
        self.notify_committed(update);
        if starts_pause {
            self.spawn_batched_apply();
        }
    }

    /// Starts a task that periodically applies the commits learned in the meantime, until none is pending.
    pub(super) fn spawn_batched_apply(self: &Arc<Self>) {
        let replica = Arc::downgrade(self);
        drop(C::spawn(async move {
            loop {
                C::sleep(Duration::from_millis(APPLY_BATCH_DELAY_MS)).await;
                let Some(replica) = replica.upgrade() else { return };
                let pending = replica.commit_tracker().after_pause();
                if pending.is_none() {
                    return;
                }
                replica.notify_committed(pending);
            }
        }));
    }

    /// Whether this replica's last vote is for `leader`, and it has heard from a leader recently.
    pub(super) fn follows(&self, leader: Vote) -> bool {
        self.has_recent_leader_contact() && self.last_vote() == Some(leader)
    }

    /// Passes a commit index to openraft, unless the leader has changed. The new leader's next request then carries the commit
    /// index. openraft treats this call as a heartbeat, so without the check a leader that answers requests but reaches no
    /// follower could postpone every election.
    fn notify_committed(&self, update: Option<(Vote, LogId)>) {
        let Some((vote, committed)) = update.filter(|(leader, _)| self.follows(*leader)) else {
            return;
        };
        let request = AppendEntriesRequest {
            vote,
            prev_log_id: None,
            entries: Vec::new(),
            leader_commit: Some(committed),
        };
        // The first poll submits the request. The reply waits for the disk and is not needed.
        let _ = self.raft.append_entries(request).now_or_never();
    }

    /// Whether this replica has applied an entry. If so, its copy of the entry is the same as on every replica.
    pub(crate) fn has_applied(&self, index: LogIndex) -> bool {
        self.applied().0 >= index.0
    }

    /// The applied index.
    pub(crate) fn applied(&self) -> Token {
        *self.machine.applied().borrow()
    }

    /// Waits until this replica has applied `at_least`. Returns whether it has.
    pub(crate) async fn wait_applied(&self, at_least: Token, timeout: Duration) -> bool {
        let applied = self.machine.applied();
        if *applied.borrow() >= at_least {
            return true;
        }
        let update = self.commit_tracker().record_waiter(at_least.0);
        self.notify_committed(update);
        let wait_future = applied.wait_for(|applied| *applied >= at_least);
        C::timeout(timeout, wait_future).await.is_ok()
    }
}
