//! Leadership of a replica: heartbeats, leadership transfer, and permission to campaign.

use std::cmp::Reverse;
use std::sync::atomic::Ordering;
use std::time::Duration;

use mail_model::ReplicaId;
use openraft::ServerState;
use openraft::async_runtime::WatchReceiver;
use openraft::type_config::TypeConfigExt;

use super::{ProposalResult, Replica};
use crate::limits::{LEARNER_LAG_MAX, TRANSFER_PROBE_TIMEOUT_MS};
use crate::types::{GroupTypes, LogCommand, LogId, ReplicaPlace};

/// How a leader keeps its followers from campaigning.
pub(crate) enum LeaderTick {
    Heartbeat,
    /// The group is quiescent at this entry.
    RollCall(LogId),
}

impl<C: GroupTypes> Replica<C> {
    pub(crate) fn leads(&self) -> bool {
        self.raft.is_leader()
    }

    /// The group's leader, as far as this replica knows.
    pub(crate) fn leader(&self) -> Option<(ReplicaId, ReplicaPlace)> {
        let (leader_id, place, leads) = self.leader_or_candidate()?;
        leads.then_some((leader_id, place))
    }

    /// The replica named by the current vote, and whether it leads. That replica is only a candidate if this replica does not
    /// know the election's outcome yet.
    pub(crate) fn leader_or_candidate(&self) -> Option<(ReplicaId, ReplicaPlace, bool)> {
        // Borrow only briefly, because during a failure every group is polled ten times a second.
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let voted_for = metrics.vote.leader_id.node_id;
        let place = metrics.membership_config.membership().get_node(&voted_for).copied()?;
        Some((voted_for, place, metrics.vote.committed))
    }

    /// Updates the replica's timers. Call it every [`HEARTBEAT_MS`]. Returns the action that is due if the replica leads and has
    /// followers. The members `absent` do not keep the group awake.
    pub(crate) fn tick(&self, absent: &[ReplicaId]) -> Option<LeaderTick> {
        // openraft sends the heartbeats by itself only until the node's timer takes over.
        if self.raft.runtime_config().is_tick_enabled() {
            self.raft.runtime_config().tick(false);
        }
        self.update_election_timer();
        let followers = self.follower_count();
        (followers? > 0).then(|| {
            self.quiescent_at(absent)
                .map_or(LeaderTick::Heartbeat, LeaderTick::RollCall)
        })
    }

    pub(crate) async fn send_heartbeats(&self) {
        // This fails only on a stopping replica, which no longer leads.
        let _ = self.raft.trigger().heartbeat().await;
    }

    /// The number of followers, if this replica leads.
    fn follower_count(&self) -> Option<usize> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let members = metrics.membership_config.membership().nodes().count();
        (metrics.state == ServerState::Leader).then_some(members.saturating_sub(1))
    }

    /// Enables or disables campaigning on election timeout.
    pub(crate) fn set_campaigns(&self, is_enabled: bool) {
        self.may_campaign.store(is_enabled, Ordering::Relaxed);
        self.update_election_timer();
    }

    /// Stops openraft's election timer while this replica hears from a leader, because openraft knows nothing of roll calls. On a
    /// leader the timer runs only during a transfer: the leader campaigns again if its successor does not take over.
    fn update_election_timer(&self) {
        let has_leader = self.has_recent_leader_contact() || self.awaits_roll_call();
        let is_enabled = !has_leader && self.may_campaign.load(Ordering::Relaxed);
        let config = self.raft.runtime_config();
        // Each call of `elect` wakes openraft's core.
        if config.is_elect_enabled() != is_enabled {
            config.elect(is_enabled);
        }
    }

    /// Transfers leadership to the fit voter with the longest log, if this replica leads. Does not wait for the result.
    pub(crate) async fn hand_over(&self, is_unfit: impl Fn(ReplicaPlace) -> bool + Send) {
        let status = self.status();
        if !status.leads {
            return;
        }
        let voters = status
            .members
            .iter()
            .filter(|(id, place, votes)| votes.new && *id != status.replica && !is_unfit(*place));
        let matched_index = |id: &ReplicaId| {
            status
                .matched
                .iter()
                .find(|(member, _)| member == id)
                .map_or(0, |(_, index)| *index)
        };
        if let Some((to, ..)) = voters.max_by_key(|(id, ..)| (matched_index(id), Reverse(*id))) {
            self.end_quiescence();
            // A leader that is already stopping has nothing to transfer.
            let _ = self.raft.trigger().transfer_leader(*to).await;
        }
    }

    /// Transfers leadership to a voter that has all committed entries and also acknowledges the no-op `noop`. Only a new write
    /// reveals a disk that has just started to hang. Returns whether the transfer was requested.
    pub(crate) async fn hand_over_to(&self, voter: ReplicaId, noop: LogCommand) -> bool {
        if !self.is_caught_up(voter) || !matches!(self.propose(noop).await, ProposalResult::Applied(..)) {
            return false;
        }
        C::sleep(Duration::from_millis(TRANSFER_PROBE_TIMEOUT_MS)).await;
        self.is_caught_up(voter) && self.raft.trigger().transfer_leader(voter).await.is_ok()
    }

    /// Like `hand_over_to`, for a voter at another site. Under load such a voter may never have all committed entries, so it only
    /// has to acknowledge the no-op. The transfer then waits for the rest (`raft/network.rs`).
    pub(crate) async fn hand_over_to_site(&self, voter: ReplicaId, noop: LogCommand, round_trip: Duration) -> bool {
        if !self.have_entry(
            voter,
            self.status().committed_index.saturating_sub(LEARNER_LAG_MAX).max(1),
        ) {
            return false;
        }
        let ProposalResult::Applied(_, log_id) = self.propose(noop).await else {
            return false;
        };
        C::sleep(Duration::from_millis(TRANSFER_PROBE_TIMEOUT_MS) + round_trip * 2).await;
        self.have_entry(voter, log_id.index) && self.raft.trigger().transfer_leader(voter).await.is_ok()
    }

    /// Whether this replica leads, and both it and `voter` have the entry `index` on disk.
    fn have_entry(&self, voter: ReplicaId, index: u64) -> bool {
        let status = self.status();
        let has_entry = |id: ReplicaId| {
            status
                .matched
                .iter()
                .any(|(member, matched)| *member == id && *matched >= index)
        };
        status.leads && has_entry(voter) && has_entry(self.id())
    }

    /// Whether this replica leads, and both it and `voter` have all committed entries on disk. A leader with a hung disk could
    /// not vote for its successor and would stall the vote request.
    fn is_caught_up(&self, voter: ReplicaId) -> bool {
        self.have_entry(voter, self.status().committed_index)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::GroupId;

    use super::*;
    use crate::replicas::replica::tests::isolated_replica;

    #[tokio::test]
    async fn leader_is_elected_again_if_its_successor_never_takes_over() {
        let (replica, place) = (isolated_replica(GroupId(1)).await, ReplicaPlace::default());
        replica.initialize(vec![(replica.id(), place)]).await.unwrap();
        let wait = replica.raft.wait(Some(Duration::from_secs(60)));
        let term = wait.state(ServerState::Leader, "it leads").await.unwrap().current_term;
        replica.tick(&[]);
        replica.raft.trigger().transfer_leader(ReplicaId(2)).await.unwrap();
        let later_vote = crate::types::Vote::new_committed(term + 1, replica.id());
        wait.vote(later_vote, "it leads again").await.unwrap();
        replica.stop().await;
    }
}
