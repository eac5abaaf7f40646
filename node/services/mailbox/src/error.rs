//! The errors of the mail layer. Each protocol maps them to its own replies.

use mail_message::limits::SEARCH_KEY_BYTES_MAX;
use mailstore::StoreError;

use crate::limits::SEARCH_STRINGS_MAX;

/// Why an operation failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The mail store failed or rejected a request.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The request is too large. A retry would fail again.
    #[error(transparent)]
    Limit(#[from] LimitExceeded),
    /// No permit for a heavy operation became free in time. A retry may succeed.
    #[error("too many long commands are running, try again later")]
    Busy,
    /// The caller's [`Observer`](crate::Observer) cancelled the operation.
    #[error("the operation was cancelled")]
    Cancelled,
}

/// A limit that a request exceeds. The texts are meant for users.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LimitExceeded {
    /// The timeout of a search.
    #[error("the search takes too long, look for less at a time")]
    SearchTime,
    /// The number of strings in a filter.
    #[error("a search looks for at most {SEARCH_STRINGS_MAX} strings in messages")]
    SearchStrings,
    /// The length of one string in a filter.
    #[error("a search string has at most {SEARCH_KEY_BYTES_MAX} octets")]
    SearchStringLength,
    /// The memory for sort keys.
    #[error("these are too many messages to sort, look for fewer")]
    SortMemory,
    /// The number of messages to thread.
    #[error("these are too many messages to thread, look for fewer")]
    ThreadMessages,
}
