//! Point-in-time restores match a ledger of what the clients wrote.

use chaos_tests::scenarios::any_second::{Incident, restore_to_random_seconds};

#[test]
fn i10_restore_around_a_kill_and_a_recreated_account_matches_the_ledger() {
    restore_to_random_seconds(&[Incident::Kill(1), Incident::RecreateAccount], 3);
}

#[test]
fn i10_restore_around_a_recovery_matches_the_ledger() {
    restore_to_random_seconds(&[Incident::Recovery], 3);
}
