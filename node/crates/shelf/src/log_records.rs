//! The records of RocksDB's logs (write-ahead logs and manifests), looked at before it reads them itself.
//!
//! Its reader (11.8) never ends when the byte that tells a record's kind says that the log was recycled, which ours never
//! are: one rotten bit, and the opening would hang for ever. Such a log is damaged, and that is said here.
//!
//! The reader also takes a header of zeros for padding, and skips the rest of its block. If a new batch begins the next block, it
//! reports nothing, and the batches in that hole are missing.
//!
//! A log has blocks of 32 KiB. A record has a masked CRC-32C (4 bytes), a length (2) and its kind (1), all little-endian,
//! and lies in one block. After one that is damaged, the reader goes on with the next block.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Read};
use std::ops::Range;
use std::path::Path;

const BLOCK_BYTES: usize = 32 << 10;
const HEADER_BYTES: usize = 7;
const MASK_DELTA: u32 = 0xa282_ead8;

/// Kinds of records: a whole batch, or its first, a middle or its last part.
const FULL: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;
/// The first record of a write-ahead log: number (8 bytes), length (8) and last change (8) of the log before it.
const PREDECESSOR: u8 = 130;
/// A batch begins with the number of its first change (8 bytes) and the count of its changes (4).
const BATCH_HEAD: usize = 12;

/// A place in a log that RocksDB's reader gets wrong.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Trap {
    pub(crate) file: String,
    pub(crate) at: usize,
    pub(crate) kind: TrapKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TrapKind {
    /// The reader would never end.
    Recycled,
    /// It would skip batches in silence.
    Hole,
}

impl fmt::Display for Trap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = match self.kind {
            TrapKind::Recycled => "a record of a kind that is never written",
            TrapKind::Hole => "a hole of zeros",
        };
        write!(f, "{} has {what}, at {}", self.file, self.at)
    }
}

/// The first trap of each log of the database in `dir`, in the order of their names.
pub(crate) fn find_traps(dir: &Path) -> io::Result<Vec<Trap>> {
    let mut traps = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let file = entry.file_name().to_string_lossy().into_owned();
        if !file.ends_with(".log") && !file.starts_with("MANIFEST-") {
            continue;
        }
        match File::open(entry.path()) {
            // An old one may go meanwhile.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            log => traps.extend(trap_in(&log?)?.map(|(at, kind)| Trap { file, at, kind })),
        }
    }
    traps.sort_by(|one, other| one.file.cmp(&other.file));
    Ok(traps)
}

fn trap_in(log: &File) -> io::Result<Option<(usize, TrapKind)>> {
    let mut block = Vec::with_capacity(BLOCK_BYTES);
    // Where the zeros began that the reader is skipping.
    let mut zeros = None;
    for start in (0..).step_by(BLOCK_BYTES) {
        block.clear();
        log.take(BLOCK_BYTES as u64).read_to_end(&mut block)?;
        let mut at = 0;
        while let Some(&[.., l0, l1, kind]) = block.get(at..at + HEADER_BYTES) {
            if matches!(kind, 5..=8 | 11 | 131) {
                return Ok(Some((start + at, TrapKind::Recycled)));
            }
            if [l0, l1, kind] == [0; 3] {
                zeros.get_or_insert(start + at);
                break;
            }
            match (zeros.take(), record_at(&block, at)) {
                (_, None) => break,
                (Some(hole), _) if !matches!(kind, MIDDLE | LAST) => return Ok(Some((hole, TrapKind::Hole))),
                (_, Some((_, data))) => at += HEADER_BYTES + data.len(),
            }
        }
        if block.len() < BLOCK_BYTES {
            break;
        }
    }
    Ok(None)
}

/// What a write-ahead log has before its first damage.
#[derive(Default)]
pub(crate) struct Intact {
    /// From the number of its first change to that past its last. Writes that went past the log leave gaps, also between logs.
    pub(crate) changes: Range<u64>,
    /// Where its last record ends.
    bytes: u64,
    /// How long it says that the log before it was.
    bytes_before: Option<u64>,
}

impl Intact {
    /// Whether nothing is missing between the end of `before` and the start of this log.
    pub(crate) fn follows(&self, before: &Self) -> bool {
        self.bytes_before == Some(before.bytes)
    }
}

