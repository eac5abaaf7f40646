//! When and where a snoozed message returns. From level 26 on. `state/snoozes.rs` has the states.

use mail_model::{MailboxId, Rights};
use minicbor::{Decode, Encode};

/// What somebody other than the owner needs on the whole account to snooze its mail. Waking moves a message, perhaps to INBOX,
/// and changes its flags.
pub const SNOOZE_RIGHTS: Rights = Rights::PRESET_READ
    .union(Rights::SEEN)
    .union(Rights::WRITE)
    .union(Rights::INSERT)
    .union(Rights::REMOVE);

/// The part of a cold row that says that the message is snoozed, or has been.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Snooze {
    /// When it returns or has returned, in seconds since 1970.
    #[n(0)]
    pub until: i64,
    /// The mailbox that it returns or has returned to.
    #[n(1)]
    pub target: MailboxId,
    /// Whether it has returned.
    #[n(2)]
    pub has_woken: bool,
}

impl Snooze {
    /// Whether the message is still waiting.
    #[must_use]
    pub fn is_pending(&self) -> bool {
        !self.has_woken
    }

    /// [`Self::until`] in milliseconds; zero for a time before 1970.
    #[must_use]
    pub fn until_ms(&self) -> u64 {
        u64::try_from(self.until).unwrap_or(0).saturating_mul(1_000)
    }
}

/// The row of a message that is waiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SnoozeRow {
    /// The same as in its cold row.
    #[n(0)]
    pub snooze: Snooze,
    /// The log time of its due row. That is later than the snooze says if it could not wake then.
    #[n(1)]
    pub due_ms: u64,
}
