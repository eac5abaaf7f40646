//! What a node does with its own copy of the directory. The steps and their order are those of
//! `node/services/membership/src/upkeep`, which needs a real runtime.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use cluster_directory::{
    AdvanceReplica, ChangeSeats, Directory, DirectoryCommand, DirectoryMachine, Read, ReplaceReplica, RetireReplicas,
    SteerRebalance, Topology,
};
use futures::future::{LocalBoxFuture, abortable};
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use mailstore::MailMachine;
use membership::guard::{self, Change};
use membership::site_guard::layout_of;
use membership::upkeep::{permitted_steps, retire};
use placement::{
    Assignment, Groups, LocalStep, Planner, PlannerInput, SeatPlanner, SeatStep, SiteRole, Stage, StoredReplica,
    by_group, group_plan, is_sole_survivor, local_steps, wanted_members, wanted_votes,
};
use replication::{GroupClient, MemberChangeError, MemberProgress, ReplicaPlace, StateMachine, simulation};
use shelf::{ReplicaState, Shelf};

use super::checks;
use super::cluster::{Cluster, GROUPS, Node, POLL_INTERVAL, directory_of, locations};
use crate::sim::world::wall_ms;

/// How long a shelf of a stretched cluster may be absent before its replicas are rebuilt. Many faults last longer.
const STRETCHED_REPLACE_DELAY: Duration = Duration::from_secs(8);
/// The same with a standby. No fault lasts that long, so a site loses replicas only by a promotion.
const STANDBY_REPLACE_DELAY: Duration = Duration::from_secs(600);
/// A node asks for retired replicas, and saves its recovery points, in one of this many polls.
const SLOW_POLL_INTERVAL: u64 = 4;

/// One copy of the directory.
struct View {
    topology: Topology,
    rows: Vec<Assignment>,
    groups: Groups,
}

struct Upkeep<'a> {
    cluster: &'a Cluster,
    index: usize,
    node: Node,
    directory: Directory,
    /// `None` while the directory is unreadable or superseded.
    view: RefCell<Option<Rc<View>>>,
}

/// Runs the upkeep of a node whenever the node runs. Returns the first violation.
pub(super) async fn run(cluster: &Cluster, index: usize) -> String {
    loop {
        if let Some((_, node)) = cluster.world.machines[index].replicator() {
            let upkeep = Upkeep {
                cluster,
                index,
                directory: directory_of(&node),
                node,
                view: RefCell::default(),
            };
            let (task, handle) = abortable(Box::pin(upkeep.work()));
            cluster.states[index].upkeep.replace(Some(handle));
            let outcome = task.await;
            if let Ok(violation) = outcome {
                return violation;
            }
        }
        simulation::sleep(POLL_INTERVAL).await;
    }
}

