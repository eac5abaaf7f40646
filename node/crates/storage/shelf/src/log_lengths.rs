//! The file `log-lengths`: how much of the manifest and of the write-ahead logs is known to be durable.
//!
//! A log that was truncated at a record boundary looks intact. This file provides independent evidence to detect that. It is
//! written after each open, after a flush of unlogged blobs, and at a clean shutdown.
//!
//! Invariants
//! - Each length is the end of a record, and is synced before it is recorded. So a power cut leaves no log shorter.
//! - Lengths are lower bounds. A stale, damaged or missing file only weakens detection, so releases that do not know the file may
//!   use the shelf.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use minicbor::{Decode, Encode};
use parking_lot::Mutex;

use crate::crashsafe;
use crate::database_files::{self, CURRENT, Kind};
use crate::disk_bytes;
use crate::error::{ShelfError, ShelfLabel};
use crate::identity::DATABASE;
use crate::log_records::{self, BLOCK_BYTES};
use crate::record;

pub(crate) const FILE: &str = "log-lengths";

/// The content of the file.
#[derive(Debug, Encode, Decode)]
pub(crate) struct LogLengths {
    /// RocksDB's id of the database. A renewed shelf restarts its file numbers.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub(crate) database_id: Vec<u8>,
    #[n(1)]
    pub(crate) manifest_number: u64,
    #[n(2)]
    pub(crate) manifest_bytes: u64,
    /// Lengths of write-ahead logs by number, at a clean shutdown.
    #[n(3)]
    pub(crate) logs: BTreeMap<u64, u64>,
}

/// Reads the lengths last recorded on the shelf in `dir`, if the file exists and is intact.
pub(crate) fn read(label: &ShelfLabel, dir: &Path) -> Result<Option<LogLengths>, ShelfError> {
    const READ: &str = "read log lengths";
    let bytes = crashsafe::read_file(dir, FILE).map_err(|error| ShelfError::io(label, READ, dir.display(), &error))?;
    Ok(bytes.and_then(|bytes| record::unseal_record(label, READ, FILE.as_bytes(), &bytes.into()).ok()))
}

/// The number of the manifest that the file names, if the file exists and is intact.
pub(crate) fn recorded_manifest(dir: &Path) -> io::Result<Option<u64>> {
    let lengths = read(&ShelfLabel::new(&dir.to_string_lossy(), 0), dir).map_err(io::Error::other)?;
    Ok(lengths.map(|lengths| lengths.manifest_number))
}

/// Writes the file for one open database.
pub(crate) struct LengthRecorder {
    label: ShelfLabel,
    /// The shelf's directory.
    dir: PathBuf,
    database_id: Vec<u8>,
    write_lock: Mutex<()>,
}

impl LengthRecorder {
    pub(crate) fn new(label: &ShelfLabel, dir: &Path, database_id: Vec<u8>) -> Self {
        Self {
            label: label.clone(),
            dir: dir.to_owned(),
            database_id,
            write_lock: Mutex::default(),
        }
    }

    /// Records the length of the manifest. Blocks.
    pub(crate) fn record_manifest(&self) -> Result<(), ShelfError> {
        self.record(|_| Ok(BTreeMap::new()))
    }

    /// Records the lengths of the manifest and of all write-ahead logs. Blocks.
    pub(crate) fn record_all(&self) -> Result<(), ShelfError> {
        self.record(|database| {
            let mut logs = BTreeMap::new();
            for name in database_files::list(database)? {
                let Some(number) = Kind::Log.number(&name) else {
                    continue;
                };
                match durable_length(&database.join(name)) {
                    // A flush has made this log obsolete in the meantime.
                    Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                    length => drop(logs.insert(number, length?)),
                }
            }
            Ok(logs)
        })
    }

    fn record(&self, logs: impl Fn(&Path) -> io::Result<BTreeMap<u64, u64>>) -> Result<(), ShelfError> {
        let _guard = self.write_lock.lock();
        let database = self.dir.join(DATABASE);
        let write = || {
            // Measure the logs before the manifest, so that the manifest includes the flushes that removed other logs.
            let logs = logs(&database)?;
            let manifest = database_files::current_manifest(&fs::read(database.join(CURRENT))?);
            let manifest =
                manifest.ok_or_else(|| io::Error::new(io::ErrorKind::NotFound, "CURRENT names no manifest"))?;
            let lengths = LogLengths {
                database_id: self.database_id.clone(),
                manifest_number: manifest,
                manifest_bytes: durable_length(&database.join(Kind::Manifest.name(manifest)))?,
                logs,
            };
            crashsafe::write_file(&self.dir, FILE, &record::seal_record(FILE.as_bytes(), &lengths))
        };
        let written = write().or_else(|error| match error.kind() {
            // RocksDB may have replaced its manifest just now.
            io::ErrorKind::NotFound => write(),
            _ => Err(error),
        });
        written.map_err(|error| ShelfError::listed_file_io(&self.label, "record log lengths", &database, &error))
    }
}

/// Syncs a log that RocksDB may be appending to, and returns the end of its last record.
fn durable_length(path: &Path) -> io::Result<u64> {
    let file = File::open(path)?;
    let mut end = file.metadata()?.len();
    file.sync_data()?;
    // If a sync by RocksDB has failed, the page cache holds bytes that are not on the disk.
    disk_bytes::evict_from_cache(&file)?;
    while end > 0 {
        let start = (end - 1) / BLOCK_BYTES as u64 * BLOCK_BYTES as u64;
        let mut block = vec![0; (end - start) as usize];
        file.read_exact_at(&mut block, start)?;
        if let Some(in_block) = log_records::last_record_end(&block) {
            return Ok(start + in_block as u64);
        }
        end = start;
    }
    Ok(0)
}
