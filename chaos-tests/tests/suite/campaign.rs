//! The short campaigns that every run of the suite includes; `make chaos` has longer ones.

use chaos_tests::campaign::{self, FaultKind, Report};
use chaos_tests::fault_fs::may_mount;

const SEED: u64 = 1;

fn assert_all_operations_ran(report: &Report) {
    let counts = &report.counts;
    report.assert_did_work(&[
        counts.smtp,
        counts.lmtp,
        counts.appended,
        counts.moved,
        counts.expunged,
        counts.deleted,
        counts.flagged,
    ]);
    assert!(
        counts.unanswered > 0,
        "nothing was hit in the middle of a command: {report}"
    );
}

#[test]
fn node_kills_lose_and_duplicate_no_acknowledged_mail() {
    assert_all_operations_ran(&campaign::run_in_suite(SEED, 9, &[FaultKind::Kill]));
}

#[test]
fn mixed_faults_lose_and_duplicate_no_acknowledged_mail() {
    if may_mount() {
        let report = campaign::run_in_suite(SEED, 10, FaultKind::ALL);
        assert_all_operations_ran(&report);
        assert_eq!(
            report.faults.len(),
            FaultKind::ALL.len(),
            "another seed strikes with all: {report}"
        );
    }
}
