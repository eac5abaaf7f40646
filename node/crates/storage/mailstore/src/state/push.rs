//! Reads and writes the [push subscriptions](crate::record::PushSubscription) of an account.

use mail_model::{AccountId, Level};

use crate::event::PUSH_TOPIC;
use crate::record::{LoginCredential, PushId, PushSubscription};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::tables::AccountTable;
use crate::{codec, key};

pub(crate) fn push_subscription(
    rows: &impl Rows,
    account: AccountId,
    id: PushId,
) -> Result<Option<PushSubscription>, Failure> {
    rows.row("push subscription", &key::push::subscription(account, id))
}

/// All stored subscriptions of an account, by id.
pub(crate) fn push_subscriptions(
    rows: &impl Rows,
    account: AccountId,
) -> Result<Vec<(PushId, PushSubscription)>, Failure> {
    let (range, mut found) = (
        key::table_of_account(AccountTable::PushSubscription, account),
        Vec::new(),
    );
    for (row_key, bytes) in rows.rows(&range, usize::MAX)? {
        let id = key::id_of(&row_key).ok_or_else(|| missing("id of a push subscription"))?;
        found.push((PushId(id), codec::decode("push subscription", &bytes)?));
    }
    Ok(found)
}

/// Sets or removes a subscription, and tells its sender.
pub(crate) fn set_push_subscription(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    id: PushId,
    subscription: Option<&PushSubscription>,
) {
    match subscription {
        Some(subscription) => buffer.put(key::push::subscription(account, id), subscription),
        None => buffer.delete(key::push::subscription(account, id)),
    }
    buffer.emit(PUSH_TOPIC, codec::encode(&(account, id)));
}

/// Tells the sender about all subscriptions of an account that leaves or enters the group.
pub(crate) fn announce_push_subscriptions(buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    for (id, _) in push_subscriptions(buffer, account)? {
        buffer.emit(PUSH_TOPIC, codec::encode(&(account, id)));
    }
    Ok(())
}

/// Removes the subscriptions that the web sessions with these ids have created.
pub(crate) fn remove_push_subscriptions_of_sessions(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    sessions: &[String],
) -> Result<(), Failure> {
    if sessions.is_empty() || buffer.level() < Level::PUSH_SUBSCRIPTIONS {
        return Ok(());
    }
    for (id, subscription) in push_subscriptions(buffer, account)? {
        if matches!(&subscription.login.credential, LoginCredential::WebSession(session) if sessions.contains(session))
        {
            set_push_subscription(buffer, account, id, None);
        }
    }
    Ok(())
}
