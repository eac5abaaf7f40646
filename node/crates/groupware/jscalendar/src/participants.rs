//! `participants` and `organizerCalendarAddress`, which are the lines `ATTENDEE` and `ORGANIZER`.
//!
//! The key of a participant is a hash of the address. So it is the same in every instance, and in every copy of the event.

use std::collections::{BTreeMap, BTreeSet};

use calendar::{Calendar, Component, Property, address_of, raw_property, set_parameter};
use jmap_wire::Object;
use serde_json::{Value, json};

use crate::json::{entries, optional_text, or_null, uri, without_nulls};

pub(crate) const PARTICIPANTS: &str = "participants";
pub(crate) const NEEDS_ACTION: &str = "needs-action";
const STATUSES: [&str; 5] = [NEEDS_ACTION, "accepted", "declined", "tentative", "delegated"];
const KINDS: [(&str, &str); 4] = [
    ("individual", "INDIVIDUAL"),
    ("group", "GROUP"),
    ("location", "ROOM"),
    ("resource", "RESOURCE"),
];
const ROLES: [(&str, &str); 3] = [
    ("chair", "CHAIR"),
    ("optional", "OPT-PARTICIPANT"),
    ("informational", "NON-PARTICIPANT"),
];
/// The parameters that a client can set.
const PARAMETERS: [&str; 5] = ["CN", "CUTYPE", "ROLE", "PARTSTAT", "RSVP"];

fn calendar_address(line: &Property) -> String {
    address_of(line).map_or_else(|| line.value.trim().to_owned(), |address| format!("mailto:{address}"))
}

fn key_of(line: &Property) -> String {
    let hash = blake3::hash(calendar_address(line).as_bytes()).to_hex();
    format!("p{:.16}", hash.as_str())
}

fn has(line: &Property, name: &str, value: &str) -> bool {
    line.parameter(name)
        .any(|other| other.trim().eq_ignore_ascii_case(value))
}

/// An address with a `+detail` belongs to whoever has the address without it.
fn is_among(line: &Property, addresses: &[String]) -> bool {
    let Some(address) = address_of(line) else {
        return false;
    };
    let (local, domain) = address.rsplit_once('@').unwrap_or_default();
    let base = local.split_once('+').map(|(base, _)| format!("{base}@{domain}"));
    addresses.contains(&address) || base.is_some_and(|base| addresses.contains(&base))
}

fn name_of(line: &Property) -> Option<String> {
    // Some programs do not quote a name that has a comma.
    Some(Vec::from_iter(line.parameter("CN")).join(",")).filter(|name| !name.is_empty())
}

/// Whether the event has no organizer, or one of these addresses, which are in lower case.
#[must_use]
pub fn is_origin(calendar: &Calendar, addresses: &[String]) -> bool {
    let organizer = calendar.items().find_map(|item| item.first("ORGANIZER"));
    organizer.is_none_or(|line| is_among(line, addresses))
}

/// The key and the `participationStatus` of the participant who has one of these addresses, which are in lower case.
#[must_use]
pub fn own_participant(item: &Component, addresses: &[String]) -> Option<(String, &'static str)> {
    let mut lines = item.all("ATTENDEE").chain(item.first("ORGANIZER"));
    let line = lines.find(|line| is_among(line, addresses))?;
    Some((key_of(line), status_of(line)))
}

fn status_of(line: &Property) -> &'static str {
    let default = if line.name == "ORGANIZER" {
        "accepted"
    } else {
        NEEDS_ACTION
    };
    let status = STATUSES.into_iter().find(|status| has(line, "PARTSTAT", status));
    status.unwrap_or(default)
}

fn participant(line: &Property) -> Value {
    let shown = |name: &str, table: &[(&'static str, &'static str)]| {
        table
            .iter()
            .find(|(_, stored)| has(line, name, stored))
            .map(|(shown, _)| *shown)
    };
    let role = shown("ROLE", &ROLES);
    let attends = line.name == "ATTENDEE" && role != Some("informational");
    let roles = role.into_iter().chain(attends.then_some("attendee"));
    let roles = Object::from_iter(roles.map(|role| (role.to_owned(), Value::Bool(true))));
    let delivery = Vec::from_iter(line.parameter("SCHEDULE-STATUS"));
    without_nulls(json!({
        "@type": "Participant",
        "calendarAddress": calendar_address(line),
        "name": name_of(line),
        "kind": shown("CUTYPE", &KINDS),
        "roles": roles,
        "participationStatus": status_of(line),
        "expectReply": has(line, "RSVP", "TRUE"),
        "scheduleStatus": (!delivery.is_empty()).then_some(&delivery),
    }))
}

pub(crate) fn view(item: &Component) -> Value {
    let mut all = Object::new();
    for line in item.all("ATTENDEE") {
        all.entry(key_of(line)).or_insert_with(|| participant(line));
    }
    if let Some(line) = item.first("ORGANIZER") {
        all.entry(key_of(line)).or_insert_with(|| participant(line))["roles"]["owner"] = true.into();
    }
    or_null(all)
}

pub(crate) fn organizer(item: &Component) -> Value {
    item.first("ORGANIZER").map(calendar_address).into()
}

/// `None` also for a `mailto:` without a mail address.
fn line_of(name: &str, address: &Value) -> Option<Property> {
    let line = raw_property(name, uri(address)?);
    let is_mail = line.value.to_ascii_lowercase().starts_with("mailto:");
    (!is_mail || address_of(&line).is_some()).then_some(line)
}

