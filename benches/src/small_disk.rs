//! A small ext4 file system in a file, so that a shelf can fill up. Needs root.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};
use nix::sys::statvfs::statvfs;

/// Mounted until it is dropped.
pub(crate) struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Creates a file system of `megabytes` in the file `image` and mounts it on `mount_point`. The contents of that directory
    /// are moved into the new file system.
    ///
    /// # Errors
    /// When this process is not root, or the system has no loop devices.
    pub(crate) fn mount(image: &Path, megabytes: u64, mount_point: &Path) -> anyhow::Result<Self> {
        fs::create_dir_all(mount_point).with_context(|| format!("make {}", mount_point.display()))?;
        run(Command::new("fallocate")
            .arg(format!("--length={megabytes}M"))
            .arg(image))?;
        let options = [
            "-q",
            "-m",
            "0",
            "-E",
            "nodiscard,lazy_itable_init=0,lazy_journal_init=0",
            "-d",
        ];
        run(Command::new("mkfs.ext4").args(options).arg(mount_point).arg(image))?;
        // Avoid a second page cache, so that a sync costs the same as on the underlying disk.
        let device = run(Command::new("losetup")
            .args(["--find", "--show", "--direct-io=on"])
            .arg(image))?;
        let mounted = run(Command::new("mount").arg(&device).arg(mount_point)).map(|_| Self(mount_point.to_owned()));
        // A device that is in use is detached when it is unmounted.
        run(Command::new("losetup").args(["--detach", &device]))?;
        mounted
    }

    /// Returns the disk usage in per cent.
    pub(crate) fn usage_percent(&self) -> anyhow::Result<u64> {
        let stats = statvfs(&self.0).with_context(|| format!("statvfs {}", self.0.display()))?;
        let used = stats.blocks() - stats.blocks_free();
        Ok(100 * used / (used + stats.blocks_available()))
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        if let Err(error) = run(Command::new("umount").arg("--lazy").arg(&self.0)) {
            eprintln!("bench: {error:#}");
        }
    }
}

/// Returns what the command has printed.
fn run(command: &mut Command) -> anyhow::Result<String> {
    let output = command.output().with_context(|| format!("run {command:?}"))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "{command:?}, which needs root: {}",
        stderr.trim()
    );
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
