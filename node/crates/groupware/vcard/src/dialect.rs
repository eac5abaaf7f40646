//! Rewrites the numbers and labels that only Outlook or Android understands, so that every client shows them.

use crate::convert::decode_quoted_printable;
use crate::label::{FreeGroups, LABEL};
use crate::{Property, VCard};

/// The types of `X-MS-TEL`, and their labels.
const OUTLOOK_NUMBERS: [(&str, &str); 5] = [
    ("ASSISTANT", "Assistant"),
    ("COMPANY", "Company"),
    ("CALLBACK", "Callback"),
    ("RADIO", "Radio"),
    ("TTYTDD", "TTY/TDD"),
];

pub(crate) fn translate(card: &mut VCard) {
    let mut groups = FreeGroups::of(card);
    for index in 0..card.lines().len() {
        let old = card.lines()[index].property();
        let translated = outlook_number(old)
            .or_else(|| custom_label(old))
            .or_else(|| custom_type(old));
        let Some((mut property, label)) = translated else {
            continue;
        };
        if !label.trim().is_empty() && property.group.is_none() {
            property.group = Some(groups.take());
            card.push(Property {
                group: property.group.clone(),
                ..Property::text(LABEL, label.trim())
            });
        }
        card.replace(index, property);
    }
}

/// Outlook has a property of its own for the numbers that vCard has no type for.
fn outlook_number(old: &Property) -> Option<(Property, String)> {
    let mut number = (old.name == "X-MS-TEL").then(|| old.clone())?;
    "TEL".clone_into(&mut number.name);
    let known = OUTLOOK_NUMBERS.into_iter().find(|(kind, _)| old.has_type(kind));
    if let Some((kind, _)) = known.filter(|_| old.group.is_none()) {
        number.parameters.retain(|(_, value)| !value.eq_ignore_ascii_case(kind));
    }
    Some((number, known.map_or("", |(_, label)| label).to_owned()))
}

/// Samsung writes `X-CUSTOM(CHARSET=UTF-8,ENCODING=QUOTED-PRINTABLE,=41)`. That is read as one parameter with three values.
fn custom_label(old: &Property) -> Option<(Property, String)> {
    let is_custom = |name: &str| matches!(name, "X-CUSTOM(CHARSET" | "X-CUSTOM-CHARSET");
    let values = old.parameters.iter().filter(|(name, _)| is_custom(name));
    let values = Vec::from_iter(values.map(|(_, value)| value.as_str())).join(",");
    let encoded = values
        .strip_prefix("UTF-8,ENCODING=QUOTED-PRINTABLE,")?
        .strip_suffix(')')?;
    let label = String::from_utf8(decode_quoted_printable(encoded.as_bytes())).ok()?;
    let mut property = old.group.is_none().then(|| old.clone())?;
    property.parameters.retain(|(name, _)| !is_custom(name));
    Some((property, label))
}

/// Android writes the label of a number as a type, such as `X-Boat`. The fixed types of other programs are in one letter case.
fn custom_type(old: &Property) -> Option<(Property, String)> {
    let is_typed_by_user = |label: &&str| label.contains(char::is_lowercase) && label.contains(char::is_uppercase);
    let types = old
        .parameter("TYPE")
        .filter(|_| old.name == "TEL" && old.group.is_none());
    let label = types
        .filter_map(|kind| kind.strip_prefix("X-"))
        .find(is_typed_by_user)?;
    Some((old.clone(), label.to_owned()))
}
