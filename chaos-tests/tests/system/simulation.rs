//! The short, seeded simulation that every run of the suite includes. `make simulate` runs the long version.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use chaos_tests::sim::growth::{self, AcceptedRisk, Change};
use chaos_tests::sim::journal::NEXT_LEVEL;
use chaos_tests::sim::level_rules::{self, LevelRule};
use chaos_tests::sim::rules::{self, Rule};
use chaos_tests::sim::sites::{self, Mode};
use chaos_tests::sim::world::{Machine, World};
use chaos_tests::sim::{self, Report, Shape, Violation, client, nemesis};
use mail_model::{GroupId, ReplicaId};
use replication::limits::ELECTION_TIMEOUT_MS_MIN;
use replication::{Class, GroupClient, ReplicaPlace, simulation};
use shelf::Crash;

fn run_seeds(seeds: Range<u64>, shape: Shape) -> Vec<Report> {
    let run = |seed| match sim::run(seed, shape) {
        Ok(report) => {
            assert!(report.acknowledged > 20, "seed {seed} did next to nothing: {report:?}");
            report
        }
        Err(violation) => panic!("seed {seed}: {violation}"),
    };
    seeds.map(run).collect()
}

#[test]
fn three_nodes_lose_and_duplicate_nothing() {
    let reports = run_seeds(1..5, Shape::THREE_NODES);
    for fault in ["newer program", "older program"] {
        let is_injected = reports.iter().any(|report| report.faults.contains_key(fault));
        assert!(is_injected, "no {fault}");
    }
}

#[test]
fn raising_the_level_under_faults_loses_and_duplicates_nothing() {
    let mut reports = (5..13).flat_map(|seed| run_seeds(seed..seed + 1, Shape::THREE_NODES));
    assert!(reports.any(|report| report.level == NEXT_LEVEL), "no level was raised");
}

#[test]
fn three_nodes_lose_and_duplicate_nothing_with_other_seeds() {
    let reports = run_seeds(1..13, Shape::THREE_NODES);
    for fault_name in ["newer program", "older program", "level raised"] {
        let mut faults = reports.iter().flat_map(|report| report.faults.keys());
        assert!(faults.any(|fault| *fault == fault_name), "no {fault_name}");
    }
    let runs_at_next_level = reports.iter().filter(|report| report.level == NEXT_LEVEL).count();
    assert!(
        (1..reports.len()).contains(&runs_at_next_level),
        "{runs_at_next_level} clusters ended at the next level"
    );
}

#[test]
fn one_node_with_three_shelves_loses_and_duplicates_nothing() {
    run_seeds(100..103, Shape::ONE_NODE);
}

#[test]
fn one_node_loses_and_duplicates_nothing_with_other_seeds() {
    run_seeds(103..108, Shape::ONE_NODE);
}

#[test]
fn five_nodes_with_three_voters_lose_and_duplicate_nothing() {
    let reports = run_seeds(200..206, Shape::FIVE_NODES);
    assert!(reports.iter().any(|report| report.faults.contains_key("drain")));
    let moved: usize = reports.iter().map(|report| report.successions).sum();
    assert!(moved >= reports.len(), "the planner moved only {moved} replicas");
}

#[test]
fn groups_are_added_and_resized_under_faults() {
    let faults = add_and_resize_groups(800..801);
    assert!(
        sim::seats::MOMENTS.iter().any(|what| faults.contains(what)),
        "{faults:?}"
    );
}

#[test]
fn groups_are_added_and_resized_with_other_seeds() {
    let faults = add_and_resize_groups(800..803);
    for what in sim::seats::MOMENTS.iter().chain(&["lost replica", "goal taken back"]) {
        assert!(faults.contains(what), "no {what}: {faults:?}");
    }
}

/// Returns the kinds of fault that were injected.
fn add_and_resize_groups(seeds: Range<u64>) -> BTreeSet<&'static str> {
    let mut faults = BTreeSet::new();
    for seed in seeds {
        let report = sim::seats::run(seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
        assert!(report.acknowledged > 100, "seed {seed} did next to nothing: {report:?}");
        faults.extend(report.faults.into_keys());
    }
    faults
}

#[test]
fn node_and_shelf_changes_survive_a_fault_at_each_step() {
    let faults = change_nodes_and_shelves(900..901);
    for what in growth::MOMENTS {
        assert!(faults.contains(what), "no {what}: {faults:?}");
    }
}

#[test]
fn node_and_shelf_changes_survive_faults_with_other_seeds() {
    let faults = change_nodes_and_shelves(900..902);
    for what in ["power cut", "lost disk"] {
        assert!(faults.contains(what), "no {what}: {faults:?}");
    }
}

/// Returns the kinds of fault that were injected.
fn change_nodes_and_shelves(seeds: Range<u64>) -> BTreeSet<&'static str> {
    let mut faults = BTreeSet::new();
    for seed in seeds {
        let report = growth::run(seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
        assert!(
            report.acknowledged > 100 && report.successions >= 10,
            "seed {seed}: {report:?}"
        );
        faults.extend(report.faults.into_keys());
    }
    faults
}

#[test]
fn checker_detects_that_a_risky_change_weakens_a_group() {
    for (change, consent, expected_text) in [
        (Change::ExchangeNode, AcceptedRisk::RiskyDrain, "share a node"),
        (Change::RemoveNode, AcceptedRisk::RiskyRemoval, "is given up"),
    ] {
        let outcome = growth::run_changes(902, &[change], consent);
        let is_detected = matches!(&outcome, Err(Violation::Weakened { what, .. }) if what.contains(expected_text));
        assert!(is_detected, "{change:?}: {outcome:?}");
    }
}

