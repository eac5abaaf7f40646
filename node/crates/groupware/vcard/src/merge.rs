//! Adds the values of one card to another.
//!
//! Invariants
//! - No value of either card is lost. Where a card has room for one value only, the other becomes a nickname or a line of the
//!   note.
//! - Lines are only replaced in place or added at the end.

use std::collections::{HashMap, HashSet};

use crate::group::{APPLE_KIND, is_member, member_property, uid_key};
use crate::label::{FreeGroups, LABEL, group_of, is_companion, label_key, labels_by_group};
use crate::limits::PARAMETERS_PER_PROPERTY;
use crate::values::{dialed, folded, words};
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

/// The values of `TYPE` that clients show as a label.
const LABEL_TYPES: [&str; 6] = ["HOME", "WORK", "CELL", "PAGER", "MAIN", "IPHONE"];

/// What two properties have in common if they say the same: a name and a value.
type Key = (String, String);

fn key(property: &Property) -> Key {
    let text = property.to_text();
    let value = match &*property.name {
        // Clients do not call a number whose type is also `FAX`.
        "TEL" if property.has_type("FAX") => return ("FAX".to_owned(), dialed(property)),
        "TEL" => dialed(property),
        APPLE_KIND => return ("KIND".to_owned(), folded(&text)),
        _ if is_member(property) => return ("MEMBER".to_owned(), uid_key(&text)),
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

/// Whether the formatted name only stands in for a missing one: it is empty, an address, a number or a nickname.
pub(crate) fn lacks_name(card: &VCard) -> bool {
    let name = card.first("FN").map(|name| folded(&name.to_text())).unwrap_or_default();
    let nicknames = if has_value(card, "N") {
        Vec::new()
    } else {
        card.items("NICKNAME")
    };
    name.is_empty()
        || card.all("TEL").any(|number| folded(&number.to_text()) == name)
        || card
            .addresses()
            .iter()
            .chain(&nicknames)
            .any(|other| folded(other) == name)
}

pub(crate) fn merge(card: &mut VCard, entry: &VCard) {
    let notes = merge_names(card, entry);
    let (version, member_name, labels) = (card.version(), member_property(card), labels_by_group(entry));
    let mut merger = Merger::new(card, notes);
    // A label follows the property that it names, even if the entry has it first.
    let (companions, others): (Vec<_>, Vec<_>) = entry.lines().iter().partition(|line| is_companion(line.property()));
    for line in others.into_iter().chain(companions) {
        let mut property = in_version(line.property().clone(), version);
        if property.name == "UID" {
            MERGED_UID.clone_into(&mut property.name);
        } else if let Some(name) = member_name.filter(|_| is_member(&property)) {
            name.clone_into(&mut property.name);
        }
        match &*property.name {
            "" => merger.notes.push(line.as_str().trim().to_owned()),
            "VERSION" | "PRODID" | "REV" | "FN" | "N" | "NICKNAME" | "CATEGORIES" => {}
            _ if is_blank(&property) => {}
            "NOTE" => merger.notes.push(property.to_text()),
            _ if is_companion(&property) => merger.add_companion(property),
            _ => {
                let label = group_of(&property).and_then(|group| labels.get(&group).cloned());
                merger.add_value(property, label);
            }
        }
    }
    let note = merger.notes.join("\n");
    card.add_items("CATEGORIES", &entry.items("CATEGORIES"));
    card.add_note(&note);
}

/// A card while the lines of an entry are added to it.
struct Merger<'c> {
    card: &'c mut VCard,
    /// The lines for its note.
    notes: Vec<String>,
    present: HashSet<Key>,
    /// The index of a line that has this value and no label.
    unlabelled: HashMap<Key, usize>,
    labelled: HashSet<(Key, String)>,
    /// The indexes of its companions, by group and name.
    companions: HashMap<(Option<String>, String), usize>,
    free_groups: FreeGroups,
    /// The group in the card for each group of the entry.
    new_groups: HashMap<String, String>,
    /// The groups and labels of the entry that the card has already.
    known_labels: HashSet<(Option<String>, String)>,
}

impl<'c> Merger<'c> {
    fn new(card: &'c mut VCard, notes: Vec<String>) -> Self {
        let (labels, own_uid) = (labels_by_group(card), card.uid());
        let mut merger = Self {
            notes,
            present: HashSet::from_iter(own_uid.map(|uid| (MERGED_UID.to_owned(), uid))),
            unlabelled: HashMap::new(),
            labelled: HashSet::new(),
            companions: HashMap::new(),
            free_groups: FreeGroups::of(card),
            new_groups: HashMap::new(),
            known_labels: HashSet::new(),
            card,
        };
        for index in 0..merger.card.lines().len() {
            let property = merger.card.lines()[index].property();
            let (value, group) = (key(property), group_of(property));
            if is_companion(property) {
                merger.companions.insert((group, value.0), index);
            } else {
                merger.record(value, group.and_then(|group| labels.get(&group).cloned()), index);
            }
        }
        merger
    }

    fn record(&mut self, value: Key, label: Option<String>, index: usize) {
        self.present.insert(value.clone());
        if let Some(label) = label {
            self.labelled.insert((value, label));
        } else {
            self.unlabelled.entry(value).or_insert(index);
        }
    }

    /// The group in the card for a line of the entry.
    fn new_group(&mut self, property: &Property) -> Option<String> {
        let group = self.new_groups.entry(group_of(property)?);
        Some(group.or_insert_with(|| self.free_groups.take()).clone())
    }

    /// A value that the card has with another label gets a second line.
    fn add_value(&mut self, property: Property, label: Option<String>) {
        let value = key(&property);
        match (label, self.unlabelled.get(&value).copied()) {
            (Some(label), _) if self.labelled.contains(&(value.clone(), label.clone())) => {
                self.known_labels.insert((group_of(&property), label));
            }
            (Some(label), Some(index)) => {
                self.join_group(index, &property);
                self.add_types(index, &property);
                self.unlabelled.remove(&value);
                self.record(value, Some(label), index);
            }
            (None, Some(index)) => self.add_types(index, &property),
            (None, None) if self.present.contains(&value) => {}
            (label, None) => self.add_line(property, value, label),
        }
    }

    fn add_line(&mut self, mut property: Property, value: Key, label: Option<String>) {
        let single = SINGLE.iter().find(|(name, _)| *name == property.name);
        if let Some((_, heading)) = single.filter(|(name, _)| has_value(self.card, name)) {
            self.notes.push(format!("{heading}: {}", components(&property)));
            self.present.insert(value);
            return;
        }
        property.group = self.new_group(&property);
        let blank = single.and_then(|(name, _)| self.card.position(name));
        self.record(value, label, blank.unwrap_or(self.card.lines().len()));
        match blank {
            Some(index) => self.card.replace(index, property),
            None => self.card.push(property),
        }
    }

    /// Makes the companions of `property` describe the line at `index`.
    fn join_group(&mut self, index: usize, property: &Property) {
        let mut line = self.card.lines()[index].property().clone();
        if let Some((group, own)) = group_of(property).zip(line.group.clone()) {
            self.new_groups.entry(group).or_insert(own);
        } else {
            line.group = self.new_group(property);
            self.card.replace(index, line);
        }
    }

    fn add_types(&mut self, index: usize, property: &Property) {
        let line = self.card.lines()[index].property();
        let missing = LABEL_TYPES
            .iter()
            .filter(|kind| property.has_type(kind) && !line.has_type(kind));
        let missing = Vec::from_iter(missing);
        if !missing.is_empty() && line.parameters.len() + missing.len() <= PARAMETERS_PER_PROPERTY {
            let line = missing.iter().fold(line.clone(), |line, kind| line.with("TYPE", kind));
            self.card.replace(index, line);
        }
    }

    /// A label whose value has no line of its own goes into the note.
    fn add_companion(&mut self, mut property: Property) {
        let (group, is_label) = (group_of(&property), property.name == LABEL);
        let Some(new_group) = group.as_ref().and_then(|group| self.new_groups.get(group)) else {
            if is_label && !self.known_labels.contains(&(group, label_key(&property))) {
                self.notes.push(format!("Label: {}", property.to_text()));
            }
            return;
        };
        property.group = Some(new_group.clone());
        match self
            .companions
            .get(&(group_of(&property), property.name.clone()))
            .copied()
        {
            Some(index) if is_blank(self.card.lines()[index].property()) => self.card.replace(index, property),
            Some(_) if !is_label => {}
            _ => self.card.push(property),
        }
    }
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
        let expected = "item1.EMAIL:a@a.org\nitem1.X-ABLABEL:lab\nitem2.TEL:1\nitem3.EMAIL:a@a.org\n\
            item2.X-ABLABEL:lab\nitem3.X-ABLABEL:club";
        assert_eq!(merged(card, entry), expected);
        assert_eq!(merged(expected, entry), expected);
    }

    #[test]
    fn value_that_the_card_has_gains_the_label_and_the_types_of_the_entry() {
        for (card, entry, expected) in [
            (
                "TEL:1",
                "a.TEL;CELL:1\na.X-ABLabel:Hütte",
                "item1.TEL;TYPE=CELL:1\nitem1.X-ABLABEL:Hütte",
            ),
            (
                "b.TEL:1\nb.X-ABLabel:",
                "a.TEL:1\na.X-ABLabel:山",
                "b.TEL:1\nb.X-ABLABEL:山",
            ),
            (
                "b.URL:u\nb.X-ABLabel:other",
                "a.URL:u\na.X-ABLabel:_$!<Other>!$_",
                "b.URL:u\nb.X-ABLABEL:other",
            ),
            (
                "TEL:0049 1-2",
                "TEL;type=cell:\u{202a}+49\u{a0}1\u{2011}2\u{202c}",
                "TEL;TYPE=CELL:0049 1-2",
            ),
            ("TEL;TYPE=WORK:1", "TEL;TYPE=FAX:1", "TEL;TYPE=WORK:1\nTEL;TYPE=FAX:1"),
            (
                "a.ADR:x\na.X-ABADR:de",
                "a.ADR:y\na.X-ABADR:de",
                "a.ADR:x\na.X-ABADR:de\nitem1.ADR:y\nitem1.X-ABADR:de",
            ),
            (
                "ORG:A",
                "a.ORG:B\na.X-ABLabel:old",
                "ORG:A\nNOTE:Organization: B\\nLabel: old",
            ),
        ] {
            assert_eq!(merged(card, entry), expected);
            assert_eq!(merged(expected, entry), expected);
        }
    }
}
