//! Runs simulations with several seeds. Each function panics on a violation, and when a run did too little to prove anything.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::sim::account_moves::{self, STATES};
use crate::sim::filtering::{self, FAULTS_PER_RUN};
use crate::sim::growth;
use crate::sim::{self, Report, Shape};

/// Runs a cluster under random faults.
pub fn run_seeds(seeds: Range<u64>, shape: Shape) -> Vec<Report> {
    let run = |seed| match sim::run(seed, shape) {
        Ok(report) => {
            assert!(report.acknowledged > 20, "seed {seed} did next to nothing: {report:?}");
            report
        }
        Err(violation) => panic!("seed {seed}: {violation}"),
    };
    seeds.map(run).collect()
}

/// Returns the kinds of fault that were injected.
pub fn add_and_resize_groups(seeds: Range<u64>) -> BTreeSet<&'static str> {
    let mut faults = BTreeSet::new();
    for seed in seeds {
        let report = sim::seats::run(seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
        assert!(report.acknowledged > 100, "seed {seed} did next to nothing: {report:?}");
        faults.extend(report.faults.into_keys());
    }
    faults
}

/// Returns the kinds of fault that were injected.
pub fn change_nodes_and_shelves(seeds: Range<u64>) -> BTreeSet<&'static str> {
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

/// Runs clusters in which some clocks are wrong.
pub fn run_with_wrong_clocks(seeds: Range<u64>) {
    for seed in seeds {
        match sim::run_clocks(seed) {
            Ok(report) => assert!(report.acknowledged > 20, "seed {seed} did next to nothing: {report:?}"),
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
}

/// Runs clusters in which some shelves must not lead.
pub fn mark_shelves_unfit(seeds: Range<u64>) {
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

/// Moves accounts between groups, with a crash in each state of a move.
pub fn simulate_moves(seeds: &[u64]) {
    let mut total = account_moves::Report::default();
    for &seed in seeds {
        total += account_moves::run(seed).unwrap_or_else(|violation| panic!("seed {seed}: {violation}"));
    }
    for state in STATES {
        assert!(total.crashes.contains_key(&state), "no crash in {state:?}: {total:?}");
    }
    let has_partitions = total.faults.contains_key("partition");
    let work_min = 25 * seeds.len();
    assert!(
        has_partitions && total.messages > work_min && total.reads > work_min,
        "{total:?}"
    );
}

/// Delivers mail through Sieve scripts under this many crashes.
pub fn simulate_crashes(faults: usize) {
    let seeds = 0..(faults / FAULTS_PER_RUN) as u64;
    let retries = seeds.map(|seed| filtering::run(seed).unwrap_or_else(|error| panic!("seed {seed}: {error}")));
    assert!(retries.sum::<usize>() > 0, "no crash has interrupted a delivery");
}
