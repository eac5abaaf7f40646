//! Failure detection in simulated clusters in which each node watches only a few others (DESIGN D13).

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use chaos_tests::sim::network::Network;
use chaos_tests::sim::world::{World, correct_time_ms};
use chaos_tests::sim::{Shape, client, nemesis};
use futures::future::{join, join_all};
use mail_model::{GroupId, Level, LevelMark, NodeId, ReplicaId, ShelfId};
use replication::simulation::{self, SimTypes};
use replication::{
    Class, Clock, GroupClient, GroupPlan, Incarnation, ReplicaPlace, Replicator, ReplicatorConfig, Token,
};
use shelf::Crash;

/// The node at which the only group is planned. Node 0 neither watches it nor is watched by it.
const FAR_NODE: u8 = 9;

fn place(number: u8) -> ReplicaPlace {
    ReplicaPlace {
        node: NodeId([number; 16]),
        shelf: ShelfId([number; 16]),
    }
}

async fn sleep_ms(ms: u64) {
    simulation::sleep(Duration::from_millis(ms)).await;
}

/// The clock of all nodes, with its offset in milliseconds.
#[derive(Default)]
struct SharedClock(AtomicI64);

impl Clock for SharedClock {
    fn now_ms(&self) -> u64 {
        (correct_time_ms() + self.0.load(Ordering::Relaxed)).unsigned_abs()
    }
}

/// Nodes without replicas, which only probe each other. Their ids are in the order of their numbers.
struct Cluster {
    size: u8,
    level: Level,
    network: Network,
    clock: Arc<SharedClock>,
    nodes: Vec<Replicator<SimTypes>>,
}

impl Cluster {
    async fn start(size: u8, level: Level) -> Self {
        let mut cluster = Self {
            size,
            level,
            network: Network::new(1),
            clock: Arc::default(),
            nodes: Vec::new(),
        };
        cluster.nodes = (0..size).map(|number| cluster.start_node(number, 1)).collect();
        sleep_ms(2_100).await;
        cluster
    }

    fn start_node(&self, number: u8, start: u64) -> Replicator<SimTypes> {
        let node = place(number).node;
        let replicator = Replicator::new(ReplicatorConfig {
            node,
            incarnation: Incarnation {
                started_ms: start,
                random: start,
            },
            groups: vec![GroupPlan {
                group: GroupId(1),
                voters: vec![(ReplicaId(1), place(FAR_NODE))],
                learners: Vec::new(),
                level: self.level,
            }],
            shelves: BTreeSet::new(),
            clock: self.clock.clone(),
            max_level: Level::MAX_SUPPORTED,
        });
        replicator.set_nodes((0..self.size).map(|other| place(other).node).collect());
        self.network
            .plug_in(node, start, Level::MAX_SUPPORTED, replicator.clone());
        replicator.watch_peers();
        replicator
    }

    /// Drops everything that is sent to a node or by it.
    fn isolate(&self, number: u8) {
        for other in 0..self.size {
            self.network.cut(place(number).node, place(other).node);
            self.network.cut(place(other).node, place(number).node);
        }
    }

    /// The nodes for which the node or the shelf `number` has failed.
    fn nodes_that_miss(&self, number: u8) -> Vec<u8> {
        let misses = |other: &u8| self.nodes[usize::from(*other)].health().is_bad(place(number));
        (0..self.size).filter(misses).collect()
    }
}

/// The calls that a node makes in a second, on average.
async fn call_rate(network: &Network, nodes: u8) -> u64 {
    let before = network.calls(Class::Vote);
    sleep_ms(6_000).await;
    (network.calls(Class::Vote) - before) / 6 / u64::from(nodes)
}

#[test]
fn idle_node_makes_as_few_calls_among_sixty_nodes_as_among_ten() {
    for size in [10, 60] {
        simulation::run(1, async move {
            let cluster = Cluster::start(size, Level::BOUNDED_PROBES).await;
            let rate = call_rate(&cluster.network, size).await;
            assert!((12..=13).contains(&rate), "{rate} calls a second among {size} nodes");
        });
    }
}

