//! The mailboxes of many people are merged.

use chaos_tests::process::run_python_scenario;

/// Short form: `migration::i09_mailboxes_of_a_few_people_are_merged`.
#[test]
fn i09_mailboxes_of_500_people_are_merged() {
    run_python_scenario("migration.py", &["merge", "500"]);
}
