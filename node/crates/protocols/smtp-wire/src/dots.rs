//! Finds the end of a message in DATA and removes dot-stuffing (RFC 5321 4.5.2), for any chunking of the input.
//!
//! Invariants: only CR LF `.` CR LF ends the data. Line endings pass unchanged, including bare ones, so `line_ends.rs` sees what
//! the client sent. Removing a dot never joins a CR to an LF, because the dot always follows an LF.
//!
//! After a bare LF, some clients double a dot and some do not. So after a bare LF one of two dots is removed, and a single dot is
//! kept.

use memchr::memmem;

/// The state of the decoder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    #[default]
    LineStart,
    /// After a dot at the start of a line.
    Dot,
    /// After such a dot and a CR. The CR is buffered until it is known whether it belongs to the message.
    DotCr,
    Line,
    /// After a CR that has been emitted.
    Cr,
    /// After a bare LF.
    BareLf,
    /// After a bare LF and a dot. The dot is buffered.
    BareDot,
}

/// Decodes the data of one message.
#[derive(Clone, Debug, Default)]
pub(crate) struct DotDecoder {
    state: State,
}

/// The progress of one call to the decoder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Decoded {
    pub(crate) consumed: usize,
    /// The data has ended. The remaining input is commands.
    pub(crate) has_ended: bool,
}

impl DotDecoder {
    /// Decodes `input` and appends the result to `message`.
    pub(crate) fn decode(&mut self, input: &[u8], message: &mut Vec<u8>) -> Decoded {
        let mut pos = 0;
        while let Some(&byte) = input.get(pos) {
            match (self.state, byte) {
                (State::LineStart, b'.') => self.state = State::Dot,
                (State::Dot, b'\r') => self.state = State::DotCr,
                (State::DotCr, b'\n') => {
                    self.state = State::LineStart;
                    return Decoded {
                        consumed: pos + 1,
                        has_ended: true,
                    };
                }
                (State::DotCr, _) => {
                    message.push(b'\r');
                    self.state = State::Cr;
                    continue;
                }
                (State::Cr, b'\n') => {
                    message.push(b'\n');
                    self.state = State::LineStart;
                }
                (State::BareLf, b'.') => self.state = State::BareDot,
                (State::BareDot, byte) => {
                    message.push(b'.');
                    self.state = State::Line;
                    if byte != b'.' {
                        continue;
                    }
                }
                _ => {
                    pos += self.copy_lines(&input[pos..], message);
                    continue;
                }
            }
            pos += 1;
        }
        Decoded {
            consumed: pos,
            has_ended: false,
        }
    }

    /// Copies the input up to the next line that begins with a dot.
    fn copy_lines(&mut self, input: &[u8], message: &mut Vec<u8>) -> usize {
        let consumed = memmem::find(input, b"\n.").map_or(input.len(), |end| end + 1);
        let copied = &input[..consumed];
        message.extend_from_slice(copied);
        self.state = match copied {
            [.., b'\r', b'\n'] => State::LineStart,
            [.., b'\n'] => State::BareLf,
            [.., b'\r'] => State::Cr,
            _ => State::Line,
        };
        consumed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(input: &[u8], step: usize) -> (Vec<u8>, Option<usize>) {
        let mut decoder = DotDecoder::default();
        let mut message = Vec::new();
        let mut consumed = 0;
        for piece in input.chunks(step) {
            let decoded = decoder.decode(piece, &mut message);
            consumed += decoded.consumed;
            if decoded.has_ended {
                return (message, Some(consumed));
            }
        }
        (message, None)
    }

    #[test]
    fn only_a_dot_between_two_crlf_ends_the_data() {
        for step in 1..8 {
            assert_eq!(decode(b".\r\nQUIT", step), (Vec::new(), Some(3)));
            assert_eq!(decode(b"a\r\n.\r\nQUIT", step), (b"a\r\n".to_vec(), Some(6)));
            for not_the_end in [
                &b"a\n.\n"[..],
                b"a\r\n.\n",
                b"a\n.\r\n",
                b"a\r.\r",
                b"a\r.\r\n",
                b"a\r\n\0.\r\n",
                b"a\r\n.\0\r\n",
                b"a\r\n.\r\r\n",
                b"a\r\n.\r.\r\n",
                b"a\r\n. \r\n",
                b"a\r\n..\r\n",
            ] {
                assert_eq!(decode(not_the_end, step).1, None, "{not_the_end:?} by {step}");
            }
        }
    }

    #[test]
    fn only_the_leading_dot_of_a_line_is_removed() {
        for step in 1..8 {
            let (message, end) = decode(b"..a\r\n...\r\n.b\r\nc.\r\n.\rd\r\n.\r\n", step);
            assert_eq!(message, b".a\r\n..\r\nb\r\nc.\r\n\rd\r\n");
            assert_eq!(end, Some(26));
            let (message, _) = decode(b"a\n..b\n.c\n.\r\nd\n...\r\n.\r\n", step);
            assert_eq!(message, b"a\n.b\n.c\n.\r\nd\n..\r\n");
        }
    }
}
