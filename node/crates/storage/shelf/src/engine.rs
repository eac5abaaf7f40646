//! The lowest layer: an ordered key-value store with six columns, written in batches and made durable by an explicit sync.
//!
//! Invariants of every implementation (checked by one conformance suite)
//! - A batch is applied wholly or not at all, also across a crash.
//! - After a crash the surviving batches are a prefix of all batches in the order in which they were written.
//! - When `sync` returns `Ok`, every batch whose `write` had returned before the call survives a crash.
//! - [Unlogged](Engine::write_unlogged) blobs are not atomic: a crash may lose any of them until they are flushed.
//! - A read returns the bytes that were written or an error, never other bytes. The exception is [`Engine::get_unchecked`], which
//!   exists to read damaged data.
//!
//! Must not know: replicas, logs, threads of the shelf. All calls block; none belongs on an async worker.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::LevelMark;

use crate::error::ShelfError;
use crate::space::BlobUsage;

/// The column families of a shelf. Their names are stored on disk, but their numbers are not (see `key.rs`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Column {
    /// Log entries without their blobs, purge markers, records of freed blobs.
    Log,
    /// Votes.
    Vote,
    /// Applied state.
    State,
    /// Body pieces.
    Blob,
    /// Records about the shelf and its replicas.
    Shelf,
    /// The places of the body pieces that are in packs. It is empty below level 30.
    Reference,
}

impl Column {
    /// All columns.
    pub const ALL: [Column; 6] = [
        Self::Log,
        Self::Vote,
        Self::State,
        Self::Blob,
        Self::Shelf,
        Self::Reference,
    ];

    /// The column family's name on disk.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Log => "log",
            Self::Vote => "vote",
            Self::State => "state",
            Self::Blob => "blob",
            Self::Shelf => "shelf",
            // Every database has this column family. Older releases could not open a database with an additional one.
            Self::Reference => "default",
        }
    }

    pub(crate) fn index(self) -> usize {
        self as usize
    }
}

/// One operation of a [`Batch`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BatchOp {
    /// Sets a value.
    Put {
        /// The column.
        column: Column,
        /// The whole key.
        key: Vec<u8>,
        /// The new value.
        value: Bytes,
    },
    /// Removes a value, if there is one.
    Delete {
        /// The column.
        column: Column,
        /// The whole key.
        key: Vec<u8>,
    },
    /// Removes all values with `from <= key < to`.
    DeleteRange {
        /// The column.
        column: Column,
        /// First key to remove.
        from: Vec<u8>,
        /// First key to retain.
        to: Vec<u8>,
    },
}

impl BatchOp {
    pub(crate) fn column(&self) -> Column {
        let (Self::Put { column, .. } | Self::Delete { column, .. } | Self::DeleteRange { column, .. }) = self;
        *column
    }
}

/// Changes that happen together or not at all, applied in the order in which they were added.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Batch {
    ops: Vec<BatchOp>,
    bytes: usize,
}

/// Estimated overhead of one operation beyond its key and value, so that batches of tiny operations are bounded too.
const OP_OVERHEAD_BYTES: usize = 24;

impl Batch {
    /// An empty batch.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets a value.
    pub fn put(&mut self, column: Column, key: impl Into<Vec<u8>>, value: impl Into<Bytes>) {
        let (key, value) = (key.into(), value.into());
        self.bytes += key.len() + value.len() + OP_OVERHEAD_BYTES;
        self.ops.push(BatchOp::Put { column, key, value });
    }

    /// Removes a value.
    pub fn delete(&mut self, column: Column, key: impl Into<Vec<u8>>) {
        let key = key.into();
        self.bytes += key.len() + OP_OVERHEAD_BYTES;
        self.ops.push(BatchOp::Delete { column, key });
    }

    /// Removes all values with `from <= key < to`; nothing when `from >= to`.
    pub fn delete_range(&mut self, column: Column, from: impl Into<Vec<u8>>, to: impl Into<Vec<u8>>) {
        let (from, to) = (from.into(), to.into());
        if from >= to {
            return;
        }
        self.bytes += from.len() + to.len() + OP_OVERHEAD_BYTES;
        self.ops.push(BatchOp::DeleteRange { column, from, to });
    }

    /// Appends the operations of `other` to those of `self`.
    pub fn append(&mut self, other: Batch) {
        self.bytes += other.bytes;
        self.ops.extend(other.ops);
    }

    /// The operations in order.
    #[must_use]
    pub fn ops(&self) -> &[BatchOp] {
        &self.ops
    }

    /// Whether the batch has no operations.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.ops.is_empty()
    }

    /// The approximate number of bytes that writing the batch takes.
    #[must_use]
    pub fn approximate_bytes(&self) -> usize {
        self.bytes
    }
}

/// A half-open range of keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRange {
    /// First key.
    pub from: Vec<u8>,
    /// First key past the range; `None` reaches to the end.
    pub to: Option<Vec<u8>>,
}

impl KeyRange {
    /// `from <= key < to`.
    #[must_use]
    pub fn new(from: impl Into<Vec<u8>>, to: impl Into<Vec<u8>>) -> Self {
        Self {
            from: from.into(),
            to: Some(to.into()),
        }
    }

    /// `from <= key`.
    #[must_use]
    pub fn starting_at(from: impl Into<Vec<u8>>) -> Self {
        Self {
            from: from.into(),
            to: None,
        }
    }

    /// All keys that start with `prefix`.
    #[must_use]
    pub fn prefix(prefix: &[u8]) -> Self {
        Self {
            from: prefix.to_vec(),
            to: prefix_end(prefix),
        }
    }

