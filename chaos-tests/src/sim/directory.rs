//! The directory of a simulated cluster: the product's state machine, with its commands and rejections, on one in-memory replica.
//!
//! That replica is not part of a simulated group. Every machine therefore reads the latest rows at once, and faults do not affect them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use cluster_directory::{
    AdvanceReplica, BootstrapCluster, ChangeError, DirectoryCommand, DirectoryMachine, DrainShelf, NewNode, NewReplica,
    NewShelf, Read, Rejection, RetireReplicas, Topology,
};
use futures::FutureExt;
use mail_model::{ClusterId, GroupId, Level, LevelMark, NodeId, ReplicaId, ShelfId};
use parking_lot::Mutex;
use placement::{
    Assignment, GroupPlan, Groups, Labels, ReplicaPlace, ShelfLocation, Stage, by_group, is_complete_group, vacancies,
    wanted_members,
};
use replication::testing::{MemoryGroups, MemoryReplica};

use super::levels::Levels;
use super::world::{World, lock, wall_ms};

/// A bootstrap must name a replica of the system group. This one is on no machine, and [`Rows`] omits it.
const SYSTEM_REPLICA: (ReplicaId, ReplicaPlace) = (
    ReplicaId(10_000),
    ReplicaPlace {
        node: NodeId([0; 16]),
        shelf: ShelfId([0; 16]),
    },
);

/// The simulated cluster's directory.
pub struct Directory {
    system_group: Arc<MemoryGroups<DirectoryMachine>>,
    rows: Mutex<Arc<Rows>>,
    successions: AtomicUsize,
    /// Whether intact replicas move. They move while faults are injected, but not while the oracle inspects them.
    pub(super) moves_intact_replicas: AtomicBool,
    /// Levels of the cluster and the groups. They go one level beyond the highest that the product's directory supports.
    pub levels: Levels,
}

/// A snapshot of the directory.
pub(super) struct Rows {
    pub(super) topology: Topology,
    pub(super) nodes: BTreeSet<NodeId>,
    pub(super) sites: Vec<ShelfLocation>,
    pub(super) replicas: Vec<Assignment>,
    pub(super) groups: Groups,
}

impl Rows {
    fn read(system_group: &Arc<MemoryGroups<DirectoryMachine>>) -> Self {
        let directory = cluster_directory::Directory::new(system_group.clone());
        let topology = expect_ready(directory.topology(Read::Fresh)).expect("an in-memory read succeeds");
        let topology = topology.expect("the cluster is bootstrapped");
        let shelves = topology.shelves.iter().filter(|info| info.id != SYSTEM_REPLICA.1.shelf);
        let sites = Vec::from_iter(shelves.map(|info| ShelfLocation {
            node: info.record.node,
            shelf: info.id,
            labels: Labels::default(),
            weight: 1,
            site: topology.site_of(info.record.node),
        }));
        let mut replicas = topology.assignments();
        replicas.retain(|row| row.group != GroupId::SYSTEM);
        // Only the last loss counts as recent. Otherwise the planner would wait for a human in most runs.
        let last_ms = replicas.iter().filter_map(|row| row.lost_ms).max();
        for row in &mut replicas {
            row.lost_ms.take_if(|ms| Some(*ms) != last_ms);
        }
        Self {
            nodes: sites.iter().map(|site| site.node).collect(),
            groups: by_group(&replicas),
            topology,
            sites,
            replicas,
        }
    }

    pub(super) fn has_shelf(&self, shelf: ShelfId) -> bool {
        self.sites.iter().any(|spot| spot.shelf == shelf)
    }

    /// The replicas that are not retired.
    pub(super) fn live(&self) -> impl Iterator<Item = &Assignment> {
        self.replicas.iter().filter(|row| !row.retired)
    }
}

fn expect_ready<T>(call: impl Future<Output = T>) -> T {
    call.now_or_never().expect("an in-memory group answers immediately")
}

fn bootstrap_command(places: &[ReplicaPlace], groups: &[GroupPlan]) -> BootstrapCluster {
    let places = || places.iter().chain([&SYSTEM_REPLICA.1]);
    let names: BTreeMap<_, _> = places().map(|place| (place.node, place.node.to_string())).collect();
    let shelf = |place: &ReplicaPlace| NewShelf {
        id: place.shelf,
        node: place.node,
        name: place.shelf.to_string(),
    };
    let voters = groups.iter().map(|plan| (plan.group, &plan.voters[..]));
    let voters: BTreeMap<_, _> = voters.chain([(GroupId::SYSTEM, &[SYSTEM_REPLICA][..])]).collect();
    let replicas = voters.iter().flat_map(|(&group, voters)| {
        voters.iter().map(move |(id, place)| NewReplica {
            id: *id,
            group,
            shelf: place.shelf,
            learner: false,
        })
    });
    BootstrapCluster {
        cluster: ClusterId([1; 16]),
        version: 1,
        nodes: names
            .into_iter()
            .map(|(id, name)| NewNode { id, name, site: None })
            .collect(),
        shelves: places().map(shelf).collect(),
        groups: voters.keys().copied().collect(),
        replicas: replicas.collect(),
        sealed_authority_key: None,
        level: LevelMark::default(),
        policy: None,
    }
}

