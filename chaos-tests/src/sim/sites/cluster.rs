//! Bootstraps a cluster with sites, starts and crashes its nodes, and records what has happened to them.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster_directory::{
    BootstrapCluster, ChangeError, Directory, DirectoryCommand, NewNode, NewReplica, NewShelf, Read, SetSiteRoles,
    Topology,
};
use futures::future::{AbortHandle, Either, join_all, select};
use mail_model::{ClusterId, GroupId, Level, LevelMark, NodeId, ReplicaId, ShelfId};
use mailstore::MailMachine;
use parking_lot::Mutex;
use placement::{Labels, ShelfLocation, Site, place, replication_default};
use replication::simulation::{self, SimTypes};
use replication::{BoxFuture, GroupClient, Replicator, SiteGuardStore, SiteLayout};

use super::guard::Guard;
use super::layout::Layout;
use crate::command_counts::CommandCounts;
use crate::sim::world::{Shape, World, lock};
use crate::sim::{nemesis, sessions};

/// The mail groups.
pub(super) const GROUPS: [GroupId; 2] = [GroupId(1), GroupId(2)];
/// The interval at which nodes and the administrator look for changes.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long the administrator repeats a command.
pub(super) const COMMAND_TIMEOUT: Duration = Duration::from_secs(60);
/// The events that a failure shows.
const HISTORY_LINES_MAX: usize = 80;

/// A running node.
pub(super) type Node = Replicator<SimTypes>;

/// The file of a node's guard.
#[derive(Default)]
struct GuardFile(Mutex<Option<Vec<u8>>>);

impl SiteGuardStore for GuardFile {
    fn save(&self, record: Vec<u8>) -> BoxFuture<'_, io::Result<()>> {
        *lock(&self.0) = Some(record);
        Box::pin(std::future::ready(Ok(())))
    }
}

/// A node's state directory, and the handle that ends its upkeep.
#[derive(Default)]
pub(super) struct NodeState {
    guard: RefCell<Arc<GuardFile>>,
    /// The sites in its inventory.
    pub(super) sites: RefCell<BTreeMap<NodeId, Site>>,
    pub(super) recovery_points: RefCell<Bytes>,
    pub(super) upkeep: RefCell<Option<AbortHandle>>,
}

impl NodeState {
    fn restore(&self, node: &Node) {
        let file = Arc::clone(&self.guard.borrow());
        let saved = lock(&file.0).clone();
        let restored = node.restore_site_guard(file, saved, SiteLayout::default());
        restored.expect("the guard reads its own record");
        node.set_sites(self.sites.borrow().clone());
        node.restore_recovery_points(&self.recovery_points.borrow());
    }
}

/// Nodes are identified by their index in the layout.
pub(super) struct Cluster {
    pub(super) world: Arc<World>,
    pub(super) layout: Layout,
    pub(super) states: Vec<NodeState>,
    /// The site that must lead no group, because the other one was promoted.
    pub(super) former: Cell<Option<&'static str>>,
    /// Whether a switch is under way.
    pub(super) is_switching: Cell<bool>,
    /// The guard of copies that the nodes ask, in runs with a careless administrator.
    pub(super) copy_guard: Option<Guard>,
    pub(super) commands: RefCell<CommandCounts>,
    events: RefCell<Vec<(&'static str, String)>>,
}

pub(super) fn directory_of(node: &Node) -> Directory {
    Directory::new(Arc::new(node.clone()))
}

/// Cancels a call after `limit`. Unlike [`simulation::timeout`], it takes futures that are not `Send`.
pub(super) async fn with_timeout<F: Future + Unpin>(limit: Duration, call: F) -> Option<F::Output> {
    match select(call, Box::pin(simulation::sleep(limit))).await {
        Either::Left((output, _)) => Some(output),
        Either::Right(_) => None,
    }
}

/// The shelves of all machines, at these sites.
pub(super) fn locations(world: &World, sites: &BTreeMap<NodeId, Site>) -> Vec<ShelfLocation> {
    let mut locations = Vec::new();
    for machine in &world.machines {
        locations.extend(machine.disks.iter().map(|(shelf, _)| ShelfLocation {
            node: machine.id,
            shelf: *shelf,
            labels: Labels::default(),
            weight: 1,
            site: sites.get(&machine.id).cloned(),
        }));
    }
    locations
}

impl Cluster {
    /// Starts the nodes with the voters that a bootstrap gives them. The seat planner adds the learners later.
    pub(super) async fn new(seed: u64, layout: Layout, copy_guard: Option<Guard>) -> Self {
        let shape = Shape {
            nodes: layout.sites.len(),
            shelves: layout.shelves,
            groups: 1,
            voters: 1,
        };
        let mut world = World::new(seed, shape);
        let mut sites = BTreeMap::new();
        for (index, machine) in world.machines.iter().enumerate() {
            sites.insert(machine.id, layout.first_roles().resolve(&layout.node_site(index)));
        }
        let shelves = locations(&world, &sites);
        let voters = replication_default(shelves.iter().filter(|shelf| shelf.is_active()).count());
        world.groups = place(&shelves, GROUPS.len() as u32, voters, &mut ReplicaId(1));
        world.groups.iter_mut().for_each(|plan| plan.learners.clear());
        let world = world.with_state_machine(Arc::new(MailMachine));
        let cluster = Self {
            world: Box::pin(sessions::start_groups(world, 0)).await,
            layout,
            states: Vec::from_iter(layout.sites.iter().map(|_| NodeState::default())),
            former: Cell::new(None),
            is_switching: Cell::new(false),
            copy_guard,
            commands: RefCell::default(),
            events: RefCell::default(),
        };
        for (index, node) in cluster.running(&cluster.all()) {
            cluster.states[index].sites.replace(sites.clone());
            cluster.states[index].restore(&node);
        }
        cluster.separate_sites();
        cluster
    }

