//! An in-memory engine for simulation. It models a disk that survives process crashes and loses unsynced data, and supports fault
//! injection.
//!
//! Invariants
//! - [`MemDisk`] is the medium, [`MemEngine`] one opening of it. A crash ends the opening: its handles then return errors, so
//!   that a dead process cannot write.
//! - Synced batches and a prefix of the unsynced batches survive a crash, as with a write-ahead log. A torn batch is lost
//!   entirely, because its checksum fails. Only [`Crash::LoseSynced`] breaks this rule: like a damaged log, it also loses the
//!   last synced batches.
//! - Unlogged blobs survive a crash only after they are flushed.
//! - The level mark is a separate file that is synced immediately. It survives every crash.
//! - No clocks, threads or internal randomness: the caller's seed determines the outcome.

use std::collections::{BTreeMap, VecDeque};
use std::ops::{Bound, ControlFlow};
use std::sync::Arc;

use bytes::Bytes;
use mail_model::LevelMark;
use parking_lot::{Mutex, MutexGuard};

use crate::engine::{Batch, BatchOp, Column, Engine, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::space::BlobUsage;

type Rows = BTreeMap<Vec<u8>, Bytes>;
type Row<'r> = (&'r Vec<u8>, &'r Bytes);
type Columns = [Arc<Rows>; Column::ALL.len()];

/// Which unsynced batches survive a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Crash {
    /// No unsynced batch survives: power was cut before the page cache reached the disk.
    LoseUnsynced,
    /// A prefix chosen by the seed; the batch after it was torn and is gone.
    KeepPrefix {
        /// Decides how many survive.
        seed: u64,
    },
    /// All batches survive: the process died, but the machine kept running.
    KeepAll,
    /// No unsynced batch survives, and the last synced batches are lost too: the log on the disk was damaged, and recovery
    /// dropped everything after the damage.
    LoseSynced {
        /// The number of batches to lose, at most [`UNDOABLE_BATCHES_MAX`].
        batches: usize,
    },
}

/// Number of synced batches that a disk can still lose.
pub const UNDOABLE_BATCHES_MAX: usize = 1_024;

/// The values that a batch replaced. Restoring them in reverse order undoes the batch.
type Undo = Vec<(Column, Vec<u8>, Option<Bytes>)>;

/// The faults to inject into a [`MemDisk`]. Each can be enabled separately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemFaults {
    /// Writes fail with this class.
    pub fail_writes: Option<ErrorClass>,
    /// Syncs fail with this class. The data that they should have made durable is lost at the next crash.
    pub fail_syncs: Option<ErrorClass>,
    /// Reads fail with this class.
    pub fail_reads: Option<ErrorClass>,
    /// This many of the next reads fail their checksum, although the stored data is intact. A scan fails halfway.
    pub misreads: u32,
    /// Syncs return `Ok` and do nothing, like a disk that ignores cache flushes.
    pub lie_about_syncs: bool,
    /// Syncs do not return: the shelf that uses this disk is not pumped while this fault is enabled.
    pub stalled: bool,
    /// Writes that put anything fail for lack of space. Pure deletes still succeed.
    pub full: bool,
}

impl MemFaults {
    /// The error class of a write, if it fails.
    fn write_error_class(&self, grows: bool) -> Option<ErrorClass> {
        self.fail_writes.or((self.full && grows).then_some(ErrorClass::Full))
    }
}

#[derive(Default)]
struct Medium {
    name: String,
    /// Which opening may use the medium.
    epoch: u64,
    current: Columns,
    durable: Columns,
    unsynced: Vec<Batch>,
    /// Undo records of the last synced batches, the latest at the back.
    synced: VecDeque<Undo>,
    level: LevelMark,
    faults: MemFaults,
    blob_usage: Option<BlobUsage>,
    damaged: Vec<(Column, Vec<u8>)>,
    /// A reference counter: each snapshot holds a clone.
    snapshots: Arc<()>,
}

impl Medium {
    fn make_durable(&mut self, batch: &Batch) {
        let undo = apply(&mut self.durable, batch);
        self.synced.push_back(undo);
        if self.synced.len() > UNDOABLE_BATCHES_MAX {
            self.synced.pop_front();
        }
    }

    fn undo_synced(&mut self, batches: usize) {
        for _ in 0..batches {
            for (column, key, old_value) in self.synced.pop_back().unwrap_or_default().into_iter().rev() {
                let rows = Arc::make_mut(&mut self.durable[column.index()]);
                match old_value {
                    Some(value) => rows.insert(key, value),
                    None => rows.remove(&key),
                };
            }
        }
    }
}

