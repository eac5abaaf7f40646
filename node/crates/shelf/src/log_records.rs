//! The records of RocksDB's logs (write-ahead logs and manifests), looked at before it reads them itself.
//!
//! Its reader (11.8) never ends when the byte that tells a record's kind says that the log was recycled, which ours never
//! are: one rotten bit, and the opening would hang for ever. Such a log is damaged, and that is said here.
//!
//! A log has blocks of 32 KiB. A record has a masked CRC-32C (4 bytes), a length (2) and its kind (1), all little-endian,
//! and lies in one block. After one that is damaged, the reader goes on with the next block.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

const BLOCK_BYTES: usize = 32 << 10;
const HEADER_BYTES: usize = 7;
const MASK_DELTA: u32 = 0xa282_ead8;

/// Where a log of the database in `dir` has a record that its reader would not come past.
pub(crate) fn find_trap(dir: &Path) -> io::Result<Option<String>> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if !name.ends_with(".log") && !name.starts_with("MANIFEST-") {
            continue;
        }
        let mut file = match File::open(entry.path()) {
            // An old one may go meanwhile.
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            file => file?,
        };
        let mut block = Vec::with_capacity(BLOCK_BYTES);
        for number in 0_u64.. {
            block.clear();
            file.by_ref().take(BLOCK_BYTES as u64).read_to_end(&mut block)?;
            if let Some(at) = trap_in(&block) {
                let at = number * BLOCK_BYTES as u64 + at as u64;
                return Ok(Some(format!(
                    "{name} has a record of a kind that is never written, at {at}"
                )));
            }
            if block.len() < BLOCK_BYTES {
                break;
            }
        }
    }
    Ok(None)
}

/// Where the reader would stand still in this block.
fn trap_in(block: &[u8]) -> Option<usize> {
    let mut at = 0;
    while let Some([c0, c1, c2, c3, l0, l1, kind]) = block.get(at..at + HEADER_BYTES) {
        if matches!(kind, 5..=8 | 11 | 131) {
            return Some(at);
        }
        let end = at + HEADER_BYTES + usize::from(u16::from_le_bytes([*l0, *l1]));
        // The checksum is that of the kind and all after it.
        let is_whole = block
            .get(at + HEADER_BYTES - 1..end)
            .is_some_and(|checked| has_checksum(checked, [*c0, *c1, *c2, *c3]));
        if !is_whole {
            return None;
        }
        at = end;
    }
    None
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
        assert_eq!(find_trap(dir.path()).expect("read"), None);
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
