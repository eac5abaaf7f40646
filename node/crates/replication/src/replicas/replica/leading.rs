//! What a replica does as the leader of its group, and to have a good one: it keeps its followers, hands over, and campaigns only
//! where it may.

use std::cmp::Reverse;
use std::time::Duration;

use mail_model::ReplicaId;
use openraft::ServerState;
use openraft::async_runtime::WatchReceiver;
use openraft::type_config::TypeConfigExt;

use super::{Proposed, Replica};
use crate::limits::PROOF_MS;
use crate::types::{GroupTypes, LogCommand, LogId, ReplicaPlace};

/// How a leader keeps its followers.
pub(crate) enum Beat {
    Heartbeat,
    /// The group rests at this entry.
    RollCall(LogId),
}

impl<C: GroupTypes> Replica<C> {
    pub(crate) fn leads(&self) -> bool {
        self.raft.is_leader()
    }

    /// Who leads the group as far as this replica knows.
    pub(crate) fn leader(&self) -> Option<(ReplicaId, ReplicaPlace)> {
        let (who, place, leads) = self.leader_or_candidate()?;
        leads.then_some((who, place))
    }

    /// Who leads the group as far as this replica knows, or, when it has voted for another one since and heard of no outcome, that
    /// candidate; and whether it leads.
    pub(crate) fn leader_or_candidate(&self) -> Option<(ReplicaId, ReplicaPlace, bool)> {
        // Borrowed for no longer than a look takes, since every group is asked ten times a second.
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let who = metrics.vote.leader_id.node_id;
        let place = metrics.membership_config.membership().get_node(&who).copied()?;
        Some((who, place, metrics.vote.committed))
    }

    /// Sees to its timers, which is to be done every [`HEARTBEAT_MS`]. openraft looks at the election timeout, ten times a
    /// second, only while the replica misses a leader. Returns what is due if the replica leads others.
    pub(crate) fn beat(&self) -> Option<Beat> {
        let followers = self.followers();
        let misses_leader = followers.is_none() && !self.hears_leader() && !self.awaits_roll_call();
        self.raft.runtime_config().tick(misses_leader);
        (followers? > 0).then(|| self.rests_at().map_or(Beat::Heartbeat, Beat::RollCall))
    }

    pub(crate) async fn send_heartbeats(&self) {
        // One that is stopping leads nobody any more.
        let _ = self.raft.trigger().heartbeat().await;
    }

    /// How many it leads, if it is the leader.
    fn followers(&self) -> Option<usize> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let members = metrics.membership_config.membership().nodes().count();
        (metrics.state == ServerState::Leader).then_some(members.saturating_sub(1))
    }

    /// Lets it campaign by its own timer, or keeps it from that.
    pub(crate) fn set_campaigns(&self, campaigns: bool) {
        self.raft.runtime_config().elect(campaigns);
    }

    /// Hands leadership to the voter that is furthest and fit to lead, if this replica leads. Returns at once.
    pub(crate) async fn hand_over(&self, unfit: impl Fn(ReplicaPlace) -> bool + Send) {
        let status = self.status();
        if !status.leads {
            return;
        }
        let voters = status
            .members
            .iter()
            .filter(|(id, place, votes)| votes.new && *id != status.replica && !unfit(*place));
        let matched = |id: &ReplicaId| {
            status
                .matched
                .iter()
                .find(|(of, _)| of == id)
                .map_or(0, |(_, index)| *index)
        };
        if let Some((to, ..)) = voters.max_by_key(|(id, ..)| (matched(id), Reverse(*id))) {
            self.end_rest();
            // A leader that is stopping already has nothing to hand over.
            let _ = self.raft.trigger().transfer_leader(*to).await;
        }
    }

    /// Hands leadership to a voter that has all that is committed, and takes `nothing`, a command without effect, as well: a
    /// disk that has just begun to hang shows by that alone. Returns whether the voter was asked to lead.
    pub(crate) async fn hand_over_to(&self, voter: ReplicaId, nothing: LogCommand) -> bool {
        if !self.has_all(voter) || !matches!(self.propose(nothing).await, Proposed::Applied(..)) {
            return false;
        }
        C::sleep(Duration::from_millis(PROOF_MS)).await;
        self.has_all(voter) && self.raft.trigger().transfer_leader(voter).await.is_ok()
    }

    /// Whether this replica leads, and a voter has all that is committed on its disk; this one, too, since it could not vote
    /// for the other with a disk that hangs, and would hold up who asks it.
    fn has_all(&self, voter: ReplicaId) -> bool {
        let status = self.status();
        let is_there = |id| {
            let matched = status.matched.iter().find(|(of, _)| *of == id);
            matched.is_some_and(|(_, index)| *index >= status.committed_index)
        };
        status.leads && is_there(voter) && is_there(self.id())
    }
}
