//! Opening a database so that nothing is cut off because of a misread.
//!
//! After a sudden stop the log may end in the middle of a record, and whoever recovers from it has to forget that end. But
//! a link that lies makes any place of the log look like its end. So a database is opened in a way that can be taken back
//! (`before.rs`), and at first so that it refuses a log that it cannot read to its end. Mostly that is all. If it refuses,
//! or has less than was acknowledged, it is read without writing anything until that is believed, and opened again.
//!
//! While RocksDB opens its lock file it holds a mutex of the whole process, so a disk that hangs there would keep all
//! others from being opened and closed. The looks before see to it that it hangs earlier.
//!
//! Invariants
//! - What cannot be read is cut off only after every log said the same twice, past every cache, and when the opening ends
//!   at the very change at which the reading before it ended. No log may go on intact after that change.
//! - Less than was acknowledged is believed only after [`REREADS_MAX`] more readings found no more.
//! - What was acknowledged is never cut off: a log that is damaged before that stays as it is, and is not opened.
//! - One opening at a time, in all processes: the shelf is locked before anything is settled or read.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io, thread};

use crate::before;
use crate::crashsafe;
use crate::disk_bytes;
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::examine;
use crate::identity::DATABASE;
use crate::limits::{REREAD_PAUSE, REREADS_MAX};
use crate::load;
use crate::log_records::{self, Intact, Trap, TrapKind};
use crate::rocks_engine::{RocksEngine, SharedPool, Unreadable};

const OPEN: &str = "open database";

/// How far a reading of a database came.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Reach {
    /// Number of the last batch.
    batch: u64,
    /// The database's own number of its last change.
    change: u64,
    /// Whether that is where its log ends, or where it stops being readable.
    end: Unreadable,
}

/// A database to be opened.
pub(crate) struct Recovery<'r> {
    pub(crate) label: &'r ShelfLabel,
    /// The shelf's directory.
    pub(crate) dir: &'r Path,
    pub(crate) pool: &'r SharedPool,
    /// The highest number of a batch that was acknowledged, as far as anybody remembers.
    pub(crate) acknowledged: u64,
}

/// An opened database, and the number of the last batch that any reading of it found: what the opening found itself,
/// unless it could not be taken back.
pub(crate) struct Recovered {
    pub(crate) engine: RocksEngine,
    pub(crate) batch: u64,
    pub(crate) seen: u64,
}

