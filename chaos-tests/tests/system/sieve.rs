//! Sieve scripts under simulated crashes. `features.rs` has the scenario on real processes.

use chaos_tests::sim::filtering::{self, FAULTS_PER_RUN};

#[test]
fn each_action_of_a_script_happens_once_under_simulated_crashes() {
    simulate_crashes(30);
}

#[test]
fn each_action_of_a_script_happens_once_with_other_seeds() {
    simulate_crashes(200);
}

fn simulate_crashes(faults: usize) {
    let seeds = 0..(faults / FAULTS_PER_RUN) as u64;
    let retries = seeds.map(|seed| filtering::run(seed).unwrap_or_else(|error| panic!("seed {seed}: {error}")));
    assert!(retries.sum::<usize>() > 0, "no crash has interrupted a delivery");
}
