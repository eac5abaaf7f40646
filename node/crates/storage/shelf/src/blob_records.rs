//! Reads the keys of a RocksDB blob file, skipping any damage.
//!
//! A record has the lengths of key and value (8 bytes each), an expiry (8), a masked CRC-32C of these fields (4) and a masked
//! CRC-32C of the key and value (4), all little-endian. Key and value follow.
//!
//! Invariant: a key returned by this module is only a hint. It may be wrong or deleted, so the caller asks the database for its
//! value.

use std::io::{self, BufReader, Read, Seek, SeekFrom};

use crate::error::ErrorClass;
use crate::key::BlobKey;
use crate::limits::{BAD_SECTORS_MAX, SECTOR_BYTES};
use crate::log_records::has_checksum;

/// The bytes of a record before its value.
type Head = [u8; 32 + size_of::<BlobKey>()];

/// The keys of all records whose heads can be read, in the order of the file. Stops after [`BAD_SECTORS_MAX`] failed reads.
pub(crate) fn keys(file: impl Read + Seek) -> io::Result<Vec<BlobKey>> {
    let mut file = BufReader::new(file);
    let (mut keys, mut offset, mut bad_sectors) = (Vec::new(), 0, 0);
    let mut head: Head = [0; _];
    while bad_sectors < BAD_SECTORS_MAX {
        match file.read_exact(&mut head) {
            Ok(()) => {
                let record = parse(&head);
                keys.extend(record.map(|(key, _)| key));
                // If no record begins at this offset, the next record may begin at any later byte.
                let step = record.map_or(1, |(_, value_bytes)| head.len() as u64 + u64::from(value_bytes));
                file.seek_relative(step.cast_signed() - (head.len() as u64).cast_signed())?;
                offset += step;
            }
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => break,
            Err(error) if ErrorClass::from_io(&error) == ErrorClass::Medium => {
                bad_sectors += 1;
                offset = file.seek(SeekFrom::Start((offset + 1).next_multiple_of(SECTOR_BYTES)))?;
            }
            Err(error) => return Err(error),
        }
    }
    Ok(keys)
}

/// The key and the length of the value, if a record begins with these bytes.
fn parse(head: &Head) -> Option<(BlobKey, u32)> {
    let number = |offset: usize| head[offset..].first_chunk().copied().map(u64::from_le_bytes);
    let is_record = number(0)? == size_of::<BlobKey>() as u64 && has_checksum(&head[..24], *head[24..].first_chunk()?);
    is_record.then_some((*head.last_chunk()?, number(8)?.try_into().ok()?))
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;
    use std::ops::Range;

    use nix::errno::Errno;

    use super::*;
    use crate::engine::{Batch, Column, Engine};
    use crate::rocks_engine::tests::temp_engine;

    /// A file of which some bytes cannot be read.
    struct FaultyFile<'b>(Cursor<&'b [u8]>, Range<u64>, Errno);

    impl Read for FaultyFile<'_> {
        fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
            let Self(file, bad, errno) = self;
            if bad.contains(&file.position()) {
                return Err((*errno).into());
            }
            let readable = bad.start.checked_sub(file.position()).unwrap_or(u64::MAX);
            file.take(readable).read(into)
        }
    }

    impl Seek for FaultyFile<'_> {
        fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
            self.0.seek(to)
        }
    }

    #[test]
    fn a_bad_sector_hides_only_the_keys_in_it() {
        let (_dir, engine) = temp_engine();
        let mut batch = Batch::new();
        (0..6).for_each(|number| batch.put(Column::Blob, [number; size_of::<BlobKey>()], vec![7; 3_000]));
        engine.write(&batch).unwrap();
        engine.reclaim().unwrap();
        let files = engine.blob_files().unwrap();
        let mut bytes = std::fs::read(files.path(files.list().unwrap()[0].number)).unwrap();
        let read_keys = |bytes: &[u8], bad, errno| {
            let keys = keys(FaultyFile(Cursor::new(bytes), bad, errno));
            keys.map(|keys| keys.iter().map(|key| key[0]).collect::<Vec<_>>())
        };
        let no_bad_range = u64::MAX..u64::MAX;
        assert_eq!(
            read_keys(&bytes, no_bad_range.clone(), Errno::EIO).unwrap(),
            [0, 1, 2, 3, 4, 5]
        );
        assert_eq!(read_keys(&bytes, 4_096..8_192, Errno::EIO).unwrap(), [0, 1, 3, 4, 5]);
        assert_eq!(read_keys(&bytes, 4_096..u64::MAX, Errno::EIO).unwrap(), [0, 1]);
        assert!(read_keys(&bytes, 4_096..8_192, Errno::ENOTCONN).is_err());
        bytes[4_096..8_192].fill(0);
        assert_eq!(read_keys(&bytes, no_bad_range, Errno::EIO).unwrap(), [0, 1, 3, 4, 5]);
    }
}
