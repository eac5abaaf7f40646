//! Validates and repairs an incoming message as a stream, for any transfer command and any chunking.
//!
//! Repairs line endings (`line_ends.rs`) and a missing empty line (`header_end.rs`). Rejects a NUL byte: RFC 2045 2.7 and 2.8
//! forbid it outside binary data, and IMAP could return it only as literal8.

use bytes::Bytes;
use memchr::{memchr, memrchr};

use crate::header_end::HeaderEnd;
use crate::hops::HopCounter;
use crate::limits::{RECEIVED_FIELDS_MAX, RECOMMENDED_LINE_BYTES_MAX};
use crate::line_ends::LineEnds;
use crate::replies;
use crate::reply::Reply;

/// Why an incoming message is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A NUL byte.
    Nul,
    /// The message exceeds the size limit (RFC 1870 6.3).
    TooLarge,
    /// More Received fields than [`RECEIVED_FIELDS_MAX`].
    Loop,
}

impl Fault {
    /// The reply for the client.
    #[must_use]
    pub fn reply(self) -> Reply {
        match self {
            Self::Nul => replies::nul_byte(),
            Self::TooLarge => replies::too_large(),
            Self::Loop => replies::mail_loop(),
        }
    }
}

/// Statistics of a completely received message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageFacts {
    /// The stored size in octets.
    pub bytes: u64,
    /// The number of Received fields that the message arrived with.
    pub received_fields: u32,
    /// The number of lines longer than [`RECOMMENDED_LINE_BYTES_MAX`].
    pub long_lines: u64,
}

/// Checks one message.
#[derive(Clone, Debug)]
pub(crate) struct MessageValidator {
    /// Octets after line endings are repaired. The size limit applies to this count, which does not depend on chunking.
    bytes: u64,
    stored_bytes: u64,
    bytes_max: u64,
    header: HeaderEnd,
    hops: HopCounter,
    line_ends: LineEnds,
    lines: Lines,
}

/// The lengths of the lines so far.
#[derive(Clone, Copy, Debug, Default)]
struct Lines {
    /// Octets since the last line end.
    current_line_bytes: usize,
    long_count: u64,
}

impl Lines {
    /// The counts after adding `bytes`. `None` if they contain a NUL, a bare CR or a bare LF.
    fn after(mut self, mut bytes: &[u8]) -> Option<Self> {
        if !is_well_formed(bytes) {
            return None;
        }
        loop {
            // No line that ends within these bytes is long, so they are skipped together.
            let short_bytes = (RECOMMENDED_LINE_BYTES_MAX + 2).saturating_sub(self.current_line_bytes);
            let short_end = memrchr(b'\n', &bytes[..short_bytes.min(bytes.len())]);
            let Some(end) = short_end.or_else(|| memchr(b'\n', bytes)) else {
                break;
            };
            self.long_count += u64::from(short_end.is_none());
            self.current_line_bytes = 0;
            bytes = &bytes[end + 1..];
        }
        self.current_line_bytes += bytes.len();
        Some(self)
    }
}

/// Whether `bytes` have no NUL, and CR and LF only as pairs.
fn is_well_formed(bytes: &[u8]) -> bool {
    let pairs = bytes.iter().zip(bytes.get(1..).unwrap_or_default());
    // Without a branch or an early exit, the loop compiles to vector instructions.
    let faults = pairs.fold(0_u8, |faults, (&byte, &next)| {
        faults | u8::from(byte == 0) | (u8::from(byte == b'\r') ^ u8::from(next == b'\n'))
    });
    faults == 0 && !matches!(bytes, [b'\n', ..] | [.., 0 | b'\r'])
}

impl MessageValidator {
    pub(crate) fn new(bytes_max: u64) -> Self {
        Self {
            bytes: 0,
            stored_bytes: 0,
            bytes_max,
            header: HeaderEnd::new(),
            hops: HopCounter::new(),
            line_ends: LineEnds::default(),
            lines: Lines::default(),
        }
    }

    /// Consumes the next bytes and returns those to store. Must not be called again after a fault.
    pub(crate) fn push(&mut self, bytes: Bytes) -> Result<Bytes, Fault> {
        // Fast path: nearly all mail is well-formed and needs only this one pass.
        if bytes.len() <= self.remaining_bytes()
            && let Some(lines) = self.lines.after(&bytes)
            && self.line_ends.try_fast_path(&bytes)
        {
            self.lines = lines;
            return self.push_checked(bytes);
        }
        let repaired = self.line_ends.repair(&bytes);
        self.push_repaired(repaired)
    }

    fn remaining_bytes(&self) -> usize {
        usize::try_from(self.bytes_max.saturating_sub(self.bytes)).unwrap_or(usize::MAX)
    }

