//! The types of the properties of RFC 9553. Checks a unit, and brings it into the form that is stored.
//!
//! That form has no control characters, no fractions of seconds, and no known member that is empty or has its default.

use serde_json::Value;

use self::Shape::{Choice, Date, Flag, List, Number, Patches, Record, Separator, Set, Text, Time, True};
use crate::limits::{JSCONTACT_COMPONENTS_MAX, JSCONTACT_SEPARATOR_BYTES_MAX};
use crate::unit::FIXED;
use crate::{Object, date};

#[derive(Clone, Copy)]
enum Shape {
    Text,
    /// A short text.
    Separator,
    Choice(&'static str),
    /// A Boolean whose default is false.
    Flag,
    True,
    Number(u64, u64),
    Time,
    Set,
    List(&'static Shape),
    /// Its `@type`, its members, and its required members. Of several names in one string, one is enough.
    Record(&'static str, &'static [Member], &'static [&'static str]),
    /// A `PartialDate` or a `Timestamp`.
    Date,
    /// A `PatchObject` for each language.
    Patches,
}

type Member = (&'static str, Shape);

const CONTEXTS: Member = ("contexts", Set);
const KIND: Member = ("kind", Text);
const LABEL: Member = ("label", Text);
const LIST_AS: Member = ("listAs", Number(1, (1 << 53) - 1));
const NAME: Member = ("name", Text);
const PREF: Member = ("pref", Number(1, 100));
const URI: Member = ("uri", Text);
const RESOURCE: &[Member] = &[KIND, URI, ("mediaType", Text), CONTEXTS, PREF, LABEL, LIST_AS];

const NAME_KINDS: &str = "title given given2 surname surname2 credential generation separator";
const ADDRESS_KINDS: &str = "room apartment floor building number name block subdistrict district locality region postcode \
                             country direction landmark postOfficeBox separator";

#[rustfmt::skip]
const ADDRESS: Shape = Record("Address", &[
    ("components", List(&Record(
        "AddressComponent", &[("kind", Choice(ADDRESS_KINDS)), ("value", Text), ("phonetic", Text)], &["kind", "value"],
    ))),
    ("isOrdered", Flag), ("countryCode", Text), ("coordinates", Text), ("timeZone", Text), ("full", Text),
    ("defaultSeparator", Separator), ("phoneticScript", Text), ("phoneticSystem", Text), CONTEXTS, PREF,
], &["components coordinates countryCode full timeZone"]);

/// The properties that are one unit.
#[rustfmt::skip]
const SINGLE: &[Member] = &[
    ("created", Time), ("updated", Time), KIND, ("language", Text), ("prodId", Text), ("localizations", Patches),
    ("name", Record("Name", &[
        ("components", List(&Record(
            "NameComponent", &[("kind", Choice(NAME_KINDS)), ("value", Text), ("phonetic", Text)], &["kind", "value"],
        ))),
        ("isOrdered", Flag), ("defaultSeparator", Separator), ("full", Text), ("phoneticScript", Text), ("phoneticSystem", Text),
        ("sortAs", Record("", &[("surname", Text), ("given", Text)], &[])),
    ], &["components full"])),
];

/// The properties whose keys are texts, with the type of their values.
#[rustfmt::skip]
const MAPS_BY_TEXT: &[Member] = &[
    ("keywords", True), ("members", True), ("relatedTo", Record("Relation", &[("relation", Set)], &[])),
];

/// The properties whose keys are ids, with the type of their values.
#[rustfmt::skip]
const MAPS_BY_ID: &[Member] = &[
    ("addresses", ADDRESS),
    ("anniversaries", Record("Anniversary", &[KIND, ("date", Date), ("place", ADDRESS)], &["kind", "date"])),
    ("calendars", Record("Calendar", RESOURCE, &["kind", "uri"])),
    ("cryptoKeys", Record("CryptoKey", RESOURCE, &["uri"])),
    ("directories", Record("Directory", RESOURCE, &["kind", "uri"])),
    ("emails", Record("EmailAddress", &[("address", Text), CONTEXTS, PREF, LABEL], &["address"])),
    ("links", Record("Link", RESOURCE, &["uri"])),
    ("media", Record("Media", RESOURCE, &["kind", "uri"])),
    ("nicknames", Record("Nickname", &[NAME, CONTEXTS, PREF], &["name"])),
    ("notes", Record("Note", &[("note", Text), ("created", Time), ("author", Record("Author", &[NAME, URI], &[]))], &["note"])),
    ("onlineServices", Record("OnlineService", &[("service", Text), URI, ("user", Text), CONTEXTS, PREF, LABEL], &["uri user"])),
    ("organizations", Record("Organization", &[
        NAME, ("units", List(&Record("OrgUnit", &[NAME, ("sortAs", Text)], &["name"]))), ("sortAs", Text), CONTEXTS,
    ], &["name units"])),
    ("personalInfo", Record("PersonalInfo", &[KIND, ("value", Text), ("level", Text), LIST_AS, LABEL], &["kind", "value"])),
    ("phones", Record("Phone", &[("number", Text), ("features", Set), CONTEXTS, PREF, LABEL], &["number"])),
    ("preferredLanguages", Record("LanguagePref", &[("language", Text), CONTEXTS, PREF], &["language"])),
    ("schedulingAddresses", Record("SchedulingAddress", &[URI, CONTEXTS, PREF, LABEL], &["uri"])),
    ("titles", Record("Title", &[NAME, KIND, ("organizationId", Text)], &["name"])),
];

const PRONOUNS: Shape = Record("Pronouns", &[("pronouns", Text), CONTEXTS, PREF], &["pronouns"]);
const TIMESTAMP: Shape = Record("Timestamp", &[("utc", Time)], &["utc"]);
#[rustfmt::skip]
const PARTIAL_DATE: Shape = Record("PartialDate", &[
    ("year", Number(0, (1 << 53) - 1)), ("month", Number(1, 12)), ("day", Number(1, 31)), ("calendarScale", Text),
], &["year month", "year day"]);

/// A value that does not have its type.
#[derive(Debug)]
pub(crate) struct Invalid;

/// What happens to an invalid member of an object.
#[derive(Clone, Copy, PartialEq)]
enum Mode {
    Refuse,
    Omit,
    /// Unknown members are omitted too.
    OmitUnknown,
}

fn find(members: &[Member], name: &str) -> Option<Shape> {
    members.iter().find(|member| member.0 == name).map(|member| member.1)
}

fn property_names() -> impl Iterator<Item = &'static str> {
    let members = SINGLE.iter().chain(MAPS_BY_TEXT).chain(MAPS_BY_ID);
    members.map(|member| member.0).chain(FIXED).chain(["speakToAs"])
}

/// Whether RFC 9553 defines a property of a Card with this name.
#[must_use]
pub fn is_property(name: &str) -> bool {
    property_names().any(|known| known == name)
}

pub(crate) fn is_map(name: &str) -> bool {
    find(MAPS_BY_ID, name).or(find(MAPS_BY_TEXT, name)).is_some()
}

/// Whether the entries of a map can have a label.
pub(crate) fn has_label(map: &str) -> bool {
    matches!(find(MAPS_BY_ID, map), Some(Record(_, members, _)) if find(members, "label").is_some())
}

/// Whether a text is an `Id` (1.4.1).
pub(crate) fn is_id(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    (1..=255).contains(&text.len()) && text.bytes().all(is_allowed)
}

/// Whether a text survives as the value of a line, or as a part of a path.
pub(crate) fn is_key(text: &str) -> bool {
    !text.is_empty() && text.trim() == text && !text.contains(char::is_control)
}

/// A name that differs from a known one only in case is invalid (1.7.1).
fn check_unknown_name<'k>(name: &str, mut known: impl Iterator<Item = &'k str>) -> Result<(), Invalid> {
    let is_valid = is_key(name) && name != "extra" && !known.any(|known| known.eq_ignore_ascii_case(name));
    is_valid.then_some(()).ok_or(Invalid)
}