impl Upkeep<'_> {
    async fn work(&self) -> String {
        let mut tasks = FuturesUnordered::<LocalBoxFuture<'_, String>>::new();
        tasks.push(self.watch_directory().boxed_local());
        for (shelf, _) in &self.cluster.world.machines[self.index].disks {
            tasks.push(self.maintain_shelf(*shelf).boxed_local());
        }
        for group in GROUPS.into_iter().chain([GroupId::SYSTEM]) {
            tasks.push(self.maintain_group(group).boxed_local());
        }
        tasks.next().await.expect("there are tasks")
    }

    fn view(&self) -> Option<Rc<View>> {
        self.view.borrow().clone()
    }

    fn is_newest(&self, topology: &Topology) -> bool {
        let recovered_ms = topology.cluster.recovered_ms.unwrap_or(0);
        self.node.is_newest_directory(recovered_ms)
    }

    async fn read_fresh(&self) -> Option<Topology> {
        let topology = Box::pin(self.directory.topology(Read::Fresh)).await.ok().flatten();
        topology.filter(|topology| self.is_newest(topology))
    }

    async fn read_topology(&self) -> Option<Topology> {
        let outcome = Box::pin(self.directory.topology(Read::Local)).await;
        match outcome.ok()? {
            Some(topology) => self.is_newest(&topology).then_some(topology),
            // The local replica is new, and empty until this node has announced it.
            None => self.read_fresh().await,
        }
    }

    /// Returns whether the directory has applied the command. Otherwise a later pass repeats it.
    async fn change(&self, command: impl Into<DirectoryCommand>) -> bool {
        Box::pin(self.directory.change(command)).await.is_ok()
    }

    async fn retire(&self, replica: ReplicaId) -> bool {
        if let Some(guard) = self.cluster.copy_guard {
            return Box::pin(retire(&self.directory, guard.survey(&self.node), replica))
                .await
                .is_ok();
        }
        let command = RetireReplicas {
            replicas: vec![replica],
            accept_data_loss: false,
        };
        self.change(command).await
    }

    async fn is_permitted(&self, topology: &Topology, step: &SeatStep) -> bool {
        let (Some(copy_guard), SeatStep::Drop(replica)) = (self.cluster.copy_guard, step) else {
            return true;
        };
        let change = Change::Retire([*replica].into());
        Box::pin(guard::check(copy_guard.survey(&self.node), topology, change))
            .await
            .is_ok()
    }

    async fn permitted(&self, replicas: &[shelf::StoredReplica], mut steps: Vec<LocalStep>) -> Vec<LocalStep> {
        let gives_up = |step: &LocalStep| matches!(step, LocalStep::GiveUp(_) | LocalStep::Remove(_));
        if let Some(guard) = self.cluster.copy_guard
            && steps.iter().any(gives_up)
        {
            if let Some(topology) = self.read_fresh().await {
                let (survey, node) = (guard.survey(&self.node), self.cluster.id(self.index));
                return Box::pin(permitted_steps(survey, &topology, node, replicas, steps)).await;
            }
            steps.retain(|step| !gives_up(step));
        }
        steps
    }

    async fn watch_directory(&self) -> String {
        let replace_delay = match self.cluster.layout.standby {
            Some(_) => STANDBY_REPLACE_DELAY,
            None => STRETCHED_REPLACE_DELAY,
        };
        let mut planner = Planner::new(replace_delay, simulation::elapsed());
        let (mut seat_planner, mut read_token, mut polls) = (SeatPlanner::default(), None, 0_u64);
        loop {
            if polls.is_multiple_of(SLOW_POLL_INTERVAL) {
                Box::pin(self.node.stop_retired()).await;
                self.save_recovery_points();
            }
            polls += 1;
            let applied = self.node.applied(GroupId::SYSTEM);
            let is_usable = self.view().is_some_and(|view| self.is_newest(&view.topology));
            if applied.is_none() || applied != read_token || !is_usable {
                let topology = Box::pin(self.read_topology()).await;
                self.view.replace(topology.map(|topology| self.publish(topology)));
                read_token = applied;
            }
            match self.view().filter(|_| self.node.leads(GroupId::SYSTEM)) {
                Some(view) => {
                    if let Err(violation) = checks::check_rows(self.cluster, &view.groups) {
                        return violation;
                    }
                    Box::pin(self.plan(&view, &mut planner, &mut seat_planner)).await;
                }
                None => planner.reset_timers(simulation::elapsed()),
            }
            simulation::sleep(POLL_INTERVAL).await;
        }
    }

    fn is_at(&self, node: NodeId, role: SiteRole) -> bool {
        self.node.site_of(node).is_some_and(|site| site.role == role)
    }

    fn save_recovery_points(&self) {
        if self.is_at(self.cluster.id(self.index), SiteRole::Standby) {
            let state = &self.cluster.states[self.index];
            state.recovery_points.replace(self.node.recovery_points_record());
        }
    }

    fn publish(&self, topology: Topology) -> Rc<View> {
        self.node.set_site_layout(layout_of(&topology));
        let rows = topology.assignments();
        let groups = by_group(&rows);
        let plans = groups
            .iter()
            .map(|(group, rows)| group_plan(rows, *group, Level::MAX_SUPPORTED));
        self.node.set_placement(plans.collect(), topology.given_up());
        self.node.set_nodes(topology.nodes.iter().map(|info| info.id).collect());
        self.node.set_sites(topology.sites());
        self.cluster.states[self.index].sites.replace(topology.sites());
        Rc::new(View { topology, rows, groups })
    }

    async fn plan(&self, view: &View, planner: &mut Planner, seat_planner: &mut SeatPlanner) {
        let (topology, now) = (&view.topology, simulation::elapsed());
        let mut shelves = locations(&self.cluster.world, &topology.sites());
        shelves.retain(|location| topology.shelves.iter().any(|info| info.id == location.shelf));
        let input = PlannerInput {
            sites: &shelves,
            groups: &view.groups,
            capacity: &topology.capacity,
            shelves: self.node.health().conditions(&shelves, |shelf| topology.drain(shelf)),
        };
        planner.set_rebalance(topology.rebalance.unwrap_or_default(), now);
        seat_planner.set_site_roles(&topology.site_roles);
        seat_planner.set_long_unavailable(planner.long_unavailable_shelves(now));
        let mut changed = BTreeSet::new();
        for (group, step) in seat_planner.plan(&input, &topology.seats, topology.cluster.next_group, now, wall_ms()) {
            if !self.is_permitted(topology, &step).await {
                continue;
            }
            if !self.change(ChangeSeats { group, step }).await {
                break;
            }
            changed.insert(group);
        }
        let decisions = planner.plan(&input, now, wall_ms());
        if let Some(command) = decisions.rebalance_command {
            self.change(SteerRebalance { command }).await;
        }
        for (row, _) in decisions.abandoned {
            self.retire(row.replica).await;
        }
        for planned in decisions.moves {
            let (replica, shelf, group) = (planned.from.replica, planned.to, planned.from.group);
            if !changed.contains(&group) && self.change(ReplaceReplica { replica, shelf }).await {
                let detail = format!("of replica {replica} of group {group}: {:?}", planned.reason);
                self.cluster.record("move", detail);
            }
        }
    }

    async fn maintain_shelf(&self, id: ShelfId) -> String {
        let machine = &self.cluster.world.machines[self.index];
        let place = ReplicaPlace {
            node: machine.id,
            shelf: id,
        };
        let mut removed = BTreeSet::new();
        loop {
            simulation::sleep(POLL_INTERVAL).await;
            let shelf = machine.running().and_then(|mut running| running.shelves.remove(&id));
            let Some((shelf, view)) = shelf.zip(self.view()) else {
                continue;
            };
            Box::pin(self.node.restart_stopped(id)).await;
            // A destroyed disk waits for its replacement.
            let Ok(replicas) = shelf.replicas() else { continue };
            let stored = Vec::from_iter(replicas.iter().map(|info| StoredReplica {
                replica: info.id,
                group: info.group,
                retired: info.state != ReplicaState::Active,
            }));
            if let Some(info) = replicas.iter().find(|info| info.state == ReplicaState::Doubtful) {
                return format!("replica {} is doubtful, although no disk loses synced data", info.id);
            }
            let mut steps = local_steps(&view.rows, id, &stored);
            steps.extend(view.topology.deleted_replicas.local_steps(&stored));
            steps.retain(|step| !matches!(step, LocalStep::Remove(replica) if removed.contains(replica)));
            for step in Box::pin(self.permitted(&replicas, steps)).await {
                if let LocalStep::Remove(replica) = step
                    && (self.is_at(machine.id, SiteRole::Former) || !removed.insert(replica))
                {
                    continue;
                }
                // A step that fails is repeated.
                let _ = Box::pin(self.run_step(step, &shelf, place)).await;
            }
        }
    }

    async fn run_step(&self, step: LocalStep, shelf: &Shelf, place: ReplicaPlace) -> Option<()> {
        match step {
            LocalStep::Make(replica, group) => {
                // A stale view could list a replica that has already run and was lost.
                let rows = self.read_fresh().await?.assignments();
                let is_planned = |row: &Assignment| row.stage == Stage::Planned && !row.retired;
                rows.into_iter().find(|row| row.replica == replica && is_planned(row))?;
                shelf.create_replica(replica, group).ok()?;
                self.start_new_replica(shelf, place, replica).await
            }
            LocalStep::Announce(replica) => self.start_new_replica(shelf, place, replica).await,
            LocalStep::Found(replica) => Box::pin(self.node.bootstrap_alone(replica)).await.ok(),
            LocalStep::GiveUp(replica) => self.retire(replica).await.then_some(()),
            LocalStep::Retire(replica) => {
                Box::pin(self.node.stop_replica(replica)).await;
                shelf.retire_replica(replica).ok()
            }
            LocalStep::Remove(replica) => shelf.remove_retired(replica).ok(),
        }
    }

    async fn start_new_replica(&self, shelf: &Shelf, place: ReplicaPlace, replica: ReplicaId) -> Option<()> {
        if !self.node.is_running(replica) {
            let store = shelf.replica(replica).ok()?;
            let app: Arc<dyn StateMachine> = if store.group() == GroupId::SYSTEM {
                Arc::new(DirectoryMachine)
            } else {
                Arc::new(MailMachine)
            };
            Box::pin(self.node.start_replica(store, place, app)).await.ok()?;
        }
        let stage = Stage::Joining;
        self.change(AdvanceReplica { replica, stage }).await.then_some(())
    }

    async fn maintain_group(&self, group: GroupId) -> String {
        loop {
            simulation::sleep(POLL_INTERVAL).await;
            let Some(view) = self.view().filter(|_| self.node.leads(group)) else {
                continue;
            };
            let outcome = Box::pin(self.change_members(&view, group)).await;
            if let Err(MemberChangeError::Diverged { comparison, .. }) = outcome {
                return format!("the replicas of group {group} differ: {comparison:?}");
            }
        }
    }

    async fn change_members(&self, view: &View, group: GroupId) -> Result<(), MemberChangeError> {
        let rows = view.groups[&group].as_slice();
        if !view.topology.site_roles.is_initial()
            && let Some(replica) = self.node.sole_voter(group)
            && is_sole_survivor(rows, replica)
        {
            let step = SeatStep::Restart(replica);
            self.change(ChangeSeats { group, step }).await;
            return Ok(());
        }
        let (caught_up, stage) = (self.node.caught_up_members(group), Stage::Member);
        for row in rows.iter().filter(|row| row.is_on_new_seat()) {
            let replica = row.replica;
            if caught_up.contains(&replica) {
                self.change(AdvanceReplica { replica, stage }).await;
            }
        }
        let is_current = Box::pin(async {
            let topology = self.read_fresh().await;
            topology.is_some_and(|topology| topology.assignments().iter().filter(|row| row.group == group).eq(rows))
        });
        let members = wanted_members(rows, group);
        let progress = match wanted_votes(rows, group) {
            Some(votes) => Box::pin(self.node.change_votes(group, &votes, is_current)).await?,
            None => Box::pin(self.node.reconcile_members(group, &members, is_current)).await?,
        };
        match progress {
            MemberProgress::Voting(number, voters) => {
                let step = SeatStep::End(number, voters);
                self.change(ChangeSeats { group, step }).await;
            }
            MemberProgress::Done => {
                for row in rows.iter().filter(|row| row.stage == Stage::Joining) {
                    let replica = row.replica;
                    let is_complete =
                        row.votes || caught_up.contains(&replica) || !self.is_at(row.place.node, SiteRole::Standby);
                    if is_complete && members.contains_key(&replica) && !row.is_on_new_seat() {
                        self.change(AdvanceReplica { replica, stage }).await;
                    }
                }
            }
            MemberProgress::InProgress | MemberProgress::NotLeader => {}
        }
        Ok(())
    }
}
