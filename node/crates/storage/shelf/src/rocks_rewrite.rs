//! Makes RocksDB replace its write-ahead logs, tables and manifest, so that they lose what was deleted. `purge.rs` orders the steps.
//!
//! Invariant: no row changes. The only write deletes a key that never exists.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, OpenOptions};
use std::io;
use std::sync::Arc;

use rocksdb::{BottommostLevelCompaction, CompactOptions, LiveFile};

use crate::blob_files::BlobFiles;
use crate::database_files::{self, CURRENT, Kind};
use crate::engine::{Column, KeyRange};
use crate::error::{ShelfError, ShelfLabel};
use crate::key;
use crate::limits::MANIFEST_PADDING_BYTES;
use crate::rocks_engine::{Db, family};

const REWRITE: &str = "rewrite files";
/// RocksDB's text log. The names of its predecessors begin the same way.
const TEXT_LOG: &str = "LOG";

/// A part of a column that one call compacts.
pub(crate) struct Slice {
    pub(crate) column: Column,
    pub(crate) range: KeyRange,
    /// The size of the tables that begin in it.
    pub(crate) bytes: u64,
}

/// Rewrites the files of one open database. All calls block.
pub struct Rewriter {
    label: ShelfLabel,
    db: Arc<Db>,
}

impl Rewriter {
    pub(crate) fn new(label: ShelfLabel, db: Arc<Db>) -> Self {
        Self { label, db }
    }

    /// The names of all files in the database's directory.
    pub(crate) fn list(&self) -> Result<Vec<String>, ShelfError> {
        database_files::list(self.db.path()).map_err(|error| self.io_error(&error))
    }

    /// The names of the tables and blob files that the database consists of.
    pub(crate) fn live_files(&self, blob_files: &BlobFiles) -> Result<BTreeSet<String>, ShelfError> {
        let tables = self.tables()?.into_iter();
        let tables = tables.map(|table| table.name.trim_start_matches('/').to_owned());
        let blobs = blob_files.list()?.into_iter().map(|file| Kind::Blobs.name(file.number));
        Ok(tables.chain(blobs).collect())
    }

    /// The number of the manifest in use.
    pub(crate) fn manifest(&self) -> Result<u64, ShelfError> {
        let current = fs::read(self.db.path().join(CURRENT)).map_err(|error| self.io_error(&error))?;
        let number = database_files::current_manifest(&current);
        number.ok_or_else(|| self.io_error(&io::Error::other("CURRENT names no manifest")))
    }

    /// Cuts the columns into slices that cover all keys. They begin at replica ids, and only where a table begins, so few tables
    /// lie in two slices.
    pub(crate) fn slices(&self) -> Result<Vec<Slice>, ShelfError> {
        let (tables, mut slices) = (self.tables()?, Vec::new());
        for column in Column::ALL {
            let mut bytes_by_replica = BTreeMap::<_, u64>::new();
            for table in tables.iter().filter(|table| table.column_family_name == column.name()) {
                let replica = table.start_key.as_deref().and_then(key::replica_of);
                *bytes_by_replica.entry(replica.map_or(0, |id| id.0)).or_default() += table.size as u64;
            }
            let (mut parts, mut from) = (bytes_by_replica.into_iter().peekable(), Vec::new());
            while let Some((_, bytes)) = parts.next() {
                let to = parts.peek().map(|(next, _)| next.to_be_bytes().to_vec());
                let from = std::mem::replace(&mut from, to.clone().unwrap_or_default());
                let range = KeyRange { from, to };
                slices.push(Slice { column, range, bytes });
            }
        }
        Ok(slices)
    }

    /// Rewrites every table that overlaps the range. RocksDB reports no error here: the caller checks which tables are left.
    pub(crate) fn compact(&self, column: Column, range: &KeyRange) -> Result<(), ShelfError> {
        let mut options = CompactOptions::default();
        options.set_exclusive_manual_compaction(false);
        // A table of the last level may hold rows that only a snapshot needed, and their deletions.
        options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
        let family = family(&self.label, &self.db, column)?;
        (self.db).compact_range_cf_opt(family, Some(&range.from), range.to.as_ref(), &options);
        Ok(())
    }

    /// Begins a new write-ahead log, and adds a large record to the manifest.
    ///
    /// The manifest has the first and last key of every former table, and keys contain names. RocksDB replaces it only by size,
    /// and the bindings cannot change that size in an open database. So this flushes a table that ends with a large key.
    pub(crate) fn switch_log_and_pad_manifest(&self) -> Result<(), ShelfError> {
        let votes = family(&self.label, &self.db, Column::Vote)?;
        let written = self.db.delete_cf(votes, vec![0xFF; MANIFEST_PADDING_BYTES]);
        let flushed = written.and_then(|()| self.db.flush_cf(votes));
        flushed.map_err(|error| ShelfError::rocks(&self.label, REWRITE, &error))?;
        self.compact(Column::Vote, &KeyRange::all())
    }

    /// Empties RocksDB's text logs, which have the keys at which compactions paused.
    pub(crate) fn clear_text_logs(&self) -> Result<(), ShelfError> {
        for name in self.list()?.into_iter().filter(|name| name.starts_with(TEXT_LOG)) {
            let path = self.db.path().join(&name);
            let cleared = if name == TEXT_LOG {
                OpenOptions::new().write(true).truncate(true).open(path).map(drop)
            } else {
                fs::remove_file(path)
            };
            match cleared {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(self.io_error(&error)),
                _ => {}
            }
        }
        Ok(())
    }

    fn tables(&self) -> Result<Vec<LiveFile>, ShelfError> {
        let tables = self.db.live_files();
        tables.map_err(|error| ShelfError::rocks(&self.label, "list tables", &error))
    }

    fn io_error(&self, error: &io::Error) -> ShelfError {
        ShelfError::directory_io(&self.label, REWRITE, self.db.path(), error)
    }
}
