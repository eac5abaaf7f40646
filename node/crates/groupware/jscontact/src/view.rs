//! Reads a vCard: finds the lines of each unit, and converts them.
//!
//! An entry's id is the `PROP-ID` of its line, or else a hash of the line. Lines with the same id are numbered: `k`, `k-2`.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use vcard::{Property, VCard};

use crate::entry::{self, Content};
use crate::limits::{JSCONTACT_COMPONENTS_MAX, JSCONTACT_LABEL_BYTES_MAX, JSCONTACT_PART_BYTES, JSCONTACT_PARTS_MAX};
use crate::unit::{FIXED, Path, path_of, unit_length};
use crate::{Object, jsprop, name, scalar, schema};

/// A line, or one value of a line that has a list.
pub(crate) struct Item {
    /// The index of the line.
    pub(crate) line: usize,
    pub(crate) property: Property,
    /// Its index in the list, if it is in one.
    pub(crate) position: Option<usize>,
}

/// The lines of a unit, and their meaning.
#[derive(Default)]
pub(crate) struct Unit {
    /// The first of each name is shown. Others repeat its key, or are translations.
    pub(crate) items: Vec<Item>,
    /// The indexes of its `JSPROP` lines.
    pub(crate) jsprops: Vec<usize>,
    /// `None` if the lines give nothing valid.
    pub(crate) value: Option<Value>,
    /// Whether its id has a number, and so depends on other lines.
    pub(crate) is_numbered: bool,
}

/// The lines that share a prefix, such as `item1`.
#[derive(Default)]
pub(crate) struct Group {
    /// The number of those that have a meaning of their own.
    pub(crate) members: usize,
    /// The index of its `X-ABLabel`.
    pub(crate) label: Option<usize>,
    /// The indexes of the lines that only describe a member, including that one.
    pub(crate) companions: Vec<usize>,
}

/// A vCard by units.
pub(crate) struct Reading<'c> {
    pub(crate) card: &'c VCard,
    pub(crate) units: BTreeMap<Path, Unit>,
    /// By their names in lower case.
    pub(crate) groups: BTreeMap<String, Group>,
    /// False if a limit has hidden some lines.
    pub(crate) is_complete: bool,
}

/// The Card of a vCard. A line that cannot be converted is left out.
#[must_use]
pub fn view(card: &VCard) -> Object {
    Reading::new(card).into_card()
}

impl Unit {
    pub(crate) fn item(&self, name: &str) -> Option<&Item> {
        self.items.iter().find(|item| item.property.name == name)
    }
}

impl<'c> Reading<'c> {
    pub(crate) fn new(card: &'c VCard) -> Self {
        let mut reading = Self {
            card,
            units: BTreeMap::new(),
            groups: groups_of(card),
            is_complete: true,
        };
        let (mut items, mut jsprops, mut parts) = (Vec::new(), BTreeMap::<Path, Vec<_>>::new(), 0);
        for (index, line) in card.lines().iter().map(|line| line.property()).enumerate() {
            let Some(sum) = parts_of(line)
                .map(|it| parts + it)
                .filter(|sum| *sum <= JSCONTACT_PARTS_MAX)
            else {
                reading.is_complete = false;
                continue;
            };
            parts = sum;
            if line.name != "JSPROP" {
                items.extend(items_of(index, line));
            } else if let Some((mut path, value)) = jsprop::read(line)
                && path.len() >= unit_length(&path)
                && !FIXED.contains(&path[0].as_str())
            {
                let rest = path.split_off(unit_length(&path));
                reading.units.entry(path.clone()).or_default().jsprops.push(index);
                jsprops.entry(path).or_default().push((rest, value));
            }
        }
        reading.assign(items);
        let mut units = std::mem::take(&mut reading.units);
        for (path, unit) in &mut units {
            unit.value = reading.value_of(path, unit, jsprops.remove(path).unwrap_or_default());
        }
        show_edited_full_name(&mut units);
        Self { units, ..reading }
    }