    /// All keys.
    #[must_use]
    pub fn all() -> Self {
        Self::starting_at(Vec::new())
    }
}

/// The first key after all that start with `prefix`; `None` if there is no such key.
#[must_use]
pub fn prefix_end(prefix: &[u8]) -> Option<Vec<u8>> {
    let last = prefix.iter().rposition(|byte| *byte != 0xFF)?;
    let mut end = prefix[..=last].to_vec();
    end[last] += 1;
    Some(end)
}

/// Receives the key and value of one row. Returning `Break` ends the scan.
pub type RowVisitor<'v> = dyn FnMut(&[u8], &[u8]) -> ControlFlow<()> + 'v;

/// An ordered, durable key-value store. Implementations must uphold the invariants in the module documentation.
pub trait Engine: Send + Sync {
    /// Applies a batch. Durable only after a later [`Engine::sync`].
    ///
    /// # Errors
    /// After an error nothing is known about the batch; the shelf must be closed.
    fn write(&self, batch: &Batch) -> Result<(), ShelfError>;

    /// Makes all earlier writes durable.
    ///
    /// # Errors
    /// After an error, no write since the last successful sync may be assumed durable, and a retry does not help: the shelf must
    /// be closed.
    fn sync(&self) -> Result<(), ShelfError>;

    /// Applies a batch of [`Column::Blob`] without the write-ahead log, so that its bytes go to the disk only once. Durable
    /// only after a later [`Engine::flush_blobs`]: a sync does not cover it.
    ///
    /// # Errors
    /// As [`Engine::write`].
    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError>;

    /// Makes all previously written blobs durable.
    ///
    /// # Errors
    /// As [`Engine::sync`].
    fn flush_blobs(&self) -> Result<(), ShelfError>;

    /// The newest value of `key`.
    ///
    /// # Errors
    /// If the value cannot be read or fails its checksum.
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError>;

    /// Reads the newest value of `key` without verifying its checksum. The result is for diagnosis, and must never be served.
    ///
    /// # Errors
    /// If the value cannot be read.
    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError>;

    /// The newest values of `keys`, in their order.
    ///
    /// # Errors
    /// If any value cannot be read or fails its checksum.
    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError>;

    /// A view of all columns as they are now.
    ///
    /// # Errors
    /// When the engine is closed.
    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError>;

    /// The level of the shelf when it was opened. The level mark is stored outside the columns, since it is read first. Never
    /// blocks.
    fn level_at_open(&self) -> LevelMark;

    /// Durably overwrites the level mark.
    ///
    /// # Errors
    /// After an error either the old or the new mark may be on disk; the shelf must be closed.
    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError>;

    /// Bytes of memory that hold unflushed writes. Never blocks. 0 for an engine without files.
    fn write_buffer_bytes(&self) -> u64 {
        0
    }

    /// Visits the rows of `range` as they are now, in ascending order of keys, without keeping any of them in a cache.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    fn scan_uncached(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.snapshot()?.scan(column, range, visit)
    }

    /// Drops one file from the page cache, or with `None` as many files as possible within `timeout`. The next read then goes
    /// to the disk. Does nothing for an engine without files.
    fn drop_page_cache(&self, _file: Option<&str>, _timeout: Duration) {}

    /// Reclaims the space of deleted data soon, without waiting for further writes. Returns whether it ran: some calls are
    /// skipped. Does nothing for an engine without files.
    ///
    /// # Errors
    /// If a write fails.
    fn reclaim(&self) -> Result<bool, ShelfError> {
        Ok(true)
    }

    /// Reclaims the space of the deleted and replaced blobs of a range now. The time grows with the number of keys in the range.
    /// Does nothing for an engine without files.
    fn reclaim_range(&self, _deleted: &KeyRange) {}

    /// The space of the blobs and of the disk. `None` for an engine without files.
    ///
    /// # Errors
    /// If the file system cannot be queried.
    fn blob_usage(&self) -> Result<Option<BlobUsage>, ShelfError> {
        Ok(None)
    }

    /// The files that hold the engine's blobs, if it has files.
    #[cfg(feature = "rocksdb")]
    fn blob_files(&self) -> Option<&crate::blob_files::BlobFiles> {
        None
    }

    /// Rewrites the engine's other files, if it has files.
    #[cfg(feature = "rocksdb")]
    fn rewriter(&self) -> Option<&crate::rocks_rewrite::Rewriter> {
        None
    }
}

/// All columns as they were at one instant. Holding a snapshot keeps old data on disk and keeps the engine open.
pub trait EngineSnapshot: Send + Sync {
    /// The value of `key`.
    ///
    /// # Errors
    /// If the value cannot be read or fails its checksum.
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError>;

    /// The values of `keys`, in their order.
    ///
    /// # Errors
    /// If any value cannot be read or fails its checksum.
    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError>;

    /// Visits the rows of `range` in ascending order of keys.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError>;

    /// Visits the rows of `range` in descending order of keys.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefix_end_is_the_first_key_past_the_prefix() {
        assert_eq!(prefix_end(b"ab"), Some(b"ac".to_vec()));
        assert_eq!(prefix_end(&[1, 0xFF, 0xFF]), Some(vec![2]));
        assert_eq!(prefix_end(&[0xFF]), None);
        assert_eq!(prefix_end(b""), None);
    }

    #[test]
    fn empty_ranges_add_no_operation() {
        let mut batch = Batch::new();
        batch.delete_range(Column::Log, b"b".to_vec(), b"b".to_vec());
        assert!(batch.is_empty());
    }
}