/// The stored form of a unit that a client has sent; `None` if it is empty.
pub(crate) fn checked(path: &[String], value: &Value) -> Result<Option<Value>, Invalid> {
    conform_unit(path, value.clone(), Mode::Refuse)
}

/// What is valid of a unit that was read from a vCard.
pub(crate) fn valid_part(path: &[String], value: Value) -> Option<Value> {
    conform_unit(path, value, Mode::Omit).ok().flatten()
}

/// A unit without the members that RFC 9553 does not define, at any depth.
pub(crate) fn known_part(path: &[String], value: Value) -> Option<Value> {
    conform_unit(path, value, Mode::OmitUnknown).ok().flatten()
}

fn conform_unit(path: &[String], value: Value, mode: Mode) -> Result<Option<Value>, Invalid> {
    let shape = match Vec::from_iter(path.iter().map(String::as_str))[..] {
        ["speakToAs", "@type"] => return (value == "SpeakToAs").then_some(None).ok_or(Invalid),
        ["speakToAs", "grammaticalGender"] => Text,
        ["speakToAs", "pronouns", id] if is_id(id) => PRONOUNS,
        ["speakToAs", name] => {
            return check_unknown_name(name, ["grammaticalGender", "pronouns"].into_iter()).map(|()| Some(value));
        }
        [map, key] => {
            let by_id = find(MAPS_BY_ID, map).filter(|_| is_id(key));
            by_id
                .or(find(MAPS_BY_TEXT, map).filter(|_| is_key(key)))
                .ok_or(Invalid)?
        }
        [name] => match find(SINGLE, name) {
            Some(shape) => shape,
            None => return check_unknown_name(name, property_names()).map(|()| Some(value)),
        },
        _ => return Err(Invalid),
    };
    // A relation need not have a type.
    let empty = (path[0] == "relatedTo").then(|| Object::new().into());
    Ok(conform(shape, value, mode)?.or(empty))
}

