//! Derives a group's target members, and the steps to reach them, from the directory's rows. Every node and the simulator run
//! this code (DESIGN D15). `docs/developer/shelves.md` has the table.
//!
//! Invariants
//! - A lost or moving replica stays a member until its successor replaces it, so the quorum size does not change.
//! - If a replica has run and is now missing, its id is retired. Only a replica that never ran is created.
//! - No replica is retired if its group would lose its majority of intact replicas ([`may_retire`]).
//! - The directory's `apply` calls [`may_retire`] and [`is_changing`], so their results may change only with a new level.
//!
//! Must not know: how rows are stored, disks, clocks.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, Level, ReplicaId, ShelfId};

use crate::assignment::{Assignment, GroupPlan, Members, Stage, by_group};

/// A replica as recorded on its shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoredReplica {
    /// The replica's id.
    pub replica: ReplicaId,
    /// The replica's group.
    pub group: GroupId,
    /// The replica exists but must not run.
    pub retired: bool,
}

/// An action for the node of a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LocalStep {
    /// Create this replica durably, and report its creation before it runs.
    Make(ReplicaId, GroupId),
    /// Report that the replica has been created.
    Announce(ReplicaId),
    /// Bootstrap a new group: make its first replica the only member.
    Found(ReplicaId),
    /// The replica is lost: ask the directory to retire it.
    GiveUp(ReplicaId),
    /// The directory has retired the replica: never run it again.
    Retire(ReplicaId),
    /// The replica has been replaced: delete its data.
    Remove(ReplicaId),
}

/// Whether a successor has replaced `row`.
fn is_succeeded(rows: &[Assignment], row: &Assignment) -> bool {
    successors(rows, row).any(|successor| successor.stage == Stage::Member)
}

fn successors<'r>(rows: &'r [Assignment], predecessor: &Assignment) -> impl Iterator<Item = &'r Assignment> {
    let predecessor = predecessor.replica;
    rows.iter().filter(move |row| row.succeeds == Some(predecessor))
}

/// The members that no successor has replaced yet.
pub fn seat_holders(rows: &[Assignment], group: GroupId) -> impl Iterator<Item = &Assignment> {
    let group_rows = rows
        .iter()
        .filter(move |row| row.group == group && row.stage == Stage::Member);
    group_rows.filter(|row| !is_succeeded(rows, row))
}

/// The current target members of a group. A lost member stays until a successor can replace it.
#[must_use]
pub fn wanted_members(rows: &[Assignment], group: GroupId) -> Members {
    let member = |holder| {
        let mut joining = successors(rows, holder).filter(|row| row.stage == Stage::Joining && !row.retired);
        let member = joining.next().unwrap_or(holder);
        (member.replica, (member.place, holder.votes))
    };
    let new_seat_rows = rows
        .iter()
        .filter(|row| row.group == group && row.is_on_new_seat() && row.stage == Stage::Joining);
    seat_holders(rows, group).chain(new_seat_rows).map(member).collect()
}

/// Whether a group has all its replicas and none is in transit.
#[must_use]
pub fn is_complete_group(rows: &[Assignment], group: GroupId) -> bool {
    seat_holders(rows, group).all(|holder| !holder.retired) && !is_changing(rows, group)
}

/// The locations of a group's replicas that can answer requests, and its level.
#[must_use]
pub fn group_plan(rows: &[Assignment], group: GroupId, level: Level) -> GroupPlan {
    let group_rows = rows
        .iter()
        .filter(|row| row.group == group && !row.retired && row.stage != Stage::Planned);
    let (voters, learners): (Vec<_>, Vec<_>) = group_rows
        .filter(|row| !is_succeeded(rows, row))
        .partition(|row| row.votes && row.stage == Stage::Member);
    let places = |rows: Vec<&Assignment>| rows.into_iter().map(|row| (row.replica, row.place)).collect();
    GroupPlan {
        group,
        voters: places(voters),
        learners: places(learners),
        level,
    }
}

/// Lost members of a group that have no pending successor.
#[must_use]
pub fn vacancies(rows: &[Assignment], group: GroupId) -> Vec<Assignment> {
    let mut seats = seats(rows, group);
    seats.retain(|row| row.retired);
    seats
}

/// Members of a group that have no pending successor, including lost members.
#[must_use]
pub fn seats(rows: &[Assignment], group: GroupId) -> Vec<Assignment> {
    let without_successor =
        seat_holders(rows, group).filter(|row| successors(rows, row).all(|successor| successor.retired));
    without_successor.copied().collect()
}

