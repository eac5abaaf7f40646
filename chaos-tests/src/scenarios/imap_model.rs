//! Runs simulated sessions against the model of IMAP and JMAP.

use crate::imap_model::{Groups, Protocols, Report, Simulator};

/// Runs each seed, and returns the sum of the reports. Panics on a violation.
pub fn run_seeds(seeds: std::ops::Range<u64>, groups: Groups, protocols: Protocols) -> Report {
    let (simulator, mut total) = (Simulator::new(protocols), Report::default());
    for seed in seeds {
        match simulator.run(seed, groups, None) {
            Ok(report) => total += report,
            Err(violation) => panic!("seed {seed}: {violation}"),
        }
    }
    total
}

/// Asserts that each event of a comma-separated list has happened.
pub fn assert_did_work(report: &Report, counter_names: &str) {
    for what in counter_names.split(", ") {
        assert!(report.counts.contains_key(what), "no {what} in {report}");
    }
}