    /// Puts each item into its unit. Those with a `PROP-ID` come first, so that no other takes their id.
    fn assign(&mut self, mut items: Vec<Item>) {
        items.sort_by_key(|item| explicit_id(item).is_none());
        let (mut taken, mut repetitions) = (BTreeSet::new(), BTreeMap::<Path, usize>::new());
        for item in items {
            let (line, mut is_numbered) = (&item.property, false);
            let path = match entry::mapping(&line.name) {
                _ if matches!(line.name.as_str(), "ADR" | "N") && line.parameter("PHONETIC").next().is_some() => None,
                _ if matches!(line.name.as_str(), "FN" | "N") => Some(path_of(&["name"])),
                Some((map, Content::Key)) => Some(path_of(&[map[0], line.to_text().trim()])),
                Some((map, _)) => {
                    let id = explicit_id(&item).map_or_else(|| derived_id(line), str::to_owned);
                    let with_id = |id: &str| path_of(&[map, &[id]].concat());
                    let (mut path, count) = (with_id(&id), repetitions.entry(with_id(id_stem(&id))).or_insert(1));
                    while !taken.insert(path.clone()) {
                        *count += 1;
                        (path, is_numbered) = (with_id(&format!("{}-{count}", id_stem(&id))), true);
                    }
                    Some(path)
                }
                None => scalar::path(line),
            };
            if let Some(path) = path {
                let unit = self.units.entry(path).or_default();
                unit.items.push(item);
                unit.is_numbered = is_numbered;
            }
        }
    }

    fn value_of(&self, path: &[String], unit: &Unit, jsprops: Vec<(Path, Value)>) -> Option<Value> {
        let line = |name| unit.item(name).map(|item| &item.property);
        let value = match unit.items.first().map(|item| &item.property) {
            Some(_) if path[0] == "name" => Some(name::read(line("FN"), line("N"))),
            Some(line) if entry::mapping(&line.name).is_some() => entry::read(line).map(|mut entry| {
                let label = self.label_of(line).filter(|_| schema::has_label(&path[0]));
                entry.extend(label.map(|label| ("label".to_owned(), label.into())));
                entry.into()
            }),
            line => line.and_then(scalar::read),
        };
        let plain = value.and_then(|value| schema::valid_part(path, value));
        if jsprops.is_empty() {
            return plain;
        }
        let mut extended = plain.clone();
        for (rest, value) in jsprops {
            jsprop::insert(&mut extended, &rest, value);
        }
        let valid = extended.and_then(|value| schema::valid_part(path, value));
        valid.filter(|value| !value.is_null()).or(plain)
    }

    pub(crate) fn group_of(&self, line: &Property) -> Option<&Group> {
        self.groups.get(&line.group.as_ref()?.to_ascii_lowercase())
    }

    pub(crate) fn label_of(&self, line: &Property) -> Option<String> {
        let label = self.group_of(line).and_then(|group| group.label);
        let label = label.map(|index| self.card.lines()[index].property());
        // Escaping at most doubles a text.
        let label = label.filter(|label| label.value.len() <= 2 * JSCONTACT_LABEL_BYTES_MAX);
        let label = label.map(label_text).filter(|label| !label.is_empty());
        label.or_else(|| line.parameter("LABEL").next().map(str::to_owned))
    }

    pub(crate) fn into_card(self) -> Object {
        let mut card = json!({"@type": "Card", "version": "1.0", "uid": self.card.uid().unwrap_or_default()});
        for (path, unit) in self.units {
            if let Some(value) = unit.value {
                *path.iter().fold(&mut card, |parent, name| &mut parent[name]) = value;
            }
        }
        card.as_object_mut().map(std::mem::take).unwrap_or_default()
    }
}

/// A client may have changed `FN` and kept `DERIVED`. That text is then the full name.
fn show_edited_full_name(units: &mut BTreeMap<Path, Unit>) {
    let path = path_of(&["name"]);
    let Some(unit) = units.get(&path) else { return };
    let Some(full) = unit.item("FN").filter(|item| name::is_derived(&item.property)) else {
        return;
    };
    let (text, mut value) = (full.property.to_text(), unit.value.clone().unwrap_or_default());
    let entries = (units.iter()).filter_map(|(path, unit)| Some((path[0].as_str(), unit.value.as_ref()?)));
    if !name::is_derivable(&text, value.as_object(), entries) {
        value["full"] = text.into();
        let value = schema::valid_part(&path, value);
        units.entry(path).or_default().value = value;
    }
}

