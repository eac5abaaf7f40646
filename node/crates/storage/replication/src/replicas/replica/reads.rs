//! Linearizable reads (ReadIndex, DESIGN D6). A leader must confirm that no other replica led when the read was requested.
//! Heartbeats confirm that by asking a majority. The requesting node usually has replicas of the group, though, and their last
//! votes prove the same ([`is_confirmed`]) without another round trip.

use mail_model::{ReplicaId, is_majority};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{LinearizableReadError, RaftError};
use openraft::{ReadPolicy, ServerState};

use super::Replica;
use crate::api::Token;
use crate::record::LogIdRow;
use crate::rpc::ReplyRow;
use crate::types::{GroupTypes, LogId, Membership, ReplicaPlace, Vote, votes_of};

/// Whether `votes`, the replicas' last votes at some moment, prove that the leader elected by `vote` knows of the commit of
/// everything that was acknowledged by that moment.
///
/// Another leader would need the votes of a majority. That majority would include one of these replicas or this leader, which
/// would then have a later vote. Entries acknowledged by earlier leaders precede this leader's first entry, which is `committed`.
fn is_confirmed(vote: &Vote, committed: &LogId, membership: &Membership, votes: &[(ReplicaId, Vote)]) -> bool {
    let leader = vote.leader_id.node_id;
    let follows = |voter: &ReplicaId| *voter == leader || votes.contains(&(*voter, *vote));
    let members = membership
        .nodes()
        .map(|(id, _)| (votes_of(membership, id), follows(id)));
    vote.committed && committed.leader_id == vote.leader_id && is_majority(members)
}

/// Whether the leader elected by `vote` has applied everything that its group has acknowledged. That holds under two conditions.
/// The leader is the only voter, so only the leader acknowledges entries, after applying them. And the leader has applied an
/// entry of its own term, which follows the entries of earlier leaders.
///
/// The inputs may be slightly stale. Voters added since then need this replica's vote to lead, which `last_vote` would show.
fn is_sole_voter(vote: &Vote, last_vote: Option<Vote>, applied: Option<&LogId>, membership: &Membership) -> bool {
    let leader = vote.leader_id;
    membership.voter_ids().eq([leader.node_id])
        && last_vote.is_some_and(|last| last.leader_id == leader)
        && applied.is_some_and(|applied| applied.leader_id == leader)
}

impl<C: GroupTypes> Replica<C> {
    /// Handles ReadIndex. `votes` are replicas' last votes, collected after the read was requested. `Err` has the leader to ask
    /// instead, if a leader is known.
    pub(crate) async fn read_index(
        &self,
        votes: Vec<(ReplicaId, Vote)>,
    ) -> Result<ReplyRow, Result<Option<ReplicaPlace>, String>> {
        // A shared exchange may have failed because this leader is stuck. Only missing heartbeats make its followers campaign.
        self.end_quiescence();
        if let Some(committed) = self.confirm(votes).await {
            return Ok(ReplyRow::At {
                index: committed.index,
                committed: Some(LogIdRow::from(&committed)),
            });
        }
        match self.raft.get_read_linearizer(ReadPolicy::ReadIndex).await {
            Ok(linearizer) => Ok(ReplyRow::At {
                index: linearizer.read_log_id().index(),
                // The read log id may be the leader's first entry, which is not yet known to be committed.
                committed: None,
            }),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => Err(Ok(forward.leader_node)),
            Err(error) => Err(Err(error.to_string())),
        }
    }

    /// The committed log id, if this replica leads and `votes` prove it. See [`is_confirmed`].
    pub(crate) async fn confirm(&self, votes: Vec<(ReplicaId, Vote)>) -> Option<LogId> {
        if votes.iter().all(|(voter, _)| *voter == self.id()) {
            return None;
        }
        let confirmed = self.read_raft_state(move |state| {
            let leads = state.server_state == ServerState::Leader;
            let (vote, committed) = (state.vote_ref(), state.local_committed()?);
            let membership = state.membership_state.effective().membership();
            (leads && is_confirmed(vote, committed, membership, &votes)).then_some(*committed)
        });
        confirmed.await.ok()?
    }

    /// The group's acknowledged index, if it is known without asking other replicas. See [`is_sole_voter`].
    pub(crate) fn sole_voter_read_index(&self) -> Option<Token> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let leads = metrics.state == ServerState::Leader;
        let (vote, applied) = (&metrics.vote, metrics.last_applied.as_ref());
        (leads && is_sole_voter(vote, self.last_vote(), applied, membership)).then(|| self.applied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leader_is_confirmed_by_a_majority_without_later_votes() {
        let [one, two, three, four, five] = [1, 2, 3, 4, 5].map(ReplicaId);
        let vote = Vote::new_committed(7, one);
        let (own_entry, earlier_entry) = (
            LogId::new(vote.leader_id, 9),
            LogId::new(Vote::new_committed(6, one).leader_id, 8),
        );
        let voters = |voter_sets: &[&[ReplicaId]]| {
            let configs = voter_sets
                .iter()
                .map(|voters| voters.iter().copied().collect())
                .collect();
            Membership::new_with_defaults(configs, [])
        };
        let three_voters = voters(&[&[one, two, three]]);
        assert!(is_confirmed(&vote, &own_entry, &three_voters, &[(two, vote)]));
        assert!(!is_confirmed(&vote, &own_entry, &three_voters, &[(one, vote)]), "alone");
        assert!(
            !is_confirmed(&vote, &own_entry, &three_voters, &[(four, vote)]),
            "no voter"
        );
        assert!(
            !is_confirmed(&vote, &earlier_entry, &three_voters, &[(two, vote)]),
            "nothing of its own is committed"
        );
        for other in [Vote::new(8, three), Vote::new_committed(8, three), Vote::new(7, two)] {
            assert!(
                !is_confirmed(&vote, &own_entry, &three_voters, &[(two, other)]),
                "{other}"
            );
        }
        let (single_voter, joint) = (voters(&[&[one]]), voters(&[&[one], &[one, two]]));
        let is_alone = |applied, membership| is_sole_voter(&vote, Some(vote), applied, membership);
        assert!(is_alone(Some(&own_entry), &single_voter));
        assert!(
            !is_alone(Some(&earlier_entry), &single_voter),
            "it has just been elected"
        );
        assert!(!is_alone(None, &single_voter));
        assert!(!is_alone(Some(&own_entry), &joint) && !is_alone(Some(&own_entry), &three_voters));
        let voted_for_another = super::is_sole_voter(&vote, Some(Vote::new(8, two)), Some(&own_entry), &single_voter);
        assert!(!voted_for_another);
        let joint = voters(&[&[one, two, three], &[one, four, five]]);
        assert!(!is_confirmed(&vote, &own_entry, &joint, &[(two, vote)]));
        assert!(is_confirmed(&vote, &own_entry, &joint, &[(two, vote), (five, vote)]));
    }
}
