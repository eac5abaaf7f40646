//! Checks that the campaigns of the tests did enough to prove anything.

use crate::campaign::{self, FaultKind, Report};
use crate::fault_fs::may_mount;

/// The seed of the campaigns.
pub const SEED: u64 = 1;

/// Asserts that the clients did every kind of operation, and that a fault interrupted one.
pub fn assert_all_operations_ran(report: &Report) {
    let counts = &report.counts;
    report.assert_did_work(&[counts.rarest_operation()]);
    assert!(
        counts.unanswered > 0,
        "nothing was hit in the middle of a command: {report}"
    );
}

/// Runs a campaign with one kind of disk fault.
pub fn run_campaign(fault_kind: FaultKind, rounds: u32) {
    if !may_mount() {
        return;
    }
    let report = campaign::run_in_suite(SEED, rounds, &[fault_kind]);
    let counts = &report.counts;
    report.assert_did_work(&[counts.smtp, counts.lmtp, counts.appended, counts.flagged]);
}
