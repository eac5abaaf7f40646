//! Decides whether a group may give up copies of its data (DESIGN D50). `docs/developer/shelves.md` lists the callers.
//!
//! Invariants
//! - Only a replica that has just answered, and has every acknowledged entry, counts as a copy.
//! - The directory's `apply` cannot ask replicas. It keeps a majority of the voters unretired ([`crate::may_retire`]), and this
//!   file proves a majority complete. Two majorities overlap, so concurrent commands cannot retire all complete copies.

use std::collections::BTreeSet;

use mail_model::ReplicaId;

use crate::assignment::Assignment;
use crate::succession::{seat_holders, wanted_members};

/// What the replicas of one group have just answered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// A leader has confirmed its commit index with a quorum of the group's actual members.
    pub has_quorum: bool,
    /// The replicas that run and are not doubtful.
    pub answering: BTreeSet<ReplicaId>,
    /// Those of them whose logs reach that index.
    pub complete: BTreeSet<ReplicaId>,
}

impl Evidence {
    /// The best evidence that these replicas could give.
    #[must_use]
    pub fn assumed(rows: &[Assignment]) -> Self {
        let replicas = BTreeSet::from_iter(rows.iter().filter(|row| !row.retired).map(|row| row.replica));
        Self {
            has_quorum: true,
            answering: replicas.clone(),
            complete: replicas,
        }
    }
}

/// Why a group must keep its copies, the worst reason first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shortfall {
    /// The group has no quorum, so any copy may be the only one of an acknowledged write.
    NoQuorum,
    /// The complete voters that stay are no majority.
    NoMajority,
    /// Fewer complete copies stay than the caller requires.
    TooFewCopies,
    /// A piece of a message awaits repair, so any other copy may be its last intact one.
    DamagedPiece,
}

