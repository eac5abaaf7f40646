//! The units that are one text: single properties, keywords, and the members of a group.
//!
//! Version 3.0 has no groups. Apple's properties stand in for `KIND` and `MEMBER`, and all clients use them.

use serde_json::Value;
use vcard::{Property, VCard, Version};

use crate::unit::{Path, path_of};
use crate::{date, media};

const APPLE_KIND: &str = "X-ADDRESSBOOKSERVER-KIND";
const APPLE_MEMBER: &str = "X-ADDRESSBOOKSERVER-MEMBER";
/// Apple writes this before the UID of a member, even if that is not a UUID.
const APPLE_MEMBER_PREFIX: &str = "urn:uuid:";

const PATHS: [(&str, &[&str]); 7] = [
    ("CREATED", &["created"]),
    ("GRAMGENDER", &["speakToAs", "grammaticalGender"]),
    ("KIND", &["kind"]),
    ("LANGUAGE", &["language"]),
    ("PRODID", &["prodId"]),
    ("REV", &["updated"]),
    (APPLE_KIND, &["kind"]),
];

/// The UID that a line names as a member.
pub(crate) fn member(line: &Property) -> Option<String> {
    let prefix = match line.name.as_str() {
        "MEMBER" => "",
        APPLE_MEMBER => APPLE_MEMBER_PREFIX,
        _ => return None,
    };
    let text = line.to_text();
    Some(text.trim().strip_prefix(prefix).unwrap_or(text.trim()).to_owned())
}

pub(crate) fn is_kind(line: &Property) -> bool {
    matches!(line.name.as_str(), "KIND" | APPLE_KIND)
}

/// The unit of a line that has one value.
pub(crate) fn path(line: &Property) -> Option<Path> {
    match line.name.as_str() {
        "CATEGORIES" => Some(path_of(&["keywords", &line.to_text()])),
        "MEMBER" | APPLE_MEMBER => Some(path_of(&["members", &member(line)?])),
        name => PATHS.iter().find(|it| it.0 == name).map(|it| path_of(it.1)),
    }
}

/// The value of a line that has a [`path`].
pub(crate) fn read(line: &Property) -> Option<Value> {
    let text = line.to_text();
    match line.name.as_str() {
        "CATEGORIES" | "MEMBER" | APPLE_MEMBER => Some(true.into()),
        "CREATED" | "REV" => date::read_timestamp(line).map(date::utc),
        // The value of a vendor has a colon, and keeps its case.
        "GRAMGENDER" | "KIND" | APPLE_KIND if !text.contains(':') => Some(text.trim().to_ascii_lowercase().into()),
        _ => Some(text.into()),
    }
}

/// Whether `card` takes Apple's properties for groups.
pub(crate) fn uses_apple_groups(card: &VCard) -> bool {
    let kind = card
        .lines()
        .iter()
        .map(|line| line.property())
        .find(|line| is_kind(line));
    card.version() == Version::Three || kind.is_some_and(|line| line.name == APPLE_KIND)
}

/// The line for a single property or a member; `None` if the unit is neither.
pub(crate) fn write(path: &[String], value: &Value, version: Version, is_apple: bool) -> Option<Property> {
    if let [map, uid] = path
        && map == "members"
    {
        let (name, prefix) = if is_apple {
            (APPLE_MEMBER, APPLE_MEMBER_PREFIX)
        } else {
            ("MEMBER", "")
        };
        let mut line = Property::text(name, "");
        media::set_uri(&mut line, &format!("{prefix}{uid}"));
        return Some(line);
    }
    let (name, text) = (PATHS.iter().find(|it| *path == *it.1)?.0, value.as_str()?);
    Some(match name {
        "CREATED" | "REV" => Property::text(name, &date::write_timestamp(text, version)),
        "KIND" if is_apple && text == "group" => Property::text(APPLE_KIND, text),
        _ => Property::text(name, text),
    })
}
