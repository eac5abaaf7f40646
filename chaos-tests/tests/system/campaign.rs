//! The campaigns of the test suite; `make chaos` has longer ones.

use chaos_tests::campaign::{self, FaultKind, Report};
use chaos_tests::fault_fs::may_mount;

const SEED: u64 = 1;

fn assert_all_operations_ran(report: &Report) {
    let counts = &report.counts;
    report.assert_did_work(&[counts.rarest_operation()]);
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

/// Runs one round of each fault.
fn run_each_once(faults: &[FaultKind]) -> Report {
    let report = campaign::run_short(SEED, faults);
    assert_eq!(report.faults.len(), faults.len(), "{report}");
    report.assert_did_work(&[report.counts.rarest_operation()]);
    report
}

#[test]
fn each_node_fault_loses_and_duplicates_no_acknowledged_mail() {
    if may_mount() {
        let report = run_each_once(&[FaultKind::Kill, FaultKind::PowerCut, FaultKind::Partition]);
        assert_all_operations_ran(&report);
    }
}

#[test]
fn cut_link_and_full_shelf_lose_and_duplicate_no_acknowledged_mail() {
    if may_mount() {
        run_each_once(&[FaultKind::LinkCut, FaultKind::Full]);
    }
}

#[test]
fn hanging_forbidden_and_rotting_shelves_lose_and_duplicate_no_acknowledged_mail() {
    if may_mount() {
        run_each_once(&[FaultKind::Hang, FaultKind::NoPermission, FaultKind::Rot]);
    }
}