/// The medium. Clones are handles to the same disk.
#[derive(Clone)]
pub struct MemDisk {
    medium: Arc<Mutex<Medium>>,
}

impl MemDisk {
    /// An empty disk.
    #[must_use]
    pub fn new(name: &str) -> Self {
        let medium = Medium {
            name: name.to_owned(),
            ..Medium::default()
        };
        Self {
            medium: Arc::new(Mutex::new(medium)),
        }
    }

    /// Opens the disk, and ends any earlier opening.
    #[must_use]
    pub fn open(&self) -> MemEngine {
        let mut medium = self.lock();
        medium.epoch += 1;
        let label = ShelfLabel::new(&medium.name, medium.epoch);
        MemEngine {
            disk: self.clone(),
            label,
        }
    }

    /// Ends the current opening and discards data as `crash` specifies.
    pub fn crash(&self, crash: Crash) {
        let mut medium = self.lock();
        medium.epoch += 1;
        let unsynced = std::mem::take(&mut medium.unsynced);
        let surviving = match crash {
            Crash::LoseUnsynced => 0,
            Crash::LoseSynced { batches } => {
                medium.undo_synced(batches);
                0
            }
            Crash::KeepPrefix { seed } => usize::try_from(mix(seed) % (unsynced.len() as u64 + 1)).unwrap_or(0),
            Crash::KeepAll => unsynced.len(),
        };
        for batch in &unsynced[..surviving] {
            medium.make_durable(batch);
        }
        medium.current = medium.durable.clone();
    }

    /// The highest level of any data that may be on the disk, open or not. A release that does not support this level must not
    /// open the disk.
    #[must_use]
    pub fn level(&self) -> LevelMark {
        self.lock().level.clone()
    }

    /// Sets the enabled faults.
    pub fn set_faults(&self, faults: MemFaults) {
        self.lock().faults = faults;
    }

    /// Sets the space that the disk reports. It does not follow the writes.
    pub fn set_blob_usage(&self, usage: BlobUsage) {
        self.lock().blob_usage = Some(usage);
    }

    /// The enabled faults.
    #[must_use]
    pub fn faults(&self) -> MemFaults {
        self.lock().faults.clone()
    }

    /// Damages one stored value: reading it fails until it is rewritten.
    pub fn corrupt(&self, column: Column, key: &[u8]) {
        self.lock().damaged.push((column, key.to_vec()));
    }

    /// Silently changes one stored value, so that no checksum of the disk detects it.
    pub fn alter(&self, column: Column, key: &[u8], change: impl FnOnce(&mut Vec<u8>)) {
        let mut medium = self.lock();
        let Medium { current, durable, .. } = &mut *medium;
        let Some(value) = current[column.index()].get(key) else {
            return;
        };
        let mut value = value.to_vec();
        change(&mut value);
        let value = Bytes::from(value);
        for rows in [current, durable] {
            Arc::make_mut(&mut rows[column.index()]).insert(key.to_vec(), value.clone());
        }
    }

    /// The keys of a column, so that a test can pick one to damage.
    #[must_use]
    pub fn keys(&self, column: Column) -> Vec<Vec<u8>> {
        self.lock().current[column.index()].keys().cloned().collect()
    }

    /// The number of open snapshots. On a real disk, each would keep old data from being deleted.
    #[must_use]
    pub fn snapshot_count(&self) -> usize {
        Arc::strong_count(&self.lock().snapshots) - 1
    }

    /// Empties the disk, as if it had been swapped for a new one.
    pub fn wipe(&self) {
        let mut medium = self.lock();
        let epoch = medium.epoch + 1;
        *medium = Medium {
            name: std::mem::take(&mut medium.name),
            epoch,
            ..Medium::default()
        };
    }

    fn lock(&self) -> MutexGuard<'_, Medium> {
        self.medium.lock()
    }
}

