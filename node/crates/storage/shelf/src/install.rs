//! Stages the rows of a group snapshot next to a replica's current state, and switches over to them.
//!
//! Invariants
//! - The replica is unchanged until the switch. Staged rows are stored under the next generation, which nothing reads.
//! - The switch is one batch, ordered with the replica's log operations. It updates the generation, removes the old rows, and
//!   copies the blobs of entries past the snapshot.
//! - Staged rows belong to one snapshot. Blobs may come from earlier snapshots with the same entries. Blobs that the snapshot
//!   does not refer to are removed.
//! - Only one step runs at a time, and none while a complete snapshot waits for its switch.
//! - Blobs bypass the write-ahead log, and are flushed before the switch is queued. Rows are synced with the switch.
//! - A crash before the switch may lose any of the blobs, and the last rows. So each time the shelf is opened, staging restarts
//!   from the data that survived.

use std::collections::BTreeSet;
use std::mem;
use std::ops::{ControlFlow, Range};
use std::sync::atomic::Ordering;

use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use parking_lot::MutexGuard;

use crate::committer::Completion;
use crate::encode::Op;
use crate::engine::{Batch, Column, KeyRange};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{self, ADOPTED_GENERATION, FIRST_GENERATION, Generation, Prefix};
use crate::limits::{PACK_PAGE_BYTES, STAGED_WRITE_BYTES};
use crate::load;
use crate::packs::Reference;
use crate::record::{self, ReplicaRecord, ReplicaState};
use crate::replica::ReplicaStore;
use crate::shelf::Shelf;
use crate::state::StateView;

/// One step of staging a snapshot. The next step waits until this value is dropped. All calls block.
pub struct Staging<'s> {
    pub(crate) store: &'s ReplicaStore,
    generation: Generation,
    staging_tag: MutexGuard<'s, Option<Vec<u8>>>,
}

/// A completely staged snapshot. No other snapshot can be staged while it waits to be installed.
pub struct StagedSnapshot {
    store: ReplicaStore,
    generation: Generation,
    is_queued: bool,
}

impl ReplicaStore {
    /// Begins to stage the snapshot named by `tag`. Data already staged for this snapshot is kept. If another snapshot was being
    /// staged, only its blobs are kept, and the caller selects those that it needs ([`Staging::retain_blobs`]). Blocks.
    ///
    /// # Errors
    /// `Refused` while a snapshot waits to be installed, or an engine error.
    pub fn stage(&self, tag: &[u8]) -> Result<Staging<'_>, ShelfError> {
        let mut staging_tag = self.lock_staging_tag()?;
        *staging_tag = None;
        self.replica.has_nothing_to_reuse.store(false, Ordering::Relaxed);
        if self.row()?.staging.as_deref() != Some(tag) {
            self.drop_staged(&[Column::State, Column::Log], Some(tag.to_vec()))?;
        }
        *staging_tag = Some(tag.to_vec());
        Ok(self.staging(staging_tag))
    }

    /// The snapshot named by `tag`, if it is the last that [`ReplicaStore::stage`] began since the shelf was opened. Blocks.
    #[must_use]
    pub fn staged(&self, tag: &[u8]) -> Option<Staging<'_>> {
        let staging_tag = self.lock_staging_tag().ok()?;
        let tag_matches = staging_tag.as_deref() == Some(tag);
        tag_matches.then(|| self.staging(staging_tag))
    }

    /// Drops all staged data, for example because its history differs from that of the future log. Blocks.
    ///
    /// # Errors
    /// As [`ReplicaStore::stage`].
    pub fn discard_staged(&self) -> Result<(), ShelfError> {
        let mut staging_tag = self.lock_staging_tag()?;
        *staging_tag = None;
        self.drop_staged(&[Column::State, Column::Log, Column::Blob], None)
    }

    /// Lets garbage collection see the blobs that an install has replaced, and those of a discarded snapshot. The engine would
    /// otherwise notice them only at some later compaction. Returns immediately.
    pub fn reclaim_unused_blobs(&self) {
        let store = self.clone();
        // A shelf that takes no more work needs no space either.
        drop(self.shelf().run_background(move || {
            let (Ok(engine), Ok(row)) = (store.core.engine(), store.row()) else {
                return;
            };
            let start = |generation| Prefix::new(store.id(), generation).start();
            if row.generation > FIRST_GENERATION {
                engine.reclaim_range(&KeyRange::new(start(FIRST_GENERATION), start(row.generation)));
            }
            if row.staging.is_none() {
                engine.reclaim_range(&KeyRange::new(start(row.generation + 1), start(row.generation + 2)));
            }
        }));
    }

    /// Whether the shelf has parts of a snapshot that is not installed. Blocks.
    ///
    /// # Errors
    /// If the replica's record cannot be read.
    pub fn has_staged(&self) -> Result<bool, ShelfError> {
        Ok(self.row()?.staging.is_some())
    }

    /// Waits for the running step to end.
    fn lock_staging_tag(&self) -> Result<MutexGuard<'_, Option<Vec<u8>>>, ShelfError> {
        let staging_tag = self.replica.staging_tag.lock();
        if self.replica.is_installing.load(Ordering::Acquire) {
            let detail = format_args!("replica {}: another snapshot is being installed", self.id().0);
            return Err(ShelfError::new(
                &self.core.label,
                ErrorClass::Refused,
                "stage snapshot",
                detail,
            ));
        }
        Ok(staging_tag)
    }

    fn drop_staged(&self, columns: &[Column], tag: Option<Vec<u8>>) -> Result<(), ShelfError> {
        let _guard = self.core.replica_lifecycle_lock.lock();
        let row = self.row()?;
        let prefix = Prefix::new(self.id(), row.generation + 1);
        let mut batch = Batch::new();
        for column in columns {
            batch.delete_range(*column, prefix.start(), prefix.end());
        }
        let key = key::replica_record(self.id());
        let value = record::seal_record(&key, &ReplicaRecord { staging: tag, ..row });
        batch.put(Column::Shelf, key, value);
        self.core.write_synced(&batch)
    }

    fn row(&self) -> Result<ReplicaRecord, ShelfError> {
        let missing = || ShelfError::damage(&self.core.label, "stage snapshot", "the replica's record is gone");
        load::row(&self.core, self.id())?.ok_or_else(missing)
    }

    fn staging<'s>(&'s self, staging_tag: MutexGuard<'s, Option<Vec<u8>>>) -> Staging<'s> {
        Staging {
            store: self,
            generation: self.replica.generation() + 1,
            staging_tag,
        }
    }
}

