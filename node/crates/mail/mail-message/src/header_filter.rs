//! A streaming filter for HEADER.FIELDS and HEADER.FIELDS.NOT (RFC 3501 6.4.5).
//!
//! Invariants: bytes pass through unchanged, including folding and line endings. The empty line always passes. Only an incomplete
//! field name is buffered. A line that is not a field matches no name: NOT keeps it, but [`HeaderFilter::removing`] drops it if
//! it continues the address list of a removed field.
//!
//! The response is a literal, whose length comes first. Run one filter to count the bytes and a second one to send them.

use crate::limits::FIELD_NAME_BYTES_MAX;

/// Selects or removes header fields by name, as a stream.
#[derive(Debug)]
pub struct HeaderFilter {
    names: Vec<Vec<u8>>,
    negated: bool,
    /// Treat a non-field line as part of the preceding field if it continues an address list.
    joins_stray_lines: bool,
    /// The last non-whitespace byte so far. `last_byte_before_line` is the last such byte before the current line.
    last_byte: u8,
    last_byte_before_line: u8,
    state: State,
    /// The start of the current line, buffered until its name is complete.
    line_prefix: Vec<u8>,
    /// Whether the current field passes the filter.
    is_field_passed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    LineStart,
    Name,
    Value,
    Done,
}

impl HeaderFilter {
    /// Passes the fields named in `names`, ignoring case. With `negated`, passes all other fields instead.
    #[must_use]
    pub fn new<N: AsRef<[u8]>>(names: &[N], negated: bool) -> Self {
        let names = names.iter().map(|name| name.as_ref().to_vec()).collect();
        Self {
            names,
            negated,
            joins_stray_lines: false,
            last_byte: 0,
            last_byte_before_line: 0,
            state: State::LineStart,
            line_prefix: Vec::new(),
            is_field_passed: false,
        }
    }

    /// Removes the fields named in `names`, including address lists that are folded without leading whitespace.
    #[must_use]
    pub fn removing<N: AsRef<[u8]>>(names: &[N]) -> Self {
        Self {
            joins_stray_lines: true,
            is_field_passed: true,
            ..Self::new(names, true)
        }
    }

    /// Consumes the next bytes of the header range and writes those that pass to `sink`.
    pub fn push(&mut self, chunk: &[u8], sink: &mut impl FnMut(&[u8])) {
        self.push_message(chunk, sink);
    }

    /// Filters the next bytes of a whole message. Returns the bytes after the header's empty line.
    pub fn push_message<'a>(&mut self, chunk: &'a [u8], sink: &mut impl FnMut(&[u8])) -> &'a [u8] {
        let mut rest = chunk;
        while !rest.is_empty() && self.state != State::Done {
            let len = memchr::memchr(b'\n', rest).map_or(rest.len(), |end| end + 1);
            let (piece, remainder) = rest.split_at(len.min(rest.len()));
            rest = remainder;
            self.push_piece(piece, sink);
        }
        rest
    }

    /// Signals the end of the header range.
    pub fn finish(mut self, sink: &mut impl FnMut(&[u8])) {
        if self.state == State::Name {
            self.decide_on_field(None, sink);
        }
    }

    fn push_piece(&mut self, piece: &[u8], sink: &mut impl FnMut(&[u8])) {
        let ends_line = piece.last() == Some(&b'\n');
        let mut rest = piece;
        if self.state == State::LineStart {
            let is_continuation = matches!(piece.first(), Some(b' ' | b'\t'));
            self.state = if is_continuation { State::Value } else { State::Name };
        }
        if self.state == State::Name {
            let colon = memchr::memchr(b':', rest);
            let available = (FIELD_NAME_BYTES_MAX + 1).saturating_sub(self.line_prefix.len());
            let len = colon.map_or(rest.len(), |colon| colon + 1).min(available);
            let (name, remainder) = rest.split_at(len);
            self.line_prefix.extend_from_slice(name);
            rest = remainder;
            let is_empty_line = matches!(self.line_prefix.as_slice(), b"\n" | b"\r\n");
            if is_empty_line {
                sink(&self.line_prefix);
                self.state = State::Done;
                return;
            }
            let name_len = colon
                .filter(|colon| *colon < available)
                .map(|_| self.line_prefix.len().saturating_sub(1));
            if name_len.is_some() || ends_line || self.line_prefix.len() > FIELD_NAME_BYTES_MAX {
                self.decide_on_field(name_len, sink);
                self.state = State::Value;
            }
        }
        if self.state == State::Value && self.is_field_passed && !rest.is_empty() {
            sink(rest);
        }
        self.last_byte = piece.trim_ascii_end().last().copied().unwrap_or(self.last_byte);
        if ends_line {
            self.last_byte_before_line = self.last_byte;
            self.state = State::LineStart;
        }
    }

    fn decide_on_field(&mut self, name_len: Option<usize>, sink: &mut impl FnMut(&[u8])) {
        let name = name_len
            .and_then(|len| self.line_prefix.get(..len))
            .map(<[u8]>::trim_ascii_end);
        let listed = name.is_some_and(|name| self.names.iter().any(|listed| listed.eq_ignore_ascii_case(name)));
        let is_field = name.is_some_and(|name| !name.is_empty() && name.iter().all(u8::is_ascii_graphic));
        if is_field || !self.joins_stray_lines || !continues_list(self.last_byte_before_line, &self.line_prefix) {
            self.is_field_passed = listed != self.negated;
        }
        if self.is_field_passed {
            sink(&self.line_prefix);
        }
        self.line_prefix.clear();
    }
}