/// Spreads a seed over all bits (splitmix64), so that seeds 1, 2, 3 choose different prefixes.
fn mix(seed: u64) -> u64 {
    let mut z = seed.wrapping_add(0x9E37_79B9_7F4A_7C15);
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

fn apply(columns: &mut Columns, batch: &Batch) -> Undo {
    let mut undo = Undo::new();
    for op in batch.ops() {
        match op {
            BatchOp::Put { column, key, value } => {
                let old_value = Arc::make_mut(&mut columns[column.index()]).insert(key.clone(), value.clone());
                undo.push((*column, key.clone(), old_value));
            }
            BatchOp::Delete { column, key } => {
                let old_value = Arc::make_mut(&mut columns[column.index()]).remove(key);
                undo.push((*column, key.clone(), old_value));
            }
            BatchOp::DeleteRange { column, from, to } => {
                let rows = Arc::make_mut(&mut columns[column.index()]);
                let deleted_keys: Vec<_> = rows
                    .range(from.clone()..to.clone())
                    .map(|(key, _)| key.clone())
                    .collect();
                for key in deleted_keys {
                    let old_value = rows.remove(&key);
                    undo.push((*column, key, old_value));
                }
            }
        }
    }
    undo
}

/// One opening of a [`MemDisk`].
#[derive(Clone)]
pub struct MemEngine {
    disk: MemDisk,
    label: ShelfLabel,
}

impl MemEngine {
    /// Name and epoch of this opening.
    #[must_use]
    pub fn label(&self) -> &ShelfLabel {
        &self.label
    }

    /// The underlying disk.
    #[must_use]
    pub fn disk(&self) -> &MemDisk {
        &self.disk
    }

    fn medium(&self, operation: &'static str) -> Result<MutexGuard<'_, Medium>, ShelfError> {
        let medium = self.disk.lock();
        if medium.epoch != self.label.epoch {
            return Err(ShelfError::new(
                &self.label,
                ErrorClass::Closed,
                operation,
                "this opening has ended",
            ));
        }
        Ok(medium)
    }

    /// Applies a batch to the current state, which readers see.
    fn apply_batch(&self, batch: &Batch) -> Result<MutexGuard<'_, Medium>, ShelfError> {
        let mut medium = self.medium("write batch")?;
        let grows = batch.ops().iter().any(|op| matches!(op, BatchOp::Put { .. }));
        if let Some(class) = medium.faults.write_error_class(grows) {
            return Err(ShelfError::new(&self.label, class, "write batch", "injected fault"));
        }
        apply(&mut medium.current, batch);
        medium
            .damaged
            .retain(|(column, key)| !batch.ops().iter().any(|op| rewrites(op, *column, key)));
        Ok(medium)
    }

    /// Syncs the log.
    fn sync_log(&self, operation: &'static str) -> Result<MutexGuard<'_, Medium>, ShelfError> {
        let mut medium = self.medium(operation)?;
        if let Some(class) = medium.faults.fail_syncs {
            return Err(ShelfError::new(&self.label, class, operation, "injected fault"));
        }
        if !medium.faults.lie_about_syncs {
            for batch in std::mem::take(&mut medium.unsynced) {
                medium.make_durable(&batch);
            }
        }
        Ok(medium)
    }

    fn lock_for_read(&self) -> Result<MutexGuard<'_, Medium>, ShelfError> {
        let medium = self.medium("read")?;
        match medium.faults.fail_reads {
            Some(class) => Err(ShelfError::new(&self.label, class, "read", "injected fault")),
            None => Ok(medium),
        }
    }

    /// Fails if an injected misread is due.
    fn inject_misread(&self, medium: &mut Medium) -> Result<(), ShelfError> {
        if medium.faults.misreads == 0 {
            return Ok(());
        }
        medium.faults.misreads -= 1;
        Err(ShelfError::damage(&self.label, "read", "injected misread"))
    }

    fn check_damage(&self, medium: &Medium, column: Column, key: &[u8]) -> Result<(), ShelfError> {
        if medium.damaged.iter().any(|(c, k)| *c == column && k == key) {
            return Err(ShelfError::damage(
                &self.label,
                "read",
                format_args!("checksum mismatch in {}", column.name()),
            ));
        }
        Ok(())
    }
}

impl Engine for MemEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        self.apply_batch(batch)?.unsynced.push(batch.clone());
        Ok(())
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        self.apply_batch(blobs).map(drop)
    }

    /// Syncs the log first, as RocksDB does.
    fn flush_blobs(&self) -> Result<(), ShelfError> {
        let mut medium = self.sync_log("flush blobs")?;
        if !medium.faults.lie_about_syncs {
            medium.durable[Column::Blob.index()] = medium.current[Column::Blob.index()].clone();
        }
        Ok(())
    }

    fn sync(&self) -> Result<(), ShelfError> {
        self.sync_log("sync log").map(drop)
    }

    fn blob_usage(&self) -> Result<Option<BlobUsage>, ShelfError> {
        Ok(self.disk.lock().blob_usage)
    }

    fn level_at_open(&self) -> LevelMark {
        self.disk.level()
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        const WRITE: &str = "write level";
        let mut medium = self.medium(WRITE)?;
        if let Some(class) = medium.faults.write_error_class(true).or(medium.faults.fail_syncs) {
            return Err(ShelfError::new(&self.label, class, WRITE, "injected fault"));
        }
        medium.level = mark.clone();
        Ok(())
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let mut medium = self.lock_for_read()?;
        self.inject_misread(&mut medium)?;
        self.check_damage(&medium, column, key)?;
        Ok(medium.current[column.index()].get(key).cloned())
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        Ok(self.lock_for_read()?.current[column.index()].get(key).cloned())
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        keys.iter().map(|key| self.get(column, key)).collect()
    }

    /// Reads nothing, as in RocksDB: a read fault surfaces only when the snapshot is read.
    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        let medium = self.medium("take snapshot")?;
        Ok(Arc::new(MemSnapshot {
            engine: self.clone(),
            columns: medium.current.clone(),
            _snapshot_count: medium.snapshots.clone(),
        }))
    }
}