/// Decides whether the group of `rows` can do without the replicas in `leaving`, and without its retired replicas. At least
/// `copies_min` complete copies must stay, learners included.
///
/// # Errors
/// What the group lacks.
pub fn may_give_up(
    rows: &[Assignment],
    leaving: &BTreeSet<ReplicaId>,
    evidence: &Evidence,
    copies_min: usize,
) -> Result<(), Shortfall> {
    let (Some(first), true) = (rows.first(), evidence.has_quorum) else {
        return Err(Shortfall::NoQuorum);
    };
    let unretired = BTreeSet::from_iter(rows.iter().filter(|row| !row.retired).map(|row| row.replica));
    let staying = &unretired - leaving;
    let (answering, complete) = (&staying & &evidence.answering, &staying & &evidence.complete);
    let is_majority = |voters: BTreeSet<ReplicaId>, good: &BTreeSet<ReplicaId>| {
        // Only a recovery retires a majority. The voters that remain are then the whole group.
        let needed = (voters.len() / 2 + 1).min(voters.intersection(&unretired).count());
        voters.intersection(good).count() >= needed.max(1)
    };
    // While votes change, the group may have the old voters or the new ones.
    let voter_sets: [fn(&Assignment) -> bool; 2] = [|row| row.votes, Assignment::will_vote];
    for is_voter in voter_sets {
        let voters = seat_holders(rows, first.group).filter(|row| is_voter(row));
        if !is_majority(voters.map(|row| row.replica).collect(), &complete) {
            return Err(Shortfall::NoMajority);
        }
    }
    // A successor votes before the directory records that. So the quorum may depend on a leaving replica that the rows can spare.
    let members = wanted_members(rows, first.group).into_iter();
    let next_voters = BTreeSet::from_iter(members.filter(|(_, (_, votes))| *votes).map(|(replica, _)| replica));
    let loses_next_voter = !(&next_voters & &evidence.complete).is_disjoint(leaving);
    if loses_next_voter && !is_majority(next_voters, &answering) {
        return Err(Shortfall::NoMajority);
    }
    if complete.len() < copies_min {
        return Err(Shortfall::TooFewCopies);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use mail_model::GroupId;

    use super::Shortfall::{NoMajority, NoQuorum, TooFewCopies};
    use super::*;
    use crate::{ReplicaPlace, Stage, VoteChange, may_retire};

    fn voters(count: u64) -> Vec<Assignment> {
        Vec::from_iter((0..count).map(|id| Assignment {
            replica: ReplicaId(id),
            group: GroupId(1),
            place: ReplicaPlace::default(),
            votes: true,
            retired: false,
            succeeds: None,
            stage: Stage::Member,
            lost_ms: None,
            vote_change: None,
        }))
    }

    fn ids(numbers: &[u64]) -> BTreeSet<ReplicaId> {
        numbers.iter().copied().map(ReplicaId).collect()
    }

    fn serving(complete: &[u64]) -> Evidence {
        Evidence {
            has_quorum: true,
            answering: ids(complete),
            complete: ids(complete),
        }
    }

    fn give_up(rows: &[Assignment], leaving: &[u64], complete: &[u64]) -> Result<(), Shortfall> {
        may_give_up(rows, &ids(leaving), &serving(complete), 1)
    }

    #[test]
    fn only_complete_voters_of_a_group_with_a_quorum_count() {
        let mut rows = voters(4);
        rows[3].votes = false;
        assert_eq!(give_up(&rows, &[0], &[1, 2]), Ok(()));
        assert_eq!(give_up(&rows, &[0], &[0, 1, 3]), Err(NoMajority));
        let mut evidence = Evidence::assumed(&rows);
        evidence.complete.remove(&ReplicaId(1));
        assert_eq!(may_give_up(&rows, &ids(&[0]), &evidence, 1), Err(NoMajority));
        evidence.has_quorum = false;
        assert_eq!(may_give_up(&rows, &ids(&[3]), &evidence, 1), Err(NoQuorum));
    }

    #[test]
    fn recovered_group_needs_its_survivor_and_no_other_voter() {
        let mut rows = voters(4);
        (rows[1].retired, rows[2].retired, rows[3].votes) = (true, true, false);
        assert_eq!(give_up(&rows, &[3], &[0]), Ok(()));
        assert_eq!(give_up(&rows, &[0], &[0, 1, 2, 3]), Err(NoMajority));
        assert_eq!(may_give_up(&rows, &ids(&[]), &serving(&[0]), 2), Err(TooFewCopies));
        assert_eq!(may_give_up(&rows, &ids(&[]), &serving(&[0, 3]), 2), Ok(()));
    }

    #[test]
    fn successor_may_have_its_vote_already() {
        let mut rows = voters(4);
        (rows[3].succeeds, rows[3].stage) = (Some(ReplicaId(2)), Stage::Joining);
        assert_eq!(give_up(&rows, &[0], &[0, 1, 2]), Err(NoMajority));
        assert_eq!(give_up(&rows, &[3], &[1, 2, 3]), Err(NoMajority));
        assert_eq!(give_up(&rows, &[0, 3], &[1, 2]), Ok(()), "the quorum needs neither");
    }

    #[test]
    fn shrinking_group_keeps_its_future_voter() {
        let mut rows = voters(3);
        let change = Some(VoteChange {
            number: 1,
            is_cancelled: false,
        });
        (rows[1].vote_change, rows[2].vote_change) = (change, change);
        assert_eq!(give_up(&rows, &[0], &[0, 1, 2]), Err(NoMajority));
        assert_eq!(give_up(&rows, &[1], &[0, 1, 2]), Ok(()));
    }

    #[test]
    fn concurrent_commands_leave_a_complete_copy() {
        let rows = voters(5);
        let subsets = || (0..32_u64).map(|bits| Vec::from_iter((0..5_u64).filter(|id| (bits >> id) & 1 == 1)));
        for complete in subsets() {
            for own in subsets().filter(|own| give_up(&rows, own, &complete).is_ok()) {
                for other in subsets() {
                    let retired = &ids(&own) | &ids(&other);
                    assert!(may_retire(&rows, &retired).is_err() || !ids(&complete).is_subset(&retired));
                }
            }
        }
    }
}
