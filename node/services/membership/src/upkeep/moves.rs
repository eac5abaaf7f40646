//! Runs the planner, and records its decisions in the directory and the journal.

use std::time::Duration;

use cluster_directory::{ReplaceReplica, SteerRebalance, Subject, Topology};
use mail_model::{GroupId, Level};
use node_base::clock::now_ms;
use node_base::events::EventKind;
use placement::{Decisions, Move, Planner, SeatPlanner, Situation, Steer, Why};
use replication::GroupClient;

use super::Upkeep;
use super::retire::retire;

impl Upkeep {
    /// Updates the planner on every node. Only the node that leads the system group asks it for decisions.
    pub(super) async fn plan(
        &self,
        planner: &mut Planner,
        seats: &mut SeatPlanner,
        topology: &Topology,
        now: Duration,
    ) {
        let (groups, health) = (self.known.borrow().groups.clone(), self.replicator.health());
        let spots = self.machines.now().spots();
        let situation = Situation {
            spots: &spots,
            groups: &groups,
            shelves: health.conditions(&spots, |shelf| topology.drain(shelf)),
        };
        let rebalance = topology.rebalance.unwrap_or_default();
        planner.follow(rebalance, now);
        self.filled.send_replace(planner.note_room(&situation.shelves, now));
        if !self.replicator.leads(GroupId::SYSTEM) {
            return;
        }
        seats.note_long_away(planner.long_away(now));
        let reseated = self.plan_seats(seats, &situation, topology, now).await;
        let mut decisions = planner.plan(&situation, now, now_ms());
        decisions.moves.retain(|found| !reseated.contains(&found.from.group));
        // Below that level the same moves are made, but they are not counted.
        if let Some(steer) = decisions.steer.filter(|_| topology.cluster.level >= Level::GROWTH) {
            self.steer(steer, rebalance.moved).await;
        }
        self.carry_out(decisions).await;
    }

    async fn steer(&self, steer: Steer, moved: u64) {
        if let Err(error) = self.directory.change(SteerRebalance { steer }).await {
            return tracing::warn!(?steer, %error, "failed to record the state of the rebalance, will retry");
        }
        if matches!(steer, Steer::Finish { .. }) && moved > 0 {
            let text = format!("the rebalance is finished; replicas moved: {moved}");
            self.journal
                .note(EventKind::Rebalanced, Subject::Group(GroupId::SYSTEM), text);
        }
    }

    async fn carry_out(&self, decisions: Decisions) {
        for (row, reason) in decisions.abandoned {
            let (group, replica) = (row.group, row.replica);
            match retire(&self.directory, replica).await {
                Ok(()) => tracing::info!(%group, %replica, reason, "retired a successor"),
                Err(error) => tracing::warn!(%group, %replica, reason, %error, "failed to retire a successor"),
            }
        }
        for row in decisions.homeless {
            let place = self.names.place(row.place.shelf);
            tracing::warn!(group = %row.group, place, "no shelf can take the place of a replica that is lost or drained");
        }
        if decisions.too_many_losses {
            let text = "many shelves were lost within ten minutes: no lost replica is replaced for now, an administrator must investigate";
            self.journal.note(EventKind::Losses, Subject::Node(self.node), text);
        }
        for found in decisions.moves {
            self.enter(found).await;
        }
    }

    async fn enter(&self, Move { from, to, why }: Move) {
        let (group, replica, shelf) = (from.group, from.replica, to);
        if let Err(error) = self.directory.change(ReplaceReplica { replica, shelf }).await {
            return tracing::warn!(%replica, %error, "failed to record a successor in the directory");
        }
        let (here, there) = (self.names.place(from.place.shelf), self.names.place(to));
        let text = match why {
            Why::Lost => format!("group {group} has lost its replica on {here}, and gets a new one on {there}"),
            Why::Away => {
                format!("the replica of group {group} on {here} has been away for long: it gets a new one on {there}")
            }
            Why::Crowded => {
                format!("group {group} is less safe than it can be: its replica moves from {here} to {there}")
            }
            Why::Drained => format!("{here} is drained: the replica of group {group} moves to {there}"),
            Why::Filling => format!("{here} fills up: the replica of group {group} moves to {there}"),
            Why::Spread => {
                format!("the replica of group {group} moves from {here} to {there}, so that replicas are spread better")
            }
        };
        self.journal
            .note(EventKind::ReplicaPlanned, Subject::Group(group), text);
    }
}
