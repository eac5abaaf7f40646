//! Bringing the members of a group to what they ought to be, one step at a time, by whoever leads it (DESIGN D7).
//!
//! Invariants
//! - A replica gets a vote only after it has applied an entry that was proposed for it, and its state there is that of
//!   everybody else who answers.
//! - Every step names the membership that it was decided on: two who decide at once do not undo each other.
//! - A joint membership that a dead leader left behind is finished by the same step that would have made it.
//! - No step here leaves a group with fewer voters.
//! - Members are what they ought to be only once that is committed: whoever is replaced ends then for good, and could be the only
//!   one that has the entry which lets the others go on without it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mail_model::{GroupId, LogIndex, ReplicaId, Votes};
use openraft::type_config::TypeConfigExt;
use placement::Members;

use super::{Comparison, Groups};
use crate::limits::{BEHIND_MAX, MEMBERS_MS};
use crate::replicas::{Replica, ReplicaStatus};
use crate::types::{GroupTypes, Membership, ReplicaPlace, StoredMembership};

/// How near a group's members are to what they ought to be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mending {
    /// The group is led from elsewhere: whoever leads it sees to it.
    Elsewhere,
    /// A step was done, or something is waited for.
    UnderWay,
    /// They are what they ought to be.
    Done,
    /// The change of votes with this number is over, and these replicas vote.
    Voting(u64, BTreeSet<ReplicaId>),
}

/// Why a step was not done.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MendError {
    /// The group did not take it; trying again later may help.
    #[error("group {group} did not change its members: {reason}")]
    NotTaken {
        /// The group.
        group: GroupId,
        /// What stood in the way.
        reason: String,
    },
    /// Replicas have different states at the same entry, so that none of them gets a vote.
    #[error("the replicas of group {group} differ at entry {}: {:?}", .comparison.index, .comparison.digests)]
    Differ {
        /// The group.
        group: GroupId,
        /// Who has what.
        comparison: Comparison,
    },
}

/// What brings a membership nearer to the wanted one.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    /// These get the log, without a vote.
    TakeIn(BTreeMap<ReplicaId, ReplicaPlace>),
    /// From now on these vote, and nobody else.
    Vote(BTreeSet<ReplicaId>),
    /// These are no longer members.
    LetGo(BTreeSet<ReplicaId>),
    /// None yet. Somebody was given up on the way to a seat: what is wanted will say who has it.
    Wait,
    Nothing,
}

/// The wanted members as far as there can be any now: where one is lost, a lost one keeps the seat that has it, whichever that
/// is, until somebody is there to take it. So a loss never changes how many votes are a majority.
fn possible(now: &Membership, wanted: &Members, is_lost: impl Fn(&ReplicaId) -> bool) -> Members {
    let (lost, mut members): (Members, Members) = wanted.clone().into_iter().partition(|(id, _)| is_lost(id));
    let voters: BTreeSet<_> = now.voter_ids().collect();
    let seated = now.nodes().filter(|(id, _)| is_lost(id));
    let mut seated: Vec<_> = seated.map(|(id, place)| (*id, (*place, voters.contains(id)))).collect();
    seated.sort_by_key(|(id, _)| !lost.contains_key(id));
    members.extend(seated.into_iter().take(lost.len()));
    members
}

fn next_step(now: &Membership, wanted: &Members) -> Step {
    let present: BTreeSet<ReplicaId> = now.nodes().map(|(id, _)| *id).collect();
    let missing = wanted.iter().filter(|(id, _)| !present.contains(id));
    let missing: BTreeMap<_, _> = missing.map(|(id, (place, _))| (*id, *place)).collect();
    if !missing.is_empty() {
        return Step::TakeIn(missing);
    }
    let votes = wanted.iter().filter(|(_, (_, votes))| *votes);
    let voters: BTreeSet<_> = votes.map(|(id, _)| *id).collect();
    let configs = now.get_joint_config();
    if configs.last().is_some_and(|config| voters.len() < config.len()) {
        return Step::Wait;
    }
    if !matches!(configs.as_slice(), [only] if *only == voters) {
        return Step::Vote(voters);
    }
    let extra: BTreeSet<_> = present.into_iter().filter(|id| !wanted.contains_key(id)).collect();
    if extra.is_empty() {
        Step::Nothing
    } else {
        Step::LetGo(extra)
    }
}

/// The members whose logs are close to that of their leader.
fn near(leader: &ReplicaStatus) -> BTreeSet<ReplicaId> {
    let is_near = |index: u64| index > 0 && index + BEHIND_MAX >= leader.last_index;
    leader
        .matched
        .iter()
        .filter(|(_, index)| is_near(*index))
        .map(|(id, _)| *id)
        .collect()
}

