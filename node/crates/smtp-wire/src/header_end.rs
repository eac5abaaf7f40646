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

use crate::limits::LINE_BYTES_ADVISED;

const LINE_END: &[u8] = b"\r\n";
/// How the first line of a message in an mbox begins.
const MAILBOX_LINE_STARTS: [&[u8]; 2] = [b"From ", b">From "];
const MAILBOX_LINE_FIELD: &[u8] = b"X-Mailbox-Line: ";
/// Some programs write a byte order mark before the first field.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Repairs the end of the header in one streamed message.
#[derive(Clone, Debug)]
pub(crate) struct HeaderEnd {
    at: At,
    /// Buffered input that may begin the body: at most two lines, neither longer than [`RECOMMENDED_LINE_BYTES_MAX`].
    held: Bytes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum At {
    FirstLine,
    LineStart,
    /// Within a line of the header.
    Line,
    Body,
}

/// The role of a line in a header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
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
            at: At::FirstLine,
            held: Bytes::new(),
        }
    }

    /// Consumes the next bytes and returns the output that is ready.
    pub(crate) fn push(&mut self, bytes: Bytes) -> Bytes {
        if self.at == At::Body {
            return bytes;
        }
        let bytes = match self.held.is_empty() {
            true => bytes,
            false => joined(&[&self.held, &bytes]),
        };
        self.pass(bytes, false)
    }

    /// Ends the message and returns the buffered bytes.
    pub(crate) fn finish(&mut self) -> Bytes {
        let held = std::mem::take(&mut self.held);
        self.pass(held, true)
    }

    fn pass(&mut self, mut bytes: Bytes, is_all: bool) -> Bytes {
        let mut done = 0;
        while self.at != At::Body && done < bytes.len() {
            let rest = &bytes[done..];
            if self.at == At::Line {
                done += line_len(rest).unwrap_or(rest.len());
                self.at = if bytes[..done].ends_with(b"\n") {
                    At::LineStart
                } else {
                    At::Line
                };
                continue;
            }
            match kind(rest, self.at == At::FirstLine, is_all) {
                Kind::Field => self.at = At::Line,
                Kind::Empty => self.at = At::Body,
                Kind::Unknown => break,
                Kind::Other if self.at == At::FirstLine && is_mailbox_line(rest) => {
                    self.at = At::Line;
                    bytes = joined(&[MAILBOX_LINE_FIELD, rest]);
                }
                Kind::Other => match self.is_broken_off(rest, is_all) {
                    None => break,
                    Some(true) => self.at = At::Line,
                    Some(false) => {
                        self.at = At::Body;
                        bytes = joined(&[&bytes[..done], LINE_END, rest]);
                    }
                },
            }
        }
        self.held = match self.at {
            At::Body => Bytes::new(),
            _ => bytes.split_off(done),
        };
        bytes
    }

    /// Whether the non-field `line` continues the previous line. `None` if more input is needed.
    fn is_broken_off(&self, line: &[u8], is_all: bool) -> Option<bool> {
        if self.at == At::FirstLine {
            return Some(false);
        }
        match line_len(line) {
            Some(len) if len <= LINE_BYTES_ADVISED => match kind(&line[len..], false, is_all) {
                Kind::Unknown => None,
                next => Some(next != Kind::Other),
            },
            None if !is_all && line.len() <= LINE_BYTES_ADVISED => None,
            _ => Some(false),
        }
    }
}

fn joined(parts: &[&[u8]]) -> Bytes {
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
fn kind(bytes: &[u8], is_first: bool, is_all: bool) -> Kind {
    let known_later = if is_all { Kind::Other } else { Kind::Unknown };
    let (Some(&first), second) = (bytes.first(), bytes.get(1)) else {
        return known_later;
    };
    match (first, second) {
        (b'\r', Some(b'\n')) => return Kind::Empty,
        (b'\r', None) => return known_later,
        (b' ' | b'\t', _) if !is_first => return Kind::Field,
        _ => {}
    }
    if is_first && BYTE_ORDER_MARK.starts_with(bytes) {
        return known_later;
    }
    let bytes = bytes
        .strip_prefix(BYTE_ORDER_MARK)
        .filter(|_| is_first)
        .unwrap_or(bytes);
    let name = bytes
        .iter()
        .take_while(|byte| matches!(byte, b'!'..=b'~') && **byte != b':')
        .count();
    let blanks = bytes[name..]
        .iter()
        .take_while(|byte| matches!(byte, b' ' | b'\t'))
        .count();
    match bytes.get(name + blanks) {
        _ if name == 0 || name + blanks > LINE_BYTES_ADVISED => Kind::Other,
        Some(b':') => Kind::Field,
        Some(_) => Kind::Other,
        None => known_later,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ended(message: &str, step: usize) -> String {
        let (mut header, mut whole) = (HeaderEnd::new(), Vec::new());
        for piece in message.as_bytes().chunks(step) {
            whole.extend_from_slice(&header.push(Bytes::copy_from_slice(piece)));
            assert!(header.held.len() <= 2 * LINE_BYTES_ADVISED + step);
        }
        whole.extend_from_slice(&header.finish());
        String::from_utf8(whole).expect("a text")
    }

    #[test]
    fn a_text_that_is_no_header_gets_the_empty_line_before_it() {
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
                    ended(&format!("{header}{body}"), step),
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
                assert_eq!(ended(&message, step), format!("X-Mailbox-Line: {message}"), "by {step}");
            }
        }
    }

    #[test]
    fn everything_else_stays_as_it_is() {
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
                assert_eq!(ended(message, step), message, "by {step}");
            }
        }
    }
}
