//! The PushSubscription type (RFC 8620 7.2, RFC 9749). A subscription is a [row](PushSubscription) of the account's group. `set`
//! changes it, and on the group's leader `worker` runs one `sender` for it.
//!
//! | stage | the leader sends | after a crash or a failover |
//! |---|---|---|
//! | `Created` | the verification, once it has committed the next stage | the next leader does that |
//! | `VerificationSent` | nothing | the verification may be lost. The client subscribes again |
//! | `Verified`, with states | the states that differ, and then records them | the next leader compares with the recorded states |
//!
//! A subscription ends when it expires or is not verified in time, when its client destroys it, when its login is no longer
//! valid, and when the push service responds with 404 or 410. The leader then removes the row, even if push is switched off.
//!
//! Invariants
//! - A URL that is not verified gets at most one request.
//! - Every change is announced at least once while the subscription lasts. A failover or a move may repeat one message.
//! - Before each message, the leader checks the login against the latest state of the directory.
//! - Only the login that has created a subscription can see or change it. Its URL and keys are never returned or logged.
//! - Of shared accounts the row has only a digest. If a new leader finds another one, it announces all of them.
//! - An idle subscription waits for events. An account without subscriptions costs nothing.

mod inbox_delivery;
mod message;
mod sender;
mod service;
mod set;
mod worker;

use std::collections::BTreeMap;
use std::time::Duration;

use jmap_wire::{Arguments, Object, UtcDate, into_object};
use mailstore::record::{PushId, PushLogin, PushSubscription};
use node_base::clock::now_ms;
use serde_json::{Value, json};

pub use self::service::PushService;
pub(crate) use self::set::set;
pub use self::worker::PushWorker;
use crate::call::Call;
use crate::error::{Failure, Result};
use crate::limits::JMAP_VERIFICATION_TTL;
use crate::list_query::respond_to_get;
use crate::{Jmap, User};

const PROPERTIES: [&str; 5] = ["id", "deviceClientId", "verificationCode", "expires", "types"];

impl Jmap {
    /// The public VAPID key, if `user` can subscribe.
    pub(crate) fn vapid_key(&self, user: &User) -> Option<String> {
        let service = self
            .push
            .as_ref()
            .filter(|_| self.delivery.store.supports_push(user.group))?;
        service.public_key()
    }
}

fn login_of(user: &User) -> PushLogin {
    PushLogin {
        credential: user.credential.clone(),
        credential_version: user.credential_version,
        missing_ms: user.missing_ms,
    }
}

/// How long a subscription still lasts, unless its client changes it.
fn time_left(subscription: &PushSubscription) -> Duration {
    let until_expiry = Duration::from_millis(subscription.expires_ms.saturating_sub(now_ms()));
    let age = Duration::from_millis(now_ms().saturating_sub(subscription.created_ms));
    if subscription.is_verified() {
        until_expiry
    } else {
        until_expiry.min(JMAP_VERIFICATION_TTL.saturating_sub(age))
    }
}

/// The subscriptions of the caller's login that have not ended, by the text of their ids.
async fn visible(call: &Call<'_>) -> Result<BTreeMap<String, (PushId, PushSubscription)>> {
    let Some(service) = &call.jmap.push else {
        return Ok(BTreeMap::new());
    };
    let (mut stored, login) = (call.own.push_subscriptions().await?, login_of(call.user));
    stored.retain(|(_, subscription)| {
        subscription.login == login
            && !time_left(subscription).is_zero()
            && !service.has_lost_key(&subscription.endpoint.vapid_key)
    });
    Ok(stored.into_iter().map(|entry| (entry.0.to_string(), entry)).collect())
}

fn object(id: PushId, subscription: &PushSubscription) -> Object {
    let code = subscription
        .is_verified()
        .then_some(&subscription.endpoint.verification_code);
    into_object(json!({
        "id": id.to_string(),
        "deviceClientId": subscription.device_client_id,
        "verificationCode": code,
        "expires": Value::from(UtcDate::from_ms(subscription.expires_ms)),
        "types": subscription.types,
    }))
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let get = call.get_arguments(arguments)?;
    if get
        .properties
        .iter()
        .flatten()
        .any(|name| name == "url" || name == "keys")
    {
        return Err(Failure::new("forbidden", "url and keys are never returned"));
    }
    let subscriptions = visible(call).await?;
    let objects = subscriptions
        .values()
        .map(|(id, subscription)| object(*id, subscription));
    let response = respond_to_get(get, &PROPERTIES, objects.collect())?;
    Ok(json!({"list": response.list, "notFound": response.not_found}))
}
