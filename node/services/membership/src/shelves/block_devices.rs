//! Finds the block devices of a file system in `/proc` and `/sys`. Nothing in `/dev` is read, because the systemd unit hides it.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use super::mount_tables::{table_rows, unescape};

/// Returns the id of the mount that contains `dir`. Unlike a path, it is right for symbolic links and for mounts that hide others.
/// Unlike a device number, it is right for the subvolumes of btrfs. Blocks.
pub(super) fn mount_id(dir: &Path) -> Option<String> {
    let file = File::open(dir).ok()?;
    let info = fs::read_to_string(format!("/proc/self/fdinfo/{}", file.as_raw_fd())).ok()?;
    let id = info.lines().find_map(|line| line.strip_prefix("mnt_id:"))?;
    Some(id.trim().to_owned())
}

/// A mounted file system.
pub(super) struct Mount {
    /// Its type, such as `ext4`.
    pub(super) kind: Vec<u8>,
    /// What was mounted, such as a device or an export.
    pub(super) source: PathBuf,
    /// Its device number, as `MAJOR:MINOR`.
    number: PathBuf,
}

impl Mount {
    /// Returns the mount with this id. `root` contains `proc` and `sys`.
    pub(super) fn find(root: &Path, id: &str) -> Option<Self> {
        let mounts = fs::read(root.join("proc/self/mountinfo")).ok()?;
        let row = table_rows(&mounts).find(|row| row.first().copied() == Some(id.as_bytes()))?;
        // proc_pid_mountinfo(5): the device number is the third field. The type and the source follow a dash.
        let mut tail = row.iter().copied().skip_while(|field| *field != b"-").skip(1);
        Some(Self {
            kind: tail.next()?.to_vec(),
            source: unescape(tail.next()?),
            number: OsStr::from_bytes(row.get(2).copied()?).into(),
        })
    }

    /// Returns the directories of its devices in sysfs, or `None` if the kernel does not name all of them.
    pub(super) fn devices(&self, root: &Path) -> Option<Vec<PathBuf>> {
        match self.kind.as_slice() {
            b"btrfs" => btrfs_devices(root, &self.source),
            // These may have several devices, of which the kernel names one.
            b"bcachefs" | b"f2fs" => None,
            // A file system without a block device has a number that sysfs does not list.
            _ => Some(vec![root.join("sys/dev/block").join(&self.number)]),
        }
    }
}

/// Returns all devices of the btrfs file system that was mounted from `source`.
fn btrfs_devices(root: &Path, source: &Path) -> Option<Vec<PathBuf>> {
    let name = source.file_name()?;
    let is_source = |device: &PathBuf| {
        if source.starts_with("/dev/mapper") {
            mapper_name(device).as_deref().map(OsStr::new) == Some(name)
        } else {
            device.file_name() == Some(name)
        }
    };
    let file_systems = entries(&root.join("sys/fs/btrfs")).ok()?;
    let mut device_lists = file_systems.iter().filter_map(|dir| entries(&dir.join("devices")).ok());
    device_lists.find(|devices| devices.iter().any(is_source))
}

/// Returns the name in `/dev/mapper` of the device with this directory in sysfs.
pub(super) fn mapper_name(device: &Path) -> Option<String> {
    let name = fs::read_to_string(device.join("dm/name")).ok()?;
    Some(name.trim_end().to_owned())
}

/// Returns the paths of all entries of a directory.
pub(super) fn entries(dir: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(dir)?
        .map(|entry| entry.map(|entry| entry.path()))
        .collect()
}
