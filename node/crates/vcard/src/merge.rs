//! Adds the values of one card to another.
//!
//! Invariants
//! - No value of either card is lost. Where a card has room for one value only, the other becomes a nickname or a line of the
//!   note.
//! - Lines are only replaced in place or added at the end.

use std::collections::{HashMap, HashSet};

use crate::values::{folded, words};
use crate::{Property, VCard, Version};

/// Has the UID of a card that was merged into this one.
pub(crate) const MERGED_UID: &str = "X-MERGED-UID";

/// Properties of which clients keep only one, with their headings in the note.
const SINGLE: [(&str, &str); 8] = [
    ("BDAY", "Birthday"),
    ("ANNIVERSARY", "Anniversary"),
    ("GENDER", "Gender"),
    ("KIND", "Kind"),
    ("ORG", "Organization"),
    ("TITLE", "Title"),
    ("ROLE", "Role"),
    ("TZ", "Time zone"),
];

/// What two properties have in common if they say the same.
fn key(property: &Property) -> (String, String) {
    let text = property.to_text();
    let value = match &*property.name {
        "TEL" => folded(text.trim_start_matches("tel:")).replace([' ', '-', '/', '.', '(', ')'], ""),
        "BDAY" | "ANNIVERSARY" => text.trim().replace('-', ""),
        "ADR" | "ORG" => folded(text.trim_end_matches(';')),
        "EMAIL" | "TITLE" | "ROLE" | "KIND" => folded(&text),
        _ => text.trim().to_owned(),
    };
    (property.name.clone(), value)
}

fn is_blank(property: &Property) -> bool {
    property
        .value
        .chars()
        .all(|letter| letter == ';' || letter.is_whitespace())
}

fn has_value(card: &VCard, name: &str) -> bool {
    card.all(name).any(|property| !is_blank(property))
}

fn components(property: &Property) -> String {
    Vec::from_iter(property.split(';').into_iter().filter(|part| !part.is_empty())).join(", ")
}

/// Whether the formatted name only stands in for a missing one: it is empty, an address or a nickname.
pub(crate) fn lacks_name(card: &VCard) -> bool {
    let name = card.first("FN").map(|name| folded(&name.to_text())).unwrap_or_default();
    let nicknames = if has_value(card, "N") {
        Vec::new()
    } else {
        card.items("NICKNAME")
    };
    name.is_empty()
        || card
            .addresses()
            .iter()
            .chain(&nicknames)
            .any(|other| folded(other) == name)
}

pub(crate) fn merge(card: &mut VCard, entry: &VCard) {
    let mut notes = merge_names(card, entry);
    let lines = card.lines().iter().map(|line| line.property());
    let mut present = HashSet::<_>::from_iter(lines.clone().map(key));
    present.extend(card.uid().map(|uid| (MERGED_UID.to_owned(), uid)));
    let mut groups = Groups::new(lines);
    // A label follows the property that it names, even if the entry has it first.
    let (labels, others): (Vec<_>, Vec<_>) = entry
        .lines()
        .iter()
        .partition(|line| line.property().name == "X-ABLABEL");
    for line in others.into_iter().chain(labels) {
        let mut property = in_version(line.property().clone(), card.version());
        if property.name == "UID" {
            MERGED_UID.clone_into(&mut property.name);
        }
        let heading = SINGLE.iter().find(|(name, _)| *name == property.name);
        match &*property.name {
            "" => notes.push(line.as_str().trim().to_owned()),
            "VERSION" | "PRODID" | "REV" | "FN" | "N" | "NICKNAME" | "CATEGORIES" => {}
            _ if is_blank(&property) => {}
            "NOTE" => notes.push(property.to_text()),
            "X-ABLABEL" if groups.has_renamed(&property) => card.push(groups.rename(property)),
            _ if !present.insert(key(&property)) => {}
            "X-ABLABEL" => notes.push(format!("Label: {}", property.to_text())),
            _ => match heading {
                Some((name, heading)) if has_value(card, name) => {
                    notes.push(format!("{heading}: {}", components(&property)))
                }
                Some(_) => card.set(groups.rename(property)),
                None => card.push(groups.rename(property)),
            },
        }
    }
    card.add_items("CATEGORIES", &entry.items("CATEGORIES"));
    card.add_note(&notes.join("\n"));
}

/// Returns lines for the note.
fn merge_names(card: &mut VCard, entry: &VCard) -> Vec<String> {
    if let Some(name) = entry.first("FN").filter(|_| lacks_name(card) && !lacks_name(entry)) {
        card.set(Property::text("FN", &name.to_text()));
    }
    let shown = card.all("FN").map(Property::to_text).chain(entry.addresses());
    let shown = HashSet::<String>::from_iter(shown.map(|name| folded(&name)));
    let other_names = entry
        .all("FN")
        .map(Property::to_text)
        .filter(|name| !shown.contains(&folded(name)));
    card.add_items(
        "NICKNAME",
        &Vec::from_iter(entry.items("NICKNAME").into_iter().chain(other_names)),
    );
    let names = ["FN", "N", "NICKNAME"].into_iter().flat_map(|name| card.all(name));
    let known = Vec::from_iter(names.map(Property::to_text)).join(" ");
    let known = HashSet::<String>::from_iter(words(&known));
    let mut notes = Vec::new();
    for name in entry.all("N").filter(|name| !is_blank(name)) {
        if !has_value(card, "N") {
            card.set(Property {
                group: None,
                ..name.clone()
            });
        } else if words(&name.to_text()).any(|word| !known.contains(&word)) {
            notes.push(format!("Name: {}", components(name)));
        }
    }
    notes
}