/// Whether a group has a replica in transit or a pending vote change. No successor is planned for such a group.
#[must_use]
pub fn is_changing(rows: &[Assignment], group: GroupId) -> bool {
    let mut group_rows = rows.iter().filter(|row| row.group == group);
    group_rows.any(|row| !row.retired && row.stage != Stage::Member || row.vote_change.is_some())
}

/// Checks that every group keeps a majority of intact voters if `lost` is retired. It knows only the rows, and
/// protects the directory against concurrent commands. [`crate::may_give_up`] decides whether a command is sent.
///
/// # Errors
/// The group that would lose its majority.
pub fn may_retire(rows: &[Assignment], lost: &BTreeSet<ReplicaId>) -> Result<(), GroupId> {
    let groups: BTreeSet<GroupId> = rows
        .iter()
        .filter(|row| lost.contains(&row.replica))
        .map(|row| row.group)
        .collect();
    // While votes change, the group may have the old voters or the new ones.
    let voter_sets: [fn(&Assignment) -> bool; 2] = [|row| row.votes, Assignment::will_vote];
    for (group, is_voter) in groups
        .into_iter()
        .flat_map(|group| voter_sets.map(|side| (group, side)))
    {
        let voters: Vec<_> = seat_holders(rows, group).filter(|row| is_voter(row)).collect();
        let is_intact = |row: &&&Assignment| !row.retired && !lost.contains(&row.replica);
        let loses_a_voter = voters.iter().any(|row| !row.retired && lost.contains(&row.replica));
        if loses_a_voter && voters.iter().filter(is_intact).count() * 2 <= voters.len() {
            return Err(group);
        }
    }
    Ok(())
}

/// Whether the retired successor `abandoned` never became a member and the next successor is on another shelf. A next successor
/// on the same shelf reuses the abandoned successor's data.
fn is_replanned_elsewhere(rows: &[Assignment], abandoned: &Assignment) -> bool {
    let mut rows_elsewhere = rows
        .iter()
        .filter(|row| !row.retired && row.place.shelf != abandoned.place.shelf);
    abandoned.stage != Stage::Member
        && abandoned.succeeds.is_some()
        && rows_elsewhere.any(|row| row.succeeds == abandoned.succeeds)
}

/// The steps that the node of `shelf` must take, given the replicas on that shelf. Steps are idempotent.
#[must_use]
pub fn local_steps(rows: &[Assignment], shelf: ShelfId, on_shelf: &[StoredReplica]) -> Vec<LocalStep> {
    let stored_by_id = BTreeMap::from_iter(on_shelf.iter().map(|stored| (stored.replica, stored)));
    let groups = LazyCell::new(|| by_group(rows));
    let is_dispensable = |row: &Assignment| {
        let rows = &groups[&row.group];
        // A mail group's learner may stay lost for as long as the standby is down. The shelves of voters need their space.
        let has_all_voters = || {
            let mut voters = seat_holders(rows, row.group).filter(|holder| holder.votes);
            voters.all(|holder| !holder.retired) && !is_changing(rows, row.group)
        };
        is_complete_group(rows, row.group)
            || is_replanned_elsewhere(rows, row)
            || row.votes && row.group != GroupId::SYSTEM && has_all_voters()
    };
    let mut steps = Vec::new();
    for row in rows.iter().filter(|row| row.place.shelf == shelf) {
        let stored = stored_by_id.get(&row.replica);
        if stored.is_some_and(|stored| stored.group != row.group) {
            // The id was allocated twice because a directory lost the first allocation. This replica can never be created here.
            steps.extend((!row.retired).then_some(LocalStep::GiveUp(row.replica)));
            continue;
        }
        steps.extend(match (row.retired, row.stage, stored.map(|stored| stored.retired)) {
            (false, Stage::Planned, None) => Some(LocalStep::Make(row.replica, row.group)),
            (false, Stage::Planned, Some(false)) => Some(LocalStep::Announce(row.replica)),
            (false, Stage::Joining | Stage::Member, None) | (false, _, Some(true)) => {
                Some(LocalStep::GiveUp(row.replica))
            }
            (false, Stage::Joining, Some(false)) if row.votes && row.is_on_new_seat() => {
                Some(LocalStep::Found(row.replica))
            }
            (true, _, Some(false)) => Some(LocalStep::Retire(row.replica)),
            // Keep the retired replica until its group is complete without it, or the next successor is planned on another shelf.
            (true, _, Some(true)) if is_dispensable(row) => Some(LocalStep::Remove(row.replica)),
            (false, Stage::Joining | Stage::Member, Some(false)) | (true, _, _) => None,
        });
    }
    steps
}