impl Directory {
    /// Creates the directory for the groups as they are bootstrapped.
    pub(super) fn bootstrapped(places: &[ReplicaPlace], groups: &[GroupPlan]) -> Self {
        let mut replica = MemoryReplica::new(GroupId::SYSTEM);
        (replica.level, replica.now_ms) = (Level::MAX_SUPPORTED, wall_ms());
        let system_group = Arc::new(MemoryGroups::new([replica]));
        let directory = cluster_directory::Directory::new(system_group.clone());
        expect_ready(directory.change(bootstrap_command(places, groups))).expect("the shape is possible");
        let rows = Rows::read(&system_group);
        Self {
            levels: Levels::bootstrapped(rows.nodes.iter().copied(), rows.groups.keys().copied()),
            rows: Mutex::new(Arc::new(rows)),
            system_group,
            successions: AtomicUsize::new(0),
            moves_intact_replicas: AtomicBool::new(false),
        }
    }

    pub(super) fn rows(&self) -> Arc<Rows> {
        lock(&self.rows).clone()
    }

    /// Applies a command.
    ///
    /// # Errors
    /// The directory's reason for rejecting it.
    pub(super) fn change(&self, command: impl Into<DirectoryCommand>) -> Result<(), Rejection> {
        // Give every entry a distinct time, so that exactly one loss is the latest.
        self.system_group.replica(GroupId::SYSTEM, |replica| {
            replica.now_ms = wall_ms().max(replica.now_ms + 1);
        });
        match expect_ready(cluster_directory::Directory::new(self.system_group.clone()).change(command)) {
            Ok(_) => *lock(&self.rows) = Arc::new(Rows::read(&self.system_group)),
            Err(ChangeError::Rejected(rejection)) => return Err(rejection),
            Err(error) => panic!("a group in memory fails: {error}"),
        }
        Ok(())
    }

    /// Applies a command that was decided on the latest rows. Panics if the directory rejects it.
    #[track_caller]
    pub(super) fn must_apply(&self, command: impl Into<DirectoryCommand>) {
        let command = command.into();
        assert_eq!(self.change(command.clone()), Ok(()), "{command:?}");
    }

    /// Gives up all of these replicas, or none if a group needs one of them.
    pub(super) fn give_up(&self, replicas: impl IntoIterator<Item = ReplicaId>) -> Result<(), Rejection> {
        self.change(RetireReplicas {
            replicas: replicas.into_iter().collect(),
            accept_data_loss: false,
        })
    }

    /// Records that a replica has reached a stage, unless it was given up meanwhile.
    pub(super) fn advance(&self, replica: ReplicaId, stage: Stage) {
        let rows = self.rows();
        let Some(row) = rows.live().find(|row| row.replica == replica && row.stage < stage) else {
            return;
        };
        self.must_apply(AdvanceReplica { replica, stage });
        if stage == Stage::Member && row.succeeds.is_some() {
            self.successions.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Returns how many successors have replaced another replica.
    #[must_use]
    pub fn successions(&self) -> usize {
        self.successions.load(Ordering::Relaxed)
    }

    /// Whether every group has all its replicas, and none is being moved.
    #[must_use]
    pub fn is_fully_replicated(&self) -> bool {
        self.rows()
            .groups
            .iter()
            .all(|(group, rows)| is_complete_group(rows, *group))
    }

    /// Returns the replicas that are being moved, and those that still lack a replacement.
    pub(super) fn moving_replicas(&self) -> Vec<Assignment> {
        let snapshot = self.rows();
        let vacant = snapshot.groups.iter().flat_map(|(group, rows)| vacancies(rows, *group));
        let joining = snapshot.live().filter(|row| row.stage != Stage::Member);
        vacant.chain(joining.copied()).collect()
    }

    /// Returns the groups that accept requests.
    pub(super) fn open_groups(&self) -> Vec<GroupId> {
        let rows = self.rows();
        let (groups, forming) = (rows.groups.keys(), &rows.topology.seats.forming);
        groups.filter(|group| !forming.contains(group)).copied().collect()
    }

    /// Enables or disables moves of intact replicas. Cancels every drain.
    pub(super) fn allow_intact_moves(&self, may_move: bool) {
        self.moves_intact_replicas.store(may_move, Ordering::Relaxed);
        self.drain_only(None);
    }

    /// Drains a shelf of `group`, replacing the previous drain. Returns whether the group has another shelf to move to.
    pub(super) fn drain(&self, world: &World, group: GroupId) -> bool {
        let rows = self.rows();
        let members: Vec<_> = wanted_members(&rows.replicas, group).into_values().collect();
        let (place, _) = world.pick(&members);
        let has_spare = rows.sites.len() > members.len();
        self.drain_only(has_spare.then_some(place.shelf));
        has_spare
    }

    fn drain_only(&self, target_shelf: Option<ShelfId>) {
        for info in &self.rows().topology.shelves {
            let (shelf, drained) = (info.id, Some(info.id) == target_shelf);
            if info.record.drained != drained {
                self.must_apply(DrainShelf {
                    shelf,
                    drained,
                    accept_risk: false,
                });
            }
        }
    }
}
