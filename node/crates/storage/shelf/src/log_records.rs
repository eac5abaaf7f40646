//! The record format that RocksDB's write-ahead logs and manifests share.
//!
//! A log has blocks of 32 KiB. A fragment has a masked CRC-32C (4 bytes), a length (2) and its kind (1), all little-endian, and
//! lies in one block. A record is one fragment, or several consecutive fragments. Fewer than seven bytes at the end of a block
//! are padding.
//!
//! Invariant: a scan stops at the first invalid fragment. RocksDB's own reader silently skips some invalid fragments.

use crate::log_damage::{self, Damage};

pub(crate) const BLOCK_BYTES: usize = 32 << 10;
pub(crate) const HEADER_BYTES: usize = 7;
const MASK_DELTA: u32 = 0xa282_ead8;

/// Kinds of fragments: a whole record, or its first, a middle or its last part.
const FULL: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;
/// The record kind that begins each write-ahead log, except the first log of an opening.
const PREDECESSOR: u8 = 130;

/// A complete record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Record<'l> {
    /// A write batch, or an edit of a manifest.
    Data(&'l [u8]),
    /// Describes the write-ahead log before this one.
    Predecessor(&'l [u8]),
}

/// Passes the records of a log to `visit`, and returns the end offset of the last record. Anything after that offset is a torn
/// write.
///
/// # Errors
/// If the log continues with data that a power failure cannot produce.
pub(crate) fn scan(log: &[u8], mut visit: impl FnMut(Record<'_>)) -> Result<usize, Damage> {
    let (mut at, mut intact_end) = (0, 0);
    let (mut parts, mut is_in_record) = (Vec::new(), false);
    while at < log.len() {
        let Some((kind, data)) = fragment_at(log, at) else {
            return log_damage::diagnose(log, at).map_or(Ok(intact_end), Err);
        };
        match (kind, is_in_record) {
            (FULL, false) => visit(Record::Data(data)),
            (PREDECESSOR, false) => visit(Record::Predecessor(data)),
            (FIRST, false) | (MIDDLE, true) => parts.extend_from_slice(data),
            (LAST, true) => {
                parts.extend_from_slice(data);
                visit(Record::Data(&parts));
                parts.clear();
            }
            _ => return Err(Damage::OutOfPlace { at }),
        }
        is_in_record = matches!(kind, FIRST | MIDDLE);
        at += HEADER_BYTES + data.len();
        if !is_in_record {
            intact_end = at;
        }
        at = skip_padding(at);
    }
    Ok(intact_end)
}

/// The end offset of the last record that ends in this block.
pub(crate) fn last_record_end(block: &[u8]) -> Option<usize> {
    let (mut offset, mut end) = (0, None);
    while let Some((kind, data)) = fragment_at(block, offset) {
        offset += HEADER_BYTES + data.len();
        if !matches!(kind, FIRST | MIDDLE) {
            end = Some(offset);
        }
    }
    end
}

/// Where the next fragment begins after one that ends at `end`.
pub(crate) fn skip_padding(end: usize) -> usize {
    let bytes_left = BLOCK_BYTES - end % BLOCK_BYTES;
    if bytes_left < HEADER_BYTES {
        end + bytes_left
    } else {
        end
    }
}

/// The bytes from `at` to the end of its block.
pub(crate) fn rest_of_block(log: &[u8], at: usize) -> &[u8] {
    let end = (at + 1).next_multiple_of(BLOCK_BYTES).min(log.len());
    log.get(at..end).unwrap_or_default()
}

/// Kind and data of the fragment at `at`, if it is complete and its checksum is valid.
pub(crate) fn fragment_at(log: &[u8], at: usize) -> Option<(u8, &[u8])> {
    let (&[c0, c1, c2, c3, l0, l1], rest) = rest_of_block(log, at).split_first_chunk()?;
    // The checksum covers the kind and the data.
    let checked = rest.get(..=usize::from(u16::from_le_bytes([l0, l1])))?;
    has_checksum(checked, [c0, c1, c2, c3]).then_some((checked[0], &checked[1..]))
}

/// Whether `stored` is the checksum of these bytes, in RocksDB's masked form.
pub(crate) fn has_checksum(bytes: &[u8], stored: [u8; 4]) -> bool {
    unmask(u32::from_le_bytes(stored)) == crc32c::crc32c(bytes)
}

/// Converts a stored, masked checksum to the CRC-32C.
pub(crate) fn unmask(stored: u32) -> u32 {
    stored.wrapping_sub(MASK_DELTA).rotate_left(15)
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// Appends one fragment.
    pub(crate) fn push_fragment(log: &mut Vec<u8>, kind: u8, data: &[u8]) {
        let crc = crc32c::crc32c_append(crc32c::crc32c(&[kind]), data);
        log.extend(crc.rotate_right(15).wrapping_add(MASK_DELTA).to_le_bytes());
        log.extend(u16::try_from(data.len()).unwrap().to_le_bytes());
        log.push(kind);
        log.extend(data);
    }

    /// A log with these records, and where each ends.
    pub(crate) fn build_log(records: &[Vec<u8>]) -> (Vec<u8>, Vec<usize>) {
        let (mut log, mut ends) = (Vec::new(), Vec::new());
        for record in records {
            let (mut rest, mut is_first) = (record.as_slice(), true);
            while is_first || !rest.is_empty() {
                log.resize(skip_padding(log.len()), 0);
                let free = BLOCK_BYTES - log.len() % BLOCK_BYTES - HEADER_BYTES;
                let (part, remainder) = rest.split_at(free.min(rest.len()));
                let kind = match (is_first, remainder.is_empty()) {
                    (true, true) => FULL,
                    (true, false) => FIRST,
                    (false, false) => MIDDLE,
                    (false, true) => LAST,
                };
                push_fragment(&mut log, kind, part);
                (rest, is_first) = (remainder, false);
            }
            ends.push(log.len());
        }
        (log, ends)
    }

    #[test]
    fn records_are_joined_across_blocks_and_padding() {
        let records = [BLOCK_BYTES - HEADER_BYTES - 3, 80_000, 0, 10].map(|bytes| vec![7; bytes]);
        let (log, ends) = build_log(&records);
        let mut records_read = Vec::new();
        let intact = scan(&log, |record| {
            let Record::Data(data) = record else {
                panic!("{record:?}")
            };
            records_read.push(data.to_vec());
        });
        assert_eq!((intact, records_read), (Ok(log.len()), records.to_vec()));
        let block_ends: Vec<_> = log.chunks(BLOCK_BYTES).map(last_record_end).collect();
        assert_eq!(block_ends, [Some(ends[0]), None, None, Some(ends[3] % BLOCK_BYTES)]);
    }

    #[test]
    fn a_fragment_that_rocksdb_never_writes_there_is_damage() {
        // Kind 5 belongs to recycled logs, and makes RocksDB's reader loop forever.
        for kind in [MIDDLE, LAST, 5] {
            let (mut log, ends) = build_log(&[vec![7; 10]]);
            push_fragment(&mut log, kind, &[7]);
            assert_eq!(scan(&log, |_| {}), Err(Damage::OutOfPlace { at: ends[0] }));
        }
    }
}
