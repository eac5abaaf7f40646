//! Joins the lines of a paragraph in `format=flowed` (RFC 3676 4.1) while the text streams by.
//!
//! Invariant: it holds one blank at most.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum At {
    Text,
    /// Behind a blank that is held: before a line end it says that the paragraph goes on.
    Blank,
    /// At the start of a line that goes on with a paragraph, or in its quote marks.
    Continuation,
}

/// See the head of this file.
#[derive(Debug)]
pub(crate) struct FlowedText {
    at: At,
    /// `DelSp=yes`: the blank at the end of a line is no part of the text.
    deletes_blank: bool,
}

impl FlowedText {
    pub(crate) fn new(deletes_blank: bool) -> Self {
        Self {
            at: At::Text,
            deletes_blank,
        }
    }

    /// Appends to `out` the text that `lines` complete.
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

    /// Appends what is left.
    pub(crate) fn finish(&self, out: &mut String) {
        if self.at == At::Blank {
            out.push(' ');
        }
    }
}
