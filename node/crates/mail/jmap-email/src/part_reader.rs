//! Reads the body of one part once, for all properties that need it: its size, its value and the preview.

use mail_message::{Preview, TransferEncoding, TransferReader};

use crate::body_value::ValueReader;
use crate::limits::DECODED_PIECE_BYTES;

/// Counts the bytes of a body after transfer decoding.
pub(crate) struct SizeReader {
    transfer: TransferReader,
    bytes: u64,
}

impl SizeReader {
    pub(crate) fn new(encoding: TransferEncoding) -> Self {
        Self {
            transfer: TransferReader::new(encoding),
            bytes: 0,
        }
    }

    fn push(&mut self, bytes: &[u8]) {
        let mut decoded = Vec::new();
        for piece in bytes.chunks(DECODED_PIECE_BYTES) {
            decoded.clear();
            self.transfer.push(piece, &mut decoded);
            self.bytes += decoded.len() as u64;
        }
    }

    pub(crate) fn finish(self) -> u64 {
        let mut decoded = Vec::new();
        self.transfer.finish(&mut decoded);
        self.bytes + decoded.len() as u64
    }
}

/// Feeds a [`Preview`] the start of a body, even if other readers need more of it.
pub(crate) struct PreviewReader {
    pub(crate) preview: Preview,
    pub(crate) bytes_left: u64,
}

impl PreviewReader {
    fn push(&mut self, bytes: &[u8]) -> bool {
        let wanted = bytes
            .get(..usize::try_from(self.bytes_left).unwrap_or(usize::MAX))
            .unwrap_or(bytes);
        self.bytes_left -= wanted.len() as u64;
        if self.preview.push(wanted) {
            self.bytes_left = 0;
        }
        self.bytes_left > 0
    }
}

/// The readers of one body.
pub(crate) struct PartReader {
    pub(crate) size: Option<SizeReader>,
    pub(crate) value: Option<ValueReader>,
    pub(crate) preview: Option<PreviewReader>,
}

impl PartReader {
    /// How much of a body of `body_bytes` the readers may need.
    pub(crate) fn bytes_needed(&self, body_bytes: u64) -> u64 {
        if self.size.is_some() || self.value.is_some() {
            return body_bytes;
        }
        self.preview.as_ref().map_or(0, |preview| preview.bytes_left)
    }

    /// Consumes the next bytes. Returns whether a reader needs more.
    pub(crate) fn push(&mut self, bytes: &[u8]) -> bool {
        if let Some(size) = &mut self.size {
            size.push(bytes);
        }
        let value_needs_more = self.value.as_mut().is_some_and(|value| value.push(bytes));
        let preview_needs_more = self.preview.as_mut().is_some_and(|preview| preview.push(bytes));
        self.size.is_some() || value_needs_more || preview_needs_more
    }
}