    fn separate_sites(&self) {
        let round_trip = Duration::from_millis(*self.world.pick(self.layout.round_trips_ms()));
        for from in self.all() {
            for to in self.outside(self.layout.sites[from]) {
                let network = &self.world.network;
                network.set_distance(self.id(from), self.id(to), round_trip / 2);
            }
        }
        self.record("start", format!("with round trips of {round_trip:?}"));
    }

    /// Registers the nodes and groups in the directory, and declares the standby.
    pub(super) async fn bootstrap(&self) -> Result<(), String> {
        let mut command = BootstrapCluster {
            cluster: ClusterId([1; 16]),
            version: 1,
            nodes: Vec::new(),
            shelves: Vec::new(),
            groups: Vec::new(),
            replicas: Vec::new(),
            sealed_authority_key: None,
            level: LevelMark::of(Level::MAX_SUPPORTED),
            policy: None,
        };
        for (index, machine) in self.world.machines.iter().enumerate() {
            command.nodes.push(NewNode {
                id: machine.id,
                name: format!("n{index}"),
                site: Some(self.layout.node_site(index)),
            });
            command.shelves.extend(machine.disks.iter().map(|(id, _)| NewShelf {
                id: *id,
                node: machine.id,
                name: id.to_string(),
            }));
        }
        for plan in &self.world.groups {
            command.groups.push(plan.group);
            command.replicas.extend(plan.voters.iter().map(|(id, at)| NewReplica {
                id: *id,
                group: plan.group,
                shelf: at.shelf,
                learner: false,
            }));
        }
        Box::pin(self.change(command.into())).await?;
        match self.layout.standby {
            Some(site) => Box::pin(self.set_standby(site)).await,
            None => Ok(()),
        }
    }

    pub(super) fn id(&self, index: usize) -> NodeId {
        self.world.machines[index].id
    }

    pub(super) fn site_of(&self, node: NodeId) -> &'static str {
        let index = self.world.machines.iter().position(|machine| machine.id == node);
        self.layout.sites[index.expect("a node of this cluster")]
    }

    pub(super) fn all(&self) -> Vec<usize> {
        Vec::from_iter(0..self.layout.sites.len())
    }

    pub(super) fn at(&self, site: &str) -> Vec<usize> {
        Vec::from_iter(self.all().into_iter().filter(|index| self.layout.sites[*index] == site))
    }

    pub(super) fn outside(&self, site: &str) -> Vec<usize> {
        Vec::from_iter(self.all().into_iter().filter(|index| self.layout.sites[*index] != site))
    }

    /// Those of `nodes` that run.
    pub(super) fn running(&self, nodes: &[usize]) -> Vec<(usize, Node)> {
        let with_node = |index: &usize| Some((*index, self.world.machines[*index].replicator()?.1));
        nodes.iter().filter_map(with_node).collect()
    }

