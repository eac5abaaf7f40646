//! A shelf on a real disk, and the state directory of its node.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use mail_model::{ClusterId, Level, NodeId, ReplicaId, ShelfId};
use shelf::{OpenOutcome, RestartVerdict, SharedPool, Shelf, ShelfConfig, ShelfError, ShelfIdentity};

pub(crate) const IDENTITY: ShelfIdentity = ShelfIdentity {
    cluster: ClusterId([1; 16]),
    node: NodeId([2; 16]),
    shelf: ShelfId([3; 16]),
};
pub(crate) const REPLICA: ReplicaId = ReplicaId(5);
/// Long enough for any machine. No test measures time with it.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(120);

/// A temporary directory with the shelf in `shelf` and the state directory in `state`.
pub(crate) struct Rig {
    root: tempfile::TempDir,
    pub(crate) pool: SharedPool,
}

/// Threads of a dropped shelf may still be running, and the process must not exit before them.
impl Drop for Rig {
    fn drop(&mut self) {
        let shelf = fs::File::open(self.path("shelf/holdfast-shelf"));
        // The shelf may not exist.
        let _ = shelf.and_then(|shelf| shelf.lock());
    }
}

impl Rig {
    /// Creates a rig in which both directories are empty.
    pub(crate) fn empty() -> Self {
        let rig = Self {
            root: tempfile::tempdir().expect("temporary directory"),
            pool: SharedPool::new(1, 8 << 20).expect("pool"),
        };
        for name in ["shelf", "state"] {
            fs::create_dir(rig.path(name)).expect("made");
        }
        rig
    }

    /// Creates a rig with a new shelf.
    pub(crate) fn new() -> Self {
        let rig = Self::empty();
        rig.init().expect("made");
        rig
    }

    pub(crate) fn init(&self) -> Result<(), ShelfError> {
        shelf::init("sun0", &self.path("shelf"), &IDENTITY, &self.pool)
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    pub(crate) fn config(&self) -> ShelfConfig {
        ShelfConfig {
            name: "sun0".to_owned(),
            dir: self.path("shelf"),
            fast_dir: None,
            cluster: IDENTITY.cluster,
            node: IDENTITY.node,
            state_dir: self.path("state"),
            siblings: Vec::new(),
            epoch: 1,
            max_level: Level::MAX_SUPPORTED,
        }
    }

    pub(crate) fn open(&self) -> Result<OpenOutcome, ShelfError> {
        shelf::open(&self.config(), &self.pool)
    }

    pub(crate) fn open_trusted(&self) -> (Shelf, RestartVerdict) {
        match self.open().expect("opens") {
            OpenOutcome::Trusted(shelf, verdict) => (shelf, verdict),
            OpenOutcome::Doubtful(doubtful) => panic!("doubtful: {}", doubtful.verdict()),
        }
    }

    /// Whether the state directory has this high-water mark.
    pub(crate) fn has_mark(&self, expected: u64) -> bool {
        let Ok(files) = fs::read_dir(self.path("state/marks")) else {
            return false;
        };
        files.flatten().any(|file| {
            let bytes = fs::read(file.path()).unwrap_or_default();
            // The batch number in each of the two slots, see `shelf/src/high_water.rs`.
            let slots = [25, 4096 + 25].map(|at| bytes.get(at..at + 8) == Some(expected.to_le_bytes().as_slice()));
            slots.contains(&true)
        })
    }
}

/// Copies the files of a directory that has no subdirectories.
pub(crate) fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir(to).expect("made");
    for entry in fs::read_dir(from).expect("lists") {
        let entry = entry.expect("listed");
        fs::copy(entry.path(), to.join(entry.file_name())).expect("copied");
    }
}
