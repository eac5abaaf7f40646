//! Writes and reads numbers of any bit length, the lowest bit first.

#[derive(Default)]
pub(crate) struct BitWriter {
    bytes: Vec<u8>,
    pending: u64,
    /// Below 8 between calls.
    pending_bits: u32,
}

impl BitWriter {
    /// Writes the lowest `count` bits of `value`, at most 32.
    pub(crate) fn bits(&mut self, value: u32, count: u32) {
        self.pending |= (u64::from(value) & ((1 << count) - 1)) << self.pending_bits;
        self.pending_bits += count;
        while self.pending_bits >= 8 {
            self.bytes.push(self.pending.to_le_bytes()[0]);
            self.pending >>= 8;
            self.pending_bits -= 8;
        }
    }

    /// Writes `value` zeros and a one.
    pub(crate) fn unary(&mut self, value: u32) {
        (0..value / 32).for_each(|_| self.bits(0, 32));
        self.bits(1 << (value % 32), value % 32 + 1);
    }

    /// Writes a positive number in the Elias gamma code.
    pub(crate) fn gamma(&mut self, value: u32) {
        self.unary(value.ilog2());
        self.bits(value, value.ilog2());
    }

    pub(crate) fn byte_len(&self) -> usize {
        self.bytes.len()
    }

    pub(crate) fn finish(mut self) -> Vec<u8> {
        self.bits(0, 7);
        self.bytes
    }
}

/// Each method returns `None` at the end of the input, or for a number that is too large.
pub(crate) struct BitReader<'a> {
    bytes: &'a [u8],
    position: usize,
}

impl<'a> BitReader<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, position: 0 }
    }

    /// The next 32 bits, filled up with zeros after the end.
    #[inline(always)]
    fn peek(&self) -> Option<u32> {
        let rest = self.bytes.get(self.position / 8..)?;
        let window = rest.first_chunk().copied().unwrap_or_else(|| {
            let mut window = [0; 8];
            window[..rest.len()].copy_from_slice(rest);
            window
        });
        Some((u64::from_le_bytes(window) >> (self.position % 8)) as u32)
    }

    #[inline(always)]
    pub(crate) fn skip(&mut self, count: u32) {
        self.position += count as usize;
    }

    /// Reads fewer than 32 bits.
    #[inline(always)]
    pub(crate) fn bits(&mut self, count: u32) -> Option<u32> {
        let value = self.peek()? & (1_u32.checked_shl(count)? - 1);
        self.skip(count);
        Some(value)
    }

    #[inline(always)]
    pub(crate) fn unary(&mut self) -> Option<u32> {
        let mut value = 0;
        loop {
            let zeros = self.peek()?.trailing_zeros();
            value += zeros;
            if zeros < 32 {
                self.skip(zeros + 1);
                return Some(value);
            }
            self.skip(zeros);
        }
    }

    #[inline(always)]
    pub(crate) fn gamma(&mut self) -> Option<u32> {
        let count = self.unary()?;
        Some(self.bits(count)? | 1 << count)
    }
}
