//! A seeded sample of `make openings`.

use std::path::Path;

use crate::fault_fs::may_mount;
use crate::openings::{self, Sample};

/// Opens a shelf under `per_kind` faults of each kind. No case may fail, and at least `passed_min` must pass.
pub fn run_sample(chaos_program: &str, per_kind: usize, passed_min: usize) {
    if !may_mount() {
        return;
    }
    let sample = Sample { seed: 1, per_kind };
    let report = openings::run(Path::new(chaos_program), sample);
    assert!(report.failures.is_empty() && report.passed() >= passed_min, "{report}");
}
