//! The short, seeded simulation that every run of the suite includes. `make simulate` runs the long version.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use chaos_tests::sim::growth::{self, Change, Consent};
use chaos_tests::sim::journal::NEXT;
use chaos_tests::sim::level_rules::{self, LevelRule};
use chaos_tests::sim::rules::{self, Rule};
use chaos_tests::sim::world::{Machine, World};
use chaos_tests::sim::{self, Report, Shape, Violation, client, nemesis};
use mail_model::{GroupId, ReplicaId};
use replication::limits::ELECTION_TIMEOUT_MS_MIN;
use replication::{Class, GroupClient, ReplicaPlace, simulation};
use shelf::Crash;

fn holds(seeds: std::ops::Range<u64>, shape: Shape) -> Vec<Report> {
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
fn three_nodes_lose_and_double_nothing() {
    let reports = holds(1..13, Shape::THREE_NODES);
    for happened in ["newer program", "older program", "level raised"] {
        let mut faults = reports.iter().flat_map(|report| report.faults.keys());
        assert!(faults.any(|fault| *fault == happened), "no {happened}");
    }
    let at_next = reports.iter().filter(|report| report.level == NEXT).count();
    assert!(
        (1..reports.len()).contains(&at_next),
        "{at_next} clusters ended at the next level"
    );
}

#[test]
fn one_machine_with_three_shelves_loses_and_doubles_nothing() {
    holds(100..108, Shape::ONE_NODE);
}

#[test]
fn groups_of_three_among_five_nodes_lose_and_double_nothing() {
    let reports = holds(200..206, Shape::FIVE_NODES);
    assert!(reports.iter().any(|report| report.faults.contains_key("drain")));
    let moved: usize = reports.iter().map(|report| report.successions).sum();
    assert!(moved >= reports.len(), "the planner moved only {moved} replicas");
}

#[test]
fn groups_are_added_and_resized_with_a_fault_at_each_step() {
    let mut struck = BTreeMap::new();
    for seed in 800..803 {
        let report = sim::seats::run(seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
        assert!(report.acknowledged > 100, "seed {seed} did next to nothing: {report:?}");
        struck.extend(report.faults);
    }
    for what in sim::seats::MOMENTS.iter().chain(&["lost replica", "goal taken back"]) {
        assert!(struck.contains_key(what), "no {what}: {struck:?}");
    }
}

#[test]
fn nodes_and_shelves_are_added_drained_removed_and_replaced_with_a_fault_at_each_step() {
    let mut struck = BTreeMap::new();
    for seed in 900..902 {
        let report = growth::run(seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
        assert!(
            report.acknowledged > 100 && report.successions >= 10,
            "seed {seed}: {report:?}"
        );
        struck.extend(report.faults);
    }
    for what in growth::MOMENTS.iter().chain(&["power cut", "lost disk"]) {
        assert!(struck.contains_key(what), "no {what}: {struck:?}");
    }
}

#[test]
fn a_change_that_takes_a_risk_is_seen_to_weaken_a_group() {
    for (change, consent, seen) in [
        (Change::ExchangeNode, Consent::RiskyDrain, "share a node"),
        (Change::RemoveNode, Consent::RiskyRemoval, "is given up"),
    ] {
        let outcome = growth::run_changes(902, &[change], consent);
        let is_seen = matches!(&outcome, Err(Violation::Weakened { what, .. }) if what.contains(seen));
        assert!(is_seen, "{change:?}: {outcome:?}");
    }
}

#[test]
fn wrong_clocks_do_not_lead_and_do_not_move_log_time() {
    for seed in 300..306 {
        match sim::run_clocks(seed) {
            Ok(report) => assert!(report.acknowledged > 20, "seed {seed} did next to nothing: {report:?}"),
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
}

#[test]
fn p4_a_disk_that_hangs_holds_up_no_group() {
    for (seed, shape) in (400..403).flat_map(|seed| [(seed, Shape::ONE_NODE), (seed, Shape::THREE_NODES)]) {
        match sim::run_hanging_disks(seed, shape) {
            Ok(report) => assert!(report.faults["hang"] >= 3 && report.acknowledged > 100, "{report:?}"),
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
}

#[test]
fn a_shelf_that_had_better_not_lead_hands_over_once_and_to_a_better_one() {
    for (seed, shape) in (500..503).flat_map(|seed| [(seed, Shape::ONE_NODE), (seed, Shape::THREE_NODES)]) {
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
async fn at_rest(seed: u64, groups: u32) -> Arc<World> {
    let shape = Shape {
        groups,
        ..Shape::THREE_NODES
    };
    let world = Arc::new(World::new(seed, shape));
    world.compares.store(false, Ordering::Relaxed);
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
fn groups_that_nobody_asks_anything_keep_their_leaders_and_share_frames() {
    simulation::run(700, async {
        let world = at_rest(700, 60).await;
        let (led, calls) = (leaders(&world), world.network.calls(Class::Vote));
        simulation::sleep(Duration::from_secs(10)).await;
        assert_eq!((led.len(), &led), (60, &leaders(&world)));
        // Almost 600 are liveness messages, and 120 are roll calls. They replace 2,400 heartbeats.
        let calls = world.network.calls(Class::Vote) - calls;
        assert!((600..800).contains(&calls), "{calls} calls in ten seconds");
    });
}

/// The machine that leads the first group, and the others.
fn leading_first(world: &World) -> (&Machine, Vec<&Machine>) {
    let leader = leaders(world)[&world.groups[0].group];
    let (leading, others): (Vec<_>, _) = world.machines.iter().partition(|machine| machine.runs(leader));
    (leading[0], others)
}

#[test]
fn a_group_that_rests_takes_a_write_at_once() {
    simulation::run(704, async {
        let world = at_rest(704, 1).await;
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
        let world = at_rest(705, 1).await;
        let (led, (_, others)) = (leaders(&world), leading_first(&world));
        // The downtime is too short for the node to count as dead. The replica starts without a leader, and would get the votes
        // of the idle replicas.
        world.crash(others[0], Crash::KeepAll);
        world.start(others[0]).await.expect("it starts");
        for _ in 0..100 {
            simulation::sleep(Duration::from_millis(100)).await;
            assert_eq!(leaders(&world), led);
        }
    });
}

#[test]
fn reads_of_all_groups_share_their_exchanges() {
    simulation::run(706, async {
        let world = at_rest(706, 30).await;
        let (_, replicator) = world.machines[0].replicator().expect("it runs");
        let (calls, within) = (world.network.calls(Class::Vote), Duration::from_secs(1));
        let reads = world
            .groups
            .iter()
            .map(|plan| replicator.read_index(plan.group, within));
        assert!(futures::future::join_all(reads).await.iter().all(Result::is_ok));
        let calls = world.network.calls(Class::Vote) - calls;
        assert!((2..15).contains(&calls), "{calls} calls, signs of life included");
    });
}

#[test]
fn d6_a_leader_that_was_replaced_unawares_confirms_no_read() {
    for seed in 707..712 {
        simulation::run(seed, async move {
            let world = at_rest(seed, 1).await;
            let (group, (old, others)) = (world.groups[0].group, leading_first(&world));
            let [at_old, at_other] = [old, others[0]].map(|machine| machine.replicator().expect("it runs").1);
            // The others elect a new leader at once. The old one does not learn of that, and still considers them alive.
            at_old.set_unfit_shelves(old.disks.iter().map(|(shelf, _)| *shelf).collect());
            others.iter().for_each(|other| world.network.cut(other.id, old.id));
            while !others.iter().any(|other| other.runs(leaders(&world)[&group])) {
                simulation::sleep(Duration::from_millis(1)).await;
            }
            client::append(&at_other, group, 1, 1, false)
                .await
                .expect("two are left");
            let within = Duration::from_secs(5);
            let written = at_other.read_index(group, within).await.expect("two are left");
            assert!(at_old.leads(group));
            world.network.mend();
            assert!(at_old.read_index(group, within).await.expect("all are back") >= written);
        });
    }
}

#[test]
fn a_leader_that_ends_without_a_word_is_missed() {
    simulation::run(701, async {
        let world = at_rest(701, 2).await;
        let led = leaders(&world);
        for (_, replicator) in world.machines.iter().filter_map(|machine| machine.replicator()) {
            for leader in led.values() {
                replicator.end_replica(*leader).await;
            }
        }
        simulation::sleep(Duration::from_secs(10)).await;
        let now = leaders(&world);
        assert!(now.len() == led.len() && now.iter().all(|(group, leader)| led[group] != *leader));
    });
}

/// Covers every stage of an election: with some votes, with all of them, and with the first entry in flight.
#[test]
fn a_node_that_dies_while_a_leader_is_elected_leaves_nobody_to_wait_for_a_timer() {
    simulation::run(703, async {
        let world = at_rest(703, 1).await;
        let plan = &world.groups[0];
        for (ms, victim) in (0..40).flat_map(|ms| [(ms, 0_usize), (ms, 1)]) {
            let leader = leaders(&world)[&plan.group];
            let (leading, others): (Vec<_>, Vec<_>) = plan.voters.iter().copied().partition(|(id, _)| *id == leader);
            let machine_of = |place: ReplicaPlace| world.machines.iter().find(|machine| machine.id == place.node);
            let place = leading[0].1;
            let (_, replicator) = machine_of(place).and_then(Machine::replicator).expect("it runs");
            // Make one of the others lead.
            replicator.set_unfit_shelves(vec![place.shelf]);
            simulation::sleep(Duration::from_millis(ms)).await;
            world.crash(machine_of(others[victim].1).expect("it is there"), Crash::KeepAll);
            replicator.set_unfit_shelves(Vec::new());
            let died = simulation::elapsed();
            let appended = client::append(&replicator, plan.group, 1, ms, false).await;
            appended.expect("two are left");
            let took = simulation::elapsed() - died;
            assert!(
                took < Duration::from_millis(ELECTION_TIMEOUT_MS_MIN),
                "{:?} died after {ms} ms, and no writes for {took:?}",
                others[victim].0
            );
            nemesis::heal(&world).await.expect("every group takes writes");
        }
    });
}

#[test]
fn followers_hear_with_the_next_entry_what_is_committed() {
    const WRITES: u64 = 300;
    simulation::run(702, async {
        let world = at_rest(702, 1).await;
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
fn a_seed_makes_a_run() {
    let once = sim::run(7, Shape::THREE_NODES).expect("holds");
    let again = sim::run(7, Shape::THREE_NODES).expect("holds");
    assert_eq!(once, again);
    assert_ne!(once.digest, sim::run(8, Shape::THREE_NODES).expect("holds").digest);
}

/// Seeds for the runs with a disabled rule.
const SEEDS: std::ops::Range<u64> = 600..602;

fn assert_rule_is_needed<R: std::fmt::Debug>(rule: R, run: impl Fn(u64, bool) -> Result<Report, Violation>) {
    for seed in SEEDS {
        if let Err(violation) = run(seed, true) {
            panic!("{rule:?} holds, and seed {seed} fails: {violation}");
        }
    }
    let mut without = SEEDS.filter_map(|seed| run(seed, false).err());
    let violation = without.next().unwrap_or_else(|| panic!("nobody misses {rule:?}"));
    println!("without {rule:?}: {violation}");
}

#[test]
fn each_safety_rule_is_missed_when_it_is_taken_out() {
    for rule in Rule::ALL {
        assert_rule_is_needed(rule, |seed, is_in_force| rules::run(seed, *rule, is_in_force));
    }
}

#[test]
fn each_rule_of_levels_is_missed_when_it_is_taken_out() {
    for rule in LevelRule::ALL {
        assert_rule_is_needed(rule, |seed, is_in_force| level_rules::run(seed, *rule, is_in_force));
    }
}
