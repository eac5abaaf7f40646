//! Runs `holdfast quickstart` on machines made of namespaces.

use crate::machines::{MachineSpec, THREE_MACHINES, run_steps, should_skip};

/// Sets up three machines, and kills the tool once in each of these steps. The shell expands the list.
pub fn set_up_three_machines(killed_steps: &str) {
    if !should_skip() {
        let machines = THREE_MACHINES.map(|machine| MachineSpec { disks: 2, ..machine });
        let steps = format!("three_machines_are_set_up_despite_kills {killed_steps}");
        print!("{}", run_steps("quickstart.sh", &machines, &steps));
    }
}