fn conform(shape: Shape, value: Value, mode: Mode) -> Result<Option<Value>, Invalid> {
    let is_valid = match (shape, &value) {
        (_, Value::Null) | (Flag, Value::Bool(false)) => return Ok(None),
        (Text, Value::String(text)) => return Ok((!text.is_empty()).then(|| printable(text).into())),
        (Separator, Value::String(text)) if text.len() <= JSCONTACT_SEPARATOR_BYTES_MAX => {
            return conform(Text, value, mode);
        }
        (Time, Value::String(text)) => return date::parse_utc(text).map(|time| Some(date::utc(time))).ok_or(Invalid),
        (Date, Value::Object(members)) if members.contains_key("utc") => {
            let mut timestamp = conform(TIMESTAMP, value, mode)?.ok_or(Invalid)?;
            timestamp["@type"] = "Timestamp".into();
            return Ok(Some(timestamp));
        }
        (Date, _) => return conform(PARTIAL_DATE, value, mode),
        (List(shape), _) => return conform_list(*shape, value, mode),
        (Record(name, members, needs), _) => return conform_record((name, members, needs), value, mode),
        (Choice(choices), Value::String(text)) => choices.split(' ').any(|choice| choice == text),
        (Flag | True, Value::Bool(true)) => true,
        (Number(min, max), _) => value.as_u64().is_some_and(|number| (min..=max).contains(&number)),
        (Set, Value::Object(keys)) => {
            keys.len() <= JSCONTACT_COMPONENTS_MAX && keys.iter().all(|(key, value)| is_key(key) && *value == true)
        }
        (Patches, Value::Object(languages)) => languages.values().all(Value::is_object),
        _ => false,
    };
    let is_empty = value.as_object().is_some_and(Object::is_empty);
    is_valid.then(|| (!is_empty).then_some(value)).ok_or(Invalid)
}

fn conform_list(shape: Shape, value: Value, mode: Mode) -> Result<Option<Value>, Invalid> {
    let Value::Array(mut items) = value else {
        return Err(Invalid);
    };
    // Input forms and vCards both have empty fields.
    items.retain(|item| item["value"] != "" && item["name"] != "");
    if mode == Mode::Refuse && items.len() > JSCONTACT_COMPONENTS_MAX {
        return Err(Invalid);
    }
    let items = items
        .into_iter()
        .filter_map(|item| conform(shape, item, mode).transpose());
    let items: Vec<Value> = items.collect::<Result<_, _>>()?;
    Ok((!items.is_empty()).then(|| items.into()))
}

fn conform_record(
    (type_name, members, needs): (&str, &[Member], &[&str]),
    value: Value,
    mode: Mode,
) -> Result<Option<Value>, Invalid> {
    let Value::Object(given) = value else {
        return Err(Invalid);
    };
    let mut record = Object::new();
    for (name, value) in given {
        let conformed = match find(members, &name) {
            Some(shape) => conform(shape, value, mode),
            None if name == "@type" => (value == type_name).then_some(None).ok_or(Invalid),
            None if mode == Mode::OmitUnknown => Ok(None),
            None => check_unknown_name(&name, members.iter().map(|member| member.0)).map(|()| Some(value)),
        };
        match conformed {
            Ok(value) => record.extend(value.map(|value| (name, value))),
            Err(Invalid) if mode != Mode::Refuse => {}
            Err(Invalid) => return Err(Invalid),
        }
    }
    let has_one_of = |names: &&str| names.split(' ').any(|name| record.contains_key(name));
    match record.is_empty() {
        true => Ok(None),
        false if needs.iter().all(has_one_of) => Ok(Some(record.into())),
        false => Err(Invalid),
    }
}

/// The text as it reads back from a line.
fn printable(text: &str) -> String {
    vcard::Property::text("", text).to_text()
}