/// Commits a change of members, unless they have changed since `based_on`. See [`Replica::change_members`].
pub(super) async fn commit<C: GroupTypes>(
    leader: &Replica<C>,
    change: openraft::ChangeMembers<ReplicaId, ReplicaPlace>,
    retain: bool,
    based_on: &StoredMembership,
) -> Result<(), MendError> {
    let group = leader.group();
    tracing::info!(%group, ?change, "members change");
    let changed = leader.change_members(change, retain, *based_on.log_id());
    let outcome = C::timeout(Duration::from_millis(MEMBERS_MS), changed).await;
    let outcome = outcome.unwrap_or_else(|_| Err("it is not committed yet".to_owned()));
    outcome.map_err(|reason| MendError::NotTaken { group, reason })
}

impl<C: GroupTypes> Groups<C> {
    /// See [`crate::Replicator::mend_members`].
    pub(crate) async fn mend_members(
        &self,
        group: GroupId,
        wanted: &Members,
        is_current: impl Future<Output = bool>,
    ) -> Result<Mending, MendError> {
        self.changing_votes().remove(&group);
        let Some(leader) = self.replicas.leader_of(group) else {
            return Ok(Mending::Elsewhere);
        };
        let based_on = leader.membership();
        let now = based_on.membership();
        let change = match next_step(now, &possible(now, wanted, |id| self.replicas.retired.has(*id))) {
            Step::Nothing => {
                let is_committed = based_on
                    .log_id()
                    .is_none_or(|id| leader.has_applied(LogIndex(id.index)));
                // A leader that has removed itself hands over a moment later. "Done" would get it ended before that.
                let is_member = now.get_node(&leader.id()).is_some();
                return Ok(if is_committed && is_member {
                    Mending::Done
                } else {
                    Mending::UnderWay
                });
            }
            Step::Wait => return Ok(Mending::UnderWay),
            Step::TakeIn(nodes) => openraft::ChangeMembers::AddNodes(nodes),
            Step::LetGo(nodes) => openraft::ChangeMembers::RemoveNodes(nodes),
            Step::Vote(voters) => {
                let voting: BTreeSet<_> = based_on.membership().voter_ids().collect();
                let new: Vec<_> = voters.difference(&voting).copied().collect();
                if !new.is_empty() && !self.are_complete(&leader, &new).await? {
                    return Ok(Mending::UnderWay);
                }
                // A joint change is finished without the directory.
                if now.get_joint_config().last() != Some(&voters) && !is_current.await {
                    return Ok(Mending::UnderWay);
                }
                openraft::ChangeMembers::ReplaceAllVoters(voters)
            }
        };
        commit(&leader, change, false, &based_on).await?;
        Ok(Mending::UnderWay)
    }

    /// See [`crate::Replicator::caught_up`].
    pub(crate) fn caught_up(&self, group: GroupId) -> BTreeSet<ReplicaId> {
        let leader = self.replicas.leader_of(group);
        leader.map(|leader| near(&leader.status())).unwrap_or_default()
    }

