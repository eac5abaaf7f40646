//! Distinguishes a torn write from damage, at the first invalid fragment of a log.
//!
//! A power cut loses whole sectors of unsynced data: the file ends early, or a sector has zeros from some byte to its end. Later
//! sectors may survive. A torn write may safely be truncated. Damage may hide acknowledged writes, so opening a damaged log
//! fails.
//!
//! An invalid record counts as damage in any of these cases:
//! - One flipped bit explains its checksum, and lost zeros do not.
//! - None of its sectors ends in a zero, and the next record is intact.
//! - It lies before a recorded length, or before a batch that was acknowledged.
//!
//! Invariant: a state that a power failure can produce is never reported as damage.

use std::fmt;

use crate::log_records::{HEADER_BYTES, fragment_at, has_checksum, rest_of_block, skip_padding, unmask};

/// The smallest unit that a disk writes.
const DISK_SECTOR_BYTES: usize = 512;
/// This many zeros at the end of a sector explain a bad checksum better than one flipped bit does. A flipped bit matches up to
/// one in 16,000 torn fragments by chance.
const LOST_SECTOR_ZEROS: usize = 16;
/// CRC-32C's polynomial, reflected.
const POLYNOMIAL: u32 = 0x82f6_3b78;

/// The kind of damage in a log. `at` is an offset in its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Damage {
    /// The checksum matches if the byte at `at` has the value `right`, which differs from the stored byte in one bit.
    FlippedBit { at: usize, right: u8 },
    /// The fragment has a wrong checksum although all its sectors were written, and the next fragment is valid.
    Overwritten { at: usize },
    /// The fragment has a valid checksum, but a kind that RocksDB never writes at this position.
    OutOfPlace { at: usize },
}

impl fmt::Display for Damage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FlippedBit { at, right } => {
                write!(f, "a flipped bit at offset {at}, whose byte should be {right:#04x}")
            }
            Self::Overwritten { at } => write!(f, "a record with a wrong checksum at offset {at}"),
            Self::OutOfPlace { at } => write!(f, "an unexpected kind of record at offset {at}"),
        }
    }
}

/// Diagnoses the invalid fragment at offset `at`. Returns `None` if the fragment may be a torn write.
pub(crate) fn diagnose(log: &[u8], at: usize) -> Option<Damage> {
    let (&[c0, c1, c2, c3, l0, l1], rest) = rest_of_block(log, at).split_first_chunk()?;
    let (stored, length) = ([c0, c1, c2, c3], u16::from_le_bytes([l0, l1]));
    let flipped_bit_damage = |bit: usize| {
        let at = at + bit / 8;
        let right = log[at] ^ (1 << (bit % 8));
        let rest_of_sector = &log[at..(at + 1).next_multiple_of(DISK_SECTOR_BYTES).min(log.len())];
        (!is_zero(rest_of_sector)).then_some(Damage::FlippedBit { at, right })
    };
    let checked = |length: u16| rest.get(..=usize::from(length));
    let fits_length = |bit: &usize| checked(length ^ (1 << bit)).is_some_and(|bytes| has_checksum(bytes, stored));
    if let Some(bit) = (0..16).find(fits_length) {
        return flipped_bit_damage(32 + bit);
    }
    let checked = checked(length)?;
    let (stored, computed) = (u32::from_le_bytes(stored), crc32c::crc32c(checked));
    if let Some(bit) = (0..32_usize).find(|bit| unmask(stored ^ (1 << bit)) == computed) {
        return flipped_bit_damage(bit);
    }
    let next = skip_padding(at + HEADER_BYTES + usize::from(length));
    let has_zeros = |count: usize| {
        let ends = ((at + 1).next_multiple_of(DISK_SECTOR_BYTES)..next + DISK_SECTOR_BYTES).step_by(DISK_SECTOR_BYTES);
        let mut ends = ends.map(|end| end.min(log.len()));
        ends.any(|end| end <= next && is_zero(&log[end.saturating_sub(count)..end]))
    };
    match flipped_bit(unmask(stored) ^ computed, checked.len()) {
        Some(bit) if bit < 8 || !has_zeros(LOST_SECTOR_ZEROS) => flipped_bit_damage(8 * (HEADER_BYTES - 1) + bit),
        _ => (!has_zeros(1) && fragment_at(log, next).is_some()).then_some(Damage::Overwritten { at }),
    }
}

