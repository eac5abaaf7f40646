//! ChangeSeats: one step towards the goal of [`super::SetSeats`]. The rules are in `placement`; this file stores the result.

use mail_model::{GroupId, Level};
use minicbor::{Decode, Encode};
use placement::{Assignment, RetiredReplicaIds, SeatStep, Seating};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_growth_level};
use crate::limits::REPLICAS_MAX;
use crate::query::{self, Topology};
use crate::record::{Group, Replica};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Applies one step to a group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeSeats {
    /// The group.
    #[n(0)]
    pub group: GroupId,
    /// The step.
    #[n(1)]
    pub step: SeatStep,
}

impl ChangeSeats {
    /// The level that the step needs.
    pub(super) fn level(&self) -> Level {
        match self.step {
            SeatStep::Swap(..) | SeatStep::Restart(_) => Level::SITES,
            _ => Level::GROWTH,
        }
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_growth_level(applied)?;
        if applied.level < self.level() {
            let reason = format!("it needs level {}", self.level());
            return Err(Rejection::Unreadable { reason }.into());
        }
        let group = self.group;
        let (mut topology, replica_count) = query::topology_of_group(txn, group)?.ok_or(Rejection::NotBootstrapped)?;
        // The system group is one of the counted rows.
        let is_missing = matches!(self.step, SeatStep::Found(_))
            && Some(rows::count(txn, key::GROUPS)?) <= topology.seats.goal.groups;
        self.check(&topology, replica_count, is_missing)?;
        let old_assignments = topology.assignments();
        let mut new_assignments = old_assignments.clone();
        let active = topology.active_site();
        let mut seating = Seating {
            group,
            active: &active,
            rows: &mut new_assignments,
            seats: &mut topology.seats,
            next_replica: &mut topology.cluster.next_replica,
            number: applied.index.0,
        };
        seating.apply(&self.step).map_err(|reason| self.rejection(reason))?;
        match self.step {
            SeatStep::Found(_) => {
                topology.cluster.next_group = GroupId(group.0 + 1);
                rows::write(txn, key::group(group), &Group::default());
            }
            SeatStep::Discard => txn.delete(key::group(group)),
            _ => {}
        }
        write_replicas(txn, &old_assignments, &new_assignments, &topology.deleted_replicas);
        rows::write(txn, key::SEATS.to_vec(), &topology.seats);
        rows::write(txn, key::CLUSTER.to_vec(), &topology.cluster);
        Ok(ChangeReply::Done)
    }

    fn rejection(&self, reason: &str) -> Rejection {
        let (group, reason) = (self.group, reason.to_owned());
        Rejection::BadSeatStep { group, reason }
    }

    /// Checks the conditions that depend on more than the group's replicas. `topology` lists no other group. `is_missing`: the
    /// step founds a group, and the goal asks for one more.
    fn check(&self, topology: &Topology, replica_count: usize, is_missing: bool) -> Result<(), Rejection> {
        let group = self.group;
        if let SeatStep::Found(place) | SeatStep::Add(place) = self.step {
            if topology.shelves.iter().all(|info| info.id != place.shelf) {
                return Err(Rejection::NoSuchShelf { shelf: place.shelf });
            }
            if topology.is_drained(place.shelf) {
                return Err(self.rejection("that shelf is drained"));
            }
            if replica_count >= REPLICAS_MAX {
                return Err(Rejection::too_many("replicas", REPLICAS_MAX));
            }
        }
        let is_next = group == topology.cluster.next_group && group.0 < u32::MAX;
        match self.step {
            SeatStep::Found(_) if is_next && is_missing => Ok(()),
            SeatStep::Found(_) => Err(self.rejection("it is not the next group to add")),
            _ if topology.groups.iter().all(|info| info.id != group) => Err(Rejection::NoSuchGroup { group }),
            SeatStep::Open if topology.groups_below_level().contains(&group) => {
                Err(self.rejection("it is below the cluster's level"))
            }
            _ => Ok(()),
        }
    }
}

