//! MAILBOXID (RFC 8474 4).

use std::fmt;

use mail_model::{AccountId, MailboxId};

/// Identifies a mailbox across the cluster for its whole lifetime.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MailboxObjectId(pub AccountId, pub MailboxId);

impl fmt::Display for MailboxObjectId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(account, mailbox) = self;
        write!(f, "F{:x}-{:x}", account.0, mailbox.0)
    }
}