#[cfg(test)]
mod tests {
    use mail_model::NodeId;
    use proptest::prelude::*;

    use super::*;
    use crate::ReplicaPlace;

    const GROUP: GroupId = GroupId(1);

    fn shelf(number: u8) -> ShelfId {
        ShelfId([number; 16])
    }

    fn initial_replica(id: u8) -> Assignment {
        Assignment {
            replica: ReplicaId(id.into()),
            group: GROUP,
            place: ReplicaPlace {
                node: NodeId([id; 16]),
                shelf: shelf(id),
            },
            votes: true,
            retired: false,
            succeeds: None,
            stage: Stage::Member,
            lost_ms: None,
            vote_change: None,
        }
    }

    fn successor(id: u8, predecessor: u8, stage: Stage) -> Assignment {
        Assignment {
            succeeds: Some(ReplicaId(predecessor.into())),
            stage,
            ..initial_replica(id)
        }
    }

    fn retired(row: Assignment) -> Assignment {
        Assignment { retired: true, ..row }
    }

    fn ids(members: Members) -> Vec<u64> {
        members.into_keys().map(|id| id.0).collect()
    }

    #[test]
    fn lost_replica_stays_a_member_until_its_successor_is_created() {
        let mut rows = vec![initial_replica(1), initial_replica(2), initial_replica(3)];
        assert_eq!(ids(wanted_members(&rows, GROUP)), vec![1, 2, 3]);
        rows[2].retired = true;
        assert_eq!(ids(wanted_members(&rows, GROUP)), vec![1, 2, 3]);
        assert!(!is_complete_group(&rows, GROUP));
        assert_eq!(vacancies(&rows, GROUP), [rows[2]]);
        rows.push(successor(4, 3, Stage::Planned));
        assert_eq!(
            (ids(wanted_members(&rows, GROUP)), vacancies(&rows, GROUP)),
            (vec![1, 2, 3], Vec::new())
        );
        rows[3].stage = Stage::Joining;
        assert_eq!(ids(wanted_members(&rows, GROUP)), vec![1, 2, 4]);
        assert!(is_changing(&rows, GROUP));
        rows[3].stage = Stage::Member;
        assert_eq!(ids(wanted_members(&rows, GROUP)), vec![1, 2, 4]);
        assert!(is_complete_group(&rows, GROUP));
    }

    #[test]
    fn successor_lost_in_transit_leaves_the_seat_vacant() {
        let rows = [
            initial_replica(1),
            initial_replica(2),
            retired(initial_replica(3)),
            retired(successor(4, 3, Stage::Joining)),
        ];
        assert_eq!(vacancies(&rows, GROUP), [rows[2]]);
        // A former successor is replaced in turn.
        let rows = [
            initial_replica(1),
            initial_replica(2),
            retired(initial_replica(3)),
            retired(successor(4, 3, Stage::Member)),
        ];
        assert_eq!(vacancies(&rows, GROUP), [rows[3]]);
    }

    #[test]
    fn a_group_never_gives_up_its_majority() {
        let lost = |ids: &[u64]| ids.iter().copied().map(ReplicaId).collect();
        let rows = [initial_replica(1), initial_replica(2), initial_replica(3)];
        assert_eq!(may_retire(&rows, &lost(&[1])), Ok(()));
        assert_eq!(may_retire(&rows, &lost(&[1, 2])), Err(GROUP));
        let rows = [initial_replica(1), initial_replica(2), retired(initial_replica(3))];
        assert_eq!(may_retire(&rows, &lost(&[1])), Err(GROUP));
        assert_eq!(may_retire(&rows, &lost(&[3])), Ok(()), "it was given up already");
        assert_eq!(may_retire(&rows[..1], &lost(&[1])), Err(GROUP), "the only replica");
        let learner = Assignment {
            votes: false,
            ..initial_replica(4)
        };
        assert_eq!(may_retire(&[initial_replica(1), learner], &lost(&[4])), Ok(()));
    }