fn is_zero(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte == 0)
}

/// Finds the bit in `length` bytes whose flip changes their CRC-32C by `difference`, if there is one. A CRC is linear, so the
/// change depends only on how many bits follow the flipped bit.
fn flipped_bit(difference: u32, length: usize) -> Option<usize> {
    let mut change = 1_u32;
    let following_bits = (0..8 * length).find(|_| {
        change = (change >> 1) ^ ((change & 1) * POLYNOMIAL);
        change == difference
    })?;
    Some(8 * length - 1 - following_bits)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::log_records::scan;
    use crate::log_records::tests::build_log;

    #[test]
    fn every_flipped_bit_is_detected_even_in_the_last_record() {
        let (intact_log, _) = build_log(&[vec![7; 30], vec![9; 600], vec![11; 40]]);
        for (at, bit) in (0..intact_log.len()).flat_map(|at| (0..8).map(move |bit| (at, bit))) {
            let mut log = intact_log.clone();
            log[at] ^= 1 << bit;
            let right = intact_log[at];
            assert_eq!(scan(&log, |_| {}), Err(Damage::FlippedBit { at, right }));
        }
    }

    #[test]
    fn overwritten_bytes_before_an_intact_record_are_damage() {
        let (mut log, ends) = build_log(&[vec![7; 30], vec![9; 600], vec![11; 40]]);
        log[100..200].fill(0x55);
        assert_eq!(scan(&log, |_| {}), Err(Damage::Overwritten { at: ends[0] }));
    }

    #[test]
    fn a_lost_sector_end_that_had_one_set_bit_is_a_torn_write() {
        let mut record = vec![9; 600];
        record[DISK_SECTOR_BYTES - HEADER_BYTES - 1] = 1;
        let (mut log, _) = build_log(&[record, vec![11; 40]]);
        log[DISK_SECTOR_BYTES - 1] = 0;
        assert_eq!(scan(&log, |_| {}), Ok(0));
    }

    fn records() -> impl Strategy<Value = Vec<Vec<u8>>> {
        let bytes = prop_oneof![9 => 0..1_500_usize, 1 => 30_000..40_000_usize];
        let record = (bytes, any::<[u8; 3]>()).prop_map(|(bytes, pattern)| {
            let pattern = [pattern[0], 0, 0, pattern[1], 1, pattern[2]];
            pattern.into_iter().cycle().take(bytes).collect()
        });
        prop::collection::vec(record, 1..12)
    }

    proptest! {
        #[test]
        fn power_cut_is_never_damage_and_synced_records_survive(
            records in records(),
            places in any::<[prop::sample::Index; 2]>(),
            lost_sectors in any::<u64>(),
        ) {
            let (good, ends) = build_log(&records);
            let synced = places[0].index(good.len());
            let mut log = good[..=synced + places[1].index(good.len() - synced)].to_vec();
            for (at, byte) in log.iter_mut().enumerate().skip(synced) {
                if (lost_sectors >> (at / DISK_SECTOR_BYTES % 64)) & 1 == 1 {
                    *byte = 0;
                }
            }
            let unchanged = log.iter().zip(&good).take_while(|(left, written)| left == written).count();
            let last_whole = ends.into_iter().rfind(|end| *end <= unchanged);
            prop_assert_eq!(scan(&log, |_| {}), Ok(last_whole.unwrap_or(0)));
        }
    }
}
