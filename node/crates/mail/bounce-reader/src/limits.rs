//! The limits of reading a bounce.

/// How much of the start of a message is read to classify it.
pub const HEAD_BYTES: usize = 64 << 10;

/// Longest reason that is kept of a bounce.
pub const REASON_BYTES_MAX: usize = 200;

mail_model::limits_table!("bounce-reader": HEAD_BYTES, REASON_BYTES_MAX);
