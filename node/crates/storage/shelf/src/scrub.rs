//! Scrubbing: reads all data of a shelf, to find bit rot while other replicas still have good copies (DESIGN D14).
//!
//! A scrub resumes at its position after a restart. It reads from the disk: it drops the files from the page cache when it
//! begins, and caches nothing that it reads. It does not cover blocks that are in the database's own cache at that moment, the
//! write-ahead log (an opening reads it), blobs of retired replicas and of snapshots being staged, or quarantined files.
//!
//! Invariants
//! - A damaged blob is reported, and the scrub continues after it. Any other damage fails the shelf. A blob from a newer release
//!   does not count as damaged.
//! - After each page, the scrub pauses for a limited time while other calls wait for the shelf.
//! - The saved position advances only after the repairs of a page. So damage is counted once, and is counted as repaired only if
//!   the repair happened.

use std::ops::ControlFlow;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use mail_model::{LogIndex, ReplicaId};

use crate::committer::Core;
use crate::engine::{Batch, Column, KeyRange};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{self, Prefix};
use crate::limits::{SCRUB_PAGE_BYTES, SCRUB_PROBES_MAX};
use crate::load;
use crate::piece::{self, PieceError};
use crate::record::{self, ReplicaState, ScrubRow};
use crate::shelf::Shelf;

/// The result of a complete scrub.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScrubReport {
    /// When the scrub began, in whole seconds.
    pub began: SystemTime,
    /// When the scrub finished reading.
    pub ended: SystemTime,
    /// Rows read.
    pub rows: u64,
    /// Bytes read, keys included.
    pub bytes: u64,
    /// Damaged pieces found.
    pub damaged: u64,
    /// How many of the damaged pieces were repaired or are no longer referenced, as reported to [`Scrub::record_repair`].
    pub repaired: u64,
}

/// A piece that is corrupt at every read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DamagedPiece {
    /// The replica that holds the piece.
    pub replica: ReplicaId,
    /// The entry that carried the piece.
    pub index: LogIndex,
}

/// The result of one scrub step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScrubStep {
    /// There is more to read. These pieces of the page are damaged.
    Page(Vec<DamagedPiece>),
    /// Everything was read.
    Finished(ScrubReport),
}

/// A running scrub. After it is dropped, the next scrub resumes at the same position.
pub struct Scrub {
    shelf: Shelf,
    bytes_per_second: u64,
    row: ScrubRow,
    /// The replicas that no longer need their adopted pieces, if this scrub leaves no damage.
    adopters: Vec<ReplicaId>,
}

impl Shelf {
    /// Durably requests a scrub, unless one is in progress. [`Shelf::scrub`] runs it, now or after a reopen. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn request_scrub(&self) -> Result<(), ShelfError> {
        self.scrub_row().map(drop)
    }

    fn scrub_row(&self) -> Result<ScrubRow, ShelfError> {
        if let Some(row) = read_row(self.core(), key::scrub())? {
            return Ok(row);
        }
        let row = ScrubRow {
            start_time: unix_seconds(),
            ..ScrubRow::default()
        };
        let mut batch = Batch::new();
        batch.put(Column::Shelf, key::scrub(), record::seal_record(&key::scrub(), &row));
        self.core().write_synced(&batch)?;
        Ok(row)
    }

    /// Whether a scrub was requested or started, and has not finished. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn is_scrub_in_progress(&self) -> Result<bool, ShelfError> {
        Ok(read_row(self.core(), key::scrub())?.is_some())
    }

    /// Resumes the scrub in progress, or starts one. It reads at most `bytes_per_second`. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn scrub(&self, bytes_per_second: u64) -> Result<Scrub, ShelfError> {
        let row = self.scrub_row()?;
        self.core().engine()?.drop_page_cache(None, Duration::MAX);
        self.core().packs().inspect(|packs| packs.files.evict_all());
        Ok(Scrub {
            shelf: self.clone(),
            bytes_per_second,
            adopters: if row.position.is_empty() {
                self.running_adopters()?
            } else {
                Vec::new()
            },
            row,
        })
    }

    /// The last scrub that read everything. Blocks.
    ///
    /// # Errors
    /// If the engine fails.
    pub fn last_scrub(&self) -> Result<Option<ScrubReport>, ShelfError> {
        Ok(read_row(self.core(), key::last_scrub())?.map(|row| row.report()))
    }
}

