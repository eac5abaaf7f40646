//! The properties that describe an event apart from its times. Each has its own lines, and is read and written alone.

use calendar::{Component, Property, raw_property, set_parameter};
use jmap_wire::Object;
use serde_json::{Value, json};

use crate::json::{entries, numbered, optional_text};
use crate::refusal::{Refusal, Result};
use crate::{alerts, links, participants};

struct Field {
    name: &'static str,
    /// Null if the event does not have it.
    read: fn(&Component) -> Value,
    /// Null stands for the default. `None` if the value is not valid.
    write: fn(&mut Component, &Value) -> Option<()>,
}

/// A property with a few values: each in JSCalendar, and in iCalendar. The first is the default.
struct Choice(&'static str, &'static [(&'static str, &'static str)]);

const STATUS: Choice = Choice(
    "STATUS",
    &[
        ("confirmed", "CONFIRMED"),
        ("tentative", "TENTATIVE"),
        ("cancelled", "CANCELLED"),
    ],
);
const FREE_BUSY: Choice = Choice("TRANSP", &[("busy", "OPAQUE"), ("free", "TRANSPARENT")]);
const PRIVACY: Choice = Choice(
    "CLASS",
    &[("public", "PUBLIC"), ("private", "PRIVATE"), ("secret", "CONFIDENTIAL")],
);

/// In the order in which they are written.
const FIELDS: [Field; 14] = [
    Field {
        name: "title",
        read: |item| text_of(item, "SUMMARY").into(),
        write: |item, value| write_text(item, "SUMMARY", value, &[]),
    },
    Field {
        name: "description",
        read: |item| text_of(item, "DESCRIPTION").into(),
        write: |item, value| write_text(item, "DESCRIPTION", value, &["X-ALT-DESC", "STYLED-DESCRIPTION"]),
    },
    Field {
        name: "locations",
        read: |item| {
            numbered(
                item.text("LOCATION")
                    .map(|name| json!({"@type": "Location", "name": name})),
            )
        },
        write: write_location,
    },
    Field {
        name: "status",
        read: |item| STATUS.read(item).unwrap_or("confirmed").into(),
        write: |item, value| STATUS.write(item, value),
    },
    Field {
        name: "freeBusyStatus",
        read: |item| FREE_BUSY.read(item).unwrap_or("busy").into(),
        write: |item, value| FREE_BUSY.write(item, value),
    },
    Field {
        name: "privacy",
        // An unknown class counts as private (RFC 5545 3.8.1.3).
        read: |item| PRIVACY.read(item).unwrap_or("private").into(),
        write: |item, value| PRIVACY.write(item, value),
    },
    Field {
        name: "priority",
        read: |item| priority_of(item).into(),
        write: write_priority,
    },
    Field {
        name: "color",
        read: |item| item.text("COLOR").into(),
        write: |item, value| write_text(item, "COLOR", value, &[]),
    },
    Field {
        name: "keywords",
        read: links::keywords,
        write: links::write_keywords,
    },
    Field {
        name: "virtualLocations",
        read: links::conferences,
        write: links::write_conferences,
    },
    Field {
        name: "links",
        read: links::links,
        write: links::write_links,
    },
    Field {
        name: "organizerCalendarAddress",
        read: participants::organizer,
        write: participants::write_organizer,
    },
    Field {
        name: participants::PARTICIPANTS,
        read: participants::view,
        write: participants::write,
    },
    Field {
        name: "alerts",
        read: alerts::view,
        write: alerts::write,
    },
];

pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    FIELDS.into_iter().map(|field| field.name)
}

/// Those of the wanted fields that are not null.
pub(crate) fn view(item: &Component, is_wanted: &dyn Fn(&str) -> bool) -> Object {
    let wanted = FIELDS.into_iter().filter(|field| is_wanted(field.name));
    let values = wanted.map(|field| (field.name.to_owned(), (field.read)(item)));
    values.filter(|(_, value)| !value.is_null()).collect()
}

/// Writes the fields in `values`, and ignores its other properties.
pub(crate) fn write(item: &mut Component, values: &Object) -> Result<()> {
    for field in FIELDS {
        if let Some(value) = values.get(field.name).filter(|value| **value != (field.read)(item)) {
            (field.write)(item, value).ok_or_else(|| Refusal::invalid_value(field.name))?;
        }
    }
    Ok(())
}

impl Choice {
    /// `None` for an unknown value.
    fn read(&self, item: &Component) -> Option<&'static str> {
        let is_absent = item.text(self.0).is_none();
        let found = self.1.iter().find(|(_, stored)| is_absent || item.has(self.0, stored));
        found.map(|(shown, _)| *shown)
    }

    fn write(&self, item: &mut Component, value: &Value) -> Option<()> {
        if value.is_null() {
            item.remove(self.0);
        } else {
            let (_, stored) = self.1.iter().find(|(shown, _)| value.as_str() == Some(*shown))?;
            item.set(raw_property(self.0, stored));
        }
        Some(())
    }
}

fn text_of(item: &Component, name: &str) -> String {
    item.first(name).map(Property::to_text).unwrap_or_default()
}

/// Other programs would go on showing `copies`, which have the former text in another format.
fn write_text(item: &mut Component, name: &str, value: &Value, copies: &[&str]) -> Option<()> {
    let text = optional_text(value)?.unwrap_or_default();
    if text == text_of(item, name) {
        return Some(());
    }
    item.retain(|property| !copies.contains(&property.name.as_str()));
    if text.is_empty() {
        item.remove(name);
    } else {
        let mut property = Property::text(name, text);
        property.parameters = item.first(name).map(|old| old.parameters.clone()).unwrap_or_default();
        set_parameter(&mut property, "ALTREP", None);
        item.set(property);
    }
    Some(())
}

fn write_location(item: &mut Component, value: &Value) -> Option<()> {
    let name = match entries(value)?[..] {
        [] => &Value::Null,
        [only] => &only["name"],
        _ => return None,
    };
    write_text(item, "LOCATION", name, &["GEO", "X-APPLE-STRUCTURED-LOCATION"])
}

fn priority_of(item: &Component) -> u64 {
    let priority = item.text("PRIORITY").and_then(|text| text.parse::<u64>().ok());
    priority.filter(|priority| *priority <= 9).unwrap_or(0)
}

fn write_priority(item: &mut Component, value: &Value) -> Option<()> {
    match if value.is_null() { 0 } else { value.as_u64()? } {
        0 => item.remove("PRIORITY"),
        priority @ 1..=9 => item.set(raw_property("PRIORITY", &priority.to_string())),
        _ => return None,
    }
    Some(())
}
