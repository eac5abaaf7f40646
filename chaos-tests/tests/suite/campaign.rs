//! The short campaigns that every run of the suite includes; `make chaos` has longer ones.

use chaos_tests::campaign::{self, Harm, Report};
use chaos_tests::fault_fs::may_mount;

const SEED: u64 = 1;

fn assert_has_done_all(report: &Report) {
    let counts = &report.counts;
    report.assert_has_done(&[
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
fn nothing_acknowledged_is_lost_or_doubled_when_nodes_are_killed() {
    assert_has_done_all(&campaign::run_in_suite(SEED, 9, &[Harm::Kill]));
}

#[test]
fn nothing_acknowledged_is_lost_or_doubled_whatever_strikes() {
    if may_mount() {
        let report = campaign::run_in_suite(SEED, 10, Harm::ALL);
        assert_has_done_all(&report);
        assert_eq!(
            report.harms.len(),
            Harm::ALL.len(),
            "another seed strikes with all: {report}"
        );
    }
}
