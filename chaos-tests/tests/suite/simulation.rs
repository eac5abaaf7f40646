//! The quick simulations: random faults, elections and reads. `make simulate` runs more seeds.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use chaos_tests::scenarios::simulation::{run_seeds, run_with_wrong_clocks};
use chaos_tests::sim::sites::{self, Guard};
use chaos_tests::sim::world::{Machine, World};
use chaos_tests::sim::{Shape, client, nemesis};
use mail_model::{GroupId, ReplicaId};
use replication::limits::ELECTION_TIMEOUT_MS_MIN;
use replication::{Class, GroupClient, ReplicaPlace, simulation};
use shelf::Crash;

#[test]
fn three_nodes_lose_and_duplicate_nothing() {
    let reports = run_seeds(1..5, Shape::THREE_NODES);
    for fault in ["newer program", "older program"] {
        let is_injected = reports.iter().any(|report| report.faults.contains_key(fault));
        assert!(is_injected, "no {fault}");
    }
}

#[test]
fn one_node_with_three_shelves_loses_and_duplicates_nothing() {
    run_seeds(100..103, Shape::ONE_NODE);
}

#[test]
fn wrong_clocks_do_not_lead_and_do_not_move_log_time() {
    run_with_wrong_clocks(300..301);
}

#[test]
fn careless_administrator_loses_nothing_in_any_layout() {
    let mut total = sites::Report::default();
    // In the last two, a disk of the standby returns just before a promotion is repeated.
    for seed in (0..6).chain([29, 56]) {
        total += sites::run_careless(seed, Guard::On).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
    }
    let commands = &total.commands;
    assert!(
        total.acknowledged > 100 && commands.accepted() > 0 && commands.refused() > 0,
        "{total:?}"
    );
}

#[test]
fn careless_replacement_of_the_last_copy_loses_mail_only_without_the_guard() {
    let report = sites::run_replaced_last_copy(1, Guard::On).unwrap_or_else(|violation| panic!("{violation}"));
    assert!(report.commands.refused() > 0, "{report:?}");
    let violation = sites::run_replaced_last_copy(1, Guard::Off).expect_err("the last copy is wiped");
    assert!(violation.contains("acknowledged mail is on no disk"), "{violation}");
}

/// Starts three nodes and lets them run healthy for a while.
async fn settled_world(seed: u64, groups: u32) -> Arc<World> {
    let shape = Shape {
        groups,
        ..Shape::THREE_NODES
    };
    let world = Arc::new(World::new(seed, shape));
    world.compares_replicas.store(false, Ordering::Relaxed);
    world.start_all().await.expect("it starts");
    nemesis::heal(&world).await.expect("every group takes writes");
    simulation::sleep(Duration::from_secs(40)).await;
    world
}

/// Returns each group's leader in its latest term.
fn leaders(world: &World) -> BTreeMap<GroupId, ReplicaId> {
    let running = world.machines.iter().filter_map(|machine| machine.replicator());
    let replicas = running.flat_map(|(_, replicator)| replicator.status());
    let mut leading: Vec<_> = replicas.filter(|replica| replica.leads).collect();
    leading.sort_by_key(|replica| replica.term);
    let leading = leading.into_iter();
    leading.map(|replica| (replica.group, replica.replica)).collect()
}

#[test]
fn idle_groups_keep_their_leaders_and_share_frames() {
    simulation::run(700, async {
        let world = settled_world(700, 60).await;
        let (initial_leaders, calls) = (leaders(&world), world.network.calls(Class::Vote));
        simulation::sleep(Duration::from_secs(10)).await;
        assert_eq!((initial_leaders.len(), &initial_leaders), (60, &leaders(&world)));
        // About 600 of the calls are liveness messages, and 120 are roll calls. Together they replace 2,400 heartbeats.
        let calls = world.network.calls(Class::Vote) - calls;
        assert!((600..800).contains(&calls), "{calls} calls in ten seconds");
    });
}

/// Returns the machine that leads the first group, and the other machines.
fn first_group_leader_and_others(world: &World) -> (&Machine, Vec<&Machine>) {
    let leader = leaders(world)[&world.groups[0].group];
    let (leading, others): (Vec<_>, _) = world.machines.iter().partition(|machine| machine.runs_replica(leader));
    (leading[0], others)
}

#[test]
fn idle_group_accepts_a_write_immediately() {
    simulation::run(704, async {
        let world = settled_world(704, 1).await;
        let (_, replicator) = world.machines[0].replicator().expect("it runs");
        for value in 0..5 {
            simulation::sleep(Duration::from_millis(10_100)).await;
            let write = client::append(&replicator, world.groups[0].group, 1, value, false);
            let written = simulation::timeout(Duration::from_millis(60), write).await;
            written.expect("it waits for no beat").expect("all is well");
        }
    });
}

#[test]
fn a_follower_that_misses_the_roll_call_does_not_unseat_the_leader() {
    simulation::run(705, async {
        let world = settled_world(705, 1).await;
        let (initial_leaders, (_, others)) = (leaders(&world), first_group_leader_and_others(&world));
        // The downtime is too short for the node to count as dead. The replica starts without a leader, and would get the votes
        // of the idle replicas.
        world.crash(others[0], Crash::KeepAll);
        world.start(others[0]).await.expect("it starts");
        for _ in 0..100 {
            simulation::sleep(Duration::from_millis(100)).await;
            assert_eq!(leaders(&world), initial_leaders);
        }
    });
}

