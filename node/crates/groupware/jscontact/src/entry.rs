//! Converts between one line and one entry of a map, or between `N` and the name (RFC 9555 2). Labels and ids are handled elsewhere.

use serde_json::{Value, json};
use vcard::{Property, Version};

use crate::media::{self, DataUri};
use crate::{Object, convert, date, schema};

/// What the value of a line is.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Content {
    /// The text of this member.
    Text(&'static str),
    Uri,
    /// A URI, or embedded data.
    Media,
    /// The date of this kind of anniversary.
    Date(&'static str),
    Components,
    /// The key of the entry.
    Key,
}

/// The name of each line, the path of its map, and its content.
#[rustfmt::skip]
const MAPPINGS: &[(&str, &[&str], Content)] = &[
    ("ADR", &["addresses"], Content::Components),
    ("ANNIVERSARY", &["anniversaries"], Content::Date("wedding")),
    ("BDAY", &["anniversaries"], Content::Date("birth")),
    ("CALADRURI", &["schedulingAddresses"], Content::Uri),
    ("CALURI", &["calendars"], Content::Uri),
    ("CONTACT-URI", &["links"], Content::Uri),
    ("DEATHDATE", &["anniversaries"], Content::Date("death")),
    ("EMAIL", &["emails"], Content::Text("address")),
    ("EXPERTISE", &["personalInfo"], Content::Text("value")),
    ("FBURL", &["calendars"], Content::Uri),
    ("HOBBY", &["personalInfo"], Content::Text("value")),
    ("IMPP", &["onlineServices"], Content::Uri),
    ("INTEREST", &["personalInfo"], Content::Text("value")),
    ("KEY", &["cryptoKeys"], Content::Media),
    ("LANG", &["preferredLanguages"], Content::Text("language")),
    ("LOGO", &["media"], Content::Media),
    ("N", &["name"], Content::Components),
    ("NICKNAME", &["nicknames"], Content::Text("name")),
    ("NOTE", &["notes"], Content::Text("note")),
    ("ORG", &["organizations"], Content::Components),
    ("ORG-DIRECTORY", &["directories"], Content::Uri),
    ("PHOTO", &["media"], Content::Media),
    ("PRONOUNS", &["speakToAs", "pronouns"], Content::Text("pronouns")),
    ("RELATED", &["relatedTo"], Content::Key),
    ("ROLE", &["titles"], Content::Text("name")),
    ("SOCIALPROFILE", &["onlineServices"], Content::Uri),
    ("SOUND", &["media"], Content::Media),
    ("SOURCE", &["directories"], Content::Uri),
    ("TEL", &["phones"], Content::Text("number")),
    ("TITLE", &["titles"], Content::Text("name")),
    ("URL", &["links"], Content::Uri),
];

/// Stands for a value that needs no conversion, and may be large.
const PLACEHOLDER: &str = "x";

/// The path of the map for a line with this name, and the content of the line.
pub(crate) fn mapping(name: &str) -> Option<(&'static [&'static str], Content)> {
    MAPPINGS.iter().find(|it| it.0 == name).map(|it| (it.1, it.2))
}

/// The entry of a line, or the part of the name that `N` has.
pub(crate) fn read(line: &Property) -> Option<Object> {
    let (map, content) = mapping(&line.name)?;
    let is_text = line.parameter("VALUE").any(|it| it.eq_ignore_ascii_case("text"));
    let (member, text) = match content {
        Content::Date(kind) => {
            let date = date::read_date(line).filter(|_| !is_text)?;
            return Some(Object::from_iter([("kind".into(), kind.into()), ("date".into(), date)]));
        }
        Content::Components => return read_components(line, map),
        Content::Key => return converted(line, map, PLACEHOLDER),
        Content::Text(member) => (member, line.to_text()),
        Content::Uri if is_text && line.name == "SOCIALPROFILE" => ("user", line.to_text()),
        Content::Uri => ("uri", line.to_text()),
        Content::Media => ("uri", media::read_uri(line)),
    };
    let mut entry = converted(line, map, PLACEHOLDER)?;
    if member == "user" {
        entry.remove("uri");
    }
    if let Some(data) = DataUri::parse(&text).filter(|_| content == Content::Media) {
        entry.entry("mediaType").or_insert(data.media_type.into());
    }
    entry.insert(member.to_owned(), text.into());
    Some(entry)
}

/// A client may have added a component and kept `JSCOMPS`. That order is then ignored (3.3.1).
fn read_components(line: &Property, map: &[&str]) -> Option<Object> {
    let entry = converted(line, map, &line.value)?;
    if !entry.contains_key("isOrdered") {
        return Some(entry);
    }
    let mut without_order = line.clone();
    without_order.parameters.retain(|(name, _)| name != "JSCOMPS");
    let unordered = converted(&without_order, map, &line.value)?;
    let count = |entry: &Object| components(entry).iter().filter(|it| it["kind"] != "separator").count();
    Some(if count(&unordered) > count(&entry) {
        unordered
    } else {
        entry
    })
}

pub(crate) fn components(entry: &Object) -> &[Value] {
    entry
        .get("components")
        .and_then(Value::as_array)
        .map_or(&[], Vec::as_slice)
}

