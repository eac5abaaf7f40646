//! Inserts the empty line after the header (RFC 5322 2.1) into messages that lack it.
//!
//! Many scripts send only body text, or body text directly after the Subject. Without an empty line the whole message would be
//! header, and mail clients would show nothing. So an empty line is inserted before the first line that cannot be part of a
//! header. A line that is followed by a field or by the empty line is exempt: it is a badly folded continuation of the preceding
//! field.
//!
//! A leading mbox line, `From ann Mon Nov  2`, becomes the field X-Mailbox-Line. Otherwise it would follow our Received field and
//! end the header for the next server.
//!
//! Lines are expected to end with CR LF.

use bytes::{BufMut, Bytes, BytesMut};

use crate::limits::RECOMMENDED_LINE_BYTES_MAX;

const LINE_END: &[u8] = b"\r\n";
/// How the first line of a message in an mbox begins.
const MAILBOX_LINE_STARTS: [&[u8]; 2] = [b"From ", b">From "];
const MAILBOX_LINE_FIELD: &[u8] = b"X-Mailbox-Line: ";
/// Some programs write a byte order mark before the first field.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Repairs the end of the header in one streamed message.
#[derive(Clone, Debug)]
pub(crate) struct HeaderEnd {
    state: State,
    /// Buffered input that may begin the body: at most two lines, neither longer than [`RECOMMENDED_LINE_BYTES_MAX`].
    buffered: Bytes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    FirstLine,
    LineStart,
    /// Within a line of the header.
    Line,
    Body,
}

/// The role of a line in a header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LineKind {
    /// The start or continuation of a field.
    Field,
    Empty,
    Other,
    /// More input is needed to decide.
    Unknown,
}

impl HeaderEnd {
    pub(crate) fn new() -> Self {
        Self {
            state: State::FirstLine,
            buffered: Bytes::new(),
        }
    }

    /// Consumes the next bytes and returns the output that is ready.
    pub(crate) fn push(&mut self, bytes: Bytes) -> Bytes {
        if self.state == State::Body {
            return bytes;
        }
        let bytes = if self.buffered.is_empty() {
            bytes
        } else {
            concat_bytes(&[&self.buffered, &bytes])
        };
        self.process(bytes, false)
    }

    /// Ends the message and returns the buffered bytes.
    pub(crate) fn finish(&mut self) -> Bytes {
        let remainder = std::mem::take(&mut self.buffered);
        self.process(remainder, true)
    }

    fn process(&mut self, mut bytes: Bytes, is_final: bool) -> Bytes {
        let mut offset = 0;
        while self.state != State::Body && offset < bytes.len() {
            let rest = &bytes[offset..];
            if self.state == State::Line {
                offset += line_len(rest).unwrap_or(rest.len());
                self.state = if bytes[..offset].ends_with(b"\n") {
                    State::LineStart
                } else {
                    State::Line
                };
                continue;
            }
            match classify_line(rest, self.state == State::FirstLine, is_final) {
                LineKind::Field => self.state = State::Line,
                LineKind::Empty => self.state = State::Body,
                LineKind::Unknown => break,
                LineKind::Other if self.state == State::FirstLine && is_mailbox_line(rest) => {
                    self.state = State::Line;
                    bytes = concat_bytes(&[MAILBOX_LINE_FIELD, rest]);
                }
                LineKind::Other => match self.is_continuation(rest, is_final) {
                    None => break,
                    Some(true) => self.state = State::Line,
                    Some(false) => {
                        self.state = State::Body;
                        bytes = concat_bytes(&[&bytes[..offset], LINE_END, rest]);
                    }
                },
            }
        }
        self.buffered = match self.state {
            State::Body => Bytes::new(),
            _ => bytes.split_off(offset),
        };
        bytes
    }

    /// Whether the non-field `line` continues the previous line. `None` if more input is needed.
    fn is_continuation(&self, line: &[u8], is_final: bool) -> Option<bool> {
        if self.state == State::FirstLine {
            return Some(false);
        }
        match line_len(line) {
            Some(len) if len <= RECOMMENDED_LINE_BYTES_MAX => match classify_line(&line[len..], false, is_final) {
                LineKind::Unknown => None,
                next => Some(next != LineKind::Other),
            },
            None if !is_final && line.len() <= RECOMMENDED_LINE_BYTES_MAX => None,
            _ => Some(false),
        }
    }
}

fn concat_bytes(parts: &[&[u8]]) -> Bytes {
    let mut whole = BytesMut::with_capacity(parts.iter().map(|part| part.len()).sum());
    parts.iter().for_each(|part| whole.put_slice(part));
    whole.freeze()
}