/// The text of an `X-ABLabel`. Apple marks the labels that it translates.
pub(crate) fn label_text(line: &Property) -> String {
    let text = line.to_text();
    let inner = text.strip_prefix("_$!<").and_then(|text| text.strip_suffix(">!$_"));
    inner.unwrap_or(&text).to_owned()
}

fn groups_of(card: &VCard) -> BTreeMap<String, Group> {
    let mut groups = BTreeMap::<_, Group>::new();
    for (index, line) in card.lines().iter().map(|line| line.property()).enumerate() {
        let Some(name) = &line.group else { continue };
        let group = groups.entry(name.to_ascii_lowercase()).or_default();
        match line.name.as_str() {
            "X-ABLABEL" | "X-ABADR" => group.companions.push(index),
            _ => group.members += 1,
        }
        group.label = group.label.or((line.name == "X-ABLABEL").then_some(index));
    }
    groups
}

/// The share of [`JSCONTACT_PARTS_MAX`] that a line takes; `None` if it has too many components or parameters.
fn parts_of(line: &Property) -> Option<usize> {
    let count = |text: &str, separators: &[char]| 1 + text.matches(separators).count();
    let head_bytes = line.parameters.iter().map(|(name, value)| name.len() + value.len());
    let head_bytes = head_bytes.sum::<usize>() + line.group.as_ref().map_or(0, String::len);
    let head = 1 + line.parameters.len();
    match line.name.as_str() {
        _ if head > JSCONTACT_COMPONENTS_MAX => None,
        "CATEGORIES" | "NICKNAME" => Some(count(&line.value, &[',']) * (head + head_bytes / JSCONTACT_PART_BYTES)),
        "JSPROP" => Some(count(&line.value, &[',', '[', '{'])),
        "ADR" | "N" | "ORG" => {
            let components = count(&line.value, &[',', ';']);
            let order: usize = line.parameter("JSCOMPS").map(|order| count(order, &[';'])).sum();
            // A line has some components twice, and empty ones.
            (components.max(order) <= 3 * JSCONTACT_COMPONENTS_MAX)
                .then(|| head + components + order * (1 + line.value.len() / JSCONTACT_PART_BYTES))
        }
        _ => Some(head),
    }
}

/// The values of a list.
pub(crate) fn list_values(line: &Property) -> Vec<String> {
    line.split(',').iter().map(|value| value.trim().to_owned()).collect()
}

fn items_of(index: usize, line: &Property) -> Vec<Item> {
    let item = |value: String, position| Item {
        line: index,
        property: Property {
            group: line.group.clone(),
            name: line.name.clone(),
            parameters: line.parameters.clone(),
            value,
        },
        position,
    };
    if !matches!(line.name.as_str(), "CATEGORIES" | "NICKNAME") {
        return vec![item(line.value.clone(), None)];
    }
    let values = list_values(line);
    let is_in_list = values.len() > 1 || line.name == "CATEGORIES";
    let values = values.iter().map(|value| Property::text("", value).value).enumerate();
    Vec::from_iter(values.map(|(position, value)| item(value, is_in_list.then_some(position))))
}

/// The start of an id that leaves room for a number.
pub(crate) fn id_stem(id: &str) -> &str {
    id.get(..240).unwrap_or(id)
}

/// In a list, `PROP-ID` names the first value.
fn explicit_id(item: &Item) -> Option<&str> {
    let id = item.property.parameter("PROP-ID").next();
    id.filter(|id| schema::is_id(id) && item.position.unwrap_or(0) == 0)
}

/// The group is left out, since Apple renumbers groups with each change.
fn derived_id(line: &Property) -> String {
    let parameters = line.parameters.iter().filter(|(name, _)| name != "PROP-ID");
    let parameters = parameters.flat_map(|(name, value)| [name, value]);
    let parts = [&line.name, &line.value].into_iter().chain(parameters);
    let hash = parts.fold(0, |hash, part| crc32c::crc32c_append(hash, part.as_bytes()));
    format!("k{hash:08x}")
}
