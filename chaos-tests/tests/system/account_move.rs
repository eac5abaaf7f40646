//! Accounts that move between groups, on real processes and in the simulator. `chaos-tests/scenarios/account_move.py`,
//! `account_move_restores.py` and `restore_campaign.py` have the scenarios on real processes.

use chaos_tests::process;
use chaos_tests::scenarios::simulation::simulate_moves;

#[test]
fn i02_account_moves_there_and_back_with_sessions_open() {
    process::run_python_scenario("account_move.py", &["sessions"]);
}

#[test]
fn move_completes_although_the_leader_of_the_directory_is_killed() {
    process::run_python_scenario("account_move.py", &["kill"]);
}

#[test]
fn restores_to_before_during_and_after_a_move_have_the_account_once_and_whole() {
    process::run_python_scenario("account_move_restores.py", &["few"]);
}

#[test]
fn cluster_from_a_copied_or_damaged_archive_has_each_account_or_names_it() {
    process::run_python_scenario("restore_campaign.py", &["1", "1"]);
}

#[test]
fn simulated_moves_survive_a_crash_in_every_state() {
    simulate_moves(&[1]);
}