/// The length of the first line, including its line feed.
fn line_len(bytes: &[u8]) -> Option<usize> {
    bytes.iter().position(|byte| *byte == b'\n').map(|at| at + 1)
}

fn is_mailbox_line(line: &[u8]) -> bool {
    MAILBOX_LINE_STARTS.iter().any(|start| line.starts_with(start))
}

/// Classifies the line at the start of `bytes`. `is_final` means that no more input follows.
fn classify_line(bytes: &[u8], is_first: bool, is_final: bool) -> LineKind {
    let undecided = if is_final { LineKind::Other } else { LineKind::Unknown };
    let (Some(&first), second) = (bytes.first(), bytes.get(1)) else {
        return undecided;
    };
    match (first, second) {
        (b'\r', Some(b'\n')) => return LineKind::Empty,
        (b'\r', None) => return undecided,
        (b' ' | b'\t', _) if !is_first => return LineKind::Field,
        _ => {}
    }
    if is_first && BYTE_ORDER_MARK.starts_with(bytes) {
        return undecided;
    }
    let bytes = bytes
        .strip_prefix(BYTE_ORDER_MARK)
        .filter(|_| is_first)
        .unwrap_or(bytes);
    let name_len = bytes
        .iter()
        .take_while(|byte| matches!(byte, b'!'..=b'~') && **byte != b':')
        .count();
    let blanks = bytes[name_len..]
        .iter()
        .take_while(|byte| matches!(byte, b' ' | b'\t'))
        .count();
    match bytes.get(name_len + blanks) {
        _ if name_len == 0 || name_len + blanks > RECOMMENDED_LINE_BYTES_MAX => LineKind::Other,
        Some(b':') => LineKind::Field,
        Some(_) => LineKind::Other,
        None => undecided,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn repair_header_end(message: &str, step: usize) -> String {
        let (mut header, mut whole) = (HeaderEnd::new(), Vec::new());
        for piece in message.as_bytes().chunks(step) {
            whole.extend_from_slice(&header.push(Bytes::copy_from_slice(piece)));
            assert!(header.buffered.len() <= 2 * RECOMMENDED_LINE_BYTES_MAX + step);
        }
        whole.extend_from_slice(&header.finish());
        String::from_utf8(whole).expect("a text")
    }

    #[test]
    fn empty_line_is_inserted_before_non_header_text() {
        let long = format!("|{}\r\n", "x".repeat(5_000));
        for (header, body) in [
            ("", "Backup failed on db1\r\n"),
            ("", "Backup failed\r\nHost: db1\r\n"),
            ("", "  indented\r\n"),
            ("", "no line end"),
            ("", "\u{fc}ber\r\n"),
            ("", ":\r\n"),
            ("Subject: a\r\n", "Backup failed\r\n"),
            ("Subject: a\r\n", "Backup failed\r\non db1\r\n\r\nBye: x\r\n"),
            ("Subject: a\r\n folded\r\nX-Y : b\r\n", "no line end"),
            ("\u{feff}Subject: a\r\n", "text\r\non db1\r\n"),
            ("", "\u{feff}Backup failed\r\nHost: db1\r\n"),
            ("Subject: a\r\n", long.as_str()),
        ] {
            for step in [1, 2, 3, 7, 10_000] {
                assert_eq!(
                    repair_header_end(&format!("{header}{body}"), step),
                    format!("{header}\r\n{body}"),
                    "by {step}"
                );
            }
        }
    }

    #[test]
    fn the_first_line_of_an_mbox_becomes_a_field() {
        for first in ["From a@b Mon Dec 21 10:00:00 2026", ">From a@b"] {
            let message = format!("{first}\r\nSubject: a\r\n\r\nFrom here on\r\n");
            for step in [1, 2, 3, 7, 10_000] {
                assert_eq!(
                    repair_header_end(&message, step),
                    format!("X-Mailbox-Line: {message}"),
                    "by {step}"
                );
            }
        }
    }

    #[test]
    fn other_messages_are_unchanged() {
        for message in [
            "",
            "\r\n",
            "Subject: a\r\n",
            "Subject: a",
            "From  : a@b\r\n",
            "Subject: a\r\n\r\nno field\r\n",
            "\r\nno header\r\n",
            "Subject: a\r\nbroken off\r\nTo: b\r\n\r\ntext\r\n",
            "Subject: a\r\nbroken off\r\n\r\ntext\r\n",
            "Subject: a\r\nbroken off\r\n and folded\r\nTo: b\r\n\r\ntext\r\n",
        ] {
            for step in [1, 2, 3, 7, 10_000] {
                assert_eq!(repair_header_end(message, step), message, "by {step}");
            }
        }
    }
}
