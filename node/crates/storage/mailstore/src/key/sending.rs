//! The keys of what an account has sent to other sites.

use mail_model::AccountId;

use super::Key;
use crate::tables::AccountTable;

pub(crate) fn activity(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::SendingActivity, account).0
}

pub(crate) fn known_recipients(account: AccountId, bucket: u8) -> Vec<u8> {
    Key::account(AccountTable::KnownRecipients, account).bytes(&[bucket]).0
}
