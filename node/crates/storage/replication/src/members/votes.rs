//! Promotes or demotes two replicas of a group, or swaps their votes, in one joint change. `docs/developer/seats.md` has the invariants.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, ReplicaId};
use openraft::ChangeMembers;
use placement::WantedVotes;

use super::steps::commit;
use super::{Groups, MemberChangeError, MemberProgress};
use crate::types::GroupTypes;

impl<C: GroupTypes> Groups<C> {
    /// See [`crate::Replicator::change_votes`].
    pub(crate) async fn change_votes(
        &self,
        group: GroupId,
        wanted: &WantedVotes,
        is_current: impl Future<Output = bool>,
    ) -> Result<MemberProgress, MemberChangeError> {
        let Some(leader) = self.replicas.leader_of(group) else {
            return Ok(MemberProgress::NotLeader);
        };
        self.changing_votes().insert(group);
        let base_membership = leader.membership();
        let current = base_membership.membership();
        let places = wanted.members.iter().filter(|(_, (_, votes))| *votes);
        let places: BTreeMap<_, _> = places.map(|(id, (place, _))| (*id, *place)).collect();
        let target: BTreeSet<ReplicaId> = places.keys().copied().collect();
        let (voters, is_starting) = match current.get_joint_config().as_slice() {
            [voters] if *voters == target || wanted.change.is_cancelled => {
                if !voters.contains(&leader.id()) {
                    // The only voter has passed its vote on. Nobody would take over from it after the mark is gone.
                    leader.hand_over(|_| false).await;
                    return Ok(MemberProgress::InProgress);
                }
                // A no-op entry proves that this replica still leads, and invalidates other leaders' pending decisions.
                commit(
                    &leader,
                    ChangeMembers::AddNodes(BTreeMap::new()),
                    true,
                    &base_membership,
                )
                .await?;
                return Ok(MemberProgress::Voting(wanted.change.number, voters.clone()));
            }
            [_, new] => (new.clone(), false),
            _ => (target, true),
        };
        // The successor of an only voter cannot lead before it votes.
        let has_other_leader = current.voter_ids().any(|id| voters.contains(&id));
        if !voters.contains(&leader.id()) && has_other_leader {
            // openraft would let this replica keep leading as a learner.
            let remains_voter = |place| voters.iter().any(|id| current.get_node(id) == Some(&place));
            let is_unfit = self.peers.unfit_to_lead();
            leader
                .hand_over(|place| !remains_voter(place) || is_starting && is_unfit(place))
                .await;
            return Ok(MemberProgress::InProgress);
        }
        let are_all_members = voters.iter().all(|id| current.get_node(id).is_some());
        if is_starting {
            let all_voters: Vec<_> = voters.iter().copied().collect();
            if are_all_members && !self.are_in_sync(&leader, &all_voters).await? || !is_current.await {
                return Ok(MemberProgress::InProgress);
            }
        }
        let change = if are_all_members {
            ChangeMembers::ReplaceAllVoters(voters)
        } else {
            ChangeMembers::AddNodes(places)
        };
        commit(&leader, change, true, &base_membership).await?;
        Ok(MemberProgress::InProgress)
    }

    /// See [`crate::Replicator::sole_voter`].
    pub(crate) fn sole_voter(&self, group: GroupId) -> Option<ReplicaId> {
        let leader = self.replicas.leader_of(group)?;
        let membership = leader.membership();
        let is_alone = membership.membership().voter_ids().all(|id| id == leader.id());
        is_alone.then(|| leader.id())
    }
}
