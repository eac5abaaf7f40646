//! Builds commands. Text from a user or a server enters a command only through `string`, which quotes it or makes it a literal.

use std::mem;

use mail_model::Uid;

pub(super) struct Command {
    name: &'static str,
    /// The finished lines. The server must answer each with a continuation request.
    lines: Vec<Vec<u8>>,
    last_line: Vec<u8>,
}

impl Command {
    pub(super) fn new(name: &'static str) -> Self {
        Self {
            name,
            lines: Vec::new(),
            last_line: name.into(),
        }
    }

    pub(super) fn name(&self) -> &'static str {
        self.name
    }

    /// Adds an argument that is already in IMAP syntax.
    pub(super) fn syntax(mut self, argument: &str) -> Self {
        self.last_line.push(b' ');
        self.last_line.extend(argument.bytes());
        self
    }

    /// Adds an argument with any content (RFC 3501 section 4.3).
    pub(super) fn string(self, text: &[u8]) -> Self {
        if text.iter().all(|byte| matches!(byte, b' '..=b'~')) {
            let escaped = String::from_utf8_lossy(text).replace('\\', "\\\\").replace('"', "\\\"");
            self.syntax(&format!("\"{escaped}\""))
        } else {
            self.syntax(&format!("{{{}}}", text.len())).continued(text)
        }
    }

    /// Adds a sequence set with exactly these UIDs, which must ascend.
    pub(super) fn uids(self, uids: &[Uid]) -> Self {
        let runs = uids.chunk_by(|uid, following| uid.next() == Some(*following));
        let range = |run: &[Uid]| match run {
            [first, .., last] => format!("{first}:{last}"),
            _ => run[0].to_string(),
        };
        self.syntax(&runs.map(range).collect::<Vec<_>>().join(","))
    }

    /// Ends the line. `bytes` are sent once the server asks for them.
    pub(super) fn continued(mut self, bytes: &[u8]) -> Self {
        self.lines.push(mem::replace(&mut self.last_line, bytes.to_vec()));
        self
    }

    /// Returns the lines to send, with the tag and line ends.
    pub(super) fn into_lines(mut self, tag: &str) -> Vec<Vec<u8>> {
        self.lines.push(self.last_line);
        self.lines[0].splice(..0, tag.bytes().chain(*b" "));
        for line in &mut self.lines {
            line.extend(b"\r\n");
        }
        self.lines
    }
}
