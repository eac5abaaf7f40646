//! Reconciles a group's members with the target membership, one step at a time, on the leader (DESIGN D7).
//!
//! Invariants
//! - A replica gets a vote only after it has applied an entry proposed for this purpose, and its state at that entry equals the
//!   state of every other replica that answers.
//! - Every step names the membership that it is based on, so concurrent decisions do not undo each other.
//! - The step that creates a joint membership also completes a joint membership that a dead leader left behind.
//! - No step reduces the number of voters.
//! - A learner at the standby site stays until its successor has caught up.
//! - The target counts as reached only once it is committed, because the replaced replica then stops permanently. Before the
//!   commit, that replica could hold the only copy of the entry that removes it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mail_model::{GroupId, LogIndex, ReplicaId, Votes};
use openraft::type_config::TypeConfigExt;
use placement::Members;

use super::{Comparison, Groups};
use crate::limits::{LEARNER_LAG_MAX, MEMBER_CHANGE_TIMEOUT_MS};
use crate::replicas::{Replica, ReplicaStatus};
use crate::types::{GroupTypes, Membership, ReplicaPlace, StoredMembership};

/// The progress of a membership reconciliation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MemberProgress {
    /// Another node leads the group and is responsible.
    NotLeader,
    /// A step was taken, or the leader is waiting.
    InProgress,
    /// The members match the target.
    Done,
    /// The vote change with this number has ended, and these replicas are the voters.
    Voting(u64, BTreeSet<ReplicaId>),
}

/// Why a membership step failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MemberChangeError {
    /// The group did not accept the step. A later retry may succeed.
    #[error("group {group} did not change its members: {reason}")]
    NotAccepted {
        /// The group.
        group: GroupId,
        /// The cause.
        reason: String,
    },
    /// Replicas have different states at the same entry, so none of them is promoted.
    #[error("the replicas of group {group} differ at entry {}: {:?}", .comparison.index, .comparison.digests)]
    Diverged {
        /// The group.
        group: GroupId,
        /// Each replica's digest.
        comparison: Comparison,
    },
}

/// The next step towards the target membership.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    /// Add these replicas as learners.
    AddLearners(BTreeMap<ReplicaId, ReplicaPlace>),
    /// Make exactly these replicas the voters.
    SetVoters(BTreeSet<ReplicaId>),
    /// Remove these members.
    RemoveMembers(BTreeSet<ReplicaId>),
    /// No step yet. An incoming replica was retired, and a later target will name the seat's holder.
    Wait,
    Nothing,
}

/// Adjusts the target members for losses. For each lost target member, a lost current member keeps its seat until a successor can
/// take the seat. A loss therefore never changes the quorum size.
fn target_after_losses(current: &Membership, target: &Members, is_lost: impl Fn(&ReplicaId) -> bool) -> Members {
    let (lost, mut members): (Members, Members) = target.clone().into_iter().partition(|(id, _)| is_lost(id));
    let voters: BTreeSet<_> = current.voter_ids().collect();
    let lost_members = current.nodes().filter(|(id, _)| is_lost(id));
    let mut lost_members: Vec<_> = lost_members
        .map(|(id, place)| (*id, (*place, voters.contains(id))))
        .collect();
    lost_members.sort_by_key(|(id, _)| !lost.contains_key(id));
    members.extend(lost_members.into_iter().take(lost.len()));
    members
}

fn next_step(current: &Membership, target: &Members) -> Step {
    let current_ids: BTreeSet<ReplicaId> = current.nodes().map(|(id, _)| *id).collect();
    let missing_members = target.iter().filter(|(id, _)| !current_ids.contains(id));
    let missing_members: BTreeMap<_, _> = missing_members.map(|(id, (place, _))| (*id, *place)).collect();
    if !missing_members.is_empty() {
        return Step::AddLearners(missing_members);
    }
    let votes = target.iter().filter(|(_, (_, votes))| *votes);
    let voters: BTreeSet<_> = votes.map(|(id, _)| *id).collect();
    let configs = current.get_joint_config();
    if configs.last().is_some_and(|config| voters.len() < config.len()) {
        return Step::Wait;
    }
    if !matches!(configs.as_slice(), [only] if *only == voters) {
        return Step::SetVoters(voters);
    }
    let surplus_members: BTreeSet<_> = current_ids.into_iter().filter(|id| !target.contains_key(id)).collect();
    if surplus_members.is_empty() {
        Step::Nothing
    } else {
        Step::RemoveMembers(surplus_members)
    }
}

