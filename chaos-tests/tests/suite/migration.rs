//! Mail moves in from files and from Dovecot, is merged, and moves out again. `chaos-tests/clients/migration.py` has the scenarios.

use chaos_tests::process::run_python_scenario;

#[test]
fn i09_i11_old_mailboxes_are_imported_and_merged() {
    run_python_scenario("migration.py", &["imports", "20"]);
}

#[test]
fn i09_mailboxes_of_500_people_are_merged() {
    run_python_scenario("migration.py", &["imports", "500"]);
}

#[test]
fn i01_i02_people_migrate_from_dovecot_and_download_nothing_again() {
    run_python_scenario("migration.py", &["migration"]);
}

/// `make migration-campaign` has 200 runs.
#[test]
fn nothing_is_missing_when_a_migration_under_faults_ends_with_0() {
    run_python_scenario("migration_campaign.py", &["1", "4"]);
}
