//! How many bytes POP3 sends of a message (DESIGN M10): bare CR and bare LF as CRLF, and CRLF at the end. Dot-stuffing
//! and the final dot do not count (RFC 1939, section 11).

/// Counts the POP3 size of a streamed body. An empty body gets no final CRLF and counts as zero.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pop3Counter {
    bytes: u64,
    last_byte: Option<u8>,
}

impl Pop3Counter {
    /// The next bytes.
    pub fn push(&mut self, bytes: &[u8]) {
        let count = |byte| memchr::memchr_iter(byte, bytes).count();
        let has_split_pair = self.last_byte == Some(b'\r') && bytes.first() == Some(&b'\n');
        let pairs = count_crlf(bytes) + usize::from(has_split_pair);
        // Each CR and each LF counts as a whole CRLF, and so a pair counts two bytes too many.
        self.bytes += (bytes.len() + count(b'\r') + count(b'\n') - 2 * pairs) as u64;
        self.last_byte = bytes.last().copied().or(self.last_byte);
    }

    /// Returns the size of the complete body.
    #[must_use]
    pub fn finish(self) -> u64 {
        match self.last_byte {
            None | Some(b'\r' | b'\n') => self.bytes,
            Some(_) => self.bytes + 2,
        }
    }
}

/// The number of CRLF pairs in `bytes`.
fn count_crlf(bytes: &[u8]) -> usize {
    // The count of a block fits into a byte, so the inner loop compiles to vector instructions.
    const BLOCK_BYTES: usize = 256;
    let next_bytes = bytes.get(1..).unwrap_or_default();
    let blocks = bytes.chunks(BLOCK_BYTES).zip(next_bytes.chunks(BLOCK_BYTES));
    let count_block = |(block, next_block): (&[u8], &[u8])| {
        let count = block.iter().zip(next_block).fold(0_u8, |count, (&byte, &next)| {
            count.wrapping_add(u8::from(byte == b'\r') & u8::from(next == b'\n'))
        });
        usize::from(count)
    };
    blocks.map(count_block).sum()
}
