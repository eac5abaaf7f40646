//! The state directory of a node: its lock, the pid file, and the marker that the shelves were created. This is the only place in
//! the node that syncs files.
//!
//! Invariants
//! - The process that holds a [`StateDir`] is the only process of this node.
//! - The marker is durable before the first start. From then on, a missing shelf is treated as lost, never as new.

use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use cluster_config::{LOCK_FILE, PID_FILE, SHELVES_CREATED_FILE, SHELVES_CREATED_NOTE};
use nix::errno::Errno;
use nix::fcntl::{Flock, FlockArg};

const FILE_MODE: u32 = 0o600;

/// A state directory that this process has locked. Dropping it releases the lock.
pub(crate) struct StateDir {
    dir: PathBuf,
    wrote_pid: bool,
    _lock: Flock<File>,
}

impl StateDir {
    /// Locks the directory for this process.
    pub(crate) fn lock(dir: &Path) -> anyhow::Result<Self> {
        let path = dir.join(LOCK_FILE);
        let file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(false)
            .mode(FILE_MODE)
            .open(&path)
            .with_context(|| format!("open {}", path.display()))?;
        match Flock::lock(file, FlockArg::LockExclusiveNonblock) {
            Ok(lock) => Ok(Self {
                dir: dir.to_owned(),
                wrote_pid: false,
                _lock: lock,
            }),
            Err((_, Errno::EWOULDBLOCK)) => {
                let pid = fs::read_to_string(dir.join(PID_FILE)).unwrap_or_default();
                bail!("this node runs already, as process {}", pid.trim())
            }
            Err((_, errno)) => Err(errno).with_context(|| format!("lock {}", path.display())),
        }
    }

    /// Writes the pid file, which is removed on drop. A failure is not fatal: a full system disk is no reason to leave good
    /// shelves unused.
    pub(crate) fn write_pid(&mut self) {
        let path = self.dir.join(PID_FILE);
        self.wrote_pid = true;
        if let Err(error) = fs::write(&path, format!("{}\n", std::process::id())) {
            tracing::warn!(path = %path.display(), %error, "failed to write the pid file, continuing without it");
            // A missing pid file is better than a stale or partial one.
            let _ = fs::remove_file(&path);
        }
    }

    /// Whether the shelves of this node were created.
    pub(crate) fn has_shelves(&self) -> bool {
        self.dir.join(SHELVES_CREATED_FILE).exists()
    }

    /// Durably records that the shelves were created.
    pub(crate) fn mark_shelves_created(&self) -> anyhow::Result<()> {
        let path = self.dir.join(SHELVES_CREATED_FILE);
        let write = || {
            let mut file = OpenOptions::new()
                .write(true)
                .create_new(true)
                .mode(FILE_MODE)
                .open(&path)?;
            file.write_all(SHELVES_CREATED_NOTE.as_bytes())?;
            file.sync_all()?;
            File::open(&self.dir)?.sync_all()
        };
        write().with_context(|| format!("write {}", path.display()))
    }
}

impl Drop for StateDir {
    fn drop(&mut self) {
        if self.wrote_pid {
            // A leftover pid file is harmless: the lock shows whether a node is running.
            let _ = fs::remove_file(self.dir.join(PID_FILE));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn second_process_is_refused_with_the_pid_of_the_first() {
        let dir = tempfile::tempdir().unwrap();
        let mut first = StateDir::lock(dir.path()).unwrap();
        first.write_pid();
        let error = StateDir::lock(dir.path()).err().unwrap().to_string();
        assert!(error.contains(&format!("process {}", std::process::id())), "{error}");
        drop(first);
        assert!(!dir.path().join(PID_FILE).exists());
        StateDir::lock(dir.path()).unwrap();
    }

    #[test]
    fn shelves_marker_is_written_once() {
        let dir = tempfile::tempdir().unwrap();
        let state = StateDir::lock(dir.path()).unwrap();
        assert!(!state.has_shelves());
        state.mark_shelves_created().unwrap();
        assert!(state.has_shelves() && state.mark_shelves_created().is_err());
    }
}