/// The members whose logs are close to that of their leader.
fn caught_up_members(leader: &ReplicaStatus) -> BTreeSet<ReplicaId> {
    let is_caught_up = |index: u64| index > 0 && index + LEARNER_LAG_MAX >= leader.last_index;
    leader
        .matched
        .iter()
        .filter(|(_, index)| is_caught_up(*index))
        .map(|(id, _)| *id)
        .collect()
}

/// Whether removing the members that `target` lacks would cost the standby site its only replica that has caught up.
/// `is_standby` is false for a lost replica.
fn is_standby_behind(
    current: &Membership,
    target: &Members,
    caught_up: &BTreeSet<ReplicaId>,
    is_standby: impl Fn(ReplicaId, ReplicaPlace) -> bool,
) -> bool {
    let at_standby = current.nodes().filter(|(id, place)| is_standby(**id, **place));
    let (staying, leaving): (Vec<ReplicaId>, Vec<ReplicaId>) =
        at_standby.map(|(id, _)| *id).partition(|id| target.contains_key(id));
    !leaving.is_empty() && !staying.is_empty() && staying.iter().all(|id| !caught_up.contains(id))
}

/// Commits a membership change, unless the members have changed since `base_membership`. See [`Replica::change_members`].
pub(super) async fn commit<C: GroupTypes>(
    leader: &Replica<C>,
    change: openraft::ChangeMembers<ReplicaId, ReplicaPlace>,
    retain: bool,
    base_membership: &StoredMembership,
) -> Result<(), MemberChangeError> {
    let group = leader.group();
    tracing::info!(%group, ?change, "changing the group's members");
    let pending_change = leader.change_members(change, retain, *base_membership.log_id());
    let outcome = C::timeout(Duration::from_millis(MEMBER_CHANGE_TIMEOUT_MS), pending_change).await;
    let outcome = outcome.unwrap_or_else(|_| Err("the change is not committed yet".to_owned()));
    outcome.map_err(|reason| MemberChangeError::NotAccepted { group, reason })
}

impl<C: GroupTypes> Groups<C> {
    /// See [`crate::Replicator::reconcile_members`].
    pub(crate) async fn reconcile_members(
        &self,
        group: GroupId,
        wanted: &Members,
        is_current: impl Future<Output = bool>,
    ) -> Result<MemberProgress, MemberChangeError> {
        self.changing_votes().remove(&group);
        let Some(leader) = self.replicas.leader_of(group) else {
            return Ok(MemberProgress::NotLeader);
        };
        let base_membership = leader.membership();
        let current = base_membership.membership();
        let change = match next_step(
            current,
            &target_after_losses(current, wanted, |id| self.replicas.retired.contains(*id)),
        ) {
            Step::Nothing => {
                let is_committed = base_membership
                    .log_id()
                    .is_none_or(|id| leader.has_applied(LogIndex(id.index)));
                // A leader that has removed itself transfers leadership a moment later. Returning `Done` would get it stopped
                // before the transfer.
                let is_member = current.get_node(&leader.id()).is_some();
                return Ok(if is_committed && is_member {
                    MemberProgress::Done
                } else {
                    MemberProgress::InProgress
                });
            }
            Step::Wait => return Ok(MemberProgress::InProgress),
            Step::AddLearners(nodes) => openraft::ChangeMembers::AddNodes(nodes),
            Step::RemoveMembers(nodes) => {
                let sites = self.peers.sites();
                let is_standby = |id: ReplicaId, place: ReplicaPlace| {
                    sites.is_standby(place.node) && !self.replicas.retired.contains(id)
                };
                if is_standby_behind(current, wanted, &caught_up_members(&leader.status()), is_standby) {
                    return Ok(MemberProgress::InProgress);
                }
                openraft::ChangeMembers::RemoveNodes(nodes)
            }
            Step::SetVoters(voters) => {
                let current_voters: BTreeSet<_> = base_membership.membership().voter_ids().collect();
                let new_voters: Vec<_> = voters.difference(&current_voters).copied().collect();
                if !new_voters.is_empty() && !self.are_in_sync(&leader, &new_voters).await? {
                    return Ok(MemberProgress::InProgress);
                }
                // A joint change that has already begun is finished without consulting the directory.
                if current.get_joint_config().last() != Some(&voters) && !is_current.await {
                    return Ok(MemberProgress::InProgress);
                }
                openraft::ChangeMembers::ReplaceAllVoters(voters)
            }
        };
        commit(&leader, change, false, &base_membership).await?;
        Ok(MemberProgress::InProgress)
    }

