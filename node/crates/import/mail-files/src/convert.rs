//! Converts the stored text of a message to its form on the wire, in chunks that may end anywhere.

use memchr::memchr;

/// What has to be done to the stored text of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conversion {
    /// Nothing.
    Verbatim,
    /// Each LF without a CR gets one.
    Crlf,
    /// As [`Conversion::Crlf`], and lines that match `>+From ` lose one `>`.
    Mboxrd,
}

const QUOTED_FROM: &[u8] = b">From ";

/// Applies a [`Conversion`].
pub struct Decoder {
    conversion: Conversion,
    is_after_cr: bool,
    /// How much of [`QUOTED_FROM`] is matched and held back. `None` once the line cannot match.
    matched: Option<usize>,
}

impl Decoder {
    /// Creates a decoder at the start of a message.
    pub fn new(conversion: Conversion) -> Self {
        Self {
            conversion,
            is_after_cr: false,
            matched: Some(0),
        }
    }

    /// Converts the next chunk of the message, and appends the result to `output`.
    pub fn push(&mut self, mut input: &[u8], output: &mut Vec<u8>) {
        if self.conversion == Conversion::Verbatim {
            return output.extend_from_slice(input);
        }
        while !input.is_empty() {
            if self.conversion == Conversion::Mboxrd {
                input = self.unquote(input, output);
            }
            let line_feed = memchr(b'\n', input);
            let text = &input[..line_feed.unwrap_or(input.len())];
            output.extend_from_slice(text);
            self.is_after_cr = text.last().map_or(self.is_after_cr, |last| *last == b'\r');
            let Some(line_feed) = line_feed else { return };
            output.extend_from_slice(if self.is_after_cr { b"\n" } else { b"\r\n" });
            (self.is_after_cr, self.matched) = (false, Some(0));
            input = &input[line_feed + 1..];
        }
    }

    /// Writes what is held back.
    pub fn flush(&mut self, output: &mut Vec<u8>) {
        output.extend_from_slice(&QUOTED_FROM[..self.matched.take().unwrap_or(0)]);
    }

    /// Consumes the start of a line until it is known whether the line is quoted. Removes the last `>`, so that only one is held
    /// back.
    fn unquote<'a>(&mut self, mut input: &'a [u8], output: &mut Vec<u8>) -> &'a [u8] {
        while let (Some(matched), [byte, rest @ ..]) = (self.matched, input) {
            if matched == 1 && *byte == b'>' {
                output.push(b'>');
            } else if *byte != QUOTED_FROM[matched] {
                self.flush(output);
                break;
            } else if matched + 1 == QUOTED_FROM.len() {
                output.extend_from_slice(&QUOTED_FROM[1..]);
                self.matched = None;
            } else {
                self.matched = Some(matched + 1);
            }
            input = rest;
        }
        input
    }
}
