//! CardDAV on real processes. `chaos-tests/clients/carddav_nodes.py` has the scenario.

use chaos_tests::process;

#[test]
fn vdirsyncer_gets_every_card_unchanged_at_two_nodes_while_the_third_is_killed() {
    process::run_python_scenario("carddav_nodes.py", &[]);
}
