//! Changes a vCard so that it has the meaning of a Card (RFC 9555 3), one unit at a time.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use vcard::{Property, VCard, Version};

use crate::edits::Edits;
use crate::limits::{JSCONTACT_CHANGE_PARTS_MAX, JSCONTACT_LABEL_BYTES_MAX, JSCONTACT_PART_BYTES};
use crate::merge::merge;
use crate::unit::{Path, path_of, units_of};
use crate::view::{Item, Reading, Unit, id_stem};
use crate::{Object, entry, jsprop, name, scalar, schema};

/// Why a Card is not stored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// The paths of the values.
    #[error("these values are not valid in JSContact, or cannot be stored in a vCard")]
    Invalid(Vec<String>),
    /// It exceeds a limit of a vCard, or of the conversion.
    #[error("the card is too large")]
    TooLarge,
}

/// A new or changed card.
#[derive(Debug)]
pub struct Patched {
    /// What is to be stored.
    pub vcard: VCard,
    /// Its view. It differs from the wanted Card where a value was normalised, or set to its default.
    pub view: Object,
}

/// The new value of each unit that differs; `None` if it is removed.
type Changes = BTreeMap<Path, Option<Value>>;

/// A vCard in version 3.0 for a Card, which has to have a `uid`.
///
/// # Errors
/// See [`Refusal`].
pub fn create(wanted: &Object) -> Result<Patched, Refusal> {
    let uid = wanted
        .get("uid")
        .and_then(Value::as_str)
        .filter(|uid| schema::is_key(uid));
    let mut card = VCard::new(uid.ok_or_else(|| Refusal::Invalid(vec!["uid".to_owned()]))?);
    // This version needs both.
    card.push(name::full_line("", true));
    card.push(empty_name());
    patch(&card, wanted)
}

/// Changes the lines of `card` whose meaning differs in `wanted`, which is a whole Card.
///
/// # Errors
/// See [`Refusal`].
pub fn patch(card: &VCard, wanted: &Object) -> Result<Patched, Refusal> {
    let reading = Reading::new(card);
    let changes = changes(&reading, wanted)?;
    if changes.is_empty() {
        let (vcard, view) = (card.clone(), reading.into_card());
        return Ok(Patched { vcard, view });
    }
    if !reading.is_complete || parts_of(&changes) > JSCONTACT_CHANGE_PARTS_MAX {
        return Err(Refusal::TooLarge);
    }
    let vcard = VCard::parse(&edit(&reading, &changes, wanted).to_string()).map_err(|_| Refusal::TooLarge)?;
    let result = Reading::new(&vcard);
    if !result.is_complete {
        return Err(Refusal::TooLarge);
    }
    let is_shown = |path: &Path| result.units.get(path).is_some_and(|unit| unit.value.is_some());
    let lost = changes
        .iter()
        .filter(|(path, value)| value.is_some() && !is_shown(path));
    ensure_none(lost.map(|(path, _)| path))?;
    let view = result.into_card();
    Ok(Patched { vcard, view })
}

/// The share of [`JSCONTACT_CHANGE_PARTS_MAX`] that changes take. Each value may need a `JSPROP` line, which repeats the path.
fn parts_of(changes: &Changes) -> usize {
    fn count(value: &Value) -> usize {
        1 + match value {
            Value::Array(items) => items.iter().map(count).sum(),
            Value::Object(members) => members.values().map(count).sum(),
            _ => 0,
        }
    }
    let weight = |path: &Path| 1 + path.iter().map(String::len).sum::<usize>() / JSCONTACT_PART_BYTES;
    let parts = changes
        .iter()
        .map(|(path, new)| new.as_ref().map_or(1, count) * weight(path));
    parts.sum()
}

fn ensure_none<'p>(invalid: impl Iterator<Item = &'p Path>) -> Result<(), Refusal> {
    let pointers = Vec::from_iter(invalid.map(|path| jsprop::pointer(path)));
    pointers.is_empty().then_some(()).ok_or(Refusal::Invalid(pointers))
}

