//! The short, seeded runs against the IMAP model. `make imap-model` and `make jmap-model` run the long versions.

use chaos_tests::imap_model::{Groups, InjectedBug, Protocols, Report, Rule, Simulator, real};
use chaos_tests::scenarios::imap_model::{assert_did_work, run_seeds};

#[test]
fn sessions_over_real_replication_match_the_model() {
    let report = run_seeds(1..13, Groups::Replicated, Protocols::Imap);
    assert_did_work(&report, "crash, power cut, partition, bad network, must not lead");
}

#[test]
fn jmap_beside_imap_over_real_replication_matches_the_model() {
    let report = run_seeds(1..7, Groups::Replicated, Protocols::ImapAndJmap);
    assert_did_work(&report, "crash, partition, copies compared, queries compared");
}

fn assert_detects(bugs: &[(InjectedBug, Rule)], protocols: Protocols) {
    let simulator = Simulator::new(protocols);
    let is_missed = |(bug, rule): &&(InjectedBug, _)| {
        let mut violations = (1..200).filter_map(|seed| simulator.run(seed, Groups::Lagging, Some(*bug)).err());
        !violations.any(|violation| violation.rule == *rule)
    };
    let missed: Vec<_> = bugs.iter().filter(is_missed).collect();
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn model_reports_the_rule_for_each_injected_bug() {
    assert_detects(InjectedBug::ALL, Protocols::Imap);
}

#[test]
fn model_reports_the_rule_for_each_injected_bug_of_jmap() {
    assert_detects(InjectedBug::WITH_JMAP, Protocols::ImapAndJmap);
}

#[test]
fn real_nodes_match_the_model_when_one_is_killed() {
    let mut total = Report::default();
    real::run(1..5, Protocols::ImapAndJmap, |seed, outcome| match outcome {
        Ok(report) => total += report,
        Err(violation) => panic!("seed {seed}: {violation}"),
    });
    assert_did_work(
        &total,
        "kill, APPEND, STORE, overlapping commands, Email/set, copies compared, queries compared",
    );
}
