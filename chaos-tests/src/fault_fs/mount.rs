//! The handle with which a test creates, controls and removes a mount.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use fuser::{BackgroundSession, Config, MountOption};
use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::mount::{MntFlags, umount2};
use nix::unistd::Uid;

use super::capacity;
use super::counts::Counts;
use super::disk::Disk;
use super::fault::{Fault, FaultId, Files};
use super::faults::Faults;
use super::leftovers;
use super::limits::THREADS;
use super::rot::{self, FlippedBit};
use super::server::{Server, Shared};
use super::single_fault::{CallFault, Trace, TracedCall};
use super::unsynced::{Loss, LostData};

/// Set this environment variable on a machine without FUSE to skip the tests that need it.
pub const SKIP_FUSE_ENV: &str = "HOLDFAST_WITHOUT_FUSE";

/// Whether file systems can be mounted here. If not, and [`SKIP_FUSE_ENV`] is set, prints the reason.
///
/// # Panics
/// When mounting is not possible and [`SKIP_FUSE_ENV`] is not set.
#[must_use]
pub fn may_mount() -> bool {
    let try_mount = || {
        let dir = tempfile::tempdir()?;
        let mount_point = dir.path().join("mounted");
        fs::create_dir(&mount_point)?;
        Mount::new(&dir.path().join("behind"), &mount_point, 0).map(drop)
    };
    let device_opened = OpenOptions::new().read(true).write(true).open("/dev/fuse").map(drop);
    let Err(reason) = device_opened.and_then(|()| try_mount()) else {
        return true;
    };
    assert!(
        std::env::var_os(SKIP_FUSE_ENV).is_some(),
        "no file system can be mounted with FUSE here: {reason}\nOn a machine that has no /dev/fuse or forbids mounts, set \
         {SKIP_FUSE_ENV}=1 to leave this test out."
    );
    eprintln!("skipped because {SKIP_FUSE_ENV} is set: {reason}");
    false
}

/// A mounted fault-injecting file system. Dropping it unmounts it, and blocked calls then fail.
pub struct Mount {
    mount_point: PathBuf,
    backing_dir: PathBuf,
    shared: Arc<Shared>,
    /// `None` while it is not mounted.
    session: Option<BackgroundSession>,
    /// Keeps the mount busy, so that an abort does not unmount it.
    busy_handle: Option<File>,
}

impl Mount {
    /// Mounts on the existing directory `mount_point`. Files are stored in `storage_dir/files`, which may already exist.
    ///
    /// # Errors
    /// When directories cannot be created, or the mount is not permitted.
    pub fn new(storage_dir: &Path, mount_point: &Path, seed: u64) -> io::Result<Self> {
        // Other users can mount through a helper program, but could neither abort nor unmount.
        if !Uid::effective().is_root() {
            return Err(io::Error::new(
                io::ErrorKind::PermissionDenied,
                "mounting requires root",
            ));
        }
        leftovers::unmount();
        let (files, unlinked_dir) = (storage_dir.join("files"), storage_dir.join("graves"));
        fs::create_dir_all(&files)?;
        fs::create_dir_all(&unlinked_dir)?;
        let shared = Shared::new(Disk::new(files.clone(), unlinked_dir), Faults::new(seed));
        let mut mount = Self {
            mount_point: mount_point.to_owned(),
            backing_dir: files,
            shared: Arc::new(shared),
            session: None,
            busy_handle: None,
        };
        mount.remount()?;
        Ok(mount)
    }

    /// Returns the mount point.
    #[must_use]
    pub fn mount_point(&self) -> &Path {
        &self.mount_point
    }

    /// Returns the backing directory, which bypasses all faults. The serving process must read files here, not below the mount
    /// point.
    #[must_use]
    pub fn backing_dir(&self) -> &Path {
        &self.backing_dir
    }

    /// Makes the mount a disk of this size from now on.
    pub fn set_capacity(&self, bytes: u64) {
        self.shared.disk().set_capacity(bytes);
    }

    /// Returns the space that the files take.
    #[must_use]
    pub fn used_bytes(&self) -> u64 {
        capacity::used_bytes(&self.backing_dir)
    }

    /// Injects a fault in addition to the active ones.
    pub fn inject(&self, fault: Fault) -> FaultId {
        self.shared
            .update_gate(|gate| gate.faults.inject(fault, Instant::now()))
    }

