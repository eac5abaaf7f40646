//! The form in which POP3 sends a message (DESIGN M10). Every CR LF, bare CR and bare LF becomes one CR LF, and the message ends
//! with CR LF. NUL and all other bytes pass unchanged.
//!
//! Invariants: the size count and the sent bytes come from the same transformation. Neither depends on chunking. An empty message
//! stays empty.

/// One piece of a message in its CRLF form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Piece<'a> {
    /// A part of a line, not empty, without CR and LF.
    Text(&'a [u8]),
    /// CR LF.
    LineEnd,
}

/// Converts a streamed message to its CRLF form.
#[derive(Clone, Debug, Default)]
pub(crate) struct CrlfForm {
    /// The last byte was a CR, whose line ending has been emitted. An LF that follows is skipped.
    is_after_cr: bool,
    /// There was text since the last line end.
    is_line_open: bool,
}

impl CrlfForm {
    /// Converts the next bytes, and passes the resulting pieces to `sink`.
    pub(crate) fn push<'a>(&mut self, mut bytes: &'a [u8], mut sink: impl FnMut(Piece<'a>)) {
        while let Some(&first) = bytes.first() {
            let was_after_cr = std::mem::replace(&mut self.is_after_cr, first == b'\r');
            match first {
                b'\n' if was_after_cr => bytes = &bytes[1..],
                b'\r' | b'\n' => {
                    self.is_line_open = false;
                    sink(Piece::LineEnd);
                    bytes = &bytes[1..];
                }
                _ => {
                    let end = text_len(bytes);
                    self.is_line_open = true;
                    sink(Piece::Text(&bytes[..end]));
                    bytes = &bytes[end..];
                }
            }
        }
    }

    /// Whether the message still needs a CR LF at its end.
    pub(crate) fn needs_line_end(&self) -> bool {
        self.is_line_open
    }
}

/// The number of bytes before the first CR or LF.
pub fn text_len(bytes: &[u8]) -> usize {
    const BLOCK_BYTES: usize = 16;
    let is_text = |byte: &u8| (*byte != b'\r') & (*byte != b'\n');
    // Without a branch for each byte, the compiler tests a whole block at once.
    let is_all_text = |block: &&[u8; BLOCK_BYTES]| block.iter().fold(true, |all, byte| all & is_text(byte));
    let (blocks, _) = bytes.as_chunks::<BLOCK_BYTES>();
    let skipped = BLOCK_BYTES * blocks.iter().take_while(is_all_text).count();
    skipped + bytes[skipped..].iter().take_while(|byte| is_text(byte)).count()
}

/// Counts the octets of a message as LIST and STAT show them and RETR sends them, excluding the dots added by dot-stuffing (RFC
/// 1939 11).
///
/// A prefix that ends with CR LF and the body after it may be counted separately and summed.
#[derive(Clone, Debug, Default)]
pub struct CrlfSize {
    form: CrlfForm,
    octets: u64,
}

impl CrlfSize {
    /// Creates a counter at zero.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Consumes the next chunk of the message.
    pub fn push(&mut self, bytes: &[u8]) {
        let octets = &mut self.octets;
        self.form.push(bytes, |piece| {
            *octets += match piece {
                Piece::Text(text) => text.len() as u64,
                Piece::LineEnd => 2,
            }
        });
    }

    /// The octets of the whole message.
    #[must_use]
    pub fn finish(&self) -> u64 {
        self.octets + if self.form.needs_line_end() { 2 } else { 0 }
    }
}