impl Shelf {
    /// Returns views of the blobs that retired or doubtful replicas of a group left on this shelf, and of those that
    /// the shelf has adopted, latest replica first.
    /// Only its checksum shows whether such a blob is the group's blob for that entry. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn inactive_replica_views(&self, group: GroupId) -> Result<Vec<StateView>, ShelfError> {
        let (snapshot, mut prefixes, mut views) = (self.core().engine()?.snapshot()?, Vec::new(), Vec::new());
        for replica in self
            .replicas()?
            .into_iter()
            .rev()
            .filter(|replica| replica.group == group)
        {
            let row = load::row(self.core(), replica.id)?.filter(|row| row.state != ReplicaState::Active);
            prefixes.extend(row.map(|row| Prefix::new(replica.id, row.generation)));
            prefixes.extend(self.core().packs().map(|_| Prefix::new(replica.id, ADOPTED_GENERATION)));
        }
        for prefix in prefixes {
            let mut has_blobs = false;
            let scanned = snapshot.scan(Column::Blob, &prefix.all(), &mut |_, _| {
                has_blobs = true;
                ControlFlow::Break(())
            });
            // Intact blobs may follow an unreadable one.
            if has_blobs || scanned.is_err() {
                views.push(StateView::new(snapshot.clone(), prefix));
            }
        }
        Ok(views)
    }
}

