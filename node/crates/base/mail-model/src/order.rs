//! Sort orders and threading algorithms (RFC 5256, RFC 5957).

/// A key with its direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SortCriterion {
    /// The value to compare.
    pub key: SortKey,
    /// Sort in descending order.
    pub reverse: bool,
}

/// What messages are sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SortKey {
    /// INTERNALDATE.
    Arrival,
    /// The local part of the first address in Cc.
    Cc,
    /// The Date field, or else INTERNALDATE.
    Date,
    /// The name of the first address in From, or else that address.
    DisplayFrom,
    /// The name of the first address in To, or else that address.
    DisplayTo,
    /// The local part of the first address in From.
    From,
    /// RFC822.SIZE.
    Size,
    /// The base subject.
    Subject,
    /// The local part of the first address in To.
    To,
}

/// A threading algorithm, by what it groups messages on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Threading {
    /// The base subject.
    OrderedSubject,
    /// References, and then the base subject.
    References,
    /// References alone. The thread with the newest message comes last (draft-ietf-morg-inthread).
    Refs,
}

/// One element of a flattened list of threads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ThreadToken {
    /// A thread begins, or one of several branches.
    Open,
    /// A message, by its position, sequence number or UID.
    Message(u32),
    /// The thread or branch ends.
    Close,
}