fn changes(reading: &Reading<'_>, wanted: &Object) -> Result<Changes, Refusal> {
    let (mut changes, mut invalid) = (Changes::new(), Vec::new());
    let given = |name: &str| wanted.get(name).filter(|value| !value.is_null());
    let uid = reading.card.uid().unwrap_or_default();
    let fixed = [
        ("@type", given("@type").is_none_or(|it| it == "Card")),
        ("uid", given("uid").is_some_and(|it| *it == uid)),
        ("version", given("version").is_none_or(|it| it == "1.0" || it == "2.0")),
    ];
    invalid.extend(fixed.iter().filter(|it| !it.1).map(|it| path_of(&[it.0])));
    let units = units_of(wanted, &mut invalid);
    let shown = reading.units.iter().filter(|(_, unit)| unit.value.is_some());
    changes.extend(
        shown
            .filter(|(path, _)| !units.contains_key(*path))
            .map(|(path, _)| (path.clone(), None)),
    );
    for (path, value) in units {
        let old = reading.units.get(&path).and_then(|unit| unit.value.as_ref());
        match (old != Some(value)).then(|| schema::checked(&path, value)) {
            Some(Ok(new)) if new.as_ref() != old => _ = changes.insert(path, new),
            Some(Err(schema::Invalid)) => invalid.push(path),
            _ => {}
        }
    }
    // Only a group has members (RFC 9553 2.1.6).
    let has_members = given("members")
        .and_then(Value::as_object)
        .is_some_and(|it| !it.is_empty());
    let concerns_members = changes.keys().any(|path| path[0] == "kind" || path[0] == "members");
    if has_members && concerns_members && given("kind").is_none_or(|kind| kind != "group") {
        invalid.push(path_of(&["members"]));
    }
    ensure_none(invalid.iter()).map(|()| changes)
}

fn empty_name() -> Property {
    Property::structured("N", &[""; 5])
}

/// Writes the units that differ.
struct Writer<'r> {
    reading: &'r Reading<'r>,
    edits: Edits<'r>,
    version: Version,
    uses_apple_groups: bool,
    /// The map and the stem of each id whose line is removed.
    freed_ids: BTreeSet<(String, String)>,
}

fn edit(reading: &Reading<'_>, changes: &Changes, wanted: &Object) -> VCard {
    let mut writer = Writer {
        reading,
        edits: Edits::new(reading),
        version: reading.card.version(),
        uses_apple_groups: scalar::uses_apple_groups(reading.card),
        freed_ids: BTreeSet::new(),
    };
    let (absent, name_path) = (Unit::default(), path_of(&["name"]));
    let unit_at = |path: &Path| reading.units.get(path).unwrap_or(&absent);
    // Without components, a derived FN depends on other units.
    let name = unit_at(&name_path);
    let is_derived = name.item("FN").is_some_and(|item| name::is_derived(&item.property));
    let has_components = name.value.as_ref().is_some_and(|it| it["components"].is_array());
    if changes.contains_key(&name_path) || (is_derived && !has_components) {
        let new = changes.get(&name_path).unwrap_or(&name.value);
        writer.write_name(&name_path, name, new.as_ref(), wanted);
    }
    for (path, new) in changes.iter().filter(|(path, _)| **path != name_path) {
        writer.write_unit(path, unit_at(path), new.as_ref());
    }
    writer.keep_numbered_ids(changes);
    writer.edits.apply()
}

fn with_id(mut line: Property, id: &str) -> Property {
    line.parameters.retain(|(name, _)| name != "PROP-ID");
    line.with("PROP-ID", id)
}

/// The map of an entry, and what may be the stem of its numbered id.
fn without_number(path: &[String]) -> Option<(String, String)> {
    Some((path[0].clone(), path.last()?.rsplit_once('-')?.0.to_owned()))
}

