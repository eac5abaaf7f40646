//! The buffer of received input that is not yet parsed.
//!
//! Invariant: there is no LF before `scanned`, so each octet is scanned once, however the input is split into packets.

use bytes::{Buf as _, Bytes, BytesMut};

use crate::limits::INPUT_IDLE_CAPACITY_BYTES_MAX;

#[derive(Default)]
pub(super) struct Input {
    octets: BytesMut,
    scanned: usize,
}

/// The result of scanning for a line.
pub(super) enum Line {
    /// No complete line yet.
    Incomplete,
    /// The line, complete or not, exceeds the limit.
    TooLong,
    /// A line without its terminator, which is CR LF or a bare LF.
    Complete(Bytes),
}

impl Input {
    pub(super) fn extend(&mut self, octets: &[u8]) {
        self.octets.extend_from_slice(octets);
    }

    pub(super) fn len(&self) -> usize {
        self.octets.len()
    }

    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    /// Takes the next line, without its terminator. The line may have at most `len_max` octets.
    pub(super) fn take_line(&mut self, len_max: usize) -> Line {
        let unscanned = &self.octets[self.scanned..];
        let Some(end) = unscanned.iter().position(|byte| *byte == b'\n') else {
            self.scanned = self.octets.len();
            // Allow one more octet for a CR whose LF has not arrived yet.
            return if self.scanned > len_max + 1 {
                Line::TooLong
            } else {
                Line::Incomplete
            };
        };
        let line_with_terminator = self.octets.split_to(self.scanned + end + 1).freeze();
        self.after_take();
        let line = &line_with_terminator[..line_with_terminator.len() - 1];
        let text = line.strip_suffix(b"\r").unwrap_or(line);
        if text.len() > len_max {
            return Line::TooLong;
        }
        Line::Complete(line_with_terminator.slice(..text.len()))
    }

    /// Takes at most `len_max` raw octets. Returns `None` if there are none.
    pub(super) fn take(&mut self, len_max: u64) -> Option<Bytes> {
        let len = self.available(len_max);
        let taken = (len > 0).then(|| self.octets.split_to(len).freeze());
        self.after_take();
        taken
    }

    /// Discards at most `len_max` octets and returns the count.
    pub(super) fn skip(&mut self, len_max: u64) -> usize {
        let len = self.available(len_max);
        self.octets.advance(len);
        self.after_take();
        len
    }

    fn available(&self, len_max: u64) -> usize {
        usize::try_from(len_max).unwrap_or(usize::MAX).min(self.octets.len())
    }

    fn after_take(&mut self) {
        self.scanned = 0;
        if self.octets.is_empty() && self.octets.capacity() > INPUT_IDLE_CAPACITY_BYTES_MAX {
            self.octets = BytesMut::new();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_may_arrive_one_octet_at_a_time() {
        let mut input = Input::default();
        for octet in b"abc\r" {
            input.extend(&[*octet]);
            assert!(matches!(input.take_line(3), Line::Incomplete));
        }
        input.extend(b"\nrest");
        assert!(matches!(input.take_line(3), Line::Complete(text) if text == "abc"));
        assert_eq!(input.len(), 4);
        input.extend(b"\n");
        assert!(matches!(input.take_line(4), Line::Complete(text) if text == "rest"));
    }

    #[test]
    fn overlong_line_is_detected_with_or_without_its_terminator() {
        for octets in [&b"abcd\r\n"[..], b"abcd\n", b"abcde"] {
            let mut input = Input::default();
            input.extend(octets);
            assert!(matches!(input.take_line(3), Line::TooLong), "{octets:?}");
        }
    }

    #[test]
    fn emptied_buffer_frees_its_memory() {
        let mut input = Input::default();
        input.extend(&[b'x'; 4 * INPUT_IDLE_CAPACITY_BYTES_MAX]);
        assert_eq!(input.skip(u64::MAX), 4 * INPUT_IDLE_CAPACITY_BYTES_MAX);
        assert!(input.octets.capacity() <= INPUT_IDLE_CAPACITY_BYTES_MAX);
    }
}
