//! The keys of an account's move to another group.

use mail_model::{AccountId, LogIndex};
use replication::KeyRange;

use super::{Key, number_at};
use crate::tables::{self, AccountTable};

/// What the group has of an account that has taken part in a move.
pub fn marker(account: AccountId) -> Vec<u8> {
    Key::table(tables::MOVE).number(account.0).0
}

pub(crate) fn markers() -> KeyRange {
    Key::table(tables::MOVE).range()
}

/// A body that has arrived. `source` is its id in the group that it comes from.
pub(crate) fn moved_body(account: AccountId, source: LogIndex) -> Vec<u8> {
    Key::account(AccountTable::MovedBody, account).number(source.0).0
}

/// Records that the entry `index` has written or deleted the row `key`.
pub fn changed_key(account: AccountId, index: LogIndex, key: &[u8]) -> Vec<u8> {
    let entry = Key::account(AccountTable::ChangedKey, account).number(index.0);
    entry.bytes(key).0
}

/// The key that a row of [`changed_key`] names.
pub(crate) fn changed_key_of(key: &[u8]) -> &[u8] {
    key.get(17..).unwrap_or_default()
}

/// The account in a key of the age index of deleted mail or items.
pub(crate) fn account_in_age(key: &[u8]) -> Option<AccountId> {
    number_at(key, 9).map(AccountId)
}
