//! Disks that fail calls, misread, or are full. Restarting their node repairs them.
//!
//! Invariant: these faults do not change durable data. Permanent damage is left to [`super::lost_tail`] and [`super::rules`],
//! which ensure that a majority stays intact.

use shelf::{ErrorClass, MemFaults};

use super::nemesis;
use super::world::{Machine, Running, World};

/// Maximum consecutive bad reads. Some counts exceed the number of a shelf's retries.
const MISREADS_MAX: u64 = 12;

/// Injects a fault into one disk of a machine, and returns the fault's name.
pub(super) fn inject_fault(world: &World, machine: &Machine) -> &'static str {
    let (_, disk) = world.pick(&machine.disks);
    let mut faults = disk.faults();
    let class = *world.pick(&[ErrorClass::Link, ErrorClass::Medium]);
    let fault_name = match world.random(5) {
        0 => {
            faults.fail_writes = Some(class);
            "failing writes"
        }
        1 => {
            faults.fail_syncs = Some(class);
            "failing syncs"
        }
        2 => {
            faults.fail_reads = Some(class);
            "failing reads"
        }
        3 => {
            faults.misreads = 1 + u32::try_from(world.random(MISREADS_MAX)).unwrap_or(0);
            "misreads"
        }
        _ => {
            faults.full = true;
            "full disk"
        }
    };
    disk.set_faults(faults);
    fault_name
}

/// Stops a machine that is still running with a failed shelf. In the simulator, a shelf reopens only when its node restarts.
pub(super) fn stop_if_shelf_failed(world: &World, machine: &Machine) {
    let has_failed = |running: Running| running.shelves.values().any(|shelf| shelf.failure().is_some());
    if machine.running().is_some_and(has_failed) {
        world.crash(machine, nemesis::random_crash(world));
    }
}

/// Clears the faults of a machine's disks, except hangs and lies.
pub(super) fn clear_faults(machine: &Machine) {
    for (_, disk) in &machine.disks {
        let faults = disk.faults();
        disk.set_faults(MemFaults {
            lie_about_syncs: faults.lie_about_syncs,
            stalled: faults.stalled,
            ..MemFaults::default()
        });
    }
}