    /// Whether replicas have all that their group has committed, and the same state.
    pub(super) async fn are_complete(&self, leader: &Replica<C>, new: &[ReplicaId]) -> Result<bool, MendError> {
        let status = leader.status();
        let near = near(&status);
        let is_near = |id| near.contains(id);
        // Comparing has everybody read all of the state: not for one that cannot answer.
        let health = self.peers.health().clone();
        let is_away = |(id, place, _): &(ReplicaId, ReplicaPlace, Votes)| new.contains(id) && health.is_bad(*place);
        if !new.iter().all(is_near) || status.members.iter().any(is_away) {
            return Ok(false);
        }
        let group = leader.group();
        let comparison = self.compare_members(leader).await;
        let comparison = comparison.map_err(|reason| MendError::NotTaken { group, reason })?;
        if !comparison.is_finished() {
            return Ok(false);
        }
        if !comparison.is_comparable() {
            let reason = "its replicas are at different levels, and cannot be compared".to_owned();
            return Err(MendError::NotTaken { group, reason });
        }
        if !comparison.is_equal() {
            return Err(MendError::Differ { group, comparison });
        }
        let answered = |id: &ReplicaId| comparison.digests.contains_key(id);
        match answered(&leader.id()) && new.iter().all(answered) {
            true => Ok(true),
            // Not asked again at once, since all of them would read everything again.
            false => Err(MendError::NotTaken {
                group,
                reason: "a new member does not say what it has".to_owned(),
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{NodeId, ShelfId};

    use super::*;

    fn place(of: u64) -> ReplicaPlace {
        let byte = u8::try_from(of).expect("small");
        ReplicaPlace {
            node: NodeId([byte; 16]),
            shelf: ShelfId([byte; 16]),
        }
    }

    fn ids(of: &[u64]) -> BTreeSet<ReplicaId> {
        of.iter().copied().map(ReplicaId).collect()
    }

    fn membership(configs: &[&[u64]], nodes: &[u64]) -> Membership {
        let nodes: BTreeMap<_, _> = nodes.iter().map(|id| (ReplicaId(*id), place(*id))).collect();
        Membership::new(configs.iter().map(|config| ids(config)).collect(), nodes).expect("every voter has a place")
    }

    fn wanted(voters: &[u64], learners: &[u64]) -> Members {
        let of = |ids: &[u64], votes| {
            ids.iter()
                .map(move |id| (ReplicaId(*id), (place(*id), votes)))
                .collect::<Vec<_>>()
        };
        of(voters, true).into_iter().chain(of(learners, false)).collect()
    }

    #[test]
    fn a_successor_is_taken_in_before_it_votes_and_the_lost_one_goes_with_that() {
        let wanted = wanted(&[1, 2, 4], &[]);
        let taken_in = Step::TakeIn([(ReplicaId(4), place(4))].into());
        assert_eq!(next_step(&membership(&[&[1, 2, 3]], &[1, 2, 3]), &wanted), taken_in);
        let votes = Step::Vote(ids(&[1, 2, 4]));
        assert_eq!(next_step(&membership(&[&[1, 2, 3]], &[1, 2, 3, 4]), &wanted), votes);
        // Left behind by a leader that died between the two halves of a change.
        assert_eq!(
            next_step(&membership(&[&[1, 2, 3], &[1, 2, 4]], &[1, 2, 3, 4]), &wanted),
            votes
        );
        assert_eq!(
            next_step(&membership(&[&[1, 2, 4]], &[1, 2, 4]), &wanted),
            Step::Nothing
        );
    }

    #[test]
    fn a_lost_replica_keeps_its_seat_until_it_is_taken() {
        let step = |now: &[u64], wanted_now: &[u64], lost: &[u64]| {
            let now = membership(&[now], now);
            next_step(
                &now,
                &possible(&now, &wanted(wanted_now, &[]), |id| lost.contains(&id.0)),
            )
        };
        assert_eq!(step(&[1, 2, 3], &[1, 2, 3], &[3]), Step::Nothing);
        // 4 had come for 3 and was lost before anybody noted that it votes.
        assert_eq!(step(&[1, 2, 4], &[1, 2, 3], &[3, 4]), Step::Nothing);
        let taken_in = Step::TakeIn([(ReplicaId(5), place(5))].into());
        assert_eq!(step(&[1, 2, 4], &[1, 2, 5], &[3, 4]), taken_in);
        // Two of five, replaced one after the other.
        assert_eq!(
            step(&[1, 2, 3, 4, 5], &[1, 2, 3, 6, 5], &[4, 5]),
            Step::TakeIn([(ReplicaId(6), place(6))].into())
        );
        let now = membership(&[&[1, 2, 3, 4, 5]], &[1, 2, 3, 4, 5, 6]);
        let wanted_now = possible(&now, &wanted(&[1, 2, 3, 6, 5], &[]), |id| [4, 5].contains(&id.0));
        assert_eq!(next_step(&now, &wanted_now), Step::Vote(ids(&[1, 2, 3, 5, 6])));
        // 4 was given up on its way to the seat of 3, which has it still.
        let now = membership(&[&[1, 2, 3]], &[1, 2, 3, 4]);
        let wanted_now = possible(&now, &wanted(&[1, 2, 4], &[]), |id| id.0 == 4);
        assert_eq!(next_step(&now, &wanted_now), Step::Wait);
        // An administrator has it go on from 1 alone.
        assert_eq!(step(&[1], &[1, 2, 3], &[2, 3]), Step::Nothing);
    }

    #[test]
    fn learners_come_and_go_without_votes() {
        let now = membership(&[&[1, 2, 3]], &[1, 2, 3, 5]);
        assert_eq!(next_step(&now, &wanted(&[1, 2, 3], &[5])), Step::Nothing);
        let taken_in = Step::TakeIn([(ReplicaId(6), place(6))].into());
        assert_eq!(next_step(&now, &wanted(&[1, 2, 3], &[6])), taken_in);
        let now = membership(&[&[1, 2, 3]], &[1, 2, 3, 5, 6]);
        assert_eq!(next_step(&now, &wanted(&[1, 2, 3], &[6])), Step::LetGo(ids(&[5])));
    }
}
