//! The thread that writes the log.
//!
//! Invariant: every line is written whole with its line feed. After a crash in the middle of a line, the next record starts on a
//! new line.

use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender};
use std::thread;
use std::time::Instant;

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use node_base::clock::now_ms;

use super::files::Files;
use super::limits::{BATCH_DELAY, MAINTENANCE_INTERVAL, RECORDS_PER_WRITE};
use super::record::DeliveryRecord;
use super::repeats::{Line, Repeats};

/// A command for the writer thread.
pub(super) enum WriterCommand {
    /// Write a record.
    Write(Box<DeliveryRecord>),
    /// Signal when all earlier records are written.
    Flush(SyncSender<()>),
}

/// Owner of the files.
pub(super) struct Writer {
    files: Files,
    repeats: Repeats,
    /// The file of the day that was last written.
    current_file: Option<(Date, File)>,
    is_failing: bool,
}

impl Writer {
    pub(super) fn open(dir: &Path, days: u32) -> io::Result<Self> {
        DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
        Ok(Self {
            files: Files::open(dir, days),
            repeats: Repeats::default(),
            current_file: None,
            is_failing: false,
        })
    }

    /// Runs until the last handle is dropped and all records are written.
    pub(super) fn run(mut self, commands: &Receiver<WriterCommand>) {
        let mut lines = Vec::new();
        let mut flushes = Vec::new();
        let mut last_maintenance = Instant::now();
        loop {
            if last_maintenance.elapsed() >= MAINTENANCE_INTERVAL {
                last_maintenance = Instant::now();
                self.write_repeats();
                self.files.maintain(day_at(now_ms()), last_maintenance);
            }
            let first = match commands.recv_timeout(MAINTENANCE_INTERVAL) {
                Ok(first) => first,
                Err(RecvTimeoutError::Timeout) => continue,
                Err(RecvTimeoutError::Disconnected) => return self.write_repeats(),
            };
            let mut batch_len = 0;
            for command in std::iter::once(first)
                .chain(commands.try_iter())
                .take(RECORDS_PER_WRITE)
            {
                batch_len += 1;
                match command {
                    WriterCommand::Write(record) => lines.extend(self.repeats.filter(*record)),
                    WriterCommand::Flush(done) => flushes.push(done),
                }
            }
            self.write(&lines);
            lines.clear();
            let is_flush_requested = !flushes.is_empty();
            if is_flush_requested {
                self.write_repeats();
            }
            for done in flushes.drain(..) {
                // The caller may have stopped waiting.
                let _ = done.send(());
            }
            if batch_len < RECORDS_PER_WRITE && !is_flush_requested {
                thread::sleep(BATCH_DELAY);
            }
        }
    }

    fn write_repeats(&mut self) {
        let lines = self.repeats.take();
        self.write(&lines);
    }

    /// Writes lines, those of one day at a time.
    fn write(&mut self, lines: &[Line]) {
        let day_of = |line: &Line| day_at(line.record.time_ms);
        for same_day in lines.chunk_by(|one, next| day_of(one) == day_of(next)) {
            match self.write_day(day_of(&same_day[0]), same_day) {
                Ok(()) => self.is_failing = false,
                Err(error) => {
                    self.current_file = None;
                    count_lost(same_day.len() as u64);
                    // Warn only once until a write succeeds, so that a full disk does not flood the node's log.
                    if !std::mem::replace(&mut self.is_failing, true) {
                        tracing::warn!(dir = %self.files.dir.display(), %error, "failed to write the delivery log");
                    }
                }
            }
        }
    }

    fn write_day(&mut self, day: Date, lines: &[Line]) -> io::Result<()> {
        let mut bytes = Vec::new();
        for line in lines {
            let line_start = bytes.len();
            serde_json::to_writer(&mut bytes, line)?;
            bytes.push(b'\n');
            if !self
                .files
                .reserve(day, (bytes.len() - line_start) as u64, line.record.is_refusal())
            {
                bytes.truncate(line_start);
                count_lost(1);
            }
        }
        self.file_of(day)?.write_all(&bytes)
    }

    fn file_of(&mut self, day: Date) -> io::Result<&mut File> {
        let open = match self.current_file.take() {
            Some(open) if open.0 == day => open,
            _ => {
                let file = open_day(&self.files.path(day))?;
                self.files.expire(day, Instant::now());
                (day, file)
            }
        };
        Ok(&mut self.current_file.insert(open).1)
    }
}

/// The file of one day, ready to be appended to at the start of a line.
fn open_day(path: &Path) -> io::Result<File> {
    let mut file = OpenOptions::new()
        .read(true)
        .append(true)
        .create(true)
        .mode(0o600)
        .open(path)?;
    if file.seek(SeekFrom::End(0))? > 0 {
        let mut last = [0];
        file.seek(SeekFrom::End(-1))?;
        file.read_exact(&mut last)?;
        if last != *b"\n" {
            file.write_all(b"\n")?;
        }
    }
    Ok(file)
}

pub(super) fn day_at(time_ms: u64) -> Date {
    let time = i64::try_from(time_ms)
        .ok()
        .and_then(|ms| Timestamp::from_millisecond(ms).ok());
    time.unwrap_or(Timestamp::MAX).to_zoned_datetime(TimeZone::UTC).date()
}

/// Counts records that could not be written.
pub(super) fn count_lost(records: u64) {
    metrics::counter!("holdfast_delivery_log_lost_total").increment(records);
}
