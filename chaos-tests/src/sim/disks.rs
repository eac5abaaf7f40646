//! Disks that fail calls, misread, or have no room, and what mends them: whoever starts their node again.
//!
//! Invariant: nothing of this changes what is durable. What is damaged for good is up to [`super::forget`] and
//! [`super::rules`], which see to it that a majority stays good.

use shelf::{ErrorClass, MemFaults};

use super::nemesis;
use super::world::{Machine, Running, World};

/// Reads that go wrong in a row, at most; some of them are more than a shelf tries.
const MISREADS_MAX: u64 = 12;

/// Spoils one disk of a machine, and says how.
pub(super) fn spoil(world: &World, machine: &Machine) -> &'static str {
    let (_, disk) = world.pick(&machine.disks);
    let mut faults = disk.faults();
    let class = *world.pick(&[ErrorClass::Link, ErrorClass::Medium]);
    let what = match world.random(5) {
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
    what
}

/// Ends what runs of a machine of which a shelf has failed, as far as that is not over: a shelf is opened again with its node
/// here.
pub(super) fn end_failed(world: &World, machine: &Machine) {
    let has_failed = |running: Running| running.shelves.values().any(|shelf| shelf.failure().is_some());
    if machine.running().is_some_and(has_failed) {
        world.crash(machine, nemesis::some_crash(world));
    }
}

/// Mends the disks of a machine, but for those that hang or lie.
pub(super) fn mend(machine: &Machine) {
    for (_, disk) in &machine.disks {
        let faults = disk.faults();
        disk.set_faults(MemFaults {
            lie_about_syncs: faults.lie_about_syncs,
            stalled: faults.stalled,
            ..MemFaults::default()
        });
    }
}