impl Recovery<'_> {
    /// Opens it. The caller has locked the shelf.
    pub(crate) fn open(&self) -> Result<Recovered, ShelfError> {
        let all = Reach {
            batch: self.acknowledged,
            change: 0,
            end: Unreadable::Refuse,
        };
        if let Some(recovered) = self.attempt(all, false)? {
            return Ok(recovered);
        }
        self.cut_off_holes()?;
        for _ in 0..=REREADS_MAX {
            let found = self.look()?;
            if found.end == Unreadable::CutOff && found.batch < self.acknowledged {
                return Err(self.unreadable_after(found.batch));
            }
            if let Some(recovered) = self.attempt(found, true)? {
                return Ok(recovered);
            }
        }
        let detail = "each reading of its log ends elsewhere";
        Err(ShelfError::new(self.label, ErrorClass::Link, OPEN, detail))
    }

    fn unreadable_after(&self, batch: u64) -> ShelfError {
        let acknowledged = self.acknowledged;
        let detail = format_args!("its log is unreadable after batch {batch}, and {acknowledged} were acknowledged");
        ShelfError::damage(self.label, OPEN, detail)
    }

    /// Ends each write-ahead log at its first hole, unless something acknowledged lies behind it. A power cut may leave a hole in
    /// what was not synced, and RocksDB cannot be told to stop there.
    fn cut_off_holes(&self) -> Result<(), ShelfError> {
        // The next reading reports a log that cannot be read.
        let find = || log_records::find_traps(&self.database()).unwrap_or_default();
        let traps = find();
        let is_hole = |trap: &Trap| trap.kind == TrapKind::Hole && trap.file.ends_with(".log");
        if traps.is_empty() || !traps.iter().all(is_hole) {
            return Ok(());
        }
        self.expect_steady_logs()?;
        if find() != traps || !before::keep(self.dir).map_err(|error| self.io(&error))? {
            return Ok(());
        }
        let shortened = traps.iter().try_for_each(|hole| self.shorten(hole));
        let outcome = shortened.and_then(|()| match self.look()?.batch {
            batch if batch < self.acknowledged => Err(self.unreadable_after(batch)),
            _ => Ok(()),
        });
        let settle = if outcome.is_ok() {
            before::forget
        } else {
            before::take_back
        };
        settle(self.dir).map_err(|error| self.io(&error))?;
        outcome
    }

    /// Replaces a log by a copy that ends at its hole. The old file keeps its second name and its bytes.
    fn shorten(&self, hole: &Trap) -> Result<(), ShelfError> {
        let read = |dir: PathBuf| {
            let path = dir.join(&hole.file);
            disk_bytes::forget(&fs::File::open(&path)?)?;
            let mut bytes = fs::read(path)?;
            bytes.truncate(hole.at);
            io::Result::Ok(bytes)
        };
        let copy = || {
            crashsafe::write_file(&self.database(), &hole.file, &read(self.database())?)?;
            Ok(read(self.database())? == read(self.dir.join(before::BEFORE))?)
        };
        match copy().map_err(|error| self.io(&error))? {
            true => Ok(()),
            false => Err(ShelfError::new(
                self.label,
                ErrorClass::Link,
                OPEN,
                "a copy of its log differs",
            )),
        }
    }

    fn expect_steady_logs(&self) -> Result<(), ShelfError> {
        let database = self.database();
        let logs = examine::logs(&database);
        logs.iter()
            .try_for_each(|log| examine::steady(self.label, &database.join(log)))
    }

    /// Reads it without writing, again and again while it has less than was acknowledged.
    fn look(&self) -> Result<Reach, ShelfError> {
        let mut furthest = self.read();
        for again in 0..REREADS_MAX {
            match &furthest {
                Ok(reach) if reach.batch >= self.acknowledged => break,
                Err(error) if error.class() != ErrorClass::Medium => break,
                _ => {}
            }
            disk_bytes::forget_all(&self.database(), Duration::MAX).map_err(|error| self.io(&error))?;
            thread::sleep(REREAD_PAUSE * 5_u32.pow(again));
            furthest = match (furthest, self.read()) {
                (Ok(before), Ok(now)) => Ok(before.max(now)),
                (Ok(reach), Err(_)) | (Err(_), Ok(reach)) => Ok(reach),
                (Err(_), Err(error)) => Err(error),
            };
        }
        furthest
    }

    /// Reads it once to the end of its log, or to where that is damaged for good.
    fn read(&self) -> Result<Reach, ShelfError> {
        match self.read_as(Unreadable::Refuse) {
            Err(error) if error.class() == ErrorClass::Medium => {
                self.expect_steady_logs()?;
                let reach = self.read_as(Unreadable::CutOff)?;
                self.expect_end_at(reach.change).map(|()| reach)
            }
            outcome => outcome,
        }
    }

    /// Fails if a log goes on intact after `change`: then the reading that ended there has misread. That the opening ends there
    /// too proves little, since two misreads may hit the same record.
    fn expect_end_at(&self, change: u64) -> Result<(), ShelfError> {
        let mut before = Intact::default();
        let mut is_in_doubt = |path: PathBuf| {
            let (mut log, hash) = log_records::intact(&fs::File::open(&path)?)?;
            if log.follows(&before) && !before.changes.is_empty() {
                log.changes = before.changes.start..log.changes.end.max(before.changes.end);
            }
            before = log;
            io::Result::Ok(before.changes.contains(&(change + 1)) || hash != disk_bytes::digest(&path)?.0)
        };
        let mut logs = examine::logs(&self.database());
        logs.sort_by(|one, other| (one.len(), one).cmp(&(other.len(), other)));
        for log in logs {
            if is_in_doubt(self.database().join(&log)).map_err(|error| self.io(&error))? {
                let detail = format_args!("two readings of {log} differ");
                return Err(ShelfError::new(self.label, ErrorClass::Link, OPEN, detail));
            }
        }
        Ok(())
    }

    fn read_as(&self, end: Unreadable) -> Result<Reach, ShelfError> {
        self.reach(&RocksEngine::look(self.label, &self.database(), self.pool, end)?, end)
    }

    fn reach(&self, engine: &RocksEngine, end: Unreadable) -> Result<Reach, ShelfError> {
        Ok(Reach {
            batch: load::sequence(self.label, engine)?,
            change: engine.last_change(),
            end,
        })
    }

    /// Opens it, or takes that back when it does not come as far as it should. Where nothing can be taken back, nobody has
    /// to try before it was read.
    fn attempt(&self, wanted: Reach, was_read: bool) -> Result<Option<Recovered>, ShelfError> {
        let may_take_back = before::keep(self.dir).map_err(|error| self.io(&error))?;
        if !may_take_back && !was_read {
            return Ok(None);
        }
        let opened = RocksEngine::open_as(self.label, &self.database(), self.pool, wanted.end);
        let opened = opened.and_then(|engine| Ok((self.reach(&engine, wanted.end)?, engine)));
        let is_right = |reach: Reach| match wanted.end {
            Unreadable::Refuse => reach >= wanted,
            // More than was seen before may end at a misread, too.
            Unreadable::CutOff => reach == wanted,
        };
        match opened {
            Ok((reach, engine)) if is_right(reach) || !may_take_back => {
                if may_take_back {
                    before::forget(self.dir).map_err(|error| self.io(&error))?;
                }
                let (batch, seen) = (reach.batch, wanted.batch);
                return Ok(Some(Recovered { engine, batch, seen }));
            }
            Ok((reach, _misread)) => {
                tracing::warn!(shelf = %self.label.name, ?reach, ?wanted, "an opening misread, and is taken back");
            }
            Err(error) if error.class() == ErrorClass::Medium && may_take_back => {
                tracing::warn!(shelf = %self.label.name, %error, "an opening could not read what was read before");
            }
            Err(error) => {
                let cleaned = match error.class() {
                    _ if !may_take_back => Ok(()),
                    // Somebody else has it open after all, where the file system knows no locks: it is theirs.
                    ErrorClass::Refused => before::forget(self.dir),
                    _ => before::take_back(self.dir),
                };
                cleaned.map_err(|error| self.io(&error))?;
                return Err(error);
            }
        }
        before::take_back(self.dir).map_err(|error| self.io(&error))?;
        Ok(None)
    }

    fn database(&self) -> PathBuf {
        self.dir.join(DATABASE)
    }

    /// An error about names, not bytes: an I/O error is no sign of damage there.
    fn io(&self, error: &io::Error) -> ShelfError {
        let class = match ErrorClass::of_io(error) {
            ErrorClass::Medium => ErrorClass::Link,
            class => class,
        };
        ShelfError::new(self.label, class, OPEN, format_args!("{}: {error}", self.dir.display()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Batch, Column, Engine};
    use crate::rocks_engine::create;

    fn with_database(test: impl FnOnce(&Recovery<'_>, RocksEngine)) {
        let (dir, label) = (tempfile::tempdir().unwrap(), &ShelfLabel::new("s", 1));
        let (dir, pool, acknowledged) = (dir.path(), &SharedPool::new(1, 1 << 20).unwrap(), 0);
        let recovery = Recovery {
            label,
            dir,
            pool,
            acknowledged,
        };
        create(label, &recovery.database(), pool).unwrap();
        test(&recovery, RocksEngine::open(label, &recovery.database(), pool).unwrap());
    }

    #[test]
    fn blobs_past_the_log_hide_no_misread_at_the_start_of_the_next_log() {
        with_database(|recovery, engine| {
            let row = |column| {
                let mut batch = Batch::new();
                batch.put(column, [1], vec![7; 100]);
                batch
            };
            engine.write(&row(Column::Log)).unwrap();
            let log = recovery.database().join(examine::logs(&recovery.database()).remove(0));
            let (first, first_bytes) = (engine.last_change(), fs::metadata(&log).unwrap().len());
            engine.write(&row(Column::Log)).unwrap();
            let second = engine.last_change();
            engine.write_unlogged(&row(Column::Blob)).unwrap();
            // Begins another log.
            engine.flush_blobs().unwrap();
            engine.write(&row(Column::Log)).unwrap();
            let last = engine.last_change();
            drop(engine);
            assert!(recovery.expect_end_at(second).is_err() && recovery.expect_end_at(last).is_ok());
            // A power cut may take the end of one log, and leave the next.
            let log = fs::File::options().write(true).open(log);
            log.unwrap().set_len(first_bytes).unwrap();
            recovery.expect_end_at(first).unwrap();
        });
    }

    #[test]
    fn a_reading_is_believed_only_if_it_ends_where_the_log_is_damaged() {
        with_database(|recovery, engine| {
            let database = recovery.database();
            let mut ends = vec![engine.last_change()];
            for bytes in [10, 80_000, 10, 40_000] {
                let mut batch = Batch::new();
                batch.put(Column::Log, [1], vec![7; bytes]);
                batch.put(Column::Log, [2], [7].to_vec());
                engine.write(&batch).unwrap();
                ends.push(engine.last_change());
            }
            engine.sync().unwrap();
            drop(engine);
            let first_believed = || ends.iter().position(|end| recovery.expect_end_at(*end).is_ok());
            assert_eq!(first_believed(), Some(4));
            let log = database.join(examine::logs(&database).into_iter().max().unwrap());
            let mut bytes = fs::read(&log).unwrap();
            bytes.pop();
            fs::write(&log, &bytes).unwrap();
            assert_eq!((first_believed(), recovery.read().unwrap().change), (Some(3), ends[3]));
            bytes[50_000] ^= 1;
            fs::write(&log, &bytes).unwrap();
            assert_eq!((first_believed(), recovery.read().unwrap().change), (Some(1), ends[1]));
        });
    }
}
