//! The lock of a maildrop: at most one POP3 session per account (RFC 1939, section 8; DESIGN M9).
//!
//! Safety does not depend on the lock, because QUIT names the UIDVALIDITY and the UIDs.

use minicbor::{Decode, Encode};

use crate::id::LockId;

/// A maildrop lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MaildropRow {
    /// The session.
    #[n(0)]
    pub holder: LockId,
    /// Log time at which the lock expires.
    #[n(1)]
    pub until_ms: u64,
}
