//! Makes a message fit for the wire while it streams (RFC 5321 4.5.2).
//!
//! Invariants, however the input is cut
//! - CR and LF leave only as a pair, and the message ends with one.
//! - For DATA, a dot after any line end is doubled. So no server can find an end of the data in it.
//! - No byte leaves that the server has not declared itself fit for.

use bytes::{BufMut, BytesMut};
use memchr::memmem;

use super::Lack;
use super::extensions::Extensions;
use crate::line_ends::LineEnds;

/// One message.
#[derive(Debug)]
pub(super) struct Body {
    /// What is ready to leave.
    pub(super) ready: BytesMut,
    line_ends: LineEnds,
    stuffs_dots: bool,
    is_at_line_start: bool,
    /// What the next byte above 127 may run into.
    lack: Option<Lack>,
}

impl Body {
    pub(super) fn new(offered: &Extensions, is_utf8: bool) -> Self {
        Self {
            ready: BytesMut::new(),
            line_ends: LineEnds::default(),
            stuffs_dots: !offered.chunking,
            is_at_line_start: true,
            lack: match offered {
                Extensions { utf8: true, .. } if is_utf8 => None,
                Extensions { eight_bit: false, .. } => Some(Lack::EightBit),
                _ => is_utf8.then_some(Lack::Utf8Header),
            },
        }
    }

    /// Takes the next bytes.
    pub(super) fn push(&mut self, mut bytes: &[u8]) -> Result<(), Lack> {
        if let Some(lack) = self.lack
            && let Some(first) = bytes.iter().position(|byte| !byte.is_ascii())
        {
            self.mend(&bytes[..first]);
            if lack == Lack::EightBit || !self.line_ends.is_in_body() {
                return Err(lack);
            }
            (self.lack, bytes) = (None, &bytes[first..]);
        }
        self.mend(bytes);
        Ok(())
    }

    /// Ends the last line.
    pub(super) fn finish(&mut self) {
        self.put(&self.line_ends.finish());
        if !self.is_at_line_start {
            self.put(b"\r\n");
        }
    }

    fn mend(&mut self, bytes: &[u8]) {
        let sound = self.line_ends.mend(bytes);
        self.put(&sound);
    }

    fn put(&mut self, sound: &[u8]) {
        let Some(last) = sound.last() else { return };
        let mut from = 0;
        if self.stuffs_dots {
            let first = (self.is_at_line_start && sound[0] == b'.').then_some(0);
            for dot in first
                .into_iter()
                .chain(memmem::find_iter(sound, b"\n.").map(|end| end + 1))
            {
                self.ready.put_slice(&sound[from..=dot]);
                from = dot;
            }
        }
        self.ready.put_slice(&sound[from..]);
        self.is_at_line_start = *last == b'\n';
    }
}
