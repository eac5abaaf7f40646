//! The Quota type (RFC 9425). An account has one, for the size of its mail and cards, or none. A state is that quota's two numbers.

use jmap_wire::{Arguments, Object, QueryChangesArguments, Window, into_object};
use mailstore::query::Quota;
use mailstore::record::ChangeKind;
use serde_json::json;

use crate::call::Call;
use crate::capability::{CALENDARS, CONTACTS, MAIL};
use crate::changes::{ChangesArguments, removed_and_affected};
use crate::error::{Failure, Result};
use crate::list_query::{Queryable, Test, any_id, respond_to_get};

const ID: &str = "storage";
/// A constant, because the state does not cover it.
const NAME: &str = "Mail storage";
const PROPERTIES: [&str; 10] = [
    "id",
    "resourceType",
    "used",
    "hardLimit",
    "scope",
    "name",
    "types",
    "warnLimit",
    "softLimit",
    "description",
];
const QUOTAS: Queryable = Queryable {
    conditions: &[
        ("name", "name", Test::Contains),
        ("scope", "scope", Test::Equals),
        ("resourceType", "resourceType", Test::Equals),
        ("type", "types", Test::HasItem),
    ],
    sort_keys: &[("name", "name"), ("used", "used")],
};

/// The bytes used and the limit; `None` without a limit.
type Usage = Option<(u64, u64)>;

fn usage(quota: &Quota) -> Usage {
    Some((quota.used_bytes, quota.quota_bytes?))
}

pub(crate) fn state_of(quota: &Quota) -> String {
    usage(quota).map_or("none".to_owned(), |(used, limit)| format!("{used}-{limit}"))
}

fn parse_state(text: &str) -> Result<Usage> {
    let numbers = text
        .split_once('-')
        .and_then(|(used, limit)| used.parse().ok().zip(limit.parse().ok()));
    (text == "none" || numbers.is_some())
        .then_some(numbers)
        .ok_or_else(Failure::cannot_calculate_changes)
}

/// The types that the client uses. Without any, it gets no quota (4.1).
fn types(call: &Call<'_>) -> Vec<&'static str> {
    let types = [(MAIL, "Email"), (CONTACTS, "ContactCard"), (CALENDARS, "CalendarEvent")].into_iter();
    Vec::from_iter(types.filter_map(|(capability, name)| call.using.contains(capability).then_some(name)))
}

fn objects(call: &Call<'_>, quota: &Quota) -> Vec<Object> {
    let object = |(used, limit)| {
        into_object(json!({
            "id": ID,
            "resourceType": "octets",
            "used": used,
            "hardLimit": limit,
            "scope": "account",
            "name": NAME,
            "types": types(call),
            "warnLimit": null,
            "softLimit": null,
            "description": null,
        }))
    };
    Vec::from_iter(usage(quota).filter(|_| !types(call).is_empty()).map(object))
}

fn change(call: &Call<'_>, old: Usage, quota: &Quota) -> Option<ChangeKind> {
    ChangeKind::between(old, usage(quota)).filter(|_| !types(call).is_empty())
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, quota) = (call.get_arguments(arguments)?, call.states().await?.quota);
    Ok(respond_to_get(get, &PROPERTIES, objects(call, &quota))?.into_json(&state_of(&quota)))
}

pub(crate) async fn changes(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (since, quota) = (ChangesArguments::take(arguments)?.since, call.states().await?.quota);
    let old = parse_state(&since)?;
    let ids = |kind| Vec::from_iter((change(call, old, &quota) == Some(kind)).then_some(ID));
    let has_same_limit = old.is_some() && old.map(|(_, limit)| limit) == quota.quota_bytes;
    Ok(json!({
        "oldState": since,
        "newState": state_of(&quota),
        "hasMoreChanges": false,
        "created": ids(ChangeKind::Created),
        "updated": ids(ChangeKind::Updated),
        "destroyed": ids(ChangeKind::Destroyed),
        "updatedProperties": has_same_limit.then_some(["used"]),
    }))
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, window) = (
        QUOTAS.take(call, &mut arguments)?,
        Window::take(&mut arguments, |id| id)?,
    );
    arguments.finish()?;
    let quota = call.states().await?.quota;
    Ok(window.respond(
        (&query.results(objects(call, &quota)), None),
        any_id,
        (&state_of(&quota), true),
    )?)
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, request) = (
        QUOTAS.take(call, &mut arguments)?,
        QueryChangesArguments::take(&mut arguments)?,
    );
    arguments.finish()?;
    let quota = call.states().await?.quota;
    let changed = change(call, parse_state(&request.since)?, &quota).map(|kind| (ID.to_owned(), kind));
    let (removed, affected) = removed_and_affected(Vec::from_iter(changed));
    Ok(request.respond(
        (&query.results(objects(call, &quota)), None),
        (&removed, &affected),
        &state_of(&quota),
    )?)
}
