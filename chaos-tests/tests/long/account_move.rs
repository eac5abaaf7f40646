//! Accounts move between groups, with more seeds and more restores.

use chaos_tests::process;
use chaos_tests::scenarios::simulation::simulate_moves;

/// Short form: `account_move::restores_to_before_during_and_after_a_move_have_the_account_once_and_whole`.
#[test]
fn restores_to_every_second_of_a_move_have_the_account_once_and_whole() {
    process::run_python_scenario("account_move_restores.py", &["all"]);
}

/// Short form: `account_move::simulated_moves_survive_a_crash_in_every_state`.
#[test]
fn simulated_moves_survive_with_other_seeds() {
    simulate_moves(&[2, 3]);
}