/// Whether `line`, which is neither a field nor a fold, continues an address list whose last byte so far is `last`. Other such
/// lines are text from a script that omitted the empty line, and must not be removed.
pub(crate) fn continues_list(last: u8, line: &[u8]) -> bool {
    last == b',' || line.starts_with(b",") || last == b':' && line.contains(&b'@')
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &[u8] =
        b"From: a\r\nSubject: one\r\n\ttwo: three\r\nno field\r\n more\r\nsubject : x\nTo:\r\n\r\nSubject: body\r\n";

    fn run(names: &[&str], negated: bool, header: &[u8], chunk_size: usize) -> String {
        let mut out = Vec::new();
        let mut filter = HeaderFilter::new(names, negated);
        let mut sink = |bytes: &[u8]| out.extend_from_slice(bytes);
        header
            .chunks(chunk_size)
            .for_each(|chunk| filter.push(chunk, &mut sink));
        filter.finish(&mut sink);
        String::from_utf8(out).expect("ASCII")
    }

    #[test]
    fn fields_pass_unchanged_regardless_of_chunking() {
        for chunk_size in 1..HEADER.len() {
            assert_eq!(
                run(&["SUBJECT", "none"], false, HEADER, chunk_size),
                "Subject: one\r\n\ttwo: three\r\nsubject : x\n\r\n"
            );
            assert_eq!(
                run(&["subject"], true, HEADER, chunk_size),
                "From: a\r\nno field\r\n more\r\nTo:\r\n\r\n"
            );
        }
    }

    #[test]
    fn removing_a_field_also_removes_its_stray_lines() {
        let header = b"first\r\nBcc: a@x,\r\nb@y,\r\nthe team: c@z;\r\nTo: d@x,\r\ne@y\r\nBcc: f@x,\r\ng@y\r\n\r\n";
        for chunk_size in 1..header.len() {
            let (mut filter, mut out) = (HeaderFilter::removing(&["bcc"]), Vec::new());
            for chunk in header.chunks(chunk_size) {
                filter.push(chunk, &mut |kept| out.extend_from_slice(kept));
            }
            assert_eq!(out, b"first\r\nTo: d@x,\r\ne@y\r\n\r\n");
        }
    }

    #[test]
    fn text_after_a_removed_field_is_preserved() {
        let text = "Backup failed,\r\nask a@x\r\n";
        for field in ["Bcc: a@x\r\n", "Bcc:\r\n", "Bcc:\r\na@x\r\n, b@y\r\n"] {
            let (mut filter, mut out) = (HeaderFilter::removing(&["bcc"]), Vec::new());
            filter.push(format!("{field}{text}").as_bytes(), &mut |kept| {
                out.extend_from_slice(kept)
            });
            assert_eq!(out, text.as_bytes(), "{field}");
        }
    }

    #[test]
    fn missing_empty_line_is_not_added() {
        assert_eq!(run(&["a"], false, b"A: 1\r\nB: 2", 100), "A: 1\r\n");
        assert_eq!(run(&["b"], false, b"A: 1\r\nB: 2", 100), "B: 2");
        assert_eq!(run(&["a"], true, b"A: 1\r\nB", 1), "B");
    }

    #[test]
    fn overlong_field_name_never_matches() {
        let long = "x".repeat(FIELD_NAME_BYTES_MAX + 1);
        let header = format!("{long}: 1\r\na: 2\r\n\r\n");
        for chunk_size in [1, 7, 1_000] {
            assert_eq!(run(&[&long], false, header.as_bytes(), chunk_size), "\r\n");
            assert_eq!(
                run(&["a"], true, header.as_bytes(), chunk_size),
                format!("{long}: 1\r\n\r\n")
            );
        }
    }
}
