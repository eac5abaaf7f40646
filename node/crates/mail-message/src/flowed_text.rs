//! Joins the lines of `format=flowed` paragraphs (RFC 3676 4.1) as a stream.
//!
//! Invariant: at most one space is buffered.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum At {
    Text,
    /// After a buffered space. If a line ending follows, the paragraph continues.
    Blank,
    /// At the start of a line that continues a paragraph, or in its quote marks.
    Continuation,
}

/// A streaming decoder of `format=flowed` text.
#[derive(Debug)]
pub(crate) struct FlowedText {
    at: At,
    /// `DelSp=yes`: the trailing space of a line is not part of the text.
    deletes_blank: bool,
}

impl FlowedText {
    pub(crate) fn new(deletes_blank: bool) -> Self {
        Self {
            at: At::Text,
            deletes_blank,
        }
    }

    /// Decodes `lines` and appends the completed text to `out`.
    pub(crate) fn push(&mut self, lines: &str, out: &mut String) {
        for letter in lines.chars().filter(|letter| *letter != '\r') {
            if self.at == At::Blank && !(letter == '\n' && self.deletes_blank) {
                out.push(' ');
            }
            self.at = match (self.at, letter) {
                (At::Blank, '\n') | (At::Continuation, '>') => At::Continuation,
                // Stuffing (RFC 3676 4.4).
                (At::Continuation, ' ') => At::Text,
                (_, ' ') => At::Blank,
                _ => {
                    out.push(letter);
                    At::Text
                }
            };
        }
    }

    /// Flushes the remaining text.
    pub(crate) fn finish(&self, out: &mut String) {
        if self.at == At::Blank {
            out.push(' ');
        }
    }
}