/// Writes the replica rows that have changed, and records the ids of removed replicas as retired.
fn write_replicas(
    txn: &mut StateTxn<'_>,
    old_assignments: &[Assignment],
    new_assignments: &[Assignment],
    old_retired_ids: &RetiredReplicaIds,
) {
    for row in new_assignments.iter().filter(|row| !old_assignments.contains(row)) {
        rows::write(txn, key::replica(row.replica), &Replica::from(row));
    }
    let mut retired_ids = old_retired_ids.clone();
    for row in old_assignments
        .iter()
        .filter(|row| new_assignments.iter().all(|remaining| remaining.replica != row.replica))
    {
        txn.delete(key::replica(row.replica));
        retired_ids.add(row.replica.0, row.replica.0);
    }
    let (old, new) = (old_retired_ids.runs(), retired_ids.runs());
    for first in old.keys().filter(|first| !new.contains_key(first)) {
        txn.delete(key::deleted_replicas(*first));
    }
    for (first, last) in new.iter().filter(|(first, last)| old.get(first) != Some(last)) {
        rows::write(txn, key::deleted_replicas(*first), last);
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{NodeId, ReplicaId, ShelfId};
    use placement::{ReplicaPlace, SeatGoal, Stage};

    use super::*;
    use crate::command::{AdvanceReplica, RecoverFromReplica, RemoveNode, ReplaceReplica, RetireReplicas, SetSeats};
    use crate::testing::{Replica as TestReplica, add_node_command};

    const PLACE: ReplicaPlace = ReplicaPlace {
        node: NodeId([1; 16]),
        shelf: ShelfId([0x11; 16]),
    };

    fn step(group: u32, step: SeatStep) -> ChangeSeats {
        ChangeSeats {
            group: GroupId(group),
            step,
        }
    }

    #[test]
    fn new_group_is_created_once_and_takes_accounts_only_when_open() {
        let mut directory = TestReplica::with_domain("a.org").at_level(Level::GROWTH);
        let create_group = |group| step(group, SeatStep::Found(PLACE));
        directory.apply_rejected(create_group(3));
        let goal = SeatGoal {
            replicas: Some(1),
            directory: None,
            groups: Some(3),
        };
        directory.apply_ok(SetSeats {
            goal,
            accept_risk: true,
        });
        directory.apply_ok(create_group(3));
        directory.apply_rejected(create_group(4));
        directory.apply_ok(step(3, SeatStep::Discard));
        directory.apply_rejected(create_group(3));
        assert!(directory.topology().given_up().contains(ReplicaId(10)));
        directory.apply_ok(create_group(4));
        directory.apply_rejected(step(4, SeatStep::Open));
        let group_of = |directory: &mut TestReplica, name| {
            let account = directory.add_account(name);
            directory.account(account).group.0
        };
        let groups_before_open = ["a@a.org", "b@a.org", "c@a.org"].map(|name| group_of(&mut directory, name));
        assert_eq!(groups_before_open, [1, 2, 1]);
        directory.apply_ok(AdvanceReplica {
            replica: ReplicaId(11),
            stage: Stage::Member,
        });
        directory.apply_ok(step(4, SeatStep::Open));
        assert_eq!(group_of(&mut directory, "d@a.org"), 4);
        directory.apply_rejected(step(4, SeatStep::Discard));
    }

    #[test]
    fn hundred_replacements_add_two_rows_and_retire_all_old_ids() {
        let mut directory = TestReplica::bootstrapped().at_level(Level::GROWTH);
        directory.apply_ok(step(1, SeatStep::Forget));
        let (rows, mut replica) = (directory.rows().len(), ReplicaId(4));
        for next in 10..110 {
            directory.apply_ok(RetireReplicas {
                replicas: vec![replica],
                accept_data_loss: false,
            });
            directory.apply(ReplaceReplica {
                replica,
                shelf: PLACE.shelf,
            });
            directory.apply_rejected(step(1, SeatStep::Forget));
            replica = ReplicaId(next);
            directory.apply_ok(AdvanceReplica {
                replica,
                stage: Stage::Member,
            });
            directory.apply_ok(step(1, SeatStep::Forget));
        }
        assert_eq!(directory.rows().len(), rows + 2);
        // Recovery skips ids under which replicas that the directory has forgotten may still be running.
        directory.apply_ok(RecoverFromReplica::of(ReplicaId(3)));
        let given_up = directory.topology().given_up();
        let retired = (4..200).filter(|id| given_up.contains(ReplicaId(*id)));
        assert!(retired.eq([4].into_iter().chain(10..109)));
    }

    /// Group 3 is forming, with replica 10 as its bootstrap replica.
    fn with_forming_group() -> TestReplica {
        let mut directory = TestReplica::bootstrapped().at_level(Level::GROWTH);
        let goal = SeatGoal {
            groups: Some(3),
            ..SeatGoal::default()
        };
        directory.apply_ok(SetSeats {
            goal,
            accept_risk: false,
        });
        directory.apply_ok(step(3, SeatStep::Found(PLACE)));
        directory
    }

    #[test]
    fn recovered_group_restarts_from_its_survivor_only_from_the_level_of_sites() {
        let restart = step(1, SeatStep::Restart(ReplicaId(4)));
        let lose_the_others = RetireReplicas {
            replicas: vec![ReplicaId(5), ReplicaId(6)],
            accept_data_loss: true,
        };
        let mut older = TestReplica::bootstrapped().at_level(Level::GROWTH);
        older.apply_ok(lose_the_others.clone());
        older.apply_rejected(restart.clone());

        let mut directory = TestReplica::bootstrapped().at_level(Level::SITES);
        directory.apply_rejected(restart.clone());
        directory.apply_ok(lose_the_others);
        directory.apply_ok(restart);
        let topology = directory.topology();
        assert_eq!((topology.replicas.len(), topology.seats.goal.replicas), (7, Some(3)));
        assert!(topology.given_up().contains(ReplicaId(5)));
    }

    #[test]
    fn step_decodes_no_other_group() {
        let mut directory = with_forming_group();
        directory.memory.damage(key::group(GroupId(1)), Some(Vec::new()));
        directory.apply_ok(step(3, SeatStep::Discard));
        directory.apply_ok(step(4, SeatStep::Found(PLACE)));
        directory.apply_rejected(step(5, SeatStep::Found(PLACE)));
    }

    #[test]
    fn recovery_drops_a_forming_group_without_retiring_its_replicas() {
        let mut directory = with_forming_group();
        directory.apply_ok(RecoverFromReplica::of(ReplicaId(3)));
        directory.apply_rejected(step(3, SeatStep::Discard));
        directory.apply_rejected(step(3, SeatStep::Found(PLACE)));
        let topology = directory.topology();
        assert!(topology.seats.forming.is_empty() && !topology.given_up().contains(ReplicaId(10)));
        assert_eq!((topology.groups.len(), topology.replicas.len()), (3, 9));
        directory.apply_ok(step(topology.cluster.next_group.0, SeatStep::Found(PLACE)));
    }

    #[test]
    fn removing_a_node_with_a_marked_learner_requires_give_up() {
        let mut directory = with_forming_group();
        directory.apply_ok(AdvanceReplica {
            replica: ReplicaId(10),
            stage: Stage::Member,
        });
        for new in [4, 5].map(add_node_command) {
            let (node, shelf) = (new.node, new.shelves[0].id);
            directory.apply_ok(new);
            directory.apply_ok(step(3, SeatStep::Add(ReplicaPlace { node, shelf })));
        }
        let pair = [11, 12].map(ReplicaId);
        for replica in pair {
            directory.apply_ok(AdvanceReplica {
                replica,
                stage: Stage::Member,
            });
        }
        directory.apply_ok(step(3, SeatStep::Mark(pair)));
        let rejection = directory.apply_rejected(RemoveNode {
            node: add_node_command(4).node,
            give_up: false,
            is_refused: false,
        });
        assert!(matches!(rejection, Rejection::HoldsReplicas { .. }), "{rejection}");
    }
}
