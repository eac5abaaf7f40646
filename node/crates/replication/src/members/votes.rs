//! Promotes or demotes two replicas of a group in one joint change. `docs/developer/seats.md` has the invariants.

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
        if !voters.contains(&leader.id()) {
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
        let change = match are_all_members {
            true => ChangeMembers::ReplaceAllVoters(voters),
            false => ChangeMembers::AddNodes(places),
        };
        commit(&leader, change, true, &base_membership).await?;
        Ok(MemberProgress::InProgress)
    }
}
