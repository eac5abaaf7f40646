//! What a message must keep to while it streams in, however it comes, over any chunking; and what is mended of it.
//!
//! Line ends are mended (`line_ends.rs`), and so is a missing empty line (`header_end.rs`). A NUL byte is refused: RFC 2045 2.7 and 2.8
//! keep it out of whatever is not binary, and IMAP could hand it out only as literal8.

use bytes::Bytes;
use memchr::memchr2_iter;

use crate::header_end::HeaderEnd;
use crate::hops::HopCounter;
use crate::limits::{LINE_BYTES_ADVISED, RECEIVED_FIELDS_MAX};
use crate::line_ends::LineEnds;
use crate::replies;
use crate::reply::Reply;

/// Why a message is refused while it comes in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A NUL byte.
    Nul,
    /// More octets than the server takes (RFC 1870 6.3).
    TooLarge,
    /// More Received fields than [`RECEIVED_FIELDS_MAX`].
    Loop,
}

impl Fault {
    /// What the client is told.
    #[must_use]
    pub fn reply(self) -> Reply {
        match self {
            Self::Nul => replies::nul_byte(),
            Self::TooLarge => replies::too_large(),
            Self::Loop => replies::looping(),
        }
    }
}

/// What is known of a message once it is whole.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageFacts {
    /// Octets as they are kept.
    pub bytes: u64,
    /// Received fields it came with.
    pub received_fields: u32,
    /// Lines longer than [`LINE_BYTES_ADVISED`].
    pub long_lines: u64,
}

/// Checks one message.
#[derive(Clone, Debug)]
pub(crate) struct Intake {
    /// Octets with their line ends: what the bound is for, however they are cut.
    bytes: u64,
    kept_bytes: u64,
    bytes_max: u64,
    header: HeaderEnd,
    hops: HopCounter,
    line_ends: LineEnds,
    /// Octets since the last LF.
    line_bytes: usize,
    long_lines: u64,
}

impl Intake {
    pub(crate) fn new(bytes_max: u64) -> Self {
        Self {
            bytes: 0,
            kept_bytes: 0,
            bytes_max,
            header: HeaderEnd::new(),
            hops: HopCounter::new(),
            line_ends: LineEnds::default(),
            line_bytes: 0,
            long_lines: 0,
        }
    }

    /// Takes the next bytes, and gives those that are to be kept next. After a fault nothing more is to be given.
    pub(crate) fn push(&mut self, bytes: Bytes) -> Result<Bytes, Fault> {
        let mended = self.line_ends.push(bytes);
        self.take_mended(mended)
    }

    fn take_mended(&mut self, mut bytes: Bytes) -> Result<Bytes, Fault> {
        let room = self.bytes_max.saturating_sub(self.bytes);
        let room = usize::try_from(room).unwrap_or(usize::MAX);
        // What is wrong before the bound counts, however the message is cut.
        let beyond = bytes.split_off(room.min(bytes.len()));
        self.bytes += bytes.len() as u64;
        self.check_lines(&bytes)?;
        let kept = self.header.push(bytes);
        self.count(&kept)?;
        match beyond.is_empty() {
            true => Ok(kept),
            false => Err(Fault::TooLarge),
        }
    }

    fn count(&mut self, kept: &[u8]) -> Result<(), Fault> {
        self.kept_bytes += kept.len() as u64;
        self.hops.push(kept);
        match self.hops.count() > RECEIVED_FIELDS_MAX {
            true => Err(Fault::Loop),
            false => Ok(()),
        }
    }

    /// Octets so far.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Ends the message: gives the last bytes to be kept.
    pub(crate) fn finish(&mut self) -> Result<(Bytes, MessageFacts), Fault> {
        let line_end = self.take_mended(self.line_ends.finish())?;
        let last = self.header.finish();
        self.count(&last)?;
        let is_last_long = self.line_bytes > LINE_BYTES_ADVISED;
        let facts = MessageFacts {
            bytes: self.kept_bytes,
            received_fields: self.hops.count(),
            long_lines: self.long_lines + u64::from(is_last_long),
        };
        Ok(([line_end, last].concat().into(), facts))
    }