fn rewrites(op: &BatchOp, column: Column, key: &[u8]) -> bool {
    match op {
        BatchOp::Put { column: c, key: k, .. } | BatchOp::Delete { column: c, key: k } => *c == column && k == key,
        BatchOp::DeleteRange { column: c, from, to } => *c == column && from.as_slice() <= key && key < to.as_slice(),
    }
}

struct MemSnapshot {
    engine: MemEngine,
    columns: Columns,
    _snapshot_count: Arc<()>,
}

impl MemSnapshot {
    /// The rows of a range, and the error to inject halfway, if any.
    fn rows(&self, column: Column, range: &KeyRange) -> Result<(Vec<Row<'_>>, Result<(), ShelfError>), ShelfError> {
        let mut medium = self.engine.lock_for_read()?;
        let to = match &range.to {
            Some(to) if *to <= range.from => return Ok((Vec::new(), Ok(()))),
            Some(to) => Bound::Excluded(to.clone()),
            None => Bound::Unbounded,
        };
        let rows = self.columns[column.index()].range((Bound::Included(range.from.clone()), to));
        let rows: Vec<_> = rows.collect();
        for (column_damaged, key) in &medium.damaged {
            if *column_damaged == column && rows.iter().any(|(k, _)| *k == key) {
                self.engine.check_damage(&medium, column, key)?;
            }
        }
        Ok((rows, self.engine.inject_misread(&mut medium)))
    }
}

impl EngineSnapshot for MemSnapshot {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let mut medium = self.engine.lock_for_read()?;
        self.engine.inject_misread(&mut medium)?;
        self.engine.check_damage(&medium, column, key)?;
        Ok(self.columns[column.index()].get(key).cloned())
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        keys.iter().map(|key| self.get(column, key)).collect()
    }

    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        // The rows are collected before any is visited, because the visitor may read the shelf again.
        let (rows, end) = self.rows(column, range)?;
        visit_all(rows.into_iter(), end, visit)
    }

    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let (rows, end) = self.rows(column, range)?;
        visit_all(rows.into_iter().rev(), end, visit)
    }
}

/// Visits all rows, or only the first half if `end` is an error.
fn visit_all<'r>(
    rows: impl ExactSizeIterator<Item = Row<'r>>,
    end: Result<(), ShelfError>,
    visit: &mut RowVisitor<'_>,
) -> Result<(), ShelfError> {
    let count = if end.is_ok() { rows.len() } else { rows.len() / 2 };
    for (key, value) in rows.take(count) {
        if let ControlFlow::Break(()) = visit(key, value) {
            return Ok(());
        }
    }
    end
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lose_synced_crash_undoes_the_last_synced_batches() {
        let disk = MemDisk::new("m");
        let engine = disk.open();
        let (mut first, mut second, mut third) = (Batch::new(), Batch::new(), Batch::new());
        first.put(Column::Log, *b"a", &b"1"[..]);
        first.put(Column::Log, *b"b", &b"1"[..]);
        second.put(Column::Log, *b"a", &b"2"[..]);
        second.put(Column::Log, *b"c", &b"2"[..]);
        second.delete_range(Column::Log, *b"a", *b"c");
        third.delete(Column::Log, *b"c");
        for batch in [&first, &second, &third] {
            engine.write(batch).unwrap();
        }
        engine.sync().unwrap();
        let log = |keys: &[&[u8]]| keys.iter().map(|key| key.to_vec()).collect::<Vec<_>>();
        assert_eq!(disk.keys(Column::Log), log(&[]));
        disk.crash(Crash::LoseSynced { batches: 1 });
        assert_eq!(disk.keys(Column::Log), log(&[b"c"]));
        disk.crash(Crash::LoseSynced { batches: 1 });
        assert_eq!(disk.keys(Column::Log), log(&[b"a", b"b"]));
        assert_eq!(disk.open().get(Column::Log, b"a").unwrap().as_deref(), Some(&b"1"[..]));
    }
}
