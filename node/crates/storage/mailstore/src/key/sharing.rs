//! The keys of a reader's settings.

use mail_model::AccountId;

use super::Key;
use crate::tables::AccountTable;

/// What `reader` has chosen for the collections of `owner`.
pub(crate) fn reader_settings(reader: AccountId, owner: AccountId) -> Vec<u8> {
    Key::account(AccountTable::ReaderSettings, reader).number(owner.0).0
}
