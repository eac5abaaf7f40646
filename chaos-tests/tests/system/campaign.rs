//! The campaigns of the test suite; `make chaos` has longer ones.

use chaos_tests::campaign::{self, FaultKind, Report};
use chaos_tests::fault_fs::may_mount;
use chaos_tests::process::PrivateNetwork;
use chaos_tests::scenarios::campaign::{SEED, assert_all_operations_ran, run_campaign};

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

#[test]
fn i06_corrupting_link_serves_no_bad_data_and_causes_no_rebuild() {
    run_campaign(FaultKind::LyingLink, 2);
}

#[test]
fn careless_administrator_loses_no_acknowledged_mail() {
    if let Some(network) = PrivateNetwork::enter_or_skip() {
        let scenario = campaign::careless::Scenario::OneSite(campaign::NODES);
        let outcome = campaign::careless::run(&network, scenario, SEED, 1, None);
        let (counts, commands) = outcome.unwrap_or_else(|violation| panic!("{violation}"));
        assert!(counts.smtp > 0 && commands.refused() > 0, "{counts}; {commands}");
    }
}