#[test]
fn all_nodes_watch_each_other_until_the_level_is_raised() {
    simulation::run(2, async {
        let cluster = Cluster::start(10, Level(Level::BOUNDED_PROBES.0 - 1)).await;
        let rate = call_rate(&cluster.network, 10).await;
        assert!((88..=92).contains(&rate), "{rate} calls a second");
    });
}

#[test]
fn starting_nodes_watch_few_others_until_they_have_read_an_older_level() {
    simulation::run(10, async {
        let cluster = Cluster::start(10, Level::FIRST).await;
        cluster.nodes.iter().for_each(|node| node.expect_level());
        sleep_ms(500).await;
        assert!(call_rate(&cluster.network, 10).await <= 13);
        let older = LevelMark::of(Level(Level::BOUNDED_PROBES.0 - 1));
        cluster.nodes.iter().for_each(|node| node.record_level(&older));
        assert!(call_rate(&cluster.network, 10).await >= 88);
        // The groups are still at the first level.
        let bounded = LevelMark::of(Level::BOUNDED_PROBES);
        cluster.nodes.iter().for_each(|node| node.record_level(&bounded));
        sleep_ms(500).await;
        assert!(call_rate(&cluster.network, 10).await <= 13);
    });
}

#[test]
fn silent_node_is_dead_for_all_after_900_ms_in_clusters_of_any_size() {
    // A probe is answered just before 2,510 ms, whatever the interval. Among 20 nodes, one has its turn just before the report.
    for (size, pause_ms) in [(3, 410), (3, 480), (20, 410), (20, 600)] {
        simulation::run(11, async move {
            let cluster = Cluster::start(size, Level::BOUNDED_PROBES).await;
            sleep_ms(pause_ms).await;
            cluster.isolate(1);
            sleep_ms(910).await;
            assert_eq!(cluster.nodes_that_miss(1).len(), usize::from(size) - 1);
        });
    }
}

#[test]
fn all_nodes_learn_that_a_node_is_silent_and_that_it_is_back() {
    simulation::run(3, async {
        let cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        cluster.isolate(5);
        sleep_ms(1_100).await;
        assert_eq!(cluster.nodes_that_miss(5).len(), 19);
        cluster.network.heal();
        sleep_ms(4_000).await;
        assert!(cluster.nodes.iter().all(|node| node.health().dead.is_empty()));
    });
}

#[test]
fn a_node_that_fails_with_all_its_watchers_is_found() {
    simulation::run(4, async {
        let cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        (2..=11).for_each(|number| cluster.isolate(number));
        sleep_ms(1_200).await;
        let missing = cluster.nodes_that_miss(11);
        assert!(
            (0..2).chain(12..20).all(|number| missing.contains(&number)),
            "{missing:?}"
        );
    });
}

#[test]
fn overloaded_cluster_probes_less_and_recovers() {
    simulation::run(12, async {
        let cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        cluster.network.disturb(0, Duration::from_secs(1));
        sleep_ms(20_000).await;
        let rate = call_rate(&cluster.network, 20).await;
        assert!(rate <= 7, "{rate} calls a second");
        assert!(cluster.nodes.iter().all(|node| node.health().dead.is_empty()));
        cluster.network.heal();
        sleep_ms(15_000).await;
        cluster.isolate(5);
        sleep_ms(1_100).await;
        assert_eq!(cluster.nodes_that_miss(5).len(), 19);
    });
}

#[test]
fn a_suspicion_alone_marks_no_node_as_dead() {
    simulation::run(5, async {
        let cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        cluster.network.cut(place(0).node, place(1).node);
        for _ in 0..20 {
            sleep_ms(100).await;
            assert!(cluster.nodes_that_miss(1).iter().all(|number| *number == 0));
        }
        assert_eq!(cluster.nodes_that_miss(1), [0]);
    });
}

#[test]
fn a_slow_request_finds_a_partition_between_two_nodes() {
    simulation::run(6, async {
        let cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        cluster.network.cut(place(0).node, place(FAR_NODE).node);
        let query = cluster.nodes[0].query(GroupId(1), Token(0), Bytes::new(), Duration::from_secs(10));
        simulation::timeout(Duration::from_millis(1_200), query).await;
        assert_eq!(cluster.nodes_that_miss(FAR_NODE), [0]);
    });
}

