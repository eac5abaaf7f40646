//! Reports the garbage in each blob file of a database, and copies pieces out of a file. `blob_garbage.rs` decides when to copy.
//!
//! Invariants
//! - A copy never changes the value of a key. A write to that key after the copy began cancels the copy.
//! - No writer waits while a copy reads.

use std::path::PathBuf;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use rocksdb::ColumnFamily;

use crate::engine::{Batch, BatchOp, Column};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::rocks_engine::{Db, family};
use crate::space::{BlobUsage, disk_bytes};

const QUERY_OPERATION: &str = "query blob files";

/// One blob file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BlobFile {
    pub(crate) number: u64,
    pub(crate) bytes: u64,
    /// Bytes that no key refers to any more, to the extent that compactions have detected them.
    pub(crate) garbage_bytes: u64,
}

/// The blob files of one open database.
pub struct BlobFiles {
    label: ShelfLabel,
    db: Arc<Db>,
    /// The key that is being copied; a write to that key clears it. Locked during every write of blobs.
    key_being_copied: Mutex<Option<Vec<u8>>>,
    copy_lock: Mutex<()>,
}

impl BlobFiles {
    pub(crate) fn new(label: ShelfLabel, db: Arc<Db>) -> Self {
        Self {
            label,
            db,
            key_being_copied: Mutex::default(),
            copy_lock: Mutex::default(),
        }
    }

    /// Cancels the copy of a key that `batch` changes. The caller holds the returned guard until the batch is written.
    pub(crate) fn before_write(&self, batch: &Batch) -> Option<MutexGuard<'_, Option<Vec<u8>>>> {
        let mut ops = batch.ops().iter().filter(|op| op.column() == Column::Blob).peekable();
        ops.peek()?;
        let mut copying_key = self.key_being_copied.lock();
        copying_key.take_if(|key| ops.any(|op| modifies_key(op, key)));
        Some(copying_key)
    }

    /// Rewrites the value of `key`, so that it moves to a new file. `read` fetches that value. Returns the bytes written.
    ///
    /// # Errors
    /// The outer error if the write fails, the inner error if `read` fails.
    pub(crate) fn copy(
        &self,
        key: &[u8],
        read: impl FnOnce() -> Result<Option<Bytes>, ShelfError>,
    ) -> Result<Result<usize, ShelfError>, ShelfError> {
        let _guard = self.copy_lock.lock();
        *self.key_being_copied.lock() = Some(key.to_vec());
        let value = read();
        let mut copying_key = self.key_being_copied.lock();
        match (copying_key.take(), value) {
            (Some(_), Ok(Some(value))) => {
                let written = self.db.put_cf(self.column()?, key, &value);
                written.map_err(|error| ShelfError::rocks(&self.label, "copy piece", &error))?;
                Ok(Ok(value.len()))
            }
            (_, value) => Ok(value.map(|_| 0)),
        }
    }

    /// Returns the totals over all files. Much cheaper than [`BlobFiles::list`].
    pub(crate) fn usage(&self) -> Result<BlobUsage, ShelfError> {
        let dir = self.db.path();
        let (disk_used_bytes, disk_free_bytes) =
            disk_bytes(dir).map_err(|error| ShelfError::io(&self.label, QUERY_OPERATION, dir.display(), &error))?;
        Ok(BlobUsage {
            total_bytes: self.numeric_property("rocksdb.live-blob-file-size")?,
            garbage_bytes: self.numeric_property("rocksdb.live-blob-file-garbage-size")?,
            disk_used_bytes,
            disk_free_bytes,
        })
    }

    /// Lists all files, by number. RocksDB's bindings provide them only as text.
    pub(crate) fn list(&self) -> Result<Vec<BlobFile>, ShelfError> {
        let text = self.property("rocksdb.sstables")?;
        let lines = text.lines().filter(|line| line.starts_with("blob_file_number:"));
        lines
            .map(|line| parse(line).ok_or_else(|| self.unexpected_reply(line)))
            .collect()
    }

    pub(crate) fn path(&self, number: u64) -> PathBuf {
        self.db.path().join(format!("{number:06}.blob"))
    }

    /// Flushes all memtables, so that the copies no longer take space in the write-ahead log. Returns a database sequence number
    /// that is not older than any copy.
    pub(crate) fn flush(&self) -> Result<u64, ShelfError> {
        let sequence = self.db.latest_sequence_number();
        for column in Column::ALL {
            let flushed = self.db.flush_cf(family(&self.label, &self.db, column)?);
            flushed.map_err(|error| ShelfError::rocks(&self.label, "write copies", &error))?;
        }
        Ok(sequence)
    }

    /// Whether a snapshot still sees the database as it was before the sequence number `sequence`.
    pub(crate) fn has_snapshot_before(&self, sequence: u64) -> Result<bool, ShelfError> {
        // 0 means that no snapshot exists.
        Ok((1..sequence).contains(&self.numeric_property("rocksdb.oldest-snapshot-sequence")?))
    }

    fn column(&self) -> Result<&ColumnFamily, ShelfError> {
        family(&self.label, &self.db, Column::Blob)
    }

    fn property(&self, name: &str) -> Result<String, ShelfError> {
        let value = self.db.property_value_cf(self.column()?, name);
        value.ok().flatten().ok_or_else(|| self.unexpected_reply(name))
    }

    fn numeric_property(&self, name: &str) -> Result<u64, ShelfError> {
        self.property(name)?.parse().map_err(|_| self.unexpected_reply(name))
    }

    fn unexpected_reply(&self, detail: &str) -> ShelfError {
        ShelfError::new(
            &self.label,
            ErrorClass::Bug,
            QUERY_OPERATION,
            format_args!("unexpected answer: {detail}"),
        )
    }
}