pub(crate) fn write_organizer(item: &mut Component, value: &Value) -> Option<()> {
    if value.is_null() {
        item.remove("ORGANIZER");
    } else {
        item.set(line_of("ORGANIZER", value)?);
    }
    Some(())
}

/// Gives a line the parameters of a participant.
fn with_parameters(mut line: Property, entry: &Value) -> Option<Property> {
    let kind = match optional_text(&entry["kind"])? {
        Some(kind) => Some(KINDS.into_iter().find(|(shown, _)| *shown == kind)?.1),
        None => None,
    };
    let role = ROLES.into_iter().find(|(shown, _)| entry["roles"][*shown] == true);
    let status = optional_text(&entry["participationStatus"])?.unwrap_or(NEEDS_ACTION);
    let status = STATUSES.contains(&status).then(|| status.to_ascii_uppercase())?;
    let expects_reply = !entry["expectReply"].is_null() && entry["expectReply"].as_bool()?;
    let values = [
        optional_text(&entry["name"])?.filter(|name| !name.is_empty()),
        kind,
        role.map(|(_, stored)| stored),
        Some(status.as_str()),
        expects_reply.then_some("TRUE"),
    ];
    for (name, value) in PARAMETERS.into_iter().zip(values) {
        set_parameter(&mut line, name, value);
    }
    Some(line)
}

/// Changes those parameters whose meaning differs.
fn update(line: &mut Property, wanted: &Property) {
    let Some(current) = with_parameters(Property::default(), &participant(line)) else {
        return;
    };
    for name in PARAMETERS {
        let value = wanted.parameter(name).next();
        if current.parameter(name).next() != value {
            set_parameter(line, name, value);
        }
    }
}

pub(crate) fn write(item: &mut Component, value: &Value) -> Option<()> {
    // A stored address need not be valid.
    let stored = item.all("ATTENDEE").chain(item.first("ORGANIZER"));
    let stored = BTreeSet::from_iter(stored.map(calendar_address));
    let (mut wanted, mut owners) = (BTreeMap::new(), Vec::new());
    for entry in entries(value)? {
        let address = &entry["calendarAddress"];
        let known = address.as_str().filter(|text| stored.contains(*text));
        let line = known.map(|text| raw_property("ATTENDEE", text));
        let line = with_parameters(line.or_else(|| line_of("ATTENDEE", address))?, entry)?;
        let is_owner = entry["roles"]["owner"] == true;
        owners.extend(is_owner.then(|| line.clone()));
        if !is_owner || entry["roles"].as_object().is_some_and(|roles| roles.len() > 1) {
            wanted.insert(key_of(&line), line);
        }
    }
    if let Some(owner) = owners.first() {
        name_organizer(item, owner);
    }
    item.retain(|line| line.name != "ATTENDEE" || wanted.contains_key(&key_of(line)));
    item.edit(|line| {
        if line.name == "ATTENDEE"
            && let Some(new) = wanted.remove(&key_of(line))
        {
            update(line, &new);
        }
    });
    wanted.into_values().for_each(|line| item.push(line));
    Some(())
}

/// The first owner becomes the organizer of an event that has none. An organizer who is new gets the owner's name.
fn name_organizer(item: &mut Component, owner: &Property) {
    let is_new = |line: &Property| {
        let is_attendee = item.all("ATTENDEE").any(|other| key_of(other) == key_of(line));
        line.parameters.is_empty() && !is_attendee && key_of(line) == key_of(owner)
    };
    let line = match item.first("ORGANIZER") {
        None => Some(raw_property("ORGANIZER", &owner.value)),
        Some(line) => is_new(line).then(|| line.clone()),
    };
    if let Some(mut line) = line {
        set_parameter(&mut line, "CN", owner.parameter("CN").next());
        item.set(line);
    }
}

/// The addresses of all attendees in any instance.
pub(crate) fn attendees(calendar: &Calendar) -> BTreeSet<String> {
    let lines = calendar.items().flat_map(|item| item.all("ATTENDEE"));
    lines.map(calendar_address).collect()
}

/// Gives all items the same organizer (RFC 6638 3.2.4.2). If none has one, that is the owner of the calendar, who also attends.
pub(crate) fn add_organizer(calendar: &mut Calendar, name: &str, address: &str) {
    let own = |property: &str| {
        let mut line = raw_property(property, &format!("mailto:{address}"));
        set_parameter(&mut line, "CN", Some(name).filter(|name| !name.is_empty()));
        line
    };
    let given = calendar.items().find_map(|item| item.first("ORGANIZER")).cloned();
    let organizer = given.clone().unwrap_or_else(|| own("ORGANIZER"));
    let key = key_of(&organizer);
    for item in calendar.items_mut().filter(|item| item.first("ORGANIZER").is_none()) {
        item.push(organizer.clone());
        let is_missing = item.all("ATTENDEE").all(|line| key_of(line) != key);
        if given.is_none() && is_missing && item.first("ATTENDEE").is_some() {
            item.push(own("ATTENDEE").with("ROLE", "CHAIR").with("PARTSTAT", "ACCEPTED"));
        }
    }
}

/// Asks all attendees for an answer, except the one who has these addresses.
pub(crate) fn clear_answers(item: &mut Component, addresses: &[String]) {
    item.edit(|line| {
        if line.name == "ATTENDEE" && !is_among(line, addresses) {
            set_parameter(line, "PARTSTAT", Some("NEEDS-ACTION"));
            set_parameter(line, "RSVP", Some("TRUE"));
            set_parameter(line, "SCHEDULE-STATUS", None);
        }
    });
}