#[test]
fn reads_of_all_groups_share_round_trips() {
    simulation::run(706, async {
        let world = settled_world(706, 30).await;
        let (_, replicator) = world.machines[0].replicator().expect("it runs");
        let (calls, read_timeout) = (world.network.calls(Class::Vote), Duration::from_secs(1));
        let reads = world
            .groups
            .iter()
            .map(|plan| replicator.read_index(plan.group, read_timeout));
        assert!(futures::future::join_all(reads).await.iter().all(Result::is_ok));
        let calls = world.network.calls(Class::Vote) - calls;
        assert!((2..15).contains(&calls), "{calls} calls, signs of life included");
    });
}

#[test]
fn d6_deposed_leader_confirms_no_read() {
    for seed in 707..712 {
        simulation::run(seed, async move {
            let world = settled_world(seed, 1).await;
            let (group, (old_leader, others)) = (world.groups[0].group, first_group_leader_and_others(&world));
            let [old_replicator, other_replicator] =
                [old_leader, others[0]].map(|machine| machine.replicator().expect("it runs").1);
            // The other replicas elect a new leader at once. The old leader does not learn of the election, and still considers
            // them alive.
            old_replicator.set_unfit_shelves(old_leader.disks.iter().map(|(shelf, _)| *shelf).collect());
            others
                .iter()
                .for_each(|other| world.network.cut(other.id, old_leader.id));
            while !others.iter().any(|other| other.runs_replica(leaders(&world)[&group])) {
                simulation::sleep(Duration::from_millis(1)).await;
            }
            client::append(&other_replicator, group, 1, 1, false)
                .await
                .expect("two are left");
            let read_timeout = Duration::from_secs(5);
            let written = other_replicator
                .read_index(group, read_timeout)
                .await
                .expect("two are left");
            assert!(old_replicator.leads(group));
            world.network.heal();
            assert!(
                old_replicator
                    .read_index(group, read_timeout)
                    .await
                    .expect("all are back")
                    >= written
            );
        });
    }
}

#[test]
fn silent_leader_exit_is_detected() {
    simulation::run(701, async {
        let world = settled_world(701, 2).await;
        let initial_leaders = leaders(&world);
        for (_, replicator) in world.machines.iter().filter_map(|machine| machine.replicator()) {
            for leader in initial_leaders.values() {
                replicator.stop_replica(*leader).await;
            }
        }
        simulation::sleep(Duration::from_secs(10)).await;
        let current_leaders = leaders(&world);
        assert!(
            current_leaders.len() == initial_leaders.len()
                && current_leaders
                    .iter()
                    .all(|(group, leader)| initial_leaders[group] != *leader)
        );
    });
}

/// Covers every stage of an election: with some votes, with all votes, and with the first entry in flight.
#[test]
fn node_crash_during_election_causes_no_wait_for_a_timeout() {
    simulation::run(703, async {
        let world = settled_world(703, 1).await;
        let plan = &world.groups[0];
        for (ms, victim) in (0..40).flat_map(|ms| [(ms, 0_usize), (ms, 1)]) {
            let leader = leaders(&world)[&plan.group];
            let (leading, others): (Vec<_>, Vec<_>) = plan.voters.iter().copied().partition(|(id, _)| *id == leader);
            let machine_of = |place: ReplicaPlace| world.machines.iter().find(|machine| machine.id == place.node);
            let place = leading[0].1;
            let (_, replicator) = machine_of(place).and_then(Machine::replicator).expect("it runs");
            // Make another replica the leader.
            replicator.set_unfit_shelves(vec![place.shelf]);
            simulation::sleep(Duration::from_millis(ms)).await;
            world.crash(machine_of(others[victim].1).expect("it is there"), Crash::KeepAll);
            replicator.set_unfit_shelves(Vec::new());
            let crashed_at = simulation::elapsed();
            let appended = client::append(&replicator, plan.group, 1, ms, false).await;
            appended.expect("two are left");
            let elapsed = simulation::elapsed() - crashed_at;
            assert!(
                elapsed < Duration::from_millis(ELECTION_TIMEOUT_MS_MIN),
                "{:?} died after {ms} ms, and no writes for {elapsed:?}",
                others[victim].0
            );
            nemesis::heal(&world).await.expect("every group takes writes");
        }
    });
}

#[test]
fn commit_index_is_piggybacked_on_the_next_entry() {
    const WRITES: u64 = 300;
    simulation::run(702, async {
        let world = settled_world(702, 1).await;
        let (_, replicator) = world.machines[0].replicator().expect("it runs");
        let calls = world.network.calls(Class::Vote);
        for value in 0..WRITES {
            let appended = client::append(&replicator, world.groups[0].group, 1, value, false).await;
            appended.expect("all is well");
        }
        // Liveness messages and heartbeats. Notifying both followers after each write would take 600 more.
        let calls = world.network.calls(Class::Vote) - calls;
        assert!(calls < WRITES, "{calls} calls");
    });
}
