//! The name, which has two lines. A vCard needs `FN`, so one is derived if the Card has no full name (RFC 9555 3.1).

use serde_json::Value;
use vcard::Property;

use crate::{Object, entry};

/// The order of components that have none of their own.
const KINDS: [&str; 7] = [
    "title",
    "given",
    "given2",
    "surname",
    "surname2",
    "generation",
    "credential",
];
/// The maps and members that stand in for a missing name.
const SUBSTITUTES: [(&str, &str); 4] = [
    ("organizations", "name"),
    ("nicknames", "name"),
    ("emails", "address"),
    ("phones", "number"),
];

pub(crate) fn is_derived(full: &Property) -> bool {
    full.parameter("DERIVED")
        .any(|value| value.eq_ignore_ascii_case("true"))
}

/// The name that `FN` and `N` give.
pub(crate) fn read(full: Option<&Property>, parts: Option<&Property>) -> Value {
    let mut name = parts.and_then(entry::read).unwrap_or_default();
    let full = full.filter(|full| !is_derived(full));
    name.extend(full.map(|full| ("full".to_owned(), full.to_text().into())));
    name.into()
}

pub(crate) fn full_line(text: &str, is_derived: bool) -> Property {
    if is_derived {
        Property::text("FN", text).with("DERIVED", "TRUE")
    } else {
        Property::text("FN", text)
    }
}

/// The line `FN` for `name`, which is the checked name of `card`.
pub(crate) fn write_full(name: Option<&Object>, card: &Object) -> Property {
    let substitute = |(map, member): (&str, &str)| {
        let mut entries = card.get(map)?.as_object()?.values();
        entries.find_map(|entry| entry[member].as_str())
    };
    match name.map(|name| (name, name.get("full").and_then(Value::as_str))) {
        Some((_, Some(full))) => full_line(full, false),
        Some((name, None)) => full_line(&joined(name, name.contains_key("isOrdered")), true),
        None => full_line(SUBSTITUTES.into_iter().find_map(substitute).unwrap_or_default(), true),
    }
}

/// Whether [`write_full`] can have derived `text`. `entries` are the units of the card, each with the name of its property.
pub(crate) fn is_derivable<'c>(
    text: &str,
    name: Option<&Object>,
    mut entries: impl Iterator<Item = (&'c str, &'c Value)>,
) -> bool {
    let words = Vec::from_iter(text.split_whitespace());
    let is_same = |other: &str| other.split_whitespace().eq(words.iter().copied());
    let is_substitute = |(map, entry): (&str, &Value)| {
        let substitute = SUBSTITUTES
            .iter()
            .find(|it| it.0 == map)
            .and_then(|it| entry[it.1].as_str());
        substitute.is_some_and(is_same)
    };
    words.is_empty()
        || match name {
            Some(name) => [false, name.contains_key("isOrdered")]
                .iter()
                .any(|it| is_same(&joined(name, *it))),
            None => entries.any(is_substitute),
        }
}

fn joined(name: &Object, is_ordered: bool) -> String {
    let mut components = Vec::from_iter(entry::components(name));
    if !is_ordered {
        components.retain(|component| component["kind"] != "separator");
        components.sort_by_key(|component| KINDS.iter().position(|kind| component["kind"] == *kind));
    }
    let separator = name.get("defaultSeparator").and_then(Value::as_str).unwrap_or(" ");
    let (mut text, mut is_after_value) = (String::new(), false);
    for component in components {
        let is_value = component["kind"] != "separator";
        text.extend((is_value && is_after_value).then_some(separator));
        text.extend(component["value"].as_str());
        is_after_value = is_value;
    }
    text
}
