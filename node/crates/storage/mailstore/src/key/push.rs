//! The keys of push subscriptions.

use mail_model::AccountId;

use super::Key;
use crate::record::PushId;
use crate::tables::AccountTable;

pub(crate) fn subscription(account: AccountId, id: PushId) -> Vec<u8> {
    Key::account(AccountTable::PushSubscription, account).bytes(&id.0).0
}