    fn check_lines(&mut self, bytes: &[u8]) -> Result<(), Fault> {
        let mut start = 0;
        for end in memchr2_iter(0, b'\n', bytes) {
            if bytes[end] == 0 {
                return Err(Fault::Nul);
            }
            let with_cr = std::mem::take(&mut self.line_bytes) + end - start;
            self.long_lines += u64::from(with_cr > LINE_BYTES_ADVISED + 1);
            start = end + 1;
        }
        self.line_bytes += bytes.len() - start;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is kept of a message that comes in pieces.
    fn take(message: &[u8], bytes_max: u64, step: usize) -> Result<(Vec<u8>, MessageFacts), Fault> {
        let (mut intake, mut kept) = (Intake::new(bytes_max), Vec::new());
        for piece in message.chunks(step) {
            kept.extend_from_slice(&intake.push(Bytes::copy_from_slice(piece))?);
        }
        let (last, facts) = intake.finish()?;
        kept.extend_from_slice(&last);
        assert_eq!(facts.bytes, kept.len() as u64);
        Ok((kept, facts))
    }

    fn check(message: &[u8], bytes_max: u64, step: usize) -> Result<MessageFacts, Fault> {
        take(message, bytes_max, step).map(|(_, facts)| facts)
    }

    #[test]
    fn a_lone_carriage_return_is_mended_and_begins_no_field() {
        for step in 1..40 {
            for (message, kept) in [
                ("A: b\r\r\nC: d\r\r\n\r\r\none\r\r\r\n", "A: b\r\nC: d\r\n\r\none\r\n"),
                (
                    "A: b\r\n\r\n10%\r20%\r\rdone\r",
                    "A: b\r\n\r\n10%\r\n20%\r\n\r\ndone\r\n",
                ),
                (
                    "A: b\rFrom: boss\r\n\rTo: x\r\rC: d\n\n",
                    "A: b From: boss\r\n To: x  C: d\r\n\r\n",
                ),
            ] {
                assert_eq!(
                    take(message.as_bytes(), 100, step).unwrap().0,
                    kept.as_bytes(),
                    "{message:?} by {step}"
                );
            }
            assert_eq!(check(&[b'\r'; 200], 100, step), Err(Fault::TooLarge));
        }
    }

    #[test]
    fn what_lacks_a_line_end_or_the_empty_line_gets_it_however_the_message_is_cut() {
        for step in 1..6 {
            for (message, kept) in [
                (&b"\na\r\nb\n\n\r\n\nc"[..], &b"\r\na\r\nb\r\n\r\n\r\n\r\nc"[..]),
                (b"A: b\ntext\n", b"A: b\r\n\r\ntext\r\n"),
            ] {
                assert_eq!(take(message, 100, step).unwrap().0, kept, "by {step}");
            }
        }
    }

    #[test]
    fn the_size_may_be_reached_and_not_passed() {
        assert!(check(b"a: 45", 5, 2).is_ok());
        assert_eq!(check(b"a: 456", 5, 2), Err(Fault::TooLarge));
        for step in 1..9 {
            assert_eq!(check(b"a:\0xxxxx", 5, step), Err(Fault::Nul), "by {step}");
            assert_eq!(check(b"a: 45\0xx", 5, step), Err(Fault::TooLarge), "by {step}");
        }
    }

    #[test]
    fn one_received_field_too_many_is_a_loop() {
        let field = "Received: by a\r\n";
        let most = field.repeat(RECEIVED_FIELDS_MAX as usize);
        assert_eq!(check(most.as_bytes(), 1 << 20, 7).unwrap().received_fields, 50);
        assert_eq!(check((most + field).as_bytes(), 1 << 20, 7), Err(Fault::Loop));
    }

    #[test]
    fn long_lines_are_counted_and_kept() {
        let message = format!(
            "\r\n{}\r\n{}\r\n{}",
            "x".repeat(998),
            "x".repeat(999),
            "x".repeat(1 << 20)
        );
        assert_eq!(check(message.as_bytes(), 1 << 30, 100).unwrap().long_lines, 2);
    }
}
