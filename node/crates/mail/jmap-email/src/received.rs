//! The default `receivedAt` of Email/import (RFC 8621 4.8).

use mail_message::{FieldReader, SentDate};

use crate::limits::KEPT_HEADER_BYTES_MAX;

/// The time of the most recent Received field in `header`, in seconds since 1970. Each server adds its field at the top (RFC 5321
/// 4.4), so that is the first one with a date.
#[must_use]
pub fn received_time(header: &[u8]) -> Option<i64> {
    let mut reader = FieldReader::new(&["received"], KEPT_HEADER_BYTES_MAX);
    reader.push(header);
    reader.finish().iter().find_map(|field| {
        // The date follows the last semicolon, but a comment after the date may have one, too.
        let mut candidates = field.value.split(|byte| *byte == b';');
        candidates.next();
        candidates.rev().find_map(SentDate::parse).map(|date| date.utc_seconds)
    })
}
