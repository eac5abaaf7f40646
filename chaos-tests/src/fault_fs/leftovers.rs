//! Cleans up mounts that a killed test left behind.
//!
//! Invariant: a mount's source name includes its process and that process's start time. A process therefore never mistakes
//! another's mount for its own, or a live process's mount for a dead one's.

use std::fs;
use std::path::PathBuf;

use nix::mount::{MntFlags, umount2};

const SOURCE_PREFIX: &str = "holdfast-fault-fs";

/// Returns the source name of this process's mounts in the mount table.
pub(super) fn source() -> String {
    let process = std::process::id();
    let start_time = process_start_time(process).unwrap_or_default();
    format!("{SOURCE_PREFIX}:{process}:{start_time}")
}

/// Unmounts the mounts of dead processes. Nothing serves them, so nothing is lost.
pub(super) fn unmount() {
    let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap_or_default();
    for mount_point in mounts.lines().filter_map(stale_mount_point) {
        // Another process may have done so meanwhile.
        let _ = umount2(&mount_point, MntFlags::MNT_FORCE | MntFlags::MNT_DETACH);
    }
}

/// Returns the mount point if this mount table line is one of our mounts and its process is dead.
fn stale_mount_point(line: &str) -> Option<PathBuf> {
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

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::io::ErrorKind;
    use std::os::fd::AsRawFd;
    use std::path::Path;

    use nix::mount::{MsFlags, mount};

    use super::super::may_mount;
    use super::*;

    #[test]
    fn only_mounts_of_dead_processes_are_stale() {
        let line = |source: &str| format!("83 31 0:45 / /tmp/a\\040b rw,nosuid - fuse {source} rw,user_id=0");
        assert_eq!(stale_mount_point(&line(&source())), None);
        assert_eq!(stale_mount_point(&line("sshfs")), None);
        let mount_point = Some(PathBuf::from("/tmp/a b"));
        let own_pid = std::process::id();
        // The same PID, reused by another process.
        assert_eq!(
            stale_mount_point(&line(&format!("{SOURCE_PREFIX}:{own_pid}:1"))),
            mount_point
        );
        assert_eq!(
            stale_mount_point(&line(&format!("{SOURCE_PREFIX}:4194305:1"))),
            mount_point
        );
    }
    /// Simulates the mount of a killed process: it remains, and nothing serves it.
    fn create_stale_mount(mount_point: &Path) {
        let device = File::options().read(true).write(true).open("/dev/fuse").unwrap();
        let source = format!("{SOURCE_PREFIX}:4194305:1");
        let options = format!("fd={},rootmode=40000,user_id=0,group_id=0", device.as_raw_fd());
        let none = MsFlags::empty();
        mount(
            Some(source.as_str()),
            mount_point,
            Some("fuse"),
            none,
            Some(options.as_str()),
        )
        .unwrap();
    }

    #[test]
    fn stale_mount_is_removed_by_the_next_process() {
        if !may_mount() {
            return;
        }
        let dir = tempfile::tempdir().unwrap();
        create_stale_mount(dir.path());
        let dead = fs::metadata(dir.path()).map_err(|error| error.kind());
        assert_eq!(dead.map(drop), Err(ErrorKind::NotConnected), "nobody hangs at it");
        unmount();
        assert!(fs::metadata(dir.path()).is_ok());
    }
}