fn run_sites(mode: Mode, seed: u64) -> sites::Report {
    let report = sites::run(mode, seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
    assert!(report.acknowledged > 20, "seed {seed} did next to nothing: {report:?}");
    report
}

#[test]
fn three_sites_of_one_node_survive_the_loss_of_each() {
    assert_eq!(run_sites(Mode::Stretched, 2).lost, 0);
}

#[test]
fn two_sites_and_a_storage_only_node_survive_the_loss_of_each() {
    assert_eq!(run_sites(Mode::Stretched, 1).lost, 0);
}

#[test]
fn standby_of_three_nodes_is_promoted_despite_interruptions() {
    assert_eq!(run_sites(Mode::Standby, 1).events["promotion"], 6);
}

#[test]
fn standby_of_one_node_is_promoted_despite_interruptions() {
    assert_eq!(run_sites(Mode::Standby, 2).events["promotion"], 6);
}

#[test]
fn old_primary_without_contact_accepts_no_mail_after_a_promotion() {
    let report = sites::run_returning_primary(1).unwrap_or_else(|violation| panic!("{violation}"));
    assert!(report.lost >= 2, "only the old site had some UIDs: {report:?}");
}

#[test]
fn wrong_clocks_do_not_lead_and_do_not_move_log_time() {
    run_with_wrong_clocks(300..301);
}

#[test]
fn wrong_clocks_are_harmless_with_other_seeds() {
    run_with_wrong_clocks(301..306);
}

fn run_with_wrong_clocks(seeds: Range<u64>) {
    for seed in seeds {
        match sim::run_clocks(seed) {
            Ok(report) => assert!(report.acknowledged > 20, "seed {seed} did next to nothing: {report:?}"),
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
}

#[test]
fn p4_hung_disk_blocks_no_group() {
    for (seed, shape) in (400..403).flat_map(|seed| [(seed, Shape::ONE_NODE), (seed, Shape::THREE_NODES)]) {
        match sim::run_hanging_disks(seed, shape) {
            Ok(report) => assert!(report.faults["hang"] >= 3 && report.acknowledged > 100, "{report:?}"),
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
}

#[test]
fn unfit_shelf_transfers_leadership_once_to_a_fit_one() {
    mark_shelves_unfit(500..501);
}

#[test]
fn unfit_shelf_transfers_leadership_with_other_seeds() {
    mark_shelves_unfit(501..503);
}

fn mark_shelves_unfit(seeds: Range<u64>) {
    for (seed, shape) in seeds.flat_map(|seed| [(seed, Shape::ONE_NODE), (seed, Shape::THREE_NODES)]) {
        match sim::run_unfit_shelves(seed, shape) {
            Ok(report) => {
                assert!(
                    report.faults["groups led from elsewhere"] >= 2 && report.acknowledged > 100,
                    "{report:?}"
                );
            }
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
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

#[test]
fn traffic_and_failover_of_a_larger_cluster_are_measured() {
    // The ids of the shelves of more than 15 nodes need a second byte.
    let figures = sim::scale::run(1, 17).expect("every group takes writes");
    assert!(figures.idle.messages > 0.0, "{figures}");
    assert!(figures.busiest_idle.messages >= figures.idle.messages, "{figures}");
    // At least the entry for one follower, and its reply.
    assert!(figures.write_log.messages >= 2.0, "{figures}");
    assert!(!figures.failover.is_zero(), "{figures}");
}

#[test]
fn same_seed_gives_the_same_run() {
    let first_run = sim::run(7, Shape::THREE_NODES).expect("holds");
    let second_run = sim::run(7, Shape::THREE_NODES).expect("holds");
    assert_eq!(first_run, second_run);
    assert_ne!(first_run.digest, sim::run(8, Shape::THREE_NODES).expect("holds").digest);
}

/// Seeds for the runs with a disabled rule.
const SEEDS: Range<u64> = 600..602;

fn assert_rule_is_needed<R: std::fmt::Debug>(rule: R, run: impl Fn(u64, bool) -> Result<Report, Violation>) {
    for seed in SEEDS {
        if let Err(violation) = run(seed, true) {
            panic!("{rule:?} holds, and seed {seed} fails: {violation}");
        }
    }
    let mut violations = SEEDS.filter_map(|seed| run(seed, false).err());
    let violation = violations.next().unwrap_or_else(|| panic!("nobody misses {rule:?}"));
    println!("without {rule:?}: {violation}");
}

fn assert_safety_rules_are_needed(rules: &[Rule]) {
    for rule in rules {
        assert_rule_is_needed(rule, |seed, is_in_force| rules::run(seed, *rule, is_in_force));
    }
}

// Three tests share the rules, so that none takes long.
#[test]
fn disabling_the_first_safety_rules_causes_violations() {
    assert_safety_rules_are_needed(&Rule::ALL[..2]);
}

#[test]
fn disabling_the_next_safety_rules_causes_violations() {
    assert_safety_rules_are_needed(&Rule::ALL[2..4]);
}

#[test]
fn disabling_the_remaining_safety_rules_causes_violations() {
    assert_safety_rules_are_needed(&Rule::ALL[4..]);
}

#[test]
fn disabling_any_level_rule_causes_a_violation() {
    for rule in LevelRule::ALL {
        assert_rule_is_needed(rule, |seed, is_in_force| level_rules::run(seed, *rule, is_in_force));
    }
}