    fn push_repaired(&mut self, mut bytes: Bytes) -> Result<Bytes, Fault> {
        if bytes.len() <= self.remaining_bytes() {
            self.lines = self.lines.after(&bytes).ok_or(Fault::Nul)?;
            return self.push_checked(bytes);
        }
        // A fault before the size limit takes precedence, so the result does not depend on chunking.
        bytes.truncate(self.remaining_bytes());
        if bytes.contains(&0) {
            return Err(Fault::Nul);
        }
        self.push_checked(bytes).and(Err(Fault::TooLarge))
    }

    fn push_checked(&mut self, bytes: Bytes) -> Result<Bytes, Fault> {
        self.bytes += bytes.len() as u64;
        let output = self.header.push(bytes);
        self.count_output(&output)?;
        Ok(output)
    }

    fn count_output(&mut self, output: &[u8]) -> Result<(), Fault> {
        self.stored_bytes += output.len() as u64;
        self.hops.push(output);
        if self.hops.count() > RECEIVED_FIELDS_MAX {
            Err(Fault::Loop)
        } else {
            Ok(())
        }
    }

    /// The number of octets received so far.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Ends the message and returns the last bytes to store.
    pub(crate) fn finish(&mut self) -> Result<(Bytes, MessageFacts), Fault> {
        let line_end = self.push_repaired(self.line_ends.finish())?;
        let last = self.header.finish();
        self.count_output(&last)?;
        let is_last_long = self.lines.current_line_bytes > RECOMMENDED_LINE_BYTES_MAX;
        let facts = MessageFacts {
            bytes: self.stored_bytes,
            received_fields: self.hops.count(),
            long_lines: self.lines.long_count + u64::from(is_last_long),
        };
        Ok(([line_end, last].concat().into(), facts))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Feeds `message` in pieces and returns the bytes to store.
    fn take(message: &[u8], bytes_max: u64, step: usize) -> Result<(Vec<u8>, MessageFacts), Fault> {
        let (mut validator, mut stored) = (MessageValidator::new(bytes_max), Vec::new());
        for piece in message.chunks(step) {
            stored.extend_from_slice(&validator.push(Bytes::copy_from_slice(piece))?);
        }
        let (last, facts) = validator.finish()?;
        stored.extend_from_slice(&last);
        assert_eq!(facts.bytes, stored.len() as u64);
        Ok((stored, facts))
    }

    fn check(message: &[u8], bytes_max: u64, step: usize) -> Result<MessageFacts, Fault> {
        take(message, bytes_max, step).map(|(_, facts)| facts)
    }

    #[test]
    fn lone_carriage_return_is_repaired_and_begins_no_field() {
        for step in 1..40 {
            for (message, expected) in [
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
                    expected.as_bytes(),
                    "{message:?} by {step}"
                );
            }
            assert_eq!(check(&[b'\r'; 200], 100, step), Err(Fault::TooLarge));
        }
    }

    #[test]
    fn missing_line_end_or_empty_line_is_added_for_any_chunking() {
        for step in 1..6 {
            for (message, expected) in [
                (&b"\na\r\nb\n\n\r\n\nc"[..], &b"\r\na\r\nb\r\n\r\n\r\n\r\nc"[..]),
                (b"A: b\ntext\n", b"A: b\r\n\r\ntext\r\n"),
            ] {
                assert_eq!(take(message, 100, step).unwrap().0, expected, "by {step}");
            }
        }
    }

    #[test]
    fn size_limit_may_be_reached_but_not_exceeded() {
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
        let fields_at_limit = field.repeat(RECEIVED_FIELDS_MAX as usize);
        assert_eq!(
            check(fields_at_limit.as_bytes(), 1 << 20, 7).unwrap().received_fields,
            100
        );
        assert_eq!(
            check((fields_at_limit + field).as_bytes(), 1 << 20, 7),
            Err(Fault::Loop)
        );
    }

    #[test]
    fn nul_and_bare_line_ends_are_found_at_every_position() {
        let text = "x".repeat(40) + "\r\n" + &"x".repeat(40);
        assert!(is_well_formed(text.as_bytes()) && is_well_formed(b""));
        for (position, byte) in (0..=text.len()).flat_map(|position| [0, b'\r', b'\n'].map(|byte| (position, byte))) {
            let mut bytes = text.clone().into_bytes();
            bytes.insert(position, byte);
            assert!(!is_well_formed(&bytes), "{byte} at {position}");
        }
    }

    #[test]
    fn long_lines_are_counted_and_kept() {
        let message = format!(
            "\r\n{}\r\n{}\r\n{}",
            "x".repeat(998),
            "x".repeat(999),
            "x".repeat(1 << 20)
        );
        // The second step size splits a line ending.
        for step in [100, 1_001, 1 << 21] {
            for message in [&message, &message.replace('\r', "")] {
                assert_eq!(check(message.as_bytes(), 1 << 30, step).unwrap().long_lines, 2);
            }
        }
    }
}
