//! Cleans up mounts that a killed test left behind.
//!
//! Invariant: a mount's source name includes its process and that process's start time. A process therefore never mistakes
//! another's mount for its own, or a live process's mount for a dead one's.

use std::fs;
use std::path::PathBuf;

use nix::mount::{MntFlags, umount2};

pub const SOURCE_PREFIX: &str = "holdfast-fault-fs";

/// Returns the source name of this process's mounts in the mount table.
pub fn source() -> String {
    let process = std::process::id();
    let start_time = process_start_time(process).unwrap_or_default();
    format!("{SOURCE_PREFIX}:{process}:{start_time}")
}

/// Unmounts the mounts of dead processes. Nothing serves them, so nothing is lost.
pub fn unmount() {
    let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap_or_default();
    for mount_point in mounts.lines().filter_map(stale_mount_point) {
        // Another process may have done so meanwhile.
        let _ = umount2(&mount_point, MntFlags::MNT_FORCE | MntFlags::MNT_DETACH);
    }
}

/// Returns the mount point if this mount table line is one of our mounts and its process is dead.
pub fn stale_mount_point(line: &str) -> Option<PathBuf> {
    let (before, after) = line.split_once(" - ")?;
    let source = after.split_whitespace().nth(1)?;
    let mut parts = source.strip_prefix(SOURCE_PREFIX)?.strip_prefix(':')?.split(':');
    let process: u32 = parts.next()?.parse().ok()?;
    let recorded_start_time = parts.next()?;
    let is_alive = process_start_time(process).is_some_and(|now| now == recorded_start_time);
    let mount_point = before.split_whitespace().nth(4)?.replace("\\040", " ");
    (!is_alive).then(|| PathBuf::from(mount_point))
}

/// Returns a process's start time in ticks since boot, or `None` if it does not exist.
fn process_start_time(process: u32) -> Option<String> {
    let status = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    // The program name may contain any character, and ends at the last parenthesis.
    let (_, fields) = status.rsplit_once(") ")?;
    fields.split_whitespace().nth(19).map(str::to_owned)
}