/// Reads a write-ahead log. Also returns the hash of all its bytes.
pub(crate) fn intact(log: &File) -> io::Result<(Intact, blake3::Hash)> {
    let (mut block, mut hasher) = (Vec::with_capacity(BLOCK_BYTES), blake3::Hasher::new());
    let (mut found, mut head, mut is_intact) = (Intact::default(), Vec::new(), true);
    while log.take(BLOCK_BYTES as u64).read_to_end(&mut block)? > 0 {
        let (start, mut at) = (hasher.count(), 0);
        hasher.update(&block);
        while is_intact && at + HEADER_BYTES <= block.len() {
            let Some((kind, data)) = record_at(&block, at) else {
                is_intact = false;
                break;
            };
            at += HEADER_BYTES + data.len();
            found.bytes = start + at as u64;
            if kind == PREDECESSOR {
                let length = data.get(8..).and_then(<[u8]>::first_chunk);
                found.bytes_before = length.map(|length| u64::from_le_bytes(*length));
            }
            if matches!(kind, FULL | FIRST) {
                head.clear();
            }
            head.extend(data.iter().take(BATCH_HEAD - head.len()));
            if let (FULL | LAST, Some((first, &[n0, n1, n2, n3]))) = (kind, head.split_first_chunk()) {
                let (first, count) = (u64::from_le_bytes(*first), u32::from_le_bytes([n0, n1, n2, n3]));
                let changes = &mut found.changes;
                changes.start = if changes.is_empty() { first } else { changes.start };
                changes.end = first.saturating_add(count.into());
            }
        }
        block.clear();
    }
    Ok((found, hasher.finalize()))
}

/// Kind and data of the record at `at`, if it is complete and has its checksum.
fn record_at(block: &[u8], at: usize) -> Option<(u8, &[u8])> {
    let (&[c0, c1, c2, c3, l0, l1], rest) = block.get(at..)?.split_first_chunk()?;
    // The checksum is that of the kind and all after it.
    let checked = rest.get(..=usize::from(u16::from_le_bytes([l0, l1])))?;
    has_checksum(checked, [c0, c1, c2, c3]).then_some((checked[0], &checked[1..]))
}

/// Whether `stored` is the checksum of these bytes, in RocksDB's masked form.
pub(crate) fn has_checksum(bytes: &[u8], stored: [u8; 4]) -> bool {
    u32::from_le_bytes(stored).wrapping_sub(MASK_DELTA).rotate_left(15) == crc32c::crc32c(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Batch, Column, Engine};
    use crate::error::{ErrorClass, ShelfLabel};
    use crate::rocks_engine::{RocksEngine, SharedPool, create};

    #[test]
    fn a_rotten_kind_is_found_in_each_log_instead_of_being_read_for_ever() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let label = ShelfLabel::new("s", 1);
        let pool = SharedPool::new(1, 1 << 20).expect("pool");
        create(&label, dir.path(), &pool).expect("created");
        let engine = RocksEngine::open(&label, dir.path(), &pool).expect("opens");
        for number in 0..20_u8 {
            let mut batch = Batch::new();
            batch.put(Column::Log, [number], vec![number; 5_000]);
            engine.write(&batch).expect("written");
        }
        engine.sync().expect("synced");
        drop(engine);
        assert_eq!(find_traps(dir.path()).expect("read"), []);
        let logs = fs::read_dir(dir.path())
            .expect("listed")
            .map(|entry| entry.expect("listed").path());
        let is_log = |path: &std::path::PathBuf| {
            let name = path.file_name().expect("a name").to_string_lossy();
            name.ends_with(".log") || name.starts_with("MANIFEST-")
        };
        let logs: Vec<_> = logs
            .filter(is_log)
            .filter(|path| fs::metadata(path).expect("there").len() > 0)
            .collect();
        assert!(logs.len() >= 2, "{logs:?}");
        for log in logs {
            let good = fs::read(&log).expect("read");
            let second = HEADER_BYTES + usize::from(u16::from_le_bytes([good[4], good[5]]));
            let mut rotten = good.clone();
            rotten[second + HEADER_BYTES - 1] ^= 4;
            fs::write(&log, rotten).expect("written");
            let error = RocksEngine::open(&label, dir.path(), &pool).err().expect("damaged");
            assert_eq!(error.class(), ErrorClass::Medium, "{error}");
            assert!(error.to_string().contains(&format!("at {second}")), "{error}");
            fs::write(&log, good).expect("written");
        }
        drop(RocksEngine::open(&label, dir.path(), &pool).expect("opens"));
    }
}
