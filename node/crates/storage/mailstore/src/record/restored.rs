//! The restore state in account and mailbox rows, from level 10 on.

use minicbor::{Decode, Encode};

use crate::id::{RestoreStep, Snapshot};
use crate::record::Amount;

/// Marks a top-level mailbox that a restore has created. That mailbox and all its descendants are *restored mailboxes*.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Restored {
    /// The past state that they show.
    #[n(0)]
    pub snapshot: Snapshot,
    /// Log time from which sweeps delete them, in milliseconds since 1970.
    #[n(1)]
    pub expires_ms: u64,
    /// Whether LIST wildcards match the restored mailboxes.
    #[n(2)]
    pub is_visible: bool,
}

/// An account's restore state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Restores {
    /// The sum over its restored mailboxes. No quota counts it.
    #[n(0)]
    pub total: Amount,
    /// The last entry that has restored messages.
    #[n(1)]
    pub last_step: Option<RestoreStep>,
    /// Whether JMAP shows the restored mailboxes that IMAP lists. From level 22 on, `StartChangeLog` sets it, so that no
    /// mailbox appears without a trace in the change log.
    #[cbor(n(2), skip_if = "std::ops::Not::not")]
    pub are_in_jmap: bool,
}
