//! Packs: append-only files that hold the bodies of a group outside the database (DESIGN D52). `docs/developer/packs.md` has the
//! states of a piece and the crash points.
//!
//! Every piece is first written to the database's blob column. From level 30 on, `mover.rs` copies it into a pack and replaces it
//! with a *reference* under the same key. `engine.rs` hides that from the rest of the crate, so a reference is deleted exactly
//! when the piece would have been. Several references may name one piece (`link.rs`).
//!
//! Invariants
//! - A reference is written only after its piece is synced and read back, and in one batch with the deletion of the old value.
//! - A move never undoes a write or deletion of its key.
//! - A new reference names new bytes, or copies a reference that exists at that time. Both happen under [`Packs::open_packs`].
//!   So bytes that have no reference in a snapshot taken under that lock never get one, and `sweep.rs` may free them. The
//!   exception is an adoption, which never overlaps a sweep of its group.
//! - Bytes are freed only after the deletion of their references is durable, and after all older readers have ended.
//! - No block that holds a part of a referenced piece is ever written again.
//! - Nothing of a group is freed while the database may have lost references to it: while a replica of the group is doubtful, and
//!   from the start of an adoption until its references are deleted (`adopt.rs`).

mod adopt;
mod engine;
mod files;
mod format;
mod link;
mod mover;
mod ranges;
mod survey;
mod sweep;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use mail_model::{GroupId, Level, ReplicaId};
use parking_lot::Mutex;

pub(crate) use self::adopt::Adopter;
pub(crate) use self::engine::PackEngine;
pub(crate) use self::files::PACKS_DIR;
use self::files::PackFiles;
pub(crate) use self::format::Reference;
#[cfg(feature = "fuzzing")]
pub(crate) use self::format::fuzz;
pub(crate) use self::mover::Source;
use self::mover::{OpenPack, RecentPieces};
#[cfg(feature = "fuzzing")]
pub(crate) use self::survey::ClearedRow;
pub(crate) use self::sweep::Sweeper;
use crate::error::ShelfLabel;
use crate::key::BlobKey;

/// The packs of one open shelf.
pub(crate) struct Packs {
    label: ShelfLabel,
    pub(crate) files: PackFiles,
    /// Whether the shelf's level allows packs.
    is_enabled: AtomicBool,
    /// The pack that each group appends to. Locked while references are added, and before [`Packs::writes`].
    open_packs: Mutex<BTreeMap<GroupId, OpenPack>>,
    /// Locked during each write that changes a piece.
    writes: Mutex<Writes>,
    readers: Mutex<Readers>,
}

/// What the writes to the blob column mean for the background work.
#[derive(Default)]
struct Writes {
    /// The keys that are being moved. A write to a key removes it, which cancels its move.
    moving: BTreeSet<BlobKey>,
    recent: BTreeMap<ReplicaId, RecentPieces>,
    /// The replicas that may have left unreferenced pieces since the sweeper last looked.
    shrunk: BTreeSet<ReplicaId>,
}

/// Each snapshot and each running read holds a clone of the token that was current when it began.
#[derive(Default)]
struct Readers {
    current: Arc<()>,
    older: Vec<Weak<()>>,
}

impl Packs {
    /// The packs of the shelf in `dir`, which is at `level`. Reads no pack.
    pub(crate) fn new(label: &ShelfLabel, dir: &Path, level: Level) -> Arc<Self> {
        let files = PackFiles::new(dir);
        Arc::new(Self {
            label: label.clone(),
            // An administrator may have removed a damaged level file.
            is_enabled: AtomicBool::new(level >= Level::ONE_ZERO || files.exist()),
            files,
            open_packs: Mutex::default(),
            writes: Mutex::default(),
            readers: Mutex::default(),
        })
    }

    pub(crate) fn is_enabled(&self) -> bool {
        self.is_enabled.load(Ordering::Acquire)
    }

    /// Lets the group of a replica be swept soon.
    pub(crate) fn request_sweep(&self, replica: ReplicaId) {
        self.writes.lock().shrunk.insert(replica);
    }

    /// Registers a reader. Call it before reading the first reference.
    fn begin_read(&self) -> Arc<()> {
        self.readers.lock().current.clone()
    }

    /// Makes all present readers count as older.
    fn separate_readers(&self) {
        let mut readers = self.readers.lock();
        let token = std::mem::take(&mut readers.current);
        readers.older.retain(|older| older.strong_count() > 0);
        readers.older.push(Arc::downgrade(&token));
    }

    fn has_older_readers(&self) -> bool {
        self.readers.lock().older.iter().any(|older| older.strong_count() > 0)
    }
}
