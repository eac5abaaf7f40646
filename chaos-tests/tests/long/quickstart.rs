//! The long scenarios of `chaos-tests/machines/quickstart.sh`.

use chaos_tests::machines::{THREE_MACHINES, run_steps, should_skip};
use chaos_tests::scenarios::quickstart::set_up_three_machines;

/// Short form: `quickstart::three_machines_are_set_up_despite_two_kills`.
#[test]
fn three_machines_are_set_up_despite_a_kill_in_each_step() {
    set_up_three_machines("{1..11}");
}

/// Short form: `released::rebuilt` restores a cluster, and machines are set up in `quickstart::*`.
#[test]
fn lost_cluster_is_rebuilt_on_bare_machines() {
    if !should_skip() {
        let steps = "lost_cluster_is_rebuilt_on_bare_machines";
        print!("{}", run_steps("quickstart.sh", &THREE_MACHINES[..2], steps));
    }
}
