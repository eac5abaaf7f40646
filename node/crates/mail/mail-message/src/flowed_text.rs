//! Joins the lines of `format=flowed` paragraphs (RFC 3676 4.1) as a stream.
//!
//! Invariant: at most one space is buffered.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Text,
    /// After a buffered space. If a line ending follows, the paragraph continues.
    Blank,
    /// At the start of a line that continues a paragraph, or in its quote marks.
    Continuation,
}

/// A streaming decoder of `format=flowed` text.
#[derive(Debug)]
pub(crate) struct FlowedText {
    state: State,
    /// `DelSp=yes`: the trailing space of a line is not part of the text.
    deletes_space: bool,
}

impl FlowedText {
    pub(crate) fn new(deletes_space: bool) -> Self {
        Self {
            state: State::Text,
            deletes_space,
        }
    }

    /// Decodes `lines` and appends the completed text to `out`.
    pub(crate) fn push(&mut self, lines: &str, out: &mut String) {
        for letter in lines.chars().filter(|letter| *letter != '\r') {
            if self.state == State::Blank && !(letter == '\n' && self.deletes_space) {
                out.push(' ');
            }
            self.state = match (self.state, letter) {
                (State::Blank, '\n') | (State::Continuation, '>') => State::Continuation,
                // Stuffing (RFC 3676 4.4).
                (State::Continuation, ' ') => State::Text,
                (_, ' ') => State::Blank,
                _ => {
                    out.push(letter);
                    State::Text
                }
            };
        }
    }

    /// Flushes the remaining text.
    pub(crate) fn finish(&self, out: &mut String) {
        if self.state == State::Blank {
            out.push(' ');
        }
    }
}
