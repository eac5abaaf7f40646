//! Sieve scripts under more simulated crashes.

use chaos_tests::scenarios::simulation::simulate_crashes;

/// Short form: `sieve::each_action_of_a_script_happens_once_under_simulated_crashes`.
#[test]
fn each_action_of_a_script_happens_once_with_other_seeds() {
    simulate_crashes(200);
}