impl Writer<'_> {
    fn line_for(&self, path: &[String], value: Option<&Value>) -> Option<Property> {
        let is_entry = path.len() > 1 + usize::from(path[0] == "speakToAs") || path[0] == "name";
        match value? {
            Value::Object(entry) if is_entry => entry::write(path, entry, self.version),
            value => scalar::write(path, value, self.version, self.uses_apple_groups),
        }
    }

    /// Writes `PROP-ID` to the unchanged lines that would otherwise take the id of a removed one.
    fn keep_numbered_ids(&mut self, changes: &Changes) {
        for (path, unit) in &self.reading.units {
            if unit.is_numbered
                && !changes.contains_key(path)
                && without_number(path).is_some_and(|stem| self.freed_ids.contains(&stem))
                && let (Some(item), Some(id)) = (unit.items.first(), path.last())
            {
                self.edits.put(Some(item), with_id(item.property.clone(), id));
            }
        }
    }

    fn write_name(&mut self, path: &[String], unit: &Unit, new: Option<&Value>, wanted: &Object) {
        let (old_full, mut full) = (
            unit.item("FN"),
            name::write_full(new.and_then(Value::as_object), wanted),
        );
        if let Some(Item { property: old, .. }) = old_full {
            full = merge(old, &name::full_line(&old.to_text(), name::is_derived(old)), &full);
        }
        let (old_parts, mut parts) = (unit.item("N"), self.line_for(path, new));
        if let Some(Item { property: old, .. }) = old_parts {
            let base = self.line_for(path, unit.value.as_ref()).unwrap_or_else(empty_name);
            parts = Some(merge(old, &base, &parts.unwrap_or_else(empty_name)));
        }
        let present = schema::valid_part(path, name::read(Some(&full), parts.as_ref()));
        self.edits.put(old_full, full);
        parts.into_iter().for_each(|parts| self.edits.put(old_parts, parts));
        let jsprops = new.map(|new| jsprops_for(path, new, present));
        self.edits.set_jsprops(unit, jsprops.unwrap_or_default());
    }

    fn write_unit(&mut self, path: &[String], unit: &Unit, new: Option<&Value>) {
        let jsprops = match (new, self.line_for(path, new)) {
            (Some(new), Some(line)) => self.write_line(path, unit, new, line),
            (Some(_), None) if path[0] == "keywords" => {
                self.edits.add_keyword(&path[1]);
                Vec::new()
            }
            _ => {
                unit.items.iter().for_each(|item| self.edits.remove(item));
                let stem = path.last().map(|id| (path[0].clone(), id_stem(id).to_owned()));
                self.freed_ids.extend(stem.into_iter().chain(without_number(path)));
                new.map(|new| jsprops_for(path, new, None)).unwrap_or_default()
            }
        };
        self.edits.set_jsprops(unit, jsprops);
    }

    /// Returns the `JSPROP` lines that the unit also needs.
    fn write_line(&mut self, path: &[String], unit: &Unit, new: &Value, mut line: Property) -> Vec<Property> {
        let old = unit.items.first();
        if let Some((old, base)) = old.zip(self.line_for(path, unit.value.as_ref())) {
            line = merge(&old.property, &base, &line);
        }
        if !new.is_object() {
            self.edits.put(old, line);
            // They would contradict the new value.
            unit.items.iter().skip(1).for_each(|item| self.edits.remove(item));
            return Vec::new();
        }
        let has_label = schema::has_label(&path[0]);
        let old_label = self.reading.label_of(&line);
        let fits = |label: &&str| label.len() <= JSCONTACT_LABEL_BYTES_MAX || old_label.as_deref() == Some(*label);
        let label = new["label"].as_str().filter(|label| has_label && fits(label));
        let present = entry::read(&line).and_then(|mut entry| {
            entry.extend(label.map(|label| ("label".to_owned(), label.into())));
            schema::valid_part(path, entry.into())
        });
        let jsprops = jsprops_for(path, new, present);
        // An id that is derived from the line lasts only while the line does.
        let keeps_id = jsprops.is_empty() && !unit.is_numbered && old.is_some_and(|old| old.property == line);
        let has_new_label = has_label && old_label.as_deref() != label;
        let loses_parameter = has_new_label && line.parameter("LABEL").next().is_some();
        let id = path.last().map_or("", String::as_str);
        if path[0] != "relatedTo" && (!keeps_id || loses_parameter) && line.parameter("PROP-ID").ne([id]) {
            line = with_id(line, id);
        }
        if has_new_label {
            self.edits.put_with_label(old, line, label)
        } else {
            self.edits.put(old, line)
        }
        jsprops
    }
}

/// The lines for what `new` has and `present` lacks. Unordered components are stored in the order of their line.
fn jsprops_for(path: &[String], new: &Value, present: Option<Value>) -> Vec<Property> {
    let mut new = new.clone();
    if let Some(present) = present.as_ref().filter(|present| present["isOrdered"] != true)
        && let (Some(Value::Array(components)), Some(order)) =
            (new.get_mut("components"), present["components"].as_array())
    {
        components.sort_by_cached_key(|component| order.iter().position(|it| it["kind"] == component["kind"]));
    }
    jsprop::for_missing(path, &new, present.as_ref())
}