impl ScrubRow {
    fn report(&self) -> ScrubReport {
        let time = |seconds| UNIX_EPOCH + Duration::from_secs(seconds);
        ScrubReport {
            began: time(self.start_time),
            ended: time(self.end_time),
            rows: self.rows,
            bytes: self.bytes,
            damaged: self.damaged,
            repaired: self.repaired,
        }
    }
}

fn unix_seconds() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default()
        .as_secs()
}

fn read_row(core: &Core, key: Vec<u8>) -> Result<Option<ScrubRow>, ShelfError> {
    let value = core.engine()?.get(Column::Shelf, &key)?;
    let read = value.map(|value| record::unseal_record(&core.label, "read scrub record", &key, &value));
    read.transpose().map_err(|error| core.handle_read_error(error))
}

/// The columns in scrub order. The last column is read replica by replica.
const COLUMNS: [Column; 5] = [Column::Shelf, Column::Vote, Column::Log, Column::State, Column::Blob];

/// A key range that a scrub reads from start to end. A position is the number of the column in [`COLUMNS`], then the key.
struct ScrubRange {
    column: Column,
    start: Vec<u8>,
    end: Vec<u8>,
    /// For a range of blobs, their replica and key prefix.
    blobs: Option<(ReplicaId, Prefix)>,
}

impl ScrubRange {
    /// The keys from `position` to the end.
    fn keys_from(&self, position: &[u8]) -> KeyRange {
        KeyRange {
            from: position.max(&self.start)[1..].to_vec(),
            to: Some(self.end[1..].to_vec()).filter(|to| !to.is_empty()),
        }
    }
}

fn encode_position(column: Column, key: &[u8]) -> Vec<u8> {
    let number = COLUMNS.iter().take_while(|other| **other != column).count();
    let mut position = vec![u8::try_from(number).unwrap_or(u8::MAX)];
    position.extend_from_slice(key);
    position
}

impl Scrub {
    /// Records that one of the damaged pieces was repaired, or is no longer referenced.
    pub fn record_repair(&mut self) {
        self.row.repaired += 1;
    }

    /// Reads the next page, then waits for the rate limit and for other work on the shelf. Blocks.
    ///
    /// # Errors
    /// If the shelf is closed or has failed, for instance because of damage that the scrub found.
    pub fn step(&mut self) -> Result<ScrubStep, ShelfError> {
        // Save the position only now, when the last page's damage is repaired. If the node crashes before this point, the damage
        // is found again.
        self.save_row(key::scrub())?;
        let (began, bytes_before) = (Instant::now(), self.row.bytes);
        let ranges = self.ranges()?;
        let Some(range) = ranges.into_iter().find(|range| range.end > self.row.position) else {
            return self.finish();
        };
        let damaged = self.read(&range)?;
        self.shelf.core().incidents.record_scrubbed(&damaged);
        self.row.damaged += damaged.len() as u64;
        self.shelf
            .throttle(began, self.row.bytes - bytes_before, self.bytes_per_second)?;
        Ok(ScrubStep::Page(damaged))
    }

    /// Lists all ranges to read, in order.
    fn ranges(&self) -> Result<Vec<ScrubRange>, ShelfError> {
        let core = self.shelf.core();
        let whole_columns = COLUMNS.windows(2).map(|columns| ScrubRange {
            column: columns[0],
            start: encode_position(columns[0], &[]),
            end: encode_position(columns[1], &[]),
            blobs: None,
        });
        let mut ranges: Vec<_> = whole_columns.collect();
        for replica in self.shelf.replicas()? {
            let row = load::row(core, replica.id)?.filter(|row| row.state == ReplicaState::Active);
            ranges.extend(row.map(|row| {
                let prefix = Prefix::new(replica.id, row.generation);
                ScrubRange {
                    column: Column::Blob,
                    start: encode_position(Column::Blob, &prefix.start()),
                    end: encode_position(Column::Blob, &prefix.end()),
                    blobs: Some((replica.id, prefix)),
                }
            }));
        }
        Ok(ranges)
    }

