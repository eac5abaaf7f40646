//! A Bloom filter of the sequences of four bytes in a chunk of words. It lets a lookup skip most chunks.

const GRAM_BYTES: usize = 4;

/// Builds the filter of a text, with one bit for each of its bytes. It also admits the parts of `other_spelling`.
pub(crate) fn build(text: &[u8], other_spelling: &[u8]) -> Vec<u8> {
    let mut filter = vec![0; text.len().div_ceil(8)];
    for bit in bits(text, filter.len()).chain(bits(other_spelling, filter.len())) {
        filter[bit / 8] |= 1 << (bit % 8);
    }
    filter
}

/// False only if the text of `filter` lacks `term`. An empty filter admits every term.
pub(crate) fn may_contain(filter: &[u8], term: &[u8]) -> bool {
    bits(term, filter.len()).all(|bit| filter.get(bit / 8).is_none_or(|byte| byte >> (bit % 8) & 1 == 1))
}

fn bits(text: &[u8], filter_bytes: usize) -> impl Iterator<Item = usize> {
    text.array_windows::<GRAM_BYTES>().map(move |gram| {
        let hash = u64::from(u32::from_le_bytes(*gram)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
        ((hash * 8 * filter_bytes as u64) >> 32) as usize
    })
}
