//! The properties that a Calendar has, and an AddressBook does not.

use calendar::{Calendar, Expander};
use jmap_wire::{Object, SetError, UtcDate, into_object};
use mailstore::command::CollectionUpdate;
use mailstore::limits::CALENDAR_COLOR_BYTES_MAX;
use mailstore::record::{CalendarSettings, Component, FetchState, PublicLink};
use serde_json::{Value, json};

use crate::call::Call;

const ACCEPTS_EVENTS: &str = "holdfast.invalid:acceptsEvents";
const LINKS: &str = "holdfast.invalid:links";
const SOURCE_URL: &str = "holdfast.invalid:sourceUrl";
const FETCH: &str = "holdfast.invalid:fetch";

pub(super) const PROPERTIES: [&str; 10] = [
    "color",
    "isVisible",
    "includeInAvailability",
    "timeZone",
    "defaultAlertsWithTime",
    "defaultAlertsWithoutTime",
    ACCEPTS_EVENTS,
    LINKS,
    SOURCE_URL,
    FETCH,
];

fn date(time_ms: u64) -> Value {
    UtcDate::from_ms(time_ms).into()
}

pub(super) fn object(settings: &CalendarSettings, links: &[PublicLink], fetch: Option<&FetchState>) -> Object {
    let link = |link: &PublicLink| {
        json!({
            "id": link.hash.id(),
            "showsDetails": link.shows_details,
            "createdAt": date(link.created_ms),
            "usedAt": link.used_ms.map(date),
        })
    };
    let fetch = fetch.map(|state| json!({"fetchedAt": state.fetched_ms.map(date), "error": state.error}));
    // Apple's programs append the opacity.
    let has_opacity = settings.color.len() == "#RRGGBBAA".len() && settings.color.starts_with('#');
    let color = settings
        .color
        .get(..7)
        .filter(|_| has_opacity)
        .unwrap_or(&settings.color);
    let availability = if settings.is_transparent { "none" } else { "all" };
    into_object(json!({
        "color": is_color(color).then_some(color),
        "isVisible": !settings.is_hidden,
        "includeInAvailability": availability,
        "timeZone": iana_name(&settings.time_zone),
        "defaultAlertsWithTime": null,
        "defaultAlertsWithoutTime": null,
        ACCEPTS_EVENTS: settings.only_component != Some(Component::Task),
        LINKS: Value::from_iter(links.iter().map(link)),
        SOURCE_URL: settings.source_url,
        FETCH: fetch,
    }))
}

/// The name of a zone that is given by its name, or by an iCalendar object.
fn iana_name(zone: &str) -> Option<String> {
    let name = match Calendar::parse(zone) {
        Ok(definition) => definition.components().find_map(|zone| zone.text("TZID"))?,
        Err(_) => Some(zone.to_owned()).filter(|name| !name.is_empty())?,
    };
    Expander::new(jiff::tz::db()).iana_name(&name)
}

/// A name, or three or six hexadecimal digits.
fn is_color(text: &str) -> bool {
    match text.strip_prefix('#') {
        Some(digits) => matches!(digits.len(), 3 | 6) && digits.bytes().all(|byte| byte.is_ascii_hexdigit()),
        None => (1..=CALENDAR_COLOR_BYTES_MAX).contains(&text.len()) && text.bytes().all(|it| it.is_ascii_alphabetic()),
    }
}

/// Adds a new value to `update`, with `null` for the default. `None` if it is not valid, or a client cannot set the property.
pub(super) fn parse_property(update: &mut CollectionUpdate, name: &str, value: &Value) -> Option<()> {
    match (name, value) {
        ("color", Value::Null) => update.color = Some(String::new()),
        ("color", Value::String(text)) if is_color(text) => update.color = Some(text.clone()),
        ("isVisible", Value::Null | Value::Bool(_)) => update.is_hidden = Some(*value == false),
        ("includeInAvailability", _) if value.is_null() || *value == "all" || *value == "none" => {
            update.is_transparent = Some(*value == "none");
        }
        ("timeZone", Value::Null) => update.time_zone = Some(String::new()),
        ("timeZone", Value::String(text)) => update.time_zone = Some(iana_name(text)?),
        ("defaultAlertsWithTime" | "defaultAlertsWithoutTime", Value::Null) => {}
        _ => return None,
    }
    Some(())
}

/// Takes what only a new calendar can be given. The events of a subscription are not the owner's, so they leave the owner free.
pub(super) fn take_initial(call: &Call<'_>, properties: &mut Object) -> Result<CalendarSettings, SetError> {
    let source_url = match properties.remove(SOURCE_URL).unwrap_or_default() {
        Value::Null => None,
        value => {
            let url = call
                .jmap
                .scheduling
                .check_source_url(value.as_str().unwrap_or_default());
            Some(url.map_err(|error| SetError::invalid([SOURCE_URL], error.to_string()))?)
        }
    };
    Ok(CalendarSettings {
        is_transparent: source_url.is_some(),
        source_url,
        ..CalendarSettings::default()
    })
}