    /// Ends one fault. Calls that it blocked now proceed.
    pub fn end(&self, fault: FaultId) {
        self.shared.update_gate(|gate| gate.faults.end(fault));
    }

    /// Ends all faults. Damage to the files remains.
    pub fn heal(&self) {
        self.shared.update_gate(|gate| gate.faults.end_all());
    }

    /// Starts recording every call. If `fault` is given, the call that it names goes wrong.
    pub fn trace(&self, fault: Option<(TracedCall, CallFault)>) {
        let trace = Trace {
            fault,
            ..Trace::default()
        };
        self.shared.update_gate(|gate| gate.faults.trace = Some(trace));
    }

    /// Ends [`Self::trace`]. Returns the calls, and whether the fault was triggered.
    pub fn end_trace(&self) -> (Vec<TracedCall>, bool) {
        let trace = self
            .shared
            .update_gate(|gate| gate.faults.trace.take())
            .unwrap_or_default();
        (trace.calls, trace.is_triggered)
    }

    /// Drops all state about the files, so that a test can replace them in the backing directory. No process may have any of the
    /// files open.
    pub fn forget_files(&self) {
        self.shared.disk().forget_all();
    }

    /// Fails every blocked call, without effect. A killed process cannot exit while one of its calls is blocked.
    pub fn fail_blocked_calls(&self) {
        self.shared.update_gate(|gate| gate.fail_generation += 1);
    }

    /// Returns the number of blocked calls.
    #[must_use]
    pub fn blocked_calls(&self) -> usize {
        self.shared.update_gate(|gate| gate.blocked_calls)
    }

    /// Flips one bit in each of up to `count` files of a kind, in the files themselves.
    ///
    /// # Errors
    /// I/O errors from the backing directory.
    pub fn rot(&self, files: Files, count: usize, seed: u64) -> io::Result<Vec<FlippedBit>> {
        rot::rot(&self.backing_dir, files, count, seed)
    }

    /// Discards what is not durable. No process may have files open below the mount point.
    ///
    /// # Errors
    /// I/O errors from the backing directory.
    pub fn lose_unsynced(&self, loss: Loss) -> io::Result<LostData> {
        self.shared.disk().discard_unsynced(loss)
    }

    /// All calls since the mount was made.
    #[must_use]
    pub fn counts(&self) -> Counts {
        self.shared.counts().clone()
    }

    /// Aborts the FUSE connection, as a write to its `abort` file would. Calls in flight fail with ECONNABORTED, and later ones
    /// with ENOTCONN until a remount.
    ///
    /// # Errors
    /// Errors from the operating system.
    pub fn abort(&self) -> io::Result<()> {
        // A forced unmount first aborts the connection, and then fails because the mount is busy.
        let outcome = umount2(&self.mount_point, MntFlags::MNT_FORCE);
        self.fail_blocked_calls();
        match outcome {
            Err(Errno::EBUSY) => Ok(()),
            outcome => Ok(outcome?),
        }
    }

    /// Remounts at the same mount point, after [`Self::abort`] or instead of it. Files that were open remain unusable.
    ///
    /// # Errors
    /// When the mount is not permitted.
    pub fn remount(&mut self) -> io::Result<()> {
        self.unmount();
        let mut config = Config::default();
        config.mount_options = vec![
            MountOption::FSName(leftovers::source()),
            MountOption::DefaultPermissions,
            MountOption::NoAtime,
        ];
        config.n_threads = Some(THREADS);
        self.session = Some(fuser::spawn_mount(
            Server(self.shared.clone()),
            &self.mount_point,
            &config,
        )?);
        let busy_handle = OpenOptions::new()
            .read(true)
            .custom_flags(OFlag::O_PATH.bits())
            .open(&self.mount_point)?;
        self.busy_handle = Some(busy_handle);
        Ok(())
    }

    fn unmount(&mut self) {
        self.busy_handle = None;
        if let Some(session) = self.session.take() {
            // Remaining users get errors from now on.
            let _ = umount2(&self.mount_point, MntFlags::MNT_FORCE | MntFlags::MNT_DETACH);
            self.fail_blocked_calls();
            // The result of the session's threads does not matter.
            let _ = session.join();
        }
    }
}

impl Drop for Mount {
    fn drop(&mut self) {
        self.unmount();
    }
}
