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
        self.bytes += bytes.len() as u64;
        for pos in memchr::memchr2_iter(b'\r', b'\n', bytes) {
            let previous_byte = pos
                .checked_sub(1)
                .map_or(self.last_byte, |previous_byte| Some(bytes[previous_byte]));
            // A CR counts as a whole CRLF, so an LF after it is already counted.
            match (previous_byte, bytes[pos]) {
                (Some(b'\r'), b'\n') => self.bytes -= 1,
                _ => self.bytes += 1,
            }
        }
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

#[cfg(test)]
mod tests {
    use super::*;

    fn count(parts: &[&[u8]]) -> u64 {
        let mut counter = Pop3Counter::default();
        parts.iter().for_each(|part| counter.push(part));
        counter.finish()
    }

    #[test]
    fn m10_list_counts_what_retr_sends() {
        assert_eq!(count(&[b"a\r\nb\r\n"]), 6);
        assert_eq!(count(&[b"a\nb\r\n"]), 6);
        assert_eq!(count(&[b"a\rb"]), 6);
        assert_eq!(count(&[b"a\r", b"\nb"]), 6);
        assert_eq!(count(&[b"\r\r\n\n"]), 6);
        assert_eq!(count(&[b"a\r"]), 3);
        assert_eq!(count(&[]), 0);
    }
}