    /// Reads one page of a range, and advances past it. Returns its damaged pieces.
    fn read(&mut self, range: &ScrubRange) -> Result<Vec<DamagedPiece>, ShelfError> {
        let core = self.shelf.core().clone();
        let mut damaged = Vec::new();
        let (mut rows, mut bytes) = (0, 0);
        let mut next = self.row.position.clone().max(range.start.clone());
        let scanned = core
            .engine()?
            .scan_uncached(range.column, &range.keys_from(&next), &mut |key, value| {
                rows += 1;
                bytes += key.len() + value.len();
                next = encode_position(range.column, key);
                next.push(0);
                damaged.extend(range.blobs.and_then(|(replica, _)| check_piece(replica, key, value)));
                if bytes < SCRUB_PAGE_BYTES {
                    ControlFlow::Continue(())
                } else {
                    ControlFlow::Break(())
                }
            });
        self.row.rows += rows;
        self.row.bytes += bytes as u64;
        self.row.position = match (scanned, range.blobs) {
            (Ok(()), _) if bytes < SCRUB_PAGE_BYTES => range.end.clone(),
            (Ok(()), _) => next,
            (Err(error), Some((replica, prefix))) if error.is_damaged_blob() => {
                let first = key::index_at(&next[1..]);
                encode_position(
                    range.column,
                    &find_damaged(&core, (replica, prefix), first, &mut damaged)?,
                )
            }
            (Err(error), _) => return Err(core.handle_read_error(error)),
        };
        Ok(damaged)
    }

    fn finish(&mut self) -> Result<ScrubStep, ShelfError> {
        self.shelf.core().incidents.record_scrubbed(&[]);
        self.row.end_time = unix_seconds();
        self.save_row(key::last_scrub())?;
        let mut batch = Batch::new();
        batch.delete(Column::Shelf, key::scrub());
        for replica in self.adopters.iter().filter(|_| self.row.repaired >= self.row.damaged) {
            let adopted = Prefix::new(*replica, key::ADOPTED_GENERATION);
            batch.delete_range(Column::Blob, adopted.start(), adopted.end());
        }
        self.write(&batch)?;
        Ok(ScrubStep::Finished(self.row.report()))
    }

    fn save_row(&self, key: Vec<u8>) -> Result<(), ShelfError> {
        let mut batch = Batch::new();
        let value = record::seal_record(&key, &self.row);
        batch.put(Column::Shelf, key, value);
        self.write(&batch)
    }

    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        let core = self.shelf.core();
        core.engine()?.write(batch).map_err(|error| core.fail(error))
    }
}

fn check_piece(replica: ReplicaId, key: &[u8], record: &[u8]) -> Option<DamagedPiece> {
    let index = key::last_index(key)?;
    match piece::verify(&Bytes::copy_from_slice(record)) {
        Ok(_) => None,
        // Do not replace the piece, since it may be valid. Continue with the next piece.
        Err(error @ PieceError::Unknown { .. }) => {
            tracing::error!(%replica, %index, %error, "scrub skipped a piece in an unknown format");
            None
        }
        Err(_) => Some(DamagedPiece { replica, index }),
    }
}

/// A scan stops at an unreadable blob without reporting its key. So this function reads blobs individually from `first`, until a
/// blob is unreadable. Returns the key after that blob.
fn find_damaged(
    core: &Core,
    (replica, prefix): (ReplicaId, Prefix),
    first: LogIndex,
    damaged: &mut Vec<DamagedPiece>,
) -> Result<Vec<u8>, ShelfError> {
    let mut index = first;
    for _ in 0..SCRUB_PROBES_MAX {
        let key = prefix.blob(index);
        let found = core.engine()?.get(Column::Blob, &key);
        let is_unreadable = found.is_err();
        match found {
            Ok(record) => damaged.extend(record.and_then(|record| check_piece(replica, &key, &record))),
            Err(error) if error.class() == ErrorClass::Medium => damaged.push(DamagedPiece { replica, index }),
            Err(error) => return Err(error),
        }
        index = LogIndex(index.0.saturating_add(1));
        if is_unreadable {
            break;
        }
    }
    Ok(prefix.blob(index))
}
