//! A rolling upgrade under load, as administrators do it, with rollback possible until the upgrade is finished. `make
//! upgrade-test` does the same with the binaries of an older commit.

use chaos_tests::upgrade;

#[test]
fn i12_rolling_upgrade_and_rollback_lose_no_acknowledged_mail() {
    let older = upgrade::simulate_older();
    let report = upgrade::run_in_suite(older.path()).unwrap_or_else(|violation| panic!("{violation}"));
    println!("{report}");
    assert_eq!(report.older_max_level.map(|level| level + 1), Some(report.level));
    let counts = &report.counts;
    let operation_counts = [counts.lmtp, counts.appended, counts.moved, counts.flagged];
    assert!(
        operation_counts.iter().all(|count| *count > 10),
        "next to nothing was done: {report}"
    );
}
