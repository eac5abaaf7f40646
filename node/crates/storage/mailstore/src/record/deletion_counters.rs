//! An account's counters for tombstones and deleted mailboxes, from level 4 on. No delivery reads these rows.

use mail_model::{MailboxId, Uid};
use minicbor::{Decode, Encode};

/// The counts of one account. An account without this row has zero for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DeletionCountersRow {
    /// No [`BareTombstoneRow`] has a lower number. It only grows.
    #[n(0)]
    pub bare_from: u64,
    /// The number of the next [`BareTombstoneRow`]. It only grows.
    #[n(1)]
    pub bare_next: u64,
    /// The sum of [`UnsweptRow::bytes`].
    #[n(2)]
    pub unswept_bytes: u64,
}

/// Refers to a tombstone that has released its body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BareTombstoneRow {
    /// The mailbox of the tombstone.
    #[n(0)]
    pub mailbox: MailboxId,
    /// Its UID.
    #[n(1)]
    pub uid: Uid,
}

/// A deleted mailbox that still has rows: the value of its due row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct UnsweptRow {
    /// The mailbox's charge against the retention allowance until its last row is gone.
    #[n(0)]
    pub bytes: u64,
    /// The key of the last removed row. A scan from the start would have to skip all removed rows.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub last_removed_key: Vec<u8>,
    /// Its hot and cold rows are retained for undelete. From level 9 on.
    #[cbor(n(2), skip_if = "std::ops::Not::not")]
    pub is_retained: bool,
}