impl Staging<'_> {
    pub(crate) fn prefix(&self) -> Prefix {
        Prefix::new(self.store.id(), self.generation)
    }

    /// Whether there are [`Shelf::inactive_replica_views`]. Finding out reads the records of all replicas of the shelf, so
    /// a negative answer is kept until staging begins again.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn may_reuse_blobs(&self) -> Result<bool, ShelfError> {
        let has_nothing = &self.store.replica.has_nothing_to_reuse;
        if !has_nothing.load(Ordering::Relaxed) {
            let views = self.store.shelf().inactive_replica_views(self.store.group())?;
            has_nothing.store(views.is_empty(), Ordering::Relaxed);
        }
        Ok(!has_nothing.load(Ordering::Relaxed))
    }

    /// Adds rows of state. Durable at the latest with the install.
    ///
    /// # Errors
    /// An engine error, which fails the shelf.
    pub fn put_state<K: AsRef<[u8]>>(&self, rows: impl IntoIterator<Item = (K, Bytes)>) -> Result<(), ShelfError> {
        let mut batch = Batch::new();
        for (key, value) in rows {
            batch.put(Column::State, self.prefix().join(key.as_ref()), value);
        }
        self.write(&batch)
    }

    /// Adds the stored records of blobs, which the caller has checked. Durable after [`Staging::complete`].
    ///
    /// # Errors
    /// An engine error, which fails the shelf.
    pub fn put_blobs(&self, blobs: impl IntoIterator<Item = (LogIndex, Bytes)>) -> Result<(), ShelfError> {
        let (core, mut blobs, mut batch) = (&self.store.core, blobs.into_iter().peekable(), Batch::new());
        while let Some((index, record)) = blobs.next() {
            batch.put(Column::Blob, self.prefix().blob(index), record);
            if batch.approximate_bytes() >= STAGED_WRITE_BYTES || blobs.peek().is_none() {
                let written = core.engine()?.write_unlogged(&mem::take(&mut batch));
                written.map_err(|error| core.fail(error))?;
            }
        }
        // A transfer is faster than the background work, and its pieces would be written to blob files first.
        if let Some(packs) = core.packs()
            && let Err(error) = packs.move_recent(core, self.store.id(), PACK_PAGE_BYTES)
        {
            core.check_open()?;
            tracing::warn!(%error, "failed to move pieces into a pack, will retry");
        }
        Ok(())
    }

    /// Drops the staged blobs in a range of entries that `should_retain` rejects, given index and record. Returns the remaining
    /// indexes. At an unreadable blob, drops the remainder of the range.
    ///
    /// A blob in a pack is not read, and has no record here. It was verified when it was staged, and read back when it was packed.
    /// A placeholder in a pack is always dropped.
    ///
    /// # Errors
    /// An engine error, which fails the shelf.
    pub fn retain_blobs(
        &self,
        range: Range<LogIndex>,
        mut should_retain: impl FnMut(LogIndex, Option<&[u8]>) -> bool,
    ) -> Result<BTreeSet<LogIndex>, ShelfError> {
        let keys = KeyRange::new(self.prefix().blob(range.start), self.prefix().blob(range.end));
        let (mut retained, mut batch, mut next) = (BTreeSet::new(), Batch::new(), keys.from.clone());
        let (core, mut rejected) = (&self.store.core, BTreeSet::new());
        let snapshot = core.database()?.snapshot()?;
        let scanned = snapshot.scan(Column::Blob, &keys, &mut |key, record| {
            match key::last_index(key).filter(|index| should_retain(*index, Some(record))) {
                Some(index) => drop(retained.insert(index)),
                None => drop(rejected.insert(key.to_vec())),
            }
            next = [key, &[0]].concat();
            ControlFlow::Continue(())
        });
        let readable = match scanned {
            Err(error) if error.class() != ErrorClass::Medium => return Err(error),
            Err(_) => {
                batch.delete_range(Column::Blob, next.clone(), self.prefix().blob(range.end));
                KeyRange::new(keys.from, next)
            }
            Ok(()) => keys,
        };
        snapshot.scan(Column::Reference, &readable, &mut |key, row| {
            if let Some(index) = key::last_index(key)
                && !retained.contains(&index)
                && !rejected.contains(key)
            {
                let has_data = Reference::unseal(&core.label, key, row).is_ok_and(|it| it.checksum.is_some());
                if has_data && should_retain(index, None) {
                    retained.insert(index);
                } else {
                    rejected.insert(key.to_vec());
                }
            }
            ControlFlow::Continue(())
        })?;
        rejected.into_iter().for_each(|key| batch.delete(Column::Blob, key));
        if !batch.is_empty() {
            self.write(&batch)?;
        }
        Ok(retained)
    }

    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        let core = &self.store.core;
        core.engine()?.write(batch).map_err(|error| core.fail(error))
    }

    /// A view of the data staged so far: rows, and blobs through [`StateView::blob`].
    ///
    /// # Errors
    /// When the shelf is closed or has failed.
    pub fn view(&self) -> Result<StateView, ShelfError> {
        Ok(StateView::new(self.store.core.engine()?.snapshot()?, self.prefix()))
    }

    /// Ends staging, and makes the blobs durable.
    ///
    /// # Errors
    /// An engine error, which fails the shelf.
    pub fn complete(mut self) -> Result<StagedSnapshot, ShelfError> {
        let core = &self.store.core;
        core.engine()?.flush_blobs().map_err(|error| core.fail(error))?;
        *self.staging_tag = None;
        self.store.replica.is_installing.store(true, Ordering::Release);
        Ok(StagedSnapshot {
            store: self.store.clone(),
            generation: self.generation,
            is_queued: false,
        })
    }
}

impl StagedSnapshot {
    /// Makes the staged rows the replica's state, which then reflects the log up to `upto`. Returns immediately. When `done` gets
    /// `Ok`, the switch is durable and new views show it.
    pub fn install(mut self, upto: LogIndex, done: Completion) {
        // The write clears the `is_installing` flag. If the write never happens, the replica is retired or the shelf has failed, so
        // nothing more will be staged.
        self.is_queued = true;
        let generation = self.generation;
        self.store
            .queue(Op::Install { generation, upto }, Some(done), |_, _| Ok(()));
    }
}

impl Drop for StagedSnapshot {
    fn drop(&mut self) {
        if !self.is_queued {
            self.store.replica.is_installing.store(false, Ordering::Release);
        }
    }
}
