//! `PushSubscription/set` (RFC 8620 7.2.2).

use std::time::Duration;

use jmap_wire::{
    Arguments, MethodError, Object, SetArguments, SetError, SetResponse, UtcDate, changed_properties, into_object,
    patch_paths,
};
use mailstore::command::{PushChange, PushUpdate};
use mailstore::front::Freshness;
use mailstore::record::{PushEndpoint, PushId, PushKeys, PushStage, PushSubscription, TypeStates};
use net::public_https::{HttpsUrl, RequestError};
use net::web_push::DeviceKeys;
use node_base::clock::now_ms;
use serde::Deserialize;
use serde_json::{Value, json};
use uuid::Uuid;

use super::message::{scopes_of, wanted, with_digest};
use super::{PushService, inbox_delivery, login_of, object, visible};
use crate::call::{Call, unknown_to_client};
use crate::error::{Refused, Result, for_object, set_error};
use crate::limits::{
    JMAP_DEVICE_ID_BYTES_MAX, JMAP_SUBSCRIPTION_TTL, JMAP_SUBSCRIPTION_TYPES_MAX, JMAP_TYPE_NAME_BYTES_MAX,
};
use crate::shared_watch::SharedWatch;
use crate::type_states;

#[derive(Deserialize)]
struct Keys {
    p256dh: String,
    auth: String,
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (set, mut response) = (SetArguments::take(&mut arguments)?, SetResponse::default());
    arguments.finish()?;
    if set.if_in_state.is_some() {
        return Err(MethodError::invalid("push subscriptions have no state").into());
    }
    for (creation_id, sent) in set.create {
        let created = for_object(Box::pin(create(call, sent)).await)?;
        call.record_creation(&mut response, creation_id, created);
    }
    for (id, patch) in set.update {
        let id = call.resolve(id);
        let updated = for_object(Box::pin(update(call, &id, patch)).await)?;
        response.update(id, updated);
    }
    for id in set.destroy {
        let id = call.resolve(id);
        let destroyed = for_object(destroy(call, &id).await)?;
        response.destroy(id, destroyed);
    }
    let mut response = into_object(response.into_json(None, ""));
    response.retain(|name, _| name != "oldState" && name != "newState");
    Ok(response.into())
}

/// The service with its current key.
fn service<'a>(call: &Call<'a>) -> Result<(&'a PushService, String), Refused> {
    let forbidden = |cause| Refused::from(SetError::new("forbidden", cause));
    let service = call.jmap.push.as_deref();
    let service = service.ok_or_else(|| forbidden("this site has not switched push subscriptions on"))?;
    if !call.jmap.delivery.store.supports_push(call.user.group) {
        return Err(forbidden(
            "push subscriptions work once the administrator has finished the upgrade",
        ));
    }
    let no_key = || {
        MethodError::new(
            "serverUnavailable",
            "this server does not have the key for push messages yet",
        )
    };
    Ok((service, service.public_key().ok_or_else(no_key)?))
}

async fn create(call: &mut Call<'_>, sent: Object) -> Result<Value, Refused> {
    let (service, vapid_key) = service(call)?;
    let mut subscription = parse(call, Arguments::new(sent.clone()), vapid_key)?;
    let url = HttpsUrl::parse(&subscription.endpoint.url).map_err(|cause| SetError::invalid(["url"], cause))?;
    if !service.admit_verification(call.user.account) {
        return Err(SetError::new("rateLimit", "too many push subscriptions were created, try again later").into());
    }
    // This only gives the client a clear error. Each request checks the address again.
    if let Err(error @ RequestError::NoPublicAddress) = service.client.addresses(&url).await {
        return Err(SetError::invalid(["url"], error.to_string()).into());
    }
    let id = PushId(Uuid::new_v4().into_bytes());
    let expires_ms = commit(call, id, PushChange::Create(Box::new(subscription.clone()))).await?;
    subscription.expires_ms = expires_ms;
    let mut created = object(id, &subscription);
    if subscription.endpoint.keys.is_none() {
        created.insert("keys".to_owned(), Value::Null);
    }
    let expires = created["expires"].clone();
    let mut created = unknown_to_client(created, &sent);
    // Clients plan the renewal by this, and some fail without it.
    created["expires"] = expires;
    Ok(created)
}

fn parse(call: &Call<'_>, mut properties: Arguments, vapid_key: String) -> Result<PushSubscription, SetError> {
    let device_client_id: String = properties.required_property("deviceClientId")?;
    if device_client_id.len() > JMAP_DEVICE_ID_BYTES_MAX {
        return Err(SetError::invalid(["deviceClientId"], "it is too long"));
    }
    for name in ["id", "verificationCode"] {
        if properties.property::<Value>(name)?.is_some() {
            return Err(SetError::invalid([name], "the server sets this"));
        }
    }
    let subscription = PushSubscription {
        login: login_of(call.user),
        device_client_id,
        endpoint: PushEndpoint {
            url: properties.required_property("url")?,
            keys: take_keys(&mut properties)?,
            vapid_key,
            verification_code: Uuid::new_v4().simple().to_string(),
        },
        types: take_types(&mut properties)?,
        has_contacts: call.jmap.has_contacts(call.user),
        created_ms: now_ms(),
        expires_ms: take_expiry(&mut properties)?,
        stage: PushStage::Created,
    };
    properties.finish_properties()?;
    Ok(subscription)
}