/// Gives the groups of an entry names that the card does not use.
struct Groups {
    taken: HashSet<String>,
    renamed: HashMap<String, String>,
    last_number: usize,
}

impl Groups {
    fn new<'p>(properties: impl Iterator<Item = &'p Property>) -> Self {
        Self {
            taken: properties.filter_map(group_of).collect(),
            renamed: HashMap::new(),
            last_number: 0,
        }
    }

    fn has_renamed(&self, property: &Property) -> bool {
        group_of(property).is_some_and(|group| self.renamed.contains_key(&group))
    }

    fn rename(&mut self, mut property: Property) -> Property {
        let mut free_name = || loop {
            self.last_number += 1;
            let name = format!("item{}", self.last_number);
            if !self.taken.contains(&name) {
                return name;
            }
        };
        property.group =
            group_of(&property).map(|group| self.renamed.entry(group).or_insert_with(&mut free_name).clone());
        property
    }
}

fn group_of(property: &Property) -> Option<String> {
    property.group.as_deref().map(str::to_lowercase)
}

/// Rewrites the values that the versions spell differently: pictures and telephone numbers.
fn in_version(mut property: Property, version: Version) -> Property {
    let is_picture = matches!(&*property.name, "PHOTO" | "LOGO");
    let data_uri = property
        .value
        .strip_prefix("data:image/")
        .and_then(|rest| rest.split_once(";base64,"));
    match (version, data_uri) {
        (Version::Three, Some((format, data))) if is_picture => {
            property.parameters = vec![("ENCODING".into(), "b".into()), ("TYPE".into(), format.to_uppercase())];
            property.value = data.to_owned();
        }
        (Version::Three, _) if property.name == "TEL" && property.value.starts_with("tel:") => {
            property.value.drain(.."tel:".len());
            property.parameters.retain(|(name, _)| name != "VALUE");
        }
        (Version::Four, _) if is_picture && property.parameter("ENCODING").next().is_some() => {
            let format = property.parameter("TYPE").next().unwrap_or("jpeg").to_lowercase();
            property.value = format!(
                "data:image/{};base64,{}",
                format.trim_start_matches("image/"),
                property.value
            );
            property.parameters.clear();
        }
        _ => {}
    }
    property
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merged(card: &str, entry: &str) -> String {
        let parse = |lines: &str| VCard::parse(&format!("BEGIN:VCARD\nVERSION:3.0\n{lines}\nEND:VCARD\n")).unwrap();
        let mut card = parse(card);
        merge(&mut card, &parse(entry));
        let lines = card.lines()[1..].iter().map(|line| line.property().to_string());
        Vec::from_iter(lines).join("\n")
    }

    #[test]
    fn differing_values_are_kept_and_equal_ones_are_not_repeated() {
        let card = "FN:Ann Lee\nN:Lee;Ann\nEMAIL:ann@a.org\nTEL:+1 23\nBDAY:1970-01-02\nNOTE:one\\\nCATEGORIES:a";
        let entry =
            "UID:u\nFN:Ann Roe\nN:Roe;Ann;;Dr.\nEMAIL:ANN@a.org\nTEL:+1-2-3\nBDAY:19700103\nNOTE:two\nCATEGORIES:A,b";
        let expected = "FN:Ann Lee\nN:Lee;Ann\nEMAIL:ann@a.org\nTEL:+1 23\nBDAY:1970-01-02\n\
            NOTE:one\\\\\\nName: Roe\\, Ann\\, Dr.\\nBirthday: 19700103\\ntwo\nCATEGORIES:a,b\nNICKNAME:Ann Roe\nX-MERGED-UID:u";
        assert_eq!(merged(card, entry), expected);
        assert_eq!(merged(expected, entry), expected);
    }

    #[test]
    fn real_name_replaces_an_address_that_stood_in_for_it() {
        let (bare, named) = ("FN:a@a.org\nN:;;;;\nEMAIL:a@a.org", "FN:Ann\nN:;Ann\nEMAIL:a@a.org");
        assert_eq!([merged(bare, named), merged(named, bare)], [named; 2]);
    }

    #[test]
    fn labels_stay_with_their_properties() {
        let card = "item1.EMAIL:a@a.org\nitem1.X-ABLabel:lab";
        let entry = "item1.X-ABLabel:lab\nitem1.TEL:tel:1\nitem2.EMAIL:a@a.org\nitem2.X-ABLabel:club";
        let expected = "item1.EMAIL:a@a.org\nitem1.X-ABLABEL:lab\nitem2.TEL:1\nitem2.X-ABLABEL:lab\nNOTE:Label: club";
        assert_eq!(merged(card, entry), expected);
    }
}
