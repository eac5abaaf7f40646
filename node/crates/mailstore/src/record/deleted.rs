//! Deleted mail that is retained for undelete, from level 9 on. `docs/developer/undelete.md` has the states.
//!
//! Invariants
//! - One command creates one [`DeletionRow`], under its modseq. The row is removed with its last message.
//! - [`DeletedTotal`] is the sum over these rows. An account without them has no such row.

use std::collections::BTreeMap;

use mail_model::{Keyword, MailboxId, ModSeq, Uid};
use minicbor::{Decode, Encode};

use crate::record::Amount;

/// What one EXPUNGE, QUIT or DELETE has removed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DeletionRow {
    /// Log time of the command, in milliseconds since 1970.
    #[n(0)]
    pub deleted_ms: u64,
    /// The messages' former mailbox.
    #[n(1)]
    pub location: MailboxLocation,
    /// The mailbox itself was deleted. Its messages then stay in their hot and cold rows.
    #[n(2)]
    pub is_mailbox_deletion: bool,
    /// The keywords that the messages name by number.
    #[n(3)]
    pub keywords: BTreeMap<u32, Keyword>,
    /// The messages that are still retained.
    #[n(4)]
    pub remaining: Amount,
    /// A lower bound on their UIDs. A scan from the start would have to skip all removed rows.
    #[n(5)]
    pub from_uid: u32,
}

impl DeletionRow {
    /// The row's own charge against its account's limit.
    pub(crate) fn row_charge(&self) -> Amount {
        let keywords = self.keywords.values().map(|keyword| keyword.as_str().len());
        Amount {
            messages: 1,
            bytes: (self.location.name.len() + keywords.sum::<usize>()) as u64,
        }
    }
}

/// A mailbox as it was at some time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct MailboxLocation {
    /// Its id.
    #[n(0)]
    pub mailbox: MailboxId,
    /// Its whole name.
    #[n(1)]
    pub name: String,
    /// Its ancestors, from the top. They identify its location after a later RENAME.
    #[n(2)]
    pub ancestors: Vec<MailboxId>,
}

/// The total of an account's mail retained for undelete.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DeletedTotal {
    /// The messages.
    #[n(0)]
    pub mail: Amount,
    /// The rows of the deletions, each counted as a message.
    #[n(1)]
    pub deletions: Amount,
    /// No deletion is older than this change.
    #[n(2)]
    pub since: ModSeq,
}

/// Identifies a retained message or mailbox. Ids are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DeletedItemId {
    /// The change that deleted it.
    #[n(0)]
    pub deletion: ModSeq,
    /// The UID that the message had. `None` names a deleted mailbox itself.
    #[n(1)]
    pub uid: Option<Uid>,
}
