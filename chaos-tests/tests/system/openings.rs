//! A seeded sample of `make openings`: a shelf that is opened under one fault has all its rows, or is refused and loses no file.

use std::path::Path;

use chaos_tests::fault_fs::may_mount;
use chaos_tests::openings::{self, Sample};

#[test]
fn i06_single_fault_while_opening_a_shelf_loses_nothing() {
    run_sample(1, 10);
}

#[test]
fn more_faults_while_opening_a_shelf_lose_nothing() {
    run_sample(3, 40);
}

fn run_sample(per_kind: usize, passed_min: usize) {
    if !may_mount() {
        return;
    }
    let sample = Sample { seed: 1, per_kind };
    let report = openings::run(Path::new(env!("CARGO_BIN_EXE_chaos")), sample);
    assert!(report.failures.is_empty() && report.passed() >= passed_min, "{report}");
}
