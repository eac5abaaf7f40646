//! An engine wrapper whose blob column includes the pieces in packs.
//!
//! Invariants
//! - A value in the blob column hides a reference with the same key.
//! - Deleting a blob also deletes its reference, in the same batch.
//! - A piece is returned only if it has the length and the checksum in its reference. A missing pack is damage.

use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{Level, LevelMark};

use super::{Packs, Reference, Writes};
use crate::engine::{Batch, BatchOp, Column, Engine, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError};
use crate::key;
use crate::limits::REFERENCE_PAGE_ROWS;
use crate::space::BlobUsage;

const READ: &str = "read pack";

type Values = Result<Vec<Option<Bytes>>, ShelfError>;

pub(crate) struct PackEngine {
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) packs: Arc<Packs>,
}

impl Packs {
    fn read_unchecked(&self, reference: &Reference) -> Result<Bytes, ShelfError> {
        let read = self
            .files
            .read(reference.pack, reference.position(), reference.len as usize);
        read.map(Bytes::from).map_err(|error| {
            let path = self.files.path(reference.pack);
            match error.kind() {
                io::ErrorKind::NotFound => self.damage(reference, "is in a missing file"),
                _ => ShelfError::io(&self.label, READ, path.display(), &error),
            }
        })
    }

    /// Reads the piece that a row of the reference column names.
    fn read(&self, key: &[u8], row: &[u8]) -> Result<Bytes, ShelfError> {
        self.read_piece(&Reference::unseal(&self.label, key, row)?)
    }

    pub(super) fn read_piece(&self, reference: &Reference) -> Result<Bytes, ShelfError> {
        let record = self.read_unchecked(reference).and_then(|record| {
            let is_intact = reference.matches(&record);
            is_intact
                .then_some(record)
                .ok_or_else(|| self.damage(reference, "has a wrong checksum"))
        });
        // The caller retries.
        record.inspect_err(|_| {
            self.files
                .evict(reference.pack, reference.position(), reference.len as usize)
        })
    }

    fn damage(&self, reference: &Reference, fault: &str) -> ShelfError {
        let (path, position) = (self.files.path(reference.pack), reference.position());
        let detail = format_args!("{}: the piece at offset {position} {fault}", path.display());
        ShelfError::damage(&self.label, READ, detail)
    }

    /// Reads blobs with `multi_get`, which must belong to a registered reader.
    fn read_blobs(&self, keys: &[Vec<u8>], multi_get: impl Fn(Column, &[Vec<u8>]) -> Values) -> Values {
        let mut values = multi_get(Column::Blob, keys)?;
        let absent = Vec::from_iter((0..keys.len()).filter(|position| values[*position].is_none()));
        if absent.is_empty() {
            return Ok(values);
        }
        let absent_keys = Vec::from_iter(absent.iter().map(|position| keys[*position].clone()));
        for (position, row) in absent.into_iter().zip(multi_get(Column::Reference, &absent_keys)?) {
            let key = &keys[position];
            values[position] = match row {
                Some(row) => Some(self.read(key, &row)?),
                // A repair may have replaced the reference between the two reads.
                None => multi_get(Column::Blob, std::slice::from_ref(key))?.pop().flatten(),
            };
        }
        Ok(values)
    }
}

impl Writes {
    /// Notes a change of the blob column. Adds the matching change of the reference column to `deletions`.
    fn record(&mut self, op: &BatchOp, deletions: &mut Batch) {
        match op {
            BatchOp::Put { key, value, .. } => {
                self.moving.remove(key.as_slice());
                self.record_new_piece(key, value.len());
            }
            BatchOp::Delete { key, .. } => {
                self.moving.remove(key.as_slice());
                self.shrunk.extend(key::replica_of(key));
                deletions.delete(Column::Reference, key.clone());
            }
            BatchOp::DeleteRange { from, to, .. } => {
                self.moving.retain(|key| !(&from[..]..&to[..]).contains(&&key[..]));
                self.shrunk.extend(key::replica_of(from));
                deletions.delete_range(Column::Reference, from.clone(), to.clone());
            }
        }
    }
}

impl PackEngine {
    fn write_with(&self, batch: &Batch, write: impl Fn(&Batch) -> Result<(), ShelfError>) -> Result<(), ShelfError> {
        let mut blob_ops = batch.ops().iter().filter(|op| op.column() == Column::Blob).peekable();
        if blob_ops.peek().is_none() {
            return write(batch);
        }
        let (mut writes, mut deletions) = (self.packs.writes.lock(), Batch::new());
        if self.packs.is_enabled() {
            blob_ops.for_each(|op| writes.record(op, &mut deletions));
        }
        if deletions.is_empty() {
            return write(batch);
        }
        deletions.append(batch.clone());
        write(&deletions)
    }
}