fn parse(line: &str) -> Option<BlobFile> {
    let field = |name| line.split(' ').skip_while(|word| *word != name).nth(1)?.parse().ok();
    Some(BlobFile {
        number: field("blob_file_number:")?,
        bytes: field("total_blob_bytes:")?,
        garbage_bytes: field("garbage_blob_bytes:")?,
    })
}

fn modifies_key(op: &BatchOp, copying_key: &[u8]) -> bool {
    match op {
        BatchOp::Put { key, .. } | BatchOp::Delete { key, .. } => key == copying_key,
        BatchOp::DeleteRange { from, to, .. } => (from.as_slice()..to.as_slice()).contains(&copying_key),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Engine;
    use crate::rocks_engine::tests::temp_engine;

    #[test]
    fn a_copy_never_undoes_a_write_that_came_after_its_read() {
        let (_dir, engine) = temp_engine();
        let write = |change: fn(&mut Batch)| {
            let mut batch = Batch::new();
            change(&mut batch);
            engine.write(&batch).unwrap();
        };
        let get = || engine.get(Column::Blob, &[5]);
        let copy_during = |change| {
            write(|batch| batch.put(Column::Blob, [5], "old"));
            let copied = engine
                .blob_files()
                .unwrap()
                .copy(&[5], || get().inspect(|_| write(change)));
            (copied.unwrap().unwrap(), get().unwrap())
        };
        assert_eq!(
            copy_during(|batch| batch.put(Column::Blob, [5], "new")),
            (0, Some("new".into()))
        );
        assert_eq!(copy_during(|batch| batch.delete(Column::Blob, [5])), (0, None));
        assert_eq!(
            copy_during(|batch| batch.delete_range(Column::Blob, [5], [6])),
            (0, None)
        );
        let copied = (3, Some("old".into()));
        assert_eq!(copy_during(|batch| batch.delete_range(Column::Blob, [4], [5])), copied);
        assert_eq!(copy_during(|batch| batch.delete(Column::Log, [5])), copied);
    }
}
