//! Short scenarios with other people's clients on real processes. `chaos-tests/scenarios/features.py` runs several as steps on
//! one cluster, and names the step that fails.

use chaos_tests::process::run_python_scenario;

#[test]
fn i23_jmap_and_lists_work_while_nodes_are_killed() {
    run_python_scenario("features.py", &["jmap", "push", "snooze", "lists"]);
}

#[test]
fn i19_i24_filters_and_address_books_work_while_nodes_are_killed() {
    run_python_scenario("features.py", &["sieve", "carddav", "caldav"]);
}

#[test]
fn i22_i29_website_logins_and_sign_in_work_while_nodes_are_killed() {
    run_python_scenario("features.py", &["websites", "sign-in"]);
}

#[test]
fn sharing_survives_revocation_a_kill_and_a_move_of_the_owner() {
    run_python_scenario("features.py", &["sharing"]);
}

#[test]
fn invitations_arrive_once_although_their_leader_is_killed() {
    run_python_scenario("features.py", &["invitations"]);
}

#[test]
fn incoming_reports_count_once_although_their_leader_is_killed() {
    run_python_scenario("features.py", &["reports-incoming"]);
}

#[test]
fn restore_by_a_token_authorizes_and_notifies_the_owner_and_not_the_next_holder_of_the_address() {
    run_python_scenario("features.py", &["restore-by-token"]);
}

#[test]
fn person_with_every_kind_of_item_is_renamed_secured_removed_and_replaced() {
    run_python_scenario("one_person.py", &[]);
}
