//! The keys of deletions that are retained for undelete.

use mail_model::{AccountId, ModSeq, Uid};
use replication::KeyRange;

use super::{Key, account_of, number_at};
use crate::tables::{self, AccountTable};

/// The deletion made by the change `modseq`, while it is retained for undelete.
pub(crate) fn deletion(account: AccountId, modseq: ModSeq) -> Vec<u8> {
    Key::account(AccountTable::Deletion, account).number(modseq.0).0
}

/// Deletions from the change `modseq` on.
pub(crate) fn deletions_since(account: AccountId, modseq: ModSeq) -> KeyRange {
    KeyRange {
        from: deletion(account, modseq),
        to: Key::account(AccountTable::Deletion, account).range().to,
    }
}

/// The change in the key of a deletion; `None` for any other key.
pub(crate) fn deletion_of(key: &[u8]) -> Option<ModSeq> {
    number_at(key, 9)
        .filter(|_| key[0] == AccountTable::Deletion.prefix())
        .map(ModSeq)
}

/// A message that the change `modseq` expunged, while it is retained for undelete.
pub(crate) fn deleted_message(account: AccountId, modseq: ModSeq, uid: Uid) -> Vec<u8> {
    Key::account(AccountTable::DeletedMessage, account)
        .number(modseq.0)
        .uid(uid.get())
        .0
}

/// The messages that the change `modseq` expunged, from the UID `from` on.
pub(crate) fn deleted_messages(account: AccountId, modseq: ModSeq, from: u32) -> KeyRange {
    let prefix = || Key::account(AccountTable::DeletedMessage, account).number(modseq.0);
    KeyRange {
        from: prefix().uid(from).0,
        to: prefix().range().to,
    }
}

/// Account and change in the key of a deleted message.
pub(crate) fn deleted_message_of(key: &[u8]) -> Option<(AccountId, ModSeq)> {
    Some((account_of(key)?, ModSeq(number_at(key, 9)?)))
}

/// Deleted messages of all accounts.
pub(crate) fn all_deleted_messages() -> KeyRange {
    Key::table(AccountTable::DeletedMessage.prefix()).range()
}

pub(crate) fn deleted_total(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::DeletedTotal, account).0
}

/// Indexes the deletions of all accounts by log time.
pub(crate) fn deletion_age(deleted_ms: u64, account: AccountId, modseq: ModSeq) -> Vec<u8> {
    Key::table(tables::DELETION_AGE)
        .number(deleted_ms)
        .number(account.0)
        .number(modseq.0)
        .0
}

/// What was deleted by `deleted_ms`, the oldest first.
pub(crate) fn deletions_by(deleted_ms: u64) -> KeyRange {
    KeyRange {
        from: Key::table(tables::DELETION_AGE).0,
        to: Key::table(tables::DELETION_AGE).number(deleted_ms).range().to,
    }
}

/// Like [`deletion_age`], for the deletions that have drafts.
pub(crate) fn deleted_draft_age(deleted_ms: u64, account: AccountId, modseq: ModSeq) -> Vec<u8> {
    let time = Key::table(tables::DELETED_DRAFT_AGE).number(deleted_ms);
    time.number(account.0).number(modseq.0).0
}

/// Like [`deletions_by`], for the deletions that have drafts.
pub(crate) fn deleted_drafts_by(deleted_ms: u64) -> KeyRange {
    KeyRange {
        from: Key::table(tables::DELETED_DRAFT_AGE).0,
        to: Key::table(tables::DELETED_DRAFT_AGE).number(deleted_ms).range().to,
    }
}

pub(crate) fn deletion_age_of(key: &[u8]) -> Option<(u64, AccountId, ModSeq)> {
    let (account, modseq) = (AccountId(number_at(key, 9)?), ModSeq(number_at(key, 17)?));
    Some((number_at(key, 1)?, account, modseq))
}
