//! A type for push subscriptions whose state changes only when the inbox gets unread mail.
//!
//! A browser has to show a notification for each push message, or it loses its subscription. But `EmailDelivery` also changes with
//! each draft, each sent message and all spam.

use mail_model::{MailboxName, SystemFlags};
use mailstore::front::Freshness;
use mailstore::record::{PushSubscription, TypeStates};
use mailstore::{Account, StoreError};

use crate::limits::JMAP_PUSH_INBOX_MESSAGES_MAX;

/// The name of the type. Its state is the UIDVALIDITY and the UIDNEXT of the inbox.
pub(super) const INBOX_DELIVERY: &str = "holdfast.invalid:InboxDelivery";

/// Adds the state to `states`, if the subscription names the type. It stays that of `recorded` until a later message is unread.
pub(super) async fn add_state(
    account: &Account,
    subscription: &PushSubscription,
    recorded: Option<&TypeStates>,
    states: &mut TypeStates,
) -> Result<(), StoreError> {
    let types = subscription.types.as_deref().unwrap_or_default();
    if !types.iter().any(|name| name == INBOX_DELIVERY) {
        return Ok(());
    }
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Seen).await?.info;
    let prefix = format!("{}-", inbox.uid_validity);
    let mut state = Some(format!("{prefix}{}", inbox.uid_next));
    if let Some(recorded) = recorded {
        let known = recorded.get(INBOX_DELIVERY);
        let known_next = known.and_then(|known| known.strip_prefix(&prefix)?.parse::<u64>().ok());
        let earliest = inbox.uid_next.saturating_sub(JMAP_PUSH_INBOX_MESSAGES_MAX);
        let first = known_next.unwrap_or(1).max(earliest);
        let mut has_unread = false;
        if first < inbox.uid_next {
            // UIDNEXT is at most 2^32, so both fit.
            let (from, to) = (first as u32, (inbox.uid_next - 1) as u32);
            let page = account.hot_page(inbox.id, from, to).await?;
            for message in page.messages() {
                let flags = message?.1.flags;
                has_unread |= !flags.contains(SystemFlags::SEEN) && !flags.contains(SystemFlags::DELETED);
            }
        }
        if !has_unread {
            state = known.cloned();
        }
    }
    states.extend(state.map(|state| (INBOX_DELIVERY.to_owned(), state)));
    Ok(())
}
