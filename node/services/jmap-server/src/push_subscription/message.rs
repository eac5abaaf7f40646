//! The two messages that are pushed: `PushVerification` (RFC 8620 7.2.2) and `StateChange` (7.1).

use std::collections::BTreeMap;

use cluster_directory::{Read, Scope};
use delivery::DeliveryContext;
use mail_model::AccountId;
use mailstore::record::{PushId, PushSubscription, TypeStates};
use net::web_push::PushMessage;
use serde_json::json;

use super::inbox_delivery::INBOX_DELIVERY;
use crate::error::Result;
use crate::limits::{JMAP_PUSH_MESSAGE_ACCOUNTS_MAX, JMAP_PUSH_MESSAGE_TTL, JMAP_VERIFICATION_TTL};
use crate::shared_watch::{SharedStates, changed_accounts, digest_of};
use crate::type_states::{self, EMAIL_DELIVERY, Scopes};
use crate::{account_id, state};

/// Among the recorded states, the name of the digest of all shared accounts. A row has no room for their states.
const SHARED_DIGEST: &str = "shared";

/// The states of the own account and of the shared ones.
pub(super) struct States {
    pub(super) own: TypeStates,
    pub(super) shared: SharedStates,
}

pub(super) fn verification(id: PushId, subscription: &PushSubscription) -> PushMessage {
    let code = &subscription.endpoint.verification_code;
    let content = json!({"@type": "PushVerification", "pushSubscriptionId": id.to_string(), "verificationCode": code});
    PushMessage {
        json: content.to_string(),
        ttl: JMAP_VERIFICATION_TTL,
        is_urgent: true,
        topic: None,
    }
}

/// What the login of a subscription opens. Calendars may have been turned on since it was created.
pub(super) async fn scopes_of(
    delivery: &DeliveryContext,
    account: AccountId,
    subscription: &PushSubscription,
) -> Result<Scopes> {
    let mut has_calendars = delivery.settings.has_calendars;
    if has_calendars && let Some(id) = subscription.login.credential.app_password() {
        let record = delivery.directory.account(account, Read::Local).await?;
        let mut apps = record.iter().flat_map(|record| &record.app_passwords);
        has_calendars = apps.any(|app| app.id == id && app.scopes().contains(&Scope::Calendars));
    }
    Ok(Scopes {
        has_contacts: subscription.has_contacts,
        has_calendars,
    })
}

fn is_wanted(subscription: &PushSubscription, name: &String) -> bool {
    subscription.types.as_ref().is_none_or(|types| types.contains(name))
}

/// `shared` with only the types that the client wants.
pub(super) fn wanted(subscription: &PushSubscription, mut shared: SharedStates) -> SharedStates {
    for states in shared.values_mut() {
        states.retain(|name, _| is_wanted(subscription, name));
    }
    shared.retain(|_, states| !states.is_empty());
    shared
}

/// What a row records.
pub(super) fn with_digest(mut own: TypeStates, shared: &SharedStates) -> TypeStates {
    own.extend(digest_of(shared).map(|digest| (SHARED_DIGEST.to_owned(), digest)));
    own
}

/// Whether a row has recorded exactly these shared accounts.
pub(super) fn is_recorded(recorded: &TypeStates, shared: &SharedStates) -> bool {
    recorded.get(SHARED_DIGEST) == digest_of(shared).as_ref()
}

/// The next message, and what the client knows after it. `None` if none of the types that the client wants has changed.
pub(super) fn state_change(
    account: AccountId,
    subscription: &PushSubscription,
    known: States,
    current: States,
) -> Option<(PushMessage, States)> {
    let mut own = type_states::changed(Some(&known.own), &current.own);
    let mut is_urgent = own.contains_key(EMAIL_DELIVERY) || own.contains_key(INBOX_DELIVERY);
    own.retain(|name, _| is_wanted(subscription, name));
    let (mut changed, mut shared) = (BTreeMap::new(), known.shared);
    changed.extend((!own.is_empty()).then(|| (account_id(account), own)));
    let accounts = changed_accounts(&shared, &current.shared).into_iter();
    for (owner, states) in accounts.take(JMAP_PUSH_MESSAGE_ACCOUNTS_MAX) {
        is_urgent |= shared.remove(&owner).is_some() && states.contains_key(EMAIL_DELIVERY);
        shared.extend(current.shared.get(&owner).map(|all| (owner, all.clone())));
        changed.insert(account_id(owner), states);
    }
    if changed.is_empty() {
        return None;
    }
    // A message replaces only one about the same types, so the device misses none. The code hides the types from the push service.
    let types = Vec::from_iter(changed.iter().map(|(id, states)| (id, Vec::from_iter(states.keys()))));
    let topic = json!([subscription.endpoint.verification_code, types]);
    let message = PushMessage {
        json: json!({"@type": "StateChange", "changed": changed}).to_string(),
        ttl: JMAP_PUSH_MESSAGE_TTL,
        is_urgent,
        topic: Some(state::digest(topic.to_string())),
    };
    Some((
        message,
        States {
            own: current.own,
            shared,
        },
    ))
}
