//! Limits of screening and its filters, with compile-time checks of their relations.

use std::time::Duration;

use mail_message::limits::TRACE_NAME_BYTES_MAX;
use mail_model::{DOMAIN_BYTES_MAX, LOCAL_BYTES_MAX};
use mailstore::limits::PREFIX_BYTES_MAX;

/// Bytes of a message that stay in memory while it is screened. The steps see no header field beyond them.
pub const FRONT_BYTES: usize = 256 << 10;
/// Bytes of a larger message that are written to its file, or read from it, at a time.
pub const SPOOL_CHUNK_BYTES: usize = 256 << 10;
/// A larger message is deferred while the file system of the state directory has fewer bytes free.
pub const SPOOL_ROOM_BYTES_MIN: u64 = 512 << 20;

/// Bytes of all header fields that screening gives one recipient. The fields of a step that do not fit are left out.
pub const FIELDS_BYTES_MAX: usize = 4 << 10;
/// Bytes of the text of one such field. The rest is cut.
pub const FIELD_TEXT_BYTES_MAX: usize = 700;
/// Such a field is folded into lines of so many bytes.
pub const FIELD_LINE_BYTES: usize = 78;

/// Concurrent requests from one node to one filter. Further messages wait, within the filter's timeout.
pub const FILTERED_AT_ONCE: usize = 128;
/// Recipients that are passed to rspamd. It refuses a request with very large headers.
pub const FILTER_RECIPIENTS_MAX: usize = 100;
/// Most bytes of a filter's answer.
pub const FILTER_ANSWER_BYTES_MAX: usize = 1 << 20;
/// Characters of an answer that an error quotes.
pub const FILTER_QUOTED_MAX: usize = 80;
/// Time between two probes of a filter's host.
pub const FILTER_PROBED_EVERY: Duration = Duration::from_secs(3);
/// Time for a host to answer a ping.
pub const FILTER_PONG_WITHIN: Duration = Duration::from_secs(5);

// The trace fields have every byte of their local parts quoted.
const _: () = assert!(
    3 * (2 * LOCAL_BYTES_MAX + DOMAIN_BYTES_MAX) + 2 * TRACE_NAME_BYTES_MAX + 1_024 + FIELDS_BYTES_MAX
        < PREFIX_BYTES_MAX
);
// A field without any space is one legal line, and the verdict always fits.
const _: () = assert!(FIELD_TEXT_BYTES_MAX + FIELD_LINE_BYTES < 998 && 2 * FIELD_TEXT_BYTES_MAX < FIELDS_BYTES_MAX);

mail_model::limits_table!("node: screening":
    FRONT_BYTES, SPOOL_CHUNK_BYTES, SPOOL_ROOM_BYTES_MIN, FIELDS_BYTES_MAX, FIELD_TEXT_BYTES_MAX, FIELD_LINE_BYTES,
    FILTERED_AT_ONCE, FILTER_RECIPIENTS_MAX, FILTER_ANSWER_BYTES_MAX, FILTER_QUOTED_MAX, FILTER_PROBED_EVERY, FILTER_PONG_WITHIN,
);
