//! Decides whether an IMAP server has shortened a message.
//!
//! RFC822.SIZE alone cannot tell, because Exchange and others only estimate it. So a message that is smaller than its size counts as
//! shortened only if it breaks off, or if the server's other sizes are exact.

use mail_message::{ContentField, FieldReader, param_value};

use crate::limits::{EXACT_SIZES_PERCENT_MIN, IDENTITY_FIELDS_BYTES_MAX};

/// How well the sizes of one server have matched its messages.
#[derive(Default)]
pub(super) struct Sizes {
    seen: u64,
    exact: u64,
}

impl Sizes {
    pub(super) fn record(&mut self, size: u64, message: &[u8]) {
        self.seen += 1;
        self.exact += u64::from(size == message.len() as u64);
    }

    /// Whether `message`, which was recorded and [is smaller](is_smaller) than its size, lacks a part.
    pub(super) fn is_shortened(&self, message: &[u8]) -> bool {
        let are_exact = self.exact * 100 >= self.seen * EXACT_SIZES_PERCENT_MIN;
        are_exact || !has_proper_end(message)
    }
}

/// Whether `size` exceeds the message by more than its line ends can explain.
pub(super) fn is_smaller(message: &[u8], size: u64) -> bool {
    let bare_line_feeds = message.windows(2).filter(|pair| pair[1] == b'\n' && pair[0] != b'\r');
    let lacking = size.saturating_sub((message.len() + "\r\n".len()) as u64);
    lacking > 0 && lacking > bare_line_feeds.count() as u64
}

/// Whether a multipart message has its closing boundary, and any other message ends with a whole line.
fn has_proper_end(message: &[u8]) -> bool {
    let mut reader = FieldReader::new(&["Content-Type"], IDENTITY_FIELDS_BYTES_MAX);
    reader.push(message);
    let field = reader.finish().into_iter().next();
    let content = field.and_then(|field| ContentField::parse(&field.name, &field.value));
    let Some(boundary) = content.and_then(|content| param_value(&content.params, "boundary")) else {
        return message.ends_with(b"\n");
    };
    let closing = format!("--{boundary}--");
    let mut lines = message.rsplit(|byte| *byte == b'\n');
    lines.any(|line| line.starts_with(closing.as_bytes()))
}
