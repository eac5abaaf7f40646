//! Tells a substring search which entries it can skip: a bitmap for each hash of three bytes, with one bit for each block of
//! entries. It takes eight bytes an entry.
//!
//! Invariant: a block whose text has a trigram has its bit set. Other bits may be set, too.

use std::ops::Range;

/// With names of some twenty bytes, a block then sets about a quarter of its bits.
const BLOCK_ENTRIES: u32 = 8;
const HASH_BITS: u32 = 9;
/// More trigrams of a needle hardly rule out more blocks.
const NEEDLE_TRIGRAMS: usize = 8;

pub(crate) struct Trigrams {
    /// The bitmaps, one after the other.
    words: Vec<u64>,
    words_per_bitmap: usize,
}

/// The hashes of a needle's trigrams.
pub(crate) struct Probe(Vec<usize>);

fn hashes(text: &[u8]) -> impl Iterator<Item = usize> {
    text.windows(3).map(|bytes| {
        let trigram = u32::from_le_bytes([bytes[0], bytes[1], bytes[2], 0]);
        (trigram.wrapping_mul(0x9e37_79b1) >> (u32::BITS - HASH_BITS)) as usize
    })
}

impl Probe {
    pub(crate) fn new(needle: &[u8]) -> Self {
        let step = needle.len().div_ceil(NEEDLE_TRIGRAMS + 2).max(1);
        Self(hashes(needle).step_by(step).collect())
    }
}

impl Trigrams {
    /// Indexes the entries below `count`. `text_of` gives the text of a range of them.
    pub(crate) fn build<'t>(count: u32, text_of: impl Fn(Range<u32>) -> &'t [u8]) -> Self {
        let blocks = count.div_ceil(BLOCK_ENTRIES);
        let words_per_bitmap = blocks.div_ceil(u64::BITS) as usize;
        let mut words = vec![0; words_per_bitmap << HASH_BITS];
        for block in 0..blocks {
            for hash in hashes(text_of(block * BLOCK_ENTRIES..(block + 1) * BLOCK_ENTRIES)) {
                words[hash * words_per_bitmap + (block / u64::BITS) as usize] |= 1 << (block % u64::BITS);
            }
        }
        Self {
            words,
            words_per_bitmap,
        }
    }

    /// The first run of entries among `ids` that may contain the needle.
    pub(crate) fn next_run(&self, probe: &Probe, ids: Range<u32>) -> Option<Range<u32>> {
        let mut block = ids.start / BLOCK_ENTRIES;
        while block * BLOCK_ENTRIES < ids.end && ((block / u64::BITS) as usize) < self.words_per_bitmap {
            let (word, offset) = ((block / u64::BITS) as usize, block % u64::BITS);
            let word_of = |hash: &usize| self.words[hash * self.words_per_bitmap + word];
            let bits = probe.0.iter().fold(u64::MAX, |bits, hash| bits & word_of(hash)) >> offset;
            if bits != 0 {
                let first = block + bits.trailing_zeros();
                let end = first + (bits >> bits.trailing_zeros()).trailing_ones();
                let run = ids.start.max(first * BLOCK_ENTRIES)..ids.end.min(end * BLOCK_ENTRIES);
                return (!run.is_empty()).then_some(run);
            }
            block += u64::BITS - offset;
        }
        None
    }
}
