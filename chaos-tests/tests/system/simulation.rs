//! The simulations that take too long for the quick tests: levels, growth, sites and disabled safety rules.

use std::ops::Range;

use chaos_tests::scenarios::simulation::{
    add_and_resize_groups, change_nodes_and_shelves, mark_shelves_unfit, run_seeds,
};
use chaos_tests::sim::growth::{self, AcceptedRisk, Change};
use chaos_tests::sim::level_rules::{self, LevelRule};
use chaos_tests::sim::rules::{self, Rule};
use chaos_tests::sim::sites::{self, Mode};
use chaos_tests::sim::{self, Report, Shape, Violation};

#[test]
fn raising_the_level_under_faults_loses_and_duplicates_nothing() {
    let mut reports = (5..13).flat_map(|seed| run_seeds(seed..seed + 1, Shape::THREE_NODES));
    let is_raised = reports.any(|report| report.faults.contains_key("level raised"));
    assert!(is_raised, "no level was raised under faults");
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
fn node_and_shelf_changes_survive_a_fault_at_each_step() {
    let faults = change_nodes_and_shelves(900..901);
    for what in growth::MOMENTS {
        assert!(faults.contains(what), "no {what}: {faults:?}");
    }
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
