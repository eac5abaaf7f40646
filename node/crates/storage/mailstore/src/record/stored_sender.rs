//! The sender behind a short SRS address, from level 11 on. Other SRS addresses contain their sender.
//!
//! Invariant: exactly one due row names each [`StoredSenderRow`].

use mail_model::Mailbox;
use minicbor::{Decode, Encode};

use super::path::mailbox;
use crate::id::SenderToken;

/// A sender and its token in the address.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StoredSender {
    /// The token in the SRS address.
    #[n(0)]
    pub token: SenderToken,
    /// Where bounces to the address go.
    #[cbor(n(1), with = "mailbox")]
    pub sender: Mailbox,
}

/// What a group stores under the token.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StoredSenderRow {
    /// Where bounces go.
    #[cbor(n(0), with = "mailbox")]
    pub sender: Mailbox,
    /// When the row is removed, in milliseconds of log time.
    #[n(1)]
    pub due_ms: u64,
}