    /// See [`crate::Replicator::caught_up_members`].
    pub(crate) fn caught_up_members(&self, group: GroupId) -> BTreeSet<ReplicaId> {
        let leader = self.replicas.leader_of(group);
        leader
            .map(|leader| caught_up_members(&leader.status()))
            .unwrap_or_default()
    }

    /// Whether the `new_voters` have all committed entries and the same state as the other replicas.
    pub(super) async fn are_in_sync(
        &self,
        leader: &Replica<C>,
        new_voters: &[ReplicaId],
    ) -> Result<bool, MemberChangeError> {
        let status = leader.status();
        let caught_up = caught_up_members(&status);
        let is_caught_up = |id| caught_up.contains(id);
        // A comparison makes every replica read its whole state, so skip it if a new member cannot answer.
        let health = self.peers.health().clone();
        let is_unavailable =
            |(id, place, _): &(ReplicaId, ReplicaPlace, Votes)| new_voters.contains(id) && health.is_bad(*place);
        if !new_voters.iter().all(is_caught_up) || status.members.iter().any(is_unavailable) {
            return Ok(false);
        }
        let group = leader.group();
        let comparison = self.compare_members(leader).await;
        let comparison = comparison.map_err(|reason| MemberChangeError::NotAccepted { group, reason })?;
        if !comparison.is_finished() {
            return Ok(false);
        }
        if !comparison.is_comparable() {
            let reason = "the group's replicas are at different levels and cannot be compared".to_owned();
            return Err(MemberChangeError::NotAccepted { group, reason });
        }
        if !comparison.is_equal() {
            return Err(MemberChangeError::Diverged { group, comparison });
        }
        let has_answered = |id: &ReplicaId| comparison.digests.contains_key(id);
        if has_answered(&leader.id()) && new_voters.iter().all(has_answered) {
            Ok(true)
        } else {
            // An error prevents an immediate retry, which would make all replicas read their whole state again.
            Err(MemberChangeError::NotAccepted {
                group,
                reason: "a new member did not report its digest".to_owned(),
            })
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{NodeId, ShelfId};

    use super::*;

    fn place(number: u64) -> ReplicaPlace {
        let byte = u8::try_from(number).expect("small");
        ReplicaPlace {
            node: NodeId([byte; 16]),
            shelf: ShelfId([byte; 16]),
        }
    }

    fn ids(numbers: &[u64]) -> BTreeSet<ReplicaId> {
        numbers.iter().copied().map(ReplicaId).collect()
    }

    fn membership(configs: &[&[u64]], nodes: &[u64]) -> Membership {
        let nodes: BTreeMap<_, _> = nodes.iter().map(|id| (ReplicaId(*id), place(*id))).collect();
        Membership::new(configs.iter().map(|config| ids(config)).collect(), nodes).expect("every voter has a place")
    }

    fn wanted(voters: &[u64], learners: &[u64]) -> Members {
        let members_from = |ids: &[u64], votes| {
            ids.iter()
                .map(move |id| (ReplicaId(*id), (place(*id), votes)))
                .collect::<Vec<_>>()
        };
        members_from(voters, true)
            .into_iter()
            .chain(members_from(learners, false))
            .collect()
    }

    #[test]
    fn standby_learner_stays_until_its_successor_has_caught_up() {
        let (current, target) = (membership(&[&[1]], &[1, 2, 3]), wanted(&[1], &[3]));
        let is_behind = |caught_up: &[u64], standby: &[u64]| {
            is_standby_behind(&current, &target, &ids(caught_up), |id, _| standby.contains(&id.0))
        };
        assert!(is_behind(&[1, 2], &[2, 3]));
        assert!(!is_behind(&[1, 2, 3], &[2, 3]));
        assert!(!is_behind(&[1], &[3]), "the predecessor is lost");
        assert!(!is_behind(&[1], &[]), "there is no standby");
    }

    #[test]
    fn successor_joins_as_learner_then_replaces_the_lost_voter() {
        let wanted = wanted(&[1, 2, 4], &[]);
        let add_learner = Step::AddLearners([(ReplicaId(4), place(4))].into());
        assert_eq!(next_step(&membership(&[&[1, 2, 3]], &[1, 2, 3]), &wanted), add_learner);
        let set_voters = Step::SetVoters(ids(&[1, 2, 4]));
        assert_eq!(
            next_step(&membership(&[&[1, 2, 3]], &[1, 2, 3, 4]), &wanted),
            set_voters
        );
        // Left behind by a leader that died between the two halves of a change.
        assert_eq!(
            next_step(&membership(&[&[1, 2, 3], &[1, 2, 4]], &[1, 2, 3, 4]), &wanted),
            set_voters
        );
        assert_eq!(
            next_step(&membership(&[&[1, 2, 4]], &[1, 2, 4]), &wanted),
            Step::Nothing
        );
    }

    #[test]
    fn lost_replica_keeps_its_seat_until_a_successor_takes_it() {
        let step = |current: &[u64], target: &[u64], lost: &[u64]| {
            let current = membership(&[current], current);
            next_step(
                &current,
                &target_after_losses(&current, &wanted(target, &[]), |id| lost.contains(&id.0)),
            )
        };
        assert_eq!(step(&[1, 2, 3], &[1, 2, 3], &[3]), Step::Nothing);
        // Replica 4 replaced replica 3 and was lost before its promotion was recorded.
        assert_eq!(step(&[1, 2, 4], &[1, 2, 3], &[3, 4]), Step::Nothing);
        let add_learner = Step::AddLearners([(ReplicaId(5), place(5))].into());
        assert_eq!(step(&[1, 2, 4], &[1, 2, 5], &[3, 4]), add_learner);
        // Two of five voters are lost, and are replaced one after the other.
        assert_eq!(
            step(&[1, 2, 3, 4, 5], &[1, 2, 3, 6, 5], &[4, 5]),
            Step::AddLearners([(ReplicaId(6), place(6))].into())
        );
        let current = membership(&[&[1, 2, 3, 4, 5]], &[1, 2, 3, 4, 5, 6]);
        let target = target_after_losses(&current, &wanted(&[1, 2, 3, 6, 5], &[]), |id| [4, 5].contains(&id.0));
        assert_eq!(next_step(&current, &target), Step::SetVoters(ids(&[1, 2, 3, 5, 6])));
        // Replica 4 was retired before it took the seat of replica 3, so replica 3 still holds the seat.
        let current = membership(&[&[1, 2, 3]], &[1, 2, 3, 4]);
        let target = target_after_losses(&current, &wanted(&[1, 2, 4], &[]), |id| id.0 == 4);
        assert_eq!(next_step(&current, &target), Step::Wait);
        // An administrator recovers the group from replica 1 alone.
        assert_eq!(step(&[1], &[1, 2, 3], &[2, 3]), Step::Nothing);
    }

    #[test]
    fn learners_are_added_and_removed_without_changing_voters() {
        let current = membership(&[&[1, 2, 3]], &[1, 2, 3, 5]);
        assert_eq!(next_step(&current, &wanted(&[1, 2, 3], &[5])), Step::Nothing);
        let add_learner = Step::AddLearners([(ReplicaId(6), place(6))].into());
        assert_eq!(next_step(&current, &wanted(&[1, 2, 3], &[6])), add_learner);
        let current = membership(&[&[1, 2, 3]], &[1, 2, 3, 5, 6]);
        assert_eq!(
            next_step(&current, &wanted(&[1, 2, 3], &[6])),
            Step::RemoveMembers(ids(&[5]))
        );
    }
}
