//! Takes the steps that change seats and add groups. `docs/developer/seats.md` describes the states.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_directory::{ChangeSeats, Read, Subject, Topology};
use mail_model::{GroupId, Level};
use node_base::clock::now_ms;
use node_base::events::EventKind;
use placement::{Assignment, PlannerInput, SeatPlanner, SeatStep};
use replication::GroupClient;

use super::Upkeep;

impl Upkeep {
    /// Takes the seat steps that are due. Returns the groups whose rows these steps changed.
    pub(super) async fn plan_seats(
        &self,
        planner: &mut SeatPlanner,
        input: &PlannerInput<'_>,
        topology: &Topology,
        now: Duration,
    ) -> BTreeSet<GroupId> {
        let mut changed = BTreeSet::new();
        if self.replicator.level(GroupId::SYSTEM) < Level::GROWTH {
            return changed;
        }
        let seats = &topology.seats;
        let mut steps = planner.plan(input, seats, topology.cluster.next_group, now, now_ms());
        let dropped = BTreeSet::from_iter(steps.iter().filter_map(|(_, step)| match step {
            SeatStep::Drop(replica) => Some(*replica),
            _ => None,
        }));
        let refusing = self.groups_that_need(topology, dropped).await;
        steps.retain(|(group, _)| !refusing.contains(group));
        for (group, step) in steps {
            if step == SeatStep::Open && topology.groups_below_level().contains(&group) {
                continue;
            }
            let mut rows = input.groups.get(&group).into_iter().flatten();
            let drained_row =
                rows.find(|row| step == SeatStep::Drop(row.replica) && topology.is_drained(row.place.shelf));
            if !self.take_seat_step(group, step).await {
                // The rows were stale, or the directory accepts no changes now.
                break;
            }
            if let Some(row) = drained_row {
                self.record_if_shelf_empty(row.place.shelf).await;
            }
            changed.insert(group);
        }
        changed
    }

    /// Records a step in the directory and the journal. Returns whether the directory accepted the step.
    pub(super) async fn take_seat_step(&self, group: GroupId, step: SeatStep) -> bool {
        let is_forming = self.view.borrow().seats.forming.contains(&group);
        let is_swapping = self.view.borrow().groups.get(&group).is_some_and(|rows| {
            let marked = || rows.iter().filter(|row| row.vote_change.is_some());
            marked().any(|row| row.votes) && marked().any(|row| !row.votes)
        });
        let description = match &step {
            SeatStep::Open => Some("is added, and takes new accounts".to_owned()),
            SeatStep::Discard => Some("did not get its replicas: another group is added in its place".to_owned()),
            // A swap leaves the number of voters as it was.
            _ if is_forming || is_swapping => None,
            SeatStep::Add(place) => Some(format!(
                "gets another replica on {}",
                self.names.qualified_shelf(place.shelf)
            )),
            SeatStep::End(_, voters) if voters.len() == 1 => Some("has one voter".to_owned()),
            SeatStep::End(_, voters) => Some(format!("has {} voters", voters.len())),
            _ => None,
        };
        let command = ChangeSeats {
            group,
            step: step.clone(),
        };
        if let Err(error) = self.directory.change(command).await {
            tracing::info!(%group, ?step, %error, "failed to change the seats of a group");
            return false;
        }
        if let Some(description) = description {
            self.journal.record(
                EventKind::SeatsChanged,
                Subject::Group(group),
                format!("group {group} {description}"),
            );
        }
        true
    }

    /// Whether `rows` are the latest rows of `group`. This node's replica of the directory may be far behind.
    pub(super) async fn are_rows_current(&self, rows: &[Assignment], group: GroupId) -> bool {
        let Ok(Some(topology)) = self.directory.shared_topology(Read::Fresh).await else {
            return false;
        };
        topology.assignments().iter().filter(|row| row.group == group).eq(rows)
    }
}