fn take_keys(properties: &mut Arguments) -> Result<Option<PushKeys>, SetError> {
    // The message of the decoder could quote a key.
    let keys = properties.property::<Keys>("keys");
    let keys = keys.map_err(|_| SetError::invalid(["keys"], "expected an object with the strings p256dh and auth"))?;
    let keys = keys.map(|keys| DeviceKeys::parse(&keys.p256dh, &keys.auth)).transpose();
    let keys = keys.map_err(|cause| SetError::invalid(["keys"], cause))?;
    Ok(keys.map(|keys| PushKeys {
        public_key: keys.public_key,
        auth_secret: keys.auth_secret,
    }))
}

/// Unknown names are kept, since clients send the same list to every server.
fn take_types(properties: &mut Arguments) -> Result<Option<Vec<String>>, SetError> {
    let types: Option<Vec<String>> = properties.property("types")?;
    let fits = |names: &Vec<String>| {
        names.len() <= JMAP_SUBSCRIPTION_TYPES_MAX && names.iter().all(|name| name.len() <= JMAP_TYPE_NAME_BYTES_MAX)
    };
    if types.as_ref().is_none_or(fits) {
        Ok(types)
    } else {
        Err(SetError::invalid(
            ["types"],
            "there are too many names, or one is too long",
        ))
    }
}

/// The time that the client asks for, or the latest one that is allowed, in milliseconds since 1970.
fn take_expiry(properties: &mut Arguments) -> Result<u64, SetError> {
    let now = Duration::from_millis(now_ms());
    let latest_s = (now + JMAP_SUBSCRIPTION_TTL).as_secs();
    let requested: Option<UtcDate> = properties.property("expires")?;
    match requested.map_or(latest_s, |UtcDate(seconds)| u64::try_from(seconds).unwrap_or(0)) {
        seconds if seconds <= now.as_secs() => Err(SetError::invalid(["expires"], "this time has passed")),
        seconds => Ok(seconds.min(latest_s) * 1_000),
    }
}

async fn update(call: &mut Call<'_>, id: &str, patch: Object) -> Result<Value, Refused> {
    let (id, stored) = visible(call).await?.remove(id).ok_or_else(SetError::not_found)?;
    let changed = changed_properties(&object(id, &stored), patch_paths(patch)?)?;
    let requested_expiry = changed.get("expires").cloned();
    let mut properties = Arguments::new(changed);
    let mut update = PushUpdate {
        expires_ms: None,
        types: None,
        verified_states: None,
        keeps_types: !properties.has("types"),
    };
    if !update.keeps_types {
        update.types = take_types(&mut properties)?;
    }
    if properties.has("expires") {
        update.expires_ms = Some(take_expiry(&mut properties)?);
    }
    if call.jmap.vapid_key(call.user).as_ref() != Some(&stored.endpoint.vapid_key) {
        update.expires_ms = update.expires_ms.filter(|requested| *requested < stored.expires_ms);
    }
    let code: Option<String> = properties.property("verificationCode")?;
    properties.finish_properties()?;
    if let Some(code) = code {
        update.verified_states = Some(verify(call, &stored, &code).await?);
    }
    let expires = Value::from(UtcDate::from_ms(commit(call, id, PushChange::Update(update)).await?));
    Ok(match requested_expiry {
        Some(requested) if requested != expires => json!({"expires": expires}),
        _ => Value::Null,
    })
}

/// Checks the code, and returns the states from which on changes are announced.
async fn verify(call: &Call<'_>, stored: &PushSubscription, code: &str) -> Result<TypeStates, Refused> {
    // Comparing digests takes a time that tells nothing about the code.
    if crate::state::digest(code) != crate::state::digest(&stored.endpoint.verification_code) {
        return Err(SetError::invalid(["verificationCode"], "this is not the code that was sent to the URL").into());
    }
    let directory = &call.jmap.delivery.directory;
    let scopes = scopes_of(&call.jmap.delivery, call.user.account, stored).await?;
    let mut own = type_states::read(directory, &call.own, scopes, Freshness::Latest).await?;
    inbox_delivery::add_state(&call.own, stored, None, &mut own).await?;
    let mut watch = SharedWatch::new(directory, call.own.clone());
    let shared = Box::pin(watch.current(scopes)).await?;
    Ok(with_digest(own, &wanted(stored, shared)))
}

async fn destroy(call: &mut Call<'_>, id: &str) -> Result<(), Refused> {
    let (id, _) = visible(call).await?.remove(id).ok_or_else(SetError::not_found)?;
    commit(call, id, PushChange::Remove).await.map(drop)
}

/// Returns when the subscription expires.
async fn commit(call: &mut Call<'_>, id: PushId, change: PushChange) -> Result<u64, Refused> {
    let changed = call.own.change_push(id, change).await;
    let expires_ms = changed.map_err(|error| match error.rejection() {
        Some(rejection) => Refused::from(set_error(rejection)),
        None => Refused::from(error),
    })?;
    call.has_changed = true;
    Ok(expires_ms.unwrap_or(0))
}
