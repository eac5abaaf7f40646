//! Sieve scripts under simulated crashes. `features.rs` has the scenario on real processes.

use chaos_tests::scenarios::simulation::simulate_crashes;

#[test]
fn each_action_of_a_script_happens_once_under_simulated_crashes() {
    simulate_crashes(30);
}
