//! Which lines of the mount table are mounts that a killed test left behind.

use std::path::PathBuf;

use chaos_tests::fault_fs::leftovers::{SOURCE_PREFIX, source, stale_mount_point};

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
