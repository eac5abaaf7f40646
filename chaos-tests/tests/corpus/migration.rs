//! Imports the mailboxes of other servers from `../shared/legacy`. `chaos-tests/scenarios/migration.py` has the scenario.

use chaos_tests::process::run_python_scenario;

#[test]
fn i11_old_mailboxes_are_imported_and_served_as_before() {
    run_python_scenario("migration.py", &["imports"]);
}
