//! The keys of the data that a hold keeps.

use mail_model::{AccountId, MailboxId};
use replication::KeyRange;

use super::{Key, number_at};
use crate::record::HeldId;
use crate::tables::AccountTable;

pub(crate) fn row(account: AccountId, (arrived_ms, hash): HeldId) -> Vec<u8> {
    let arrival = Key::account(AccountTable::Held, account).number(arrived_ms);
    arrival.bytes(&hash).0
}

/// The held data that has arrived at `arrived_ms` or later, the oldest first.
pub(crate) fn rows_since(account: AccountId, arrived_ms: u64) -> KeyRange {
    KeyRange {
        from: Key::account(AccountTable::Held, account).number(arrived_ms).0,
        to: Key::account(AccountTable::Held, account).range().to,
    }
}

pub(crate) fn id_of(key: &[u8]) -> Option<HeldId> {
    Some((number_at(key, 9)?, key.get(17..)?.try_into().ok()?))
}

/// The key of the totals of what only legal holds keep in an account.
pub fn total(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::HeldTotal, account).0
}

/// A mailbox that was discarded under a hold, until its rows are swept.
pub(crate) fn mailbox(account: AccountId, mailbox: MailboxId) -> Vec<u8> {
    Key::mailbox(AccountTable::HeldMailbox, account, mailbox).0
}

/// Such mailboxes from `first` on.
pub(crate) fn mailboxes_from(account: AccountId, first: MailboxId) -> KeyRange {
    KeyRange {
        from: mailbox(account, first),
        to: Key::account(AccountTable::HeldMailbox, account).range().to,
    }
}