    #[test]
    fn node_creates_planned_replicas_and_gives_up_missing_ones() {
        let steps = |row: Assignment, stored: Option<bool>| {
            let stored = stored.map(|retired| StoredReplica {
                replica: row.replica,
                group: GROUP,
                retired,
            });
            let rows = [row, initial_replica(8), initial_replica(9)];
            local_steps(&rows, row.place.shelf, stored.as_slice())
        };
        let id = ReplicaId(4);
        assert_eq!(
            steps(successor(4, 3, Stage::Planned), None),
            [LocalStep::Make(id, GROUP)]
        );
        assert_eq!(
            steps(successor(4, 3, Stage::Planned), Some(false)),
            [LocalStep::Announce(id)]
        );
        assert_eq!(steps(successor(4, 3, Stage::Joining), Some(false)), []);
        assert_eq!(steps(successor(4, 3, Stage::Joining), None), [LocalStep::GiveUp(id)]);
        assert_eq!(steps(initial_replica(4), None), [LocalStep::GiveUp(id)]);
        assert_eq!(steps(initial_replica(4), Some(true)), [LocalStep::GiveUp(id)]);
        assert_eq!(steps(retired(initial_replica(4)), Some(false)), [LocalStep::Retire(id)]);
        assert_eq!(
            steps(retired(initial_replica(4)), Some(true)),
            [],
            "nobody has taken its place"
        );
        assert_eq!(steps(retired(initial_replica(4)), None), []);
    }

    #[test]
    fn abandoned_successor_is_removed_once_replanned_elsewhere() {
        let abandoned = retired(successor(4, 3, Stage::Joining));
        let steps = |next: Assignment| {
            let stored = StoredReplica {
                replica: abandoned.replica,
                group: GROUP,
                retired: true,
            };
            let rows = [
                initial_replica(1),
                initial_replica(2),
                retired(initial_replica(3)),
                abandoned,
                next,
            ];
            local_steps(&rows, abandoned.place.shelf, &[stored])
        };
        let next = successor(5, 3, Stage::Planned);
        assert_eq!(steps(next), [LocalStep::Remove(abandoned.replica)]);
        // A successor on the same shelf reuses the abandoned replica's data.
        let same_shelf_successor = Assignment {
            place: abandoned.place,
            ..next
        };
        assert_eq!(steps(same_shelf_successor), [LocalStep::Make(next.replica, GROUP)]);
    }

    #[test]
    fn a_replica_of_another_group_under_the_same_id_is_left_alone() {
        let steps = |row: Assignment| {
            let stored = StoredReplica {
                replica: row.replica,
                group: GroupId(2),
                retired: false,
            };
            local_steps(&[row], row.place.shelf, &[stored])
        };
        let id = ReplicaId(4);
        assert_eq!(steps(successor(4, 3, Stage::Planned)), [LocalStep::GiveUp(id)]);
        assert_eq!(steps(initial_replica(4)), [LocalStep::GiveUp(id)]);
        assert_eq!(steps(retired(initial_replica(4))), []);
    }

    proptest! {
        /// For any sequence of permitted losses, intact replicas hold a majority of the seats, every seat has one holder, and the
        /// group becomes complete again.
        #[test]
        fn groups_become_complete_after_any_permitted_losses(losses in prop::collection::vec((0_u8..40, 0_u8..4), 0..40)) {
            let mut rows = vec![initial_replica(1), initial_replica(2), initial_replica(3)];
            for (which, steps) in losses {
                let victim = rows[usize::from(which) % rows.len()].replica;
                if may_retire(&rows, &[victim].into()).is_ok() {
                    rows.iter_mut().filter(|row| row.replica == victim).for_each(|row| row.retired = true);
                }
                (0..steps).for_each(|_| advance(&mut rows));
                let good = seat_holders(&rows, GROUP).filter(|row| !row.retired).count();
                prop_assert!(seat_holders(&rows, GROUP).count() == 3 && good >= 2, "{rows:?}");
            }
            (0..9).for_each(|_| advance(&mut rows));
            prop_assert_eq!(vacancies(&rows, GROUP), vec![]);
            prop_assert_eq!(wanted_members(&rows, GROUP).len(), 3);
            prop_assert!(is_complete_group(&rows, GROUP));
        }
    }

    /// Simulates one step of each node and leader.
    fn advance(rows: &mut Vec<Assignment>) {
        if let Some(vacant) = vacancies(rows, GROUP).first().filter(|_| !is_changing(rows, GROUP)) {
            let id = u8::try_from(rows.len() + 1).expect("few");
            let predecessor = u8::try_from(vacant.replica.0).expect("few");
            return rows.push(successor(id, predecessor, Stage::Planned));
        }
        if let Some(row) = rows.iter_mut().find(|row| !row.retired && row.stage != Stage::Member) {
            row.stage = if row.stage == Stage::Planned {
                Stage::Joining
            } else {
                Stage::Member
            };
        }
    }
}