fn converted(line: &Property, map: &[&str], value: &str) -> Option<Object> {
    let modern = |(name, value): &(String, String)| match name.as_str() {
        "TYPE" if value.eq_ignore_ascii_case("PREF") && line.parameter("PREF").next().is_none() => {
            Some(("PREF".to_owned(), "1".to_owned()))
        }
        "X-SERVICE-TYPE" => Some(("SERVICE-TYPE".to_owned(), value.clone())),
        // RFC 6350 6.3.1 escapes line breaks in this parameter as in a value.
        "LABEL" => (line.name == "ADR").then(|| (name.clone(), value.replace("\\n", "\n"))),
        _ => Some((name.clone(), value.clone())),
    };
    let card = convert::to_card(&Property {
        group: None,
        name: line.name.clone(),
        parameters: line.parameters.iter().filter_map(modern).collect(),
        value: value.to_owned(),
    })?;
    let found = map.iter().try_fold(&card, |value, name| value.get(name))?.as_object()?;
    match map {
        ["name"] => Some(found.clone()),
        _ => found.values().next()?.as_object().cloned(),
    }
}

/// The line for the unit at `path`, with only the members that read back the same. `None` if no line fits.
pub(crate) fn write(path: &[String], entry: &Object, version: Version) -> Option<Property> {
    let Value::Object(mut entry) = schema::known_part(path, entry.clone().into())? else {
        return None;
    };
    // A line with `PHONETIC` has the pronunciation as its value, and not the components.
    entry.retain(|name, _| !matches!(name.as_str(), "label" | "phoneticScript" | "phoneticSystem"));
    let line = write_all(path, entry.clone(), version)?;
    let back = schema::valid_part(path, read(&line)?.into())?;
    if entry
        .get("kind")
        .zip(back.get("kind"))
        .is_some_and(|(sent, read)| sent != read)
    {
        return None;
    }
    let members = entry.len();
    entry.retain(|name, value| {
        matches!(name.as_str(), "components" | "units" | "date") || back.get(name).is_none_or(|it| is_subset(it, value))
    });
    // Only an order keeps separators, and two surnames that are equal.
    let is_incomplete = back["components"].as_array().map_or(0, Vec::len) < components(&entry).len();
    if members == entry.len() && !is_incomplete {
        return Some(line);
    }
    entry.extend(is_incomplete.then(|| ("isOrdered".to_owned(), true.into())));
    write_all(path, entry, version)
}

/// Whether `whole` is `part`, perhaps with more members.
pub(crate) fn is_subset(part: &Value, whole: &Value) -> bool {
    match part.as_object() {
        Some(members) => (members.iter()).all(|(name, part)| whole.get(name).is_some_and(|it| is_subset(part, it))),
        None => part == whole,
    }
}

fn write_all(path: &[String], mut entry: Object, version: Version) -> Option<Property> {
    let is_for_entry = |(_, map, content): &&(&str, &[&str], Content)| match content {
        Content::Date(kind) if entry.get("kind").is_none_or(|it| it != kind) => false,
        _ => map[0] == path[0],
    };
    let (name, map, content) = *MAPPINGS.iter().find(is_for_entry)?;
    let text = match content {
        Content::Date(_) => return date::write_date(name, entry.get("date")?, version),
        Content::Components => None,
        Content::Key => path.last().map(|key| key.as_str().into()),
        Content::Text(member) => entry.insert(member.to_owned(), PLACEHOLDER.into()),
        Content::Uri | Content::Media => entry.insert("uri".to_owned(), PLACEHOLDER.into()),
    };
    let user = if text.is_none() { entry.remove("user") } else { None };
    if name == "ORG" {
        entry.entry("name").or_insert("".into());
    }
    let is_ordered = entry.contains_key("isOrdered");
    let innermost = if name == "N" {
        entry.into()
    } else {
        json!({PLACEHOLDER: entry})
    };
    let card = map.iter().rfold(innermost, |inner, name| json!({*name: inner}));
    let mut line = convert::to_line(&card, is_ordered)?;
    let is_first_choice = |(name, value): &&mut (String, String)| name == "PREF" && value == "1";
    if let (Version::Three, Some(pref)) = (version, line.parameters.iter_mut().find(is_first_choice)) {
        *pref = ("TYPE".to_owned(), "PREF".to_owned());
    }
    let as_text = |line: Property, text: &str| Property {
        value: Property::text("", text).value,
        ..line
    };
    Some(match (content, text.as_ref().and_then(Value::as_str)) {
        (Content::Components, _) => line,
        (Content::Text("number"), Some(uri)) if version == Version::Four && uri.starts_with("tel:") => {
            media::set_uri(&mut line, uri);
            line.with("VALUE", "uri")
        }
        (Content::Text(_), Some(text)) => as_text(line, text),
        (Content::Key, Some(text)) if !text.contains(':') => as_text(line, text).with("VALUE", "text"),
        (Content::Media, Some(uri)) => media::with_uri(line, uri, version),
        (_, Some(uri)) => {
            // More clients know IMPP.
            if line.name == "SOCIALPROFILE" && !uri.starts_with("http") {
                line.name = "IMPP".to_owned();
            }
            media::set_uri(&mut line, uri);
            line
        }
        (_, None) => as_text(line, user?.as_str()?).with("VALUE", "text"),
    })
}