    /// Starts those of `nodes` that are down, concurrently.
    pub(super) async fn start(&self, nodes: &[usize]) -> Result<(), String> {
        let mut starts = Vec::new();
        for &index in nodes {
            let (machine, state) = (&self.world.machines[index], &self.states[index]);
            if !machine.is_up() {
                starts.push(Box::pin(
                    self.world.start_with(machine, move |node| state.restore(node)),
                ));
            }
        }
        for outcome in join_all(starts).await {
            outcome.map_err(|violation| violation.to_string())?;
        }
        Ok(())
    }

    pub(super) fn crash(&self, nodes: &[usize]) {
        for &index in nodes {
            let (world, state) = (&self.world, &self.states[index]);
            if let Some(upkeep) = state.upkeep.take() {
                upkeep.abort();
            }
            // The tasks of the crashed node keep the old file.
            let saved = lock(&state.guard.take().0).clone();
            state.guard.replace(Arc::new(GuardFile(Mutex::new(saved))));
            world.crash(&world.machines[index], nemesis::random_crash(world));
        }
    }

    /// Sleeps for a random time.
    pub(super) async fn pause(&self, max_ms: u64) {
        simulation::sleep(Duration::from_millis(1 + self.world.random(max_ms))).await;
    }

    /// A node that considers itself the leader of the directory.
    pub(super) fn leader(&self) -> Option<Node> {
        let mut nodes = self.running(&self.all()).into_iter().map(|(_, node)| node);
        nodes.find(|node| node.leads(GroupId::SYSTEM))
    }

    /// The latest topology, if the directory answers.
    pub(super) async fn topology(&self) -> Option<Topology> {
        let directory = directory_of(&self.leader()?);
        Box::pin(directory.topology(Read::Fresh)).await.ok().flatten()
    }

    /// Repeats a command until the directory applies or rejects it.
    pub(super) async fn change(&self, command: DirectoryCommand) -> Result<(), String> {
        let deadline = simulation::elapsed() + COMMAND_TIMEOUT;
        while simulation::elapsed() < deadline {
            if let Some(node) = self.leader() {
                let directory = directory_of(&node);
                let outcome = Box::pin(directory.change(command.clone())).await;
                match outcome {
                    Ok(_) => return Ok(()),
                    Err(ChangeError::Rejected(rejection)) => return Err(format!("{command:?}: {rejection}")),
                    Err(_) => {}
                }
            }
            simulation::sleep(POLL_INTERVAL).await;
        }
        Err(format!("the directory does not take {command:?}"))
    }

    /// Declares the standby. The data of a former primary is discarded.
    pub(super) async fn set_standby(&self, site: &str) -> Result<(), String> {
        self.record("new standby", site);
        let topology = Box::pin(self.topology()).await;
        let command = SetSiteRoles {
            epoch: topology.ok_or("the directory does not answer")?.site_roles.epoch,
            standby: Some(site.to_owned()),
            releases_former: true,
        };
        Box::pin(self.change(command.into())).await
    }

    pub(super) fn record(&self, kind: &'static str, detail: impl Display) {
        let line = format!("{:8.2} s  {kind} {detail}", simulation::elapsed().as_secs_f64());
        self.events.borrow_mut().push((kind, line));
    }

    pub(super) fn record_command(&self, name: &str, detail: &str, outcome: &Result<(), impl Display>) {
        self.commands.borrow_mut().record(name, outcome.is_ok());
        match outcome {
            Ok(()) => self.record("command", format!("{name} {detail}: accepted")),
            Err(error) => self.record("command", format!("{name} {detail}: {error}")),
        }
    }

    /// The indexes of a shelf's node and of its disk there, such as `n0/1`.
    pub(super) fn shelf_name(&self, shelf: ShelfId) -> String {
        let name = self.world.machines.iter().enumerate().find_map(|(node, machine)| {
            let disk = machine.disks.iter().position(|(id, _)| *id == shelf)?;
            Some(format!("n{node}/{disk}"))
        });
        name.expect("a shelf of this cluster")
    }

    pub(super) fn event_counts(&self) -> BTreeMap<&'static str, usize> {
        let mut counts = BTreeMap::new();
        for (kind, _) in self.events.borrow().iter() {
            *counts.entry(*kind).or_default() += 1;
        }
        counts
    }

    /// The last events, one on each line.
    pub(super) fn history(&self) -> String {
        self.record("failure", "");
        let events = self.events.borrow();
        let last = &events[events.len().saturating_sub(HISTORY_LINES_MAX)..];
        Vec::from_iter(last.iter().map(|(_, line)| line.as_str())).join("\n")
    }
}
