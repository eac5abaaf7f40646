//! The mount that a killed test left behind is removed.

use std::fs;
use std::fs::File;
use std::io::ErrorKind;
use std::os::fd::AsRawFd;
use std::path::Path;

use chaos_tests::fault_fs::leftovers::{SOURCE_PREFIX, unmount};
use chaos_tests::fault_fs::may_mount;
use nix::mount::{MsFlags, mount};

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
