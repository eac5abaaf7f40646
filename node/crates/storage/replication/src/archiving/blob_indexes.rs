//! The ascending log indexes of a state's blobs, in about one byte each.

use bytes::{Buf, Bytes};
use mail_model::LogIndex;

/// An iterator over ascending indexes. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct BlobIndexes {
    /// The difference of each index from the previous one, in LEB128.
    gaps: Bytes,
    previous: u64,
}

impl BlobIndexes {
    pub(super) fn new(gaps: Vec<u8>) -> Self {
        let (gaps, previous) = (gaps.into(), 0);
        Self { gaps, previous }
    }

    pub(super) fn push_gap(gaps: &mut Vec<u8>, mut gap: u64) {
        while gap >= 0x80 {
            gaps.push(gap.to_le_bytes()[0] | 0x80);
            gap >>= 7;
        }
        gaps.push(gap.to_le_bytes()[0]);
    }
}

impl Iterator for BlobIndexes {
    type Item = LogIndex;

    fn next(&mut self) -> Option<LogIndex> {
        for shift in (0..u64::BITS).step_by(7) {
            let byte = self.gaps.try_get_u8().ok()?;
            self.previous += u64::from(byte & 0x7F) << shift;
            if byte < 0x80 {
                break;
            }
        }
        Some(LogIndex(self.previous))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_and_large_gaps_round_trip() {
        let (indexes, mut gaps) = ([0, 1, 128, 256, 1 << 40, u64::MAX], Vec::new());
        for (previous, index) in [0].iter().chain(&indexes).zip(indexes) {
            BlobIndexes::push_gap(&mut gaps, index - previous);
        }
        assert_eq!(Vec::from_iter(BlobIndexes::new(gaps)), indexes.map(LogIndex));
    }
}
