//! How each protocol transforms the bytes of a message. This is a deliberately simple second implementation, against which the
//! servers are checked.

/// Maximum Received fields of a message that arrives over SMTP.
const RECEIVED_FIELDS_MAX: usize = 100;
/// Maximum CRs before an LF that count as part of the line ending.
const LINE_END_CRS_MAX: usize = 8;
/// Longest line that may be part of a header without being a field.
const LINE_BYTES_MAX: usize = 998;

/// Why SMTP rejects a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The message contains a NUL byte.
    Nul,
    /// The message has passed through too many servers.
    Loop,
}

impl Refusal {
    /// Returns the reply code, the enhanced code, and the part of the text that tells a person what to do.
    #[must_use]
    pub fn reply(self) -> (u16, &'static str, &'static str) {
        match self {
            Self::Nul => (550, "5.6.0", "NUL byte"),
            Self::Loop => (554, "5.4.6", "loop"),
        }
    }
}

/// Returns why SMTP rejects this message, if it does. A server may reject a message with both malformed lines and a loop for
/// either reason; this function reports the former.
#[must_use]
pub fn smtp_refusal(message: &[u8]) -> Option<Refusal> {
    let message = as_smtp_carries(message);
    let nul_refusal = message.contains(&0).then_some(Refusal::Nul);
    nul_refusal.or_else(|| (received_fields(&message) > RECEIVED_FIELDS_MAX).then_some(Refusal::Loop))
}

/// Received fields in the header of `message`.
fn received_fields(message: &[u8]) -> usize {
    let lines = message.split_inclusive(|byte| *byte == b'\n');
    let header = lines.take_while(|line| *line != b"\r\n");
    let is_received = |line: &&[u8]| line.len() >= 9 && line[..9].eq_ignore_ascii_case(b"received:");
    header.filter(is_received).count()
}

/// Converts LF or CR LF line endings to CR LF.
#[must_use]
pub fn crlf(text: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(text.len() + text.len() / 30);
    for &byte in text {
        if byte == b'\n' && out.last() != Some(&b'\r') {
            out.push(b'\r');
        }
        out.push(byte);
    }
    out
}

/// Converts a message to Unix line endings (LF).
#[must_use]
pub fn lf(message: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(message.len());
    for &byte in message {
        if byte == b'\n' && out.last() == Some(&b'\r') {
            out.pop();
        }
        out.push(byte);
    }
    out
}

/// Returns a message as SMTP carries it. Every line is terminated, including the last, since the dot needs its own line. An empty
/// line separates header and body.
#[must_use]
pub fn as_smtp_carries(message: &[u8]) -> Vec<u8> {
    let message = normalize_line_endings(&with_last_line_end(message));
    let lines: Vec<&[u8]> = message.split_inclusive(|byte| *byte == b'\n').collect();
    let is_field = |number: usize| lines.get(number).is_some_and(|line| is_field(line, number == 0));
    let is_end = |number: usize| lines.get(number).is_some_and(|line| *line == b"\r\n");
    let is_stray_header_line = |number: usize| {
        let is_followed = is_field(number + 1) || is_end(number + 1);
        number > 0 && lines[number].len() <= LINE_BYTES_MAX && is_followed
    };
    let header =
        (0..lines.len()).take_while(|number| is_field(*number) || !is_end(*number) && is_stray_header_line(*number));
    let body_start = header.count();
    let lacks_end = lines.get(body_start).is_some_and(|line| *line != b"\r\n");
    let end: &[u8] = if lacks_end { b"\r\n" } else { b"" };
    [&lines[..body_start].concat(), end, &lines[body_start..].concat()].concat()
}

/// Returns an unauthenticated client's message as delivery stores it: a leading mbox line becomes a field, and Return-Path is
/// removed.
#[must_use]
pub fn as_delivered(message: &[u8]) -> Vec<u8> {
    let message = as_smtp_carries(message);
    let (mut out, mut is_in_header, mut is_removed) = (Vec::new(), true, false);
    for (number, line) in message.split_inclusive(|byte| *byte == b'\n').enumerate() {
        if number == 0 && is_mbox_line(line) && !starts_with_field_name(line) {
            out.extend_from_slice(b"X-Mailbox-Line: ");
        }
        is_in_header &= line != b"\r\n";
        if !matches!(line[0], b' ' | b'\t') {
            let name = line.split(|byte| *byte == b':').next().unwrap_or_default();
            is_removed = is_in_header
                && starts_with_field_name(line)
                && name.trim_ascii_end().eq_ignore_ascii_case(b"Return-Path");
        }
        if !is_removed {
            out.extend_from_slice(line);
        }
    }
    out
}

/// Normalizes line endings to CR LF. A CR within a line becomes a space before the first empty line, and a line ending after it.
fn normalize_line_endings(message: &[u8]) -> Vec<u8> {
    let (mut out, mut lone_cr) = (Vec::new(), &b" "[..]);
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        let mut text = line.strip_suffix(b"\n").unwrap_or(line);
        for _ in 0..LINE_END_CRS_MAX {
            text = text.strip_suffix(b"\r").unwrap_or(text);
        }
        out.extend(text.split(|byte| *byte == b'\r').collect::<Vec<_>>().join(lone_cr));
        out.extend_from_slice(b"\r\n");
        if text.is_empty() {
            lone_cr = b"\r\n";
        }
    }
    out
}

/// Whether a line is a header field, a continuation line, or (if it is the first) an mbox separator line.
fn is_field(line: &[u8], is_first: bool) -> bool {
    if is_first {
        is_mbox_line(line) || starts_with_field_name(line.strip_prefix(b"\xef\xbb\xbf").unwrap_or(line))
    } else {
        matches!(line.first(), Some(b' ' | b'\t')) || starts_with_field_name(line)
    }
}

fn is_mbox_line(line: &[u8]) -> bool {
    line.starts_with(b"From ") || line.starts_with(b">From ")
}

/// Whether a line begins with the name of a field and a colon.
fn starts_with_field_name(line: &[u8]) -> bool {
    let name = line.split(|byte| *byte == b':').next().unwrap_or_default();
    let has_colon = name.len() < line.len() && name.len() <= LINE_BYTES_MAX;
    let blanks = name
        .iter()
        .rev()
        .take_while(|byte| matches!(byte, b' ' | b'\t'))
        .count();
    let name = &name[..name.len() - blanks];
    has_colon && !name.is_empty() && name.iter().all(u8::is_ascii_graphic)
}

fn with_last_line_end(message: &[u8]) -> Vec<u8> {
    let mut message = message.to_vec();
    if !message.ends_with(b"\r\n") {
        message.extend_from_slice(b"\r\n");
    }
    message
}

/// Dot-stuffs a message (RFC 5321 section 4.5.2), without adding the terminating dot.
#[must_use]
pub fn dot_stuffed(message: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(message.len() + 16);
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        if line.starts_with(b".") {
            out.push(b'.');
        }
        out.extend_from_slice(line);
    }
    out
}

/// Returns a stored message as RETR sends it, before dot-stuffing: a bare CR or LF becomes CR LF, and the last line is
/// terminated.
#[must_use]
pub fn as_pop3_sends(message: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(message.len() + 2);
    let mut bytes = message.iter().peekable();
    while let Some(&byte) = bytes.next() {
        match byte {
            b'\r' => {
                bytes.next_if(|next| **next == b'\n');
                out.extend_from_slice(b"\r\n");
            }
            b'\n' => out.extend_from_slice(b"\r\n"),
            byte => out.push(byte),
        }
    }
    if out.is_empty() { out } else { with_last_line_end(&out) }
}
