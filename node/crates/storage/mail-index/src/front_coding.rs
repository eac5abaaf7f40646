//! Front coding of sorted words: each is the length of the prefix that it shares with the one before (a byte below 16), and the
//! rest of its bytes, none of which is below 16.
//!
//! Every lookup decodes words. So the decoder moves 16 bytes at a time, and has no branch that depends on a word's length.

use crate::dictionary::SEPARATOR_BYTE;

const BLOCK_BYTES: usize = 16;
const SHARED_BYTES_MAX: usize = BLOCK_BYTES - 1;
const EACH_BYTE: u128 = u128::from_le_bytes([1; BLOCK_BYTES]);

pub(crate) fn encode(previous: &[u8], word: &[u8], out: &mut Vec<u8>) {
    let pairs = previous.iter().zip(word).take(SHARED_BYTES_MAX);
    let shared = pairs.take_while(|(one, other)| one == other).count();
    out.push(shared as u8);
    out.extend_from_slice(&word[shared..]);
}

/// Returns the words, with a separator before and after each. `None` if they are malformed or take more than `len` bytes.
pub(crate) fn decode(mut coded: Vec<u8>, len: usize) -> Option<Vec<u8>> {
    let coded_len = coded.len();
    coded.extend([0; BLOCK_BYTES]);
    let mut text = vec![SEPARATOR_BYTE; len + BLOCK_BYTES];
    let (mut from, mut to, mut previous) = (0, 1, 0);
    while from < coded_len {
        let shared = usize::from(coded[from]) % BLOCK_BYTES;
        let prefix: [u8; BLOCK_BYTES] = *text[previous..].first_chunk()?;
        *text.get_mut(to..)?.first_chunk_mut()? = prefix;
        (previous, from, to) = (to, from + 1, to + shared);
        loop {
            let block = u128::from_le_bytes(*coded[from..].first_chunk()?);
            *text.get_mut(to..)?.first_chunk_mut()? = block.to_le_bytes();
            let high_bits = block & (0xf0 * EACH_BYTE);
            let letters =
                (high_bits.wrapping_sub(EACH_BYTE) & !high_bits & (0x80 * EACH_BYTE)).trailing_zeros() as usize / 8;
            (from, to) = (from + letters, to + letters);
            if letters < BLOCK_BYTES {
                break;
            }
        }
        *text.get_mut(to)? = SEPARATOR_BYTE;
        to += 1;
    }
    text.truncate(to);
    Some(text)
}