impl Engine for PackEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        self.write_with(batch, |batch| self.engine.write(batch))
    }

    fn sync(&self) -> Result<(), ShelfError> {
        self.engine.sync()
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        self.write_with(blobs, |blobs| self.engine.write_unlogged(blobs))
    }

    fn flush_blobs(&self) -> Result<(), ShelfError> {
        self.engine.flush_blobs()
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        match column {
            Column::Blob => Ok(self.multi_get(column, &[key.to_vec()])?.pop().flatten()),
            _ => self.engine.get(column, key),
        }
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let (_reader, value) = (self.packs.begin_read(), self.engine.get_unchecked(column, key)?);
        if value.is_some() || column != Column::Blob {
            return Ok(value);
        }
        let Some(row) = self.engine.get(Column::Reference, key)? else {
            return Ok(None);
        };
        let reference = Reference::unseal(&self.packs.label, key, &row)?;
        self.packs.read_unchecked(&reference).map(Some)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Values {
        if column != Column::Blob {
            return self.engine.multi_get(column, keys);
        }
        let _reader = self.packs.begin_read();
        self.packs
            .read_blobs(keys, |column, keys| self.engine.multi_get(column, keys))
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        let reader = self.packs.begin_read();
        Ok(Arc::new(PackSnapshot {
            snapshot: self.engine.snapshot()?,
            packs: self.packs.clone(),
            _reader: reader,
        }))
    }

    fn level_at_open(&self) -> LevelMark {
        self.engine.level_at_open()
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        self.engine.write_level(mark)?;
        let is_enabled = mark.level >= Level::ONE_ZERO;
        self.packs.is_enabled.fetch_or(is_enabled, Ordering::AcqRel);
        Ok(())
    }

    fn write_buffer_bytes(&self) -> u64 {
        self.engine.write_buffer_bytes()
    }

    fn scan_uncached(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        match column {
            Column::Blob => self.snapshot()?.scan(column, range, visit),
            _ => self.engine.scan_uncached(column, range, visit),
        }
    }

    /// A failed read of a pack has already dropped its pages.
    fn drop_page_cache(&self, file: Option<&str>, timeout: Duration) {
        if !file.is_some_and(|name| name.ends_with(".pack")) {
            self.engine.drop_page_cache(file, timeout);
        }
    }

    fn reclaim(&self) -> Result<bool, ShelfError> {
        self.engine.reclaim()
    }

    fn reclaim_range(&self, deleted: &KeyRange) {
        self.engine.reclaim_range(deleted);
    }

    fn blob_usage(&self) -> Result<Option<BlobUsage>, ShelfError> {
        self.engine.blob_usage()
    }

    #[cfg(feature = "rocksdb")]
    fn blob_files(&self) -> Option<&crate::blob_files::BlobFiles> {
        self.engine.blob_files()
    }

    #[cfg(feature = "rocksdb")]
    fn rewriter(&self) -> Option<&crate::rocks_rewrite::Rewriter> {
        self.engine.rewriter()
    }
}

struct PackSnapshot {
    snapshot: Arc<dyn EngineSnapshot>,
    packs: Arc<Packs>,
    _reader: Arc<()>,
}

/// Keys with their values.
pub(super) type Rows = Vec<(Vec<u8>, Vec<u8>)>;

/// Reads the first rows of `range` in the reference column. Also returns the rest of the range, if it may have more.
pub(super) fn reference_page(
    snapshot: &dyn EngineSnapshot,
    range: &KeyRange,
) -> Result<(Rows, Option<KeyRange>), ShelfError> {
    let (mut rows, mut rest) = (Rows::new(), None);
    snapshot.scan(Column::Reference, range, &mut |key, row| {
        if rows.len() < REFERENCE_PAGE_ROWS {
            rows.push((key.to_vec(), row.to_vec()));
            return ControlFlow::Continue(());
        }
        let (from, to) = (key.to_vec(), range.to.clone());
        rest = Some(KeyRange { from, to });
        ControlFlow::Break(())
    })?;
    Ok((rows, rest))
}

impl PackSnapshot {
    /// Visits the blobs of `range`, whose references are `rows`, in the order of their keys.
    fn scan_page(&self, range: &KeyRange, rows: &Rows, visit: &mut RowVisitor<'_>) -> Flow {
        let mut rows = rows.iter().peekable();
        // Visits the packed pieces before `next`, and then that blob.
        let mut visit_up_to = |next: Option<(&[u8], &[u8])>| {
            let is_due = |key: &[u8]| next.is_none_or(|(next_key, _)| key <= next_key);
            while let Some((key, row)) = rows.next_if(|(key, _)| is_due(key)) {
                let is_hidden = next.is_some_and(|(next_key, _)| key == next_key);
                if !is_hidden && visit(key, &self.packs.read(key, row)?).is_break() {
                    return Ok(ControlFlow::Break(()));
                }
            }
            Ok(next.map_or(ControlFlow::Continue(()), |(key, value)| visit(key, value)))
        };
        let mut flow: Flow = Ok(ControlFlow::Continue(()));
        self.snapshot.scan(Column::Blob, range, &mut |key, value| {
            flow = visit_up_to(Some((key, value)));
            *flow.as_ref().unwrap_or(&ControlFlow::Break(()))
        })?;
        if flow?.is_break() {
            Ok(ControlFlow::Break(()))
        } else {
            visit_up_to(None)
        }
    }
}

type Flow = Result<ControlFlow<()>, ShelfError>;

impl EngineSnapshot for PackSnapshot {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        match column {
            Column::Blob => Ok(self.multi_get(column, &[key.to_vec()])?.pop().flatten()),
            _ => self.snapshot.get(column, key),
        }
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Values {
        let multi_get = |column: Column, keys: &[Vec<u8>]| self.snapshot.multi_get(column, keys);
        match column {
            Column::Blob => self.packs.read_blobs(keys, multi_get),
            _ => multi_get(column, keys),
        }
    }

    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        if column != Column::Blob {
            return self.snapshot.scan(column, range, visit);
        }
        let mut rest = Some(range.clone());
        while let Some(mut page) = rest {
            let rows;
            (rows, rest) = reference_page(self.snapshot.as_ref(), &page)?;
            page.to = rest.as_ref().map(|rest| rest.from.clone()).or(page.to);
            if self.scan_page(&page, &rows, visit)?.is_break() {
                break;
            }
        }
        Ok(())
    }

    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        if column == Column::Blob {
            let detail = "blobs can only be scanned forwards";
            return Err(ShelfError::new(&self.packs.label, ErrorClass::Bug, "scan", detail));
        }
        self.snapshot.scan_reverse(column, range, visit)
    }
}
