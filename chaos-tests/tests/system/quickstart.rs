//! Runs `holdfast quickstart` on machines made of namespaces. The scenarios are in `chaos-tests/machines/quickstart.sh`.

use chaos_tests::machines::{THREE_MACHINES, run_steps, should_skip};
use chaos_tests::scenarios::quickstart::set_up_three_machines;

#[test]
fn three_machines_are_set_up_despite_two_kills() {
    // While it creates the keys, and while it starts the nodes.
    set_up_three_machines("6 8");
}

#[test]
fn one_machine_is_set_up_with_a_backup() {
    if !should_skip() {
        let steps = "one_machine_is_set_up_with_a_backup";
        print!("{}", run_steps("quickstart.sh", &THREE_MACHINES[..1], steps));
    }
}
