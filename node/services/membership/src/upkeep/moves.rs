//! Runs the planner, and records its decisions in the directory and the journal.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_directory::{ReplaceReplica, SteerRebalance, Subject, Topology};
use mail_model::{GroupId, Level, ReplicaId};
use node_base::clock::now_ms;
use node_base::events::EventKind;
use placement::{Decisions, Move, MoveReason, Planner, PlannerInput, RebalanceCommand, SeatPlanner};
use replication::GroupClient;

use super::Upkeep;
use super::retire::record_losses;
use crate::guard::{self, Change};

impl Upkeep {
    /// Updates the planner on every node. Only the node that leads the system group asks the planner for decisions.
    pub(super) async fn plan(
        &self,
        planner: &mut Planner,
        seats: &mut SeatPlanner,
        topology: &Topology,
        now: Duration,
    ) {
        let (groups, health) = (self.view.borrow().groups.clone(), self.replicator.health());
        let sites = topology.capacity.weigh(self.machines.current().shelf_sites());
        let input = PlannerInput {
            sites: &sites,
            groups: &groups,
            shelves: health.conditions(&sites, |shelf| topology.drain(shelf)),
            capacity: &topology.capacity,
        };
        let rebalance = topology.rebalance.unwrap_or_default();
        planner.set_rebalance(rebalance, now);
        seats.set_site_roles(&topology.site_roles);
        self.nearly_full
            .send_replace(planner.record_free_space(&input.shelves, now));
        self.update_failure_report(planner, &input, now).await;
        if !self.replicator.leads(GroupId::SYSTEM) {
            return;
        }
        seats.set_long_unavailable(planner.long_unavailable_shelves(now));
        let groups_with_seat_changes = self.plan_seats(seats, &input, topology, now).await;
        let mut decisions = planner.plan(&input, now, now_ms());
        decisions
            .moves
            .retain(|planned_move| !groups_with_seat_changes.contains(&planned_move.from.group));
        // Below `Level::GROWTH` the same moves are made, but they are not counted.
        if let Some(steer) = decisions
            .rebalance_command
            .filter(|_| topology.cluster.level >= Level::GROWTH)
        {
            self.record_rebalance_state(steer, rebalance.moved).await;
        }
        self.apply_decisions(topology, decisions).await;
    }

    async fn record_rebalance_state(&self, steer: RebalanceCommand, moved_count: u64) {
        if let Err(error) = self.directory.change(SteerRebalance { command: steer }).await {
            return tracing::warn!(?steer, %error, "failed to record the state of the rebalance, will retry");
        }
        if matches!(steer, RebalanceCommand::Finish { .. }) && moved_count > 0 {
            let text = format!("the rebalance is finished; replicas moved: {moved_count}");
            self.journal
                .record(EventKind::Rebalanced, Subject::Group(GroupId::SYSTEM), text);
        }
    }

    /// The groups that cannot give up their replicas among `replicas` now.
    pub(super) async fn groups_that_need(
        &self,
        topology: &Topology,
        replicas: BTreeSet<ReplicaId>,
    ) -> BTreeSet<GroupId> {
        if !replicas.is_empty()
            && let Err(refusal) = guard::check(&self.replicator, topology, Change::Retire(replicas)).await
        {
            tracing::debug!(%refusal, "replicas that the planner would retire are kept");
            return refusal.groups.into_keys().collect();
        }
        BTreeSet::new()
    }

    async fn apply_decisions(&self, topology: &Topology, mut decisions: Decisions) {
        let abandoned = BTreeSet::from_iter(decisions.abandoned.iter().map(|(row, _)| row.replica));
        let refusing = self.groups_that_need(topology, abandoned).await;
        decisions.abandoned.retain(|(row, _)| !refusing.contains(&row.group));
        for (row, reason) in decisions.abandoned {
            let (group, replica) = (row.group, row.replica);
            match record_losses(&self.directory, vec![replica]).await {
                Ok(()) => tracing::info!(%group, %replica, reason, "retired a successor"),
                Err(error) => tracing::warn!(%group, %replica, reason, %error, "failed to retire a successor"),
            }
        }
        for row in decisions.unplaceable {
            let place = self.names.qualified_shelf(row.place.shelf);
            tracing::warn!(group = %row.group, place, "no shelf can take the place of a replica that is lost or drained");
        }
        if decisions.too_many_losses {
            let text = "many shelves were lost within ten minutes: no lost replica is replaced for now, an administrator must investigate";
            self.journal.record(EventKind::Losses, Subject::Node(self.node), text);
        }
        for planned_move in decisions.moves {
            self.record_move(planned_move).await;
        }
    }

    async fn record_move(
        &self,
        Move {
            from,
            to,
            reason: move_reason,
        }: Move,
    ) {
        let (group, replica, shelf) = (from.group, from.replica, to);
        if let Err(error) = self.directory.change(ReplaceReplica { replica, shelf }).await {
            return tracing::warn!(%replica, %error, "failed to record a successor in the directory");
        }
        let (source, destination) = (
            self.names.qualified_shelf(from.place.shelf),
            self.names.qualified_shelf(to),
        );
        let text = match move_reason {
            MoveReason::Lost => {
                format!("group {group} has lost its replica on {source}, and gets a new one on {destination}")
            }
            MoveReason::Away => {
                format!(
                    "the replica of group {group} on {source} has been unavailable for a long time: the group gets a new replica on {destination}"
                )
            }
            MoveReason::Crowded => {
                format!("group {group} is less safe than it can be: its replica moves from {source} to {destination}")
            }
            MoveReason::Drained => format!("{source} is drained: the replica of group {group} moves to {destination}"),
            MoveReason::Filling => format!("{source} fills up: the replica of group {group} moves to {destination}"),
            MoveReason::Class => {
                format!("group {group} is bound to a class: its replica moves from {source} to {destination}")
            }
            MoveReason::Spread => {
                format!(
                    "the replica of group {group} moves from {source} to {destination}, so that replicas are spread better"
                )
            }
        };
        self.journal
            .record(EventKind::ReplicaPlanned, Subject::Group(group), text);
    }
}
