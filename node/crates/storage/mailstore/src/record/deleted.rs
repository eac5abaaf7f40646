//! Deleted mail that is retained for undelete, from level 9 on. `docs/developer/undelete.md` has the states.
//!
//! Invariants
//! - One command creates one [`DeletionRow`], under its modseq. The row is removed with its last message.
//! - [`DeletedTotal`] is the sum over these rows. An account without them has no such row.
//! - A message is a draft or mail from its deletion on, whatever becomes of its folder. Each kind has its own limit.

use std::collections::BTreeMap;

use mail_model::{AccountId, FlagSet, Keyword, MailboxId, ModSeq, SystemFlags, Uid};
use minicbor::{Decode, Encode};

use crate::record::{Amount, ColdRow, HeldMessage, HotRow, MessageOrigin};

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
    /// Set if the command has expunged drafts. From level 22 on.
    #[n(6)]
    pub drafts: Option<DeletedDrafts>,
    /// Who has sent the command, unless the owner has. From level 25 on.
    #[n(7)]
    pub deleted_by: Option<AccountId>,
}

/// The drafts of a deletion. Mail clients expunge one each time they save a new version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DeletedDrafts {
    /// All messages of the deletion are drafts. Otherwise those with `\Draft` are.
    #[n(0)]
    pub are_all: bool,
    /// Their part of [`DeletionRow::remaining`].
    #[n(1)]
    pub remaining: Amount,
    /// A lower bound on their UIDs.
    #[n(2)]
    pub from_uid: u32,
}

impl DeletionRow {
    /// The keywords of one of its messages.
    pub(crate) fn keywords_of(&self, hot: &HotRow) -> Vec<Keyword> {
        let keyword_of = |number| self.keywords.get(&u32::try_from(number).ok()?).cloned();
        hot.keywords.iter().filter_map(keyword_of).collect()
    }

    /// One of its messages, as a hold keeps it.
    pub(crate) fn held_message(&self, hot: &HotRow, cold: ColdRow) -> HeldMessage {
        HeldMessage {
            arrived_ms: cold.arrival_ms(),
            removed_ms: self.deleted_ms,
            origin: MessageOrigin::Deleted {
                folder: self.location.name.clone(),
                deleted_by: self.deleted_by,
            },
            prefix: cold.prefix,
            flags: FlagSet {
                system: hot.flags,
                keywords: self.keywords_of(hot),
            },
            date: hot.date,
            email: cold.email,
            downgraded_size: hot.has_downgrade.then_some(hot.pop3_size),
        }
    }

    /// Whether one of its messages counts as a draft.
    pub(crate) fn is_draft(&self, hot: &HotRow) -> bool {
        (self.drafts).is_some_and(|drafts| drafts.are_all || hot.flags.contains(SystemFlags::DRAFT))
    }

    /// Whether it still retains a draft.
    pub(crate) fn has_drafts(&self) -> bool {
        self.drafts.is_some_and(|drafts| drafts.remaining.messages > 0)
    }

    /// What counts against the limit for drafts: those that remain, and the row itself if it has nothing else.
    pub(crate) fn draft_charge(&self) -> Amount {
        match self.drafts.filter(|_| self.has_drafts()) {
            Some(drafts) if drafts.are_all => drafts.remaining.plus(self.row_charge()),
            Some(drafts) => drafts.remaining,
            None => Amount::default(),
        }
    }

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
    /// The drafts among all this, if there are any. From level 22 on.
    #[n(3)]
    pub drafts: Option<DraftTotal>,
}

impl DeletedTotal {
    /// What counts against the limit for drafts.
    pub(crate) fn draft_charge(&self) -> Amount {
        self.drafts.unwrap_or_default().charge
    }

    /// What counts against the limit for deleted mail.
    pub(crate) fn mail_charge(&self) -> Amount {
        self.mail.plus(self.deletions).minus(self.draft_charge())
    }
}

/// The total of an account's deleted drafts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DraftTotal {
    /// The drafts, and the rows of the deletions that have nothing else.
    #[n(0)]
    pub charge: Amount,
    /// No deletion with drafts is older than this change.
    #[n(1)]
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
