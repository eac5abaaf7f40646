//! Campaigns of many rounds. `make chaos` has longer ones.

use chaos_tests::campaign::{self, FaultKind};
use chaos_tests::fault_fs::may_mount;
use chaos_tests::scenarios::campaign::{SEED, assert_all_operations_ran};

/// Short form: `campaign::each_node_fault_loses_and_duplicates_no_acknowledged_mail`.
#[test]
fn node_kills_lose_and_duplicate_no_acknowledged_mail() {
    assert_all_operations_ran(&campaign::run_in_suite(SEED, 9, &[FaultKind::Kill]));
}

/// Short form: `campaign::*`.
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

/// Short form: `campaign::each_node_fault_loses_and_duplicates_no_acknowledged_mail`.
#[test]
fn power_cuts_lose_and_duplicate_no_acknowledged_mail() {
    if !may_mount() {
        return;
    }
    let report = campaign::run_in_suite(SEED, 6, &[FaultKind::PowerCut]);
    let counts = &report.counts;
    report.assert_did_work(&[
        counts.smtp,
        counts.lmtp,
        counts.appended,
        counts.flagged,
        counts.unanswered,
    ]);
    assert!(report.lost_data.blocks > 10, "next to nothing was lost: {report}");
}