#[test]
fn a_failed_shelf_is_known_at_once_to_all_nodes_and_to_one_that_restarts() {
    simulation::run(7, async {
        let mut cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        cluster.nodes[usize::from(FAR_NODE)].mark_shelf_unavailable(place(FAR_NODE).shelf);
        sleep_ms(20).await;
        assert_eq!(cluster.nodes_that_miss(FAR_NODE).len(), 20);
        cluster.nodes[0] = cluster.start_node(0, 2);
        sleep_ms(20).await;
        assert_eq!(cluster.nodes_that_miss(FAR_NODE).len(), 20);
    });
}

#[test]
fn no_node_stays_skewed_when_all_clocks_are_set_together() {
    simulation::run(8, async {
        let cluster = Cluster::start(20, Level::BOUNDED_PROBES).await;
        cluster.clock.0.store(60_000, Ordering::Relaxed);
        sleep_ms(500).await;
        assert!(cluster.nodes.iter().all(|node| !node.clock().is_skewed));
    });
}

/// Ten nodes with ten quiescent groups. The first group has its replicas on the first three nodes.
async fn idle_world() -> Arc<World> {
    let shape = Shape {
        nodes: 10,
        groups: 10,
        ..Shape::THREE_NODES
    };
    let world = Arc::new(World::new(9, shape));
    world.compares_replicas.store(false, Ordering::Relaxed);
    world.start_all().await.expect("it starts");
    nemesis::heal(&world).await.expect("every group takes writes");
    sleep_ms(20_000).await;
    world
}

#[test]
fn read_from_a_node_without_a_voter_causes_no_heartbeats() {
    simulation::run(9, async {
        let world = idle_world().await;
        let (_, reader) = world.machines[7].replicator().expect("it runs");
        let calls = || world.network.calls(Class::Vote);
        let at_start = calls();
        sleep_ms(30_000).await;
        let before_reads = calls();
        let reads = async {
            for _ in 0..30 {
                let read = reader.read_index(world.groups[0].group, Duration::from_secs(1));
                read.await.expect("the leader is confirmed");
                sleep_ms(950).await;
            }
        };
        join(reads, sleep_ms(30_000)).await;
        // A read calls the leader, which calls two voters. Heartbeats would add at least 80 calls.
        let extra = (calls() - before_reads).saturating_sub(before_reads - at_start);
        assert!(extra < 130, "{extra} calls for 30 reads");
    });
}

#[test]
fn d6_leader_of_a_large_cluster_confirms_no_read_without_its_voters() {
    simulation::run(9, async {
        let world = idle_world().await;
        let (_, reader) = world.machines[7].replicator().expect("it runs");
        let read = || reader.read_index(world.groups[0].group, Duration::from_secs(1));
        read().await.expect("the leader is confirmed");
        for from in &world.machines[..3] {
            for to in &world.machines[..3] {
                world.network.cut(from.id, to.id);
            }
        }
        assert!(read().await.is_err());
    });
}

#[test]
fn idle_groups_of_a_large_cluster_cost_few_calls_and_fail_over_in_two_seconds() {
    simulation::run(9, async {
        let world = idle_world().await;
        // 13 probes, and a roll call to each of two nodes every 1.5 s. Heartbeats would make that 17.
        let rate = call_rate(&world.network, 10).await;
        assert!(rate <= 14, "{rate} calls a second");

        let leads = |number: &usize| {
            let (_, replicator) = world.machines[*number].replicator().expect("it runs");
            replicator.status().iter().any(|replica| replica.leads)
        };
        let victim = (4..7).find(leads).expect("one group has all its replicas there");
        world.crash(&world.machines[victim], Crash::KeepAll);
        let (_, replicator) = world.machines[0].replicator().expect("it runs");
        let mut writes = Vec::new();
        for plan in &world.groups {
            writes.push(client::append(&replicator, plan.group, 1, 1, false));
        }
        let written = simulation::timeout(Duration::from_secs(2), join_all(writes)).await;
        assert!(written.expect("all groups serve").iter().all(Result::is_ok));
    });
}
