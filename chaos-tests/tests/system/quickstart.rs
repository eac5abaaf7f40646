//! Runs `holdfast quickstart` on machines made of namespaces. The scenarios are in `chaos-tests/machines/quickstart.sh`.

use chaos_tests::machines::{MachineSpec, THREE_MACHINES, run_steps, should_skip};

fn set_up_three_machines(killed_steps: &str) {
    if !should_skip() {
        let machines = THREE_MACHINES.map(|machine| MachineSpec { disks: 2, ..machine });
        let steps = format!("three_machines_are_set_up_despite_kills {killed_steps}");
        print!("{}", run_steps("quickstart.sh", &machines, &steps));
    }
}

#[test]
fn three_machines_are_set_up_despite_two_kills() {
    // While it creates the keys, and while it starts the nodes.
    set_up_three_machines("6 8");
}

#[test]
fn three_machines_are_set_up_despite_a_kill_in_each_step() {
    set_up_three_machines("{1..11}");
}

#[test]
fn lost_cluster_is_rebuilt_on_bare_machines() {
    if !should_skip() {
        let steps = "lost_cluster_is_rebuilt_on_bare_machines";
        print!("{}", run_steps("quickstart.sh", &THREE_MACHINES[..2], steps));
    }
}

#[test]
fn one_machine_is_set_up_with_a_backup() {
    if !should_skip() {
        let steps = "one_machine_is_set_up_with_a_backup";
        print!("{}", run_steps("quickstart.sh", &THREE_MACHINES[..1], steps));
    }
}
