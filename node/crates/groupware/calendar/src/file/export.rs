//! Joins calendar objects into one file.
//!
//! Invariants
//! - The file defines each zone once, and each time in it means the instant that it meant in its object.
//! - Items keep their lines. Only a `TZID` changes, if two objects give that name to different zones.
//! - Apple's mark of a private object is added to its items, from where [`crate::split`] moves it back.

use std::collections::{HashMap, HashSet};

use jiff::tz::TimeZone;
use vcard::Property;

use crate::property::zone_name;
use crate::view::{ACCESS_PROPERTY, restriction};
use crate::zone::{Origin, rules_text, used_zones, write_zone};
use crate::{Calendar, Component, Expander, set_parameter};

enum Rules {
    /// With the earliest wall time that is in it. The objects' own definitions may each cover only some years.
    Known(TimeZone, i64),
    Defined(Component),
}

/// A file in the making.
pub struct Export {
    calendar: Calendar,
    /// Each with its name in the file.
    zones: Vec<(String, Rules)>,
    /// Indexes of `zones`, by the name in an object and the text of its rules, which is empty for a known zone.
    indexes: HashMap<(String, String), usize>,
    /// The names in `zones`, in lower case.
    names: HashSet<String>,
    items: String,
}

impl Export {
    /// An empty file, for a calendar of this name.
    #[must_use]
    pub fn new(name: Option<&str>) -> Self {
        let mut calendar = Calendar::new();
        if let Some(name) = name {
            calendar.push(Property::text("NAME", name));
            calendar.push(Property::text("X-WR-CALNAME", name));
        }
        Self {
            calendar,
            zones: Vec::new(),
            indexes: HashMap::new(),
            names: HashSet::new(),
            items: String::new(),
        }
    }

    /// Adds the items of an object. It spends no steps.
    pub fn add(&mut self, mut object: Calendar, expander: &mut Expander) {
        let mut renamed = HashMap::new();
        for (name, earliest) in used_zones(object.items()) {
            if let Some(origin) = expander.zones.origin(&object, &name) {
                let new_name = self.add_zone(&name, origin, earliest);
                if new_name != name {
                    renamed.insert(name, new_name);
                }
            }
        }
        let access = restriction(object.all(ACCESS_PROPERTY));
        for item in object.items_mut() {
            if let Some(access) = access {
                item.set(Property::text(ACCESS_PROPERTY, access));
            }
            if !renamed.is_empty() {
                item.edit(|property| {
                    if let Some(name) = zone_name(property).and_then(|name| renamed.get(&name)) {
                        set_parameter(property, "TZID", Some(name.as_str()));
                    }
                });
            }
            item.set_line_end("\r\n");
            self.items.push_str(&item.to_string());
        }
    }

    /// Returns the zone's name in the file.
    fn add_zone(&mut self, name: &str, origin: Origin, earliest: i64) -> String {
        let text = match &origin {
            Origin::Database(_) => String::new(),
            Origin::Calendar(zone) => rules_text(zone).replace('\r', ""),
        };
        let key = (name.to_ascii_lowercase(), text);
        if let Some(index) = self.indexes.get(&key) {
            let (name, rules) = &mut self.zones[*index];
            if let Rules::Known(_, first) = rules {
                *first = earliest.min(*first);
            }
            return name.clone();
        }
        let mut new_name = name.to_owned();
        let mut number = self.zones.len();
        while !self.names.insert(new_name.to_ascii_lowercase()) {
            number += 1;
            new_name = format!("{name} ({number})");
        }
        let rules = match origin {
            Origin::Database(zone) => Rules::Known(zone, earliest),
            Origin::Calendar(zone) => Rules::Defined(zone.clone()),
        };
        self.indexes.insert(key, self.zones.len());
        self.zones.push((new_name.clone(), rules));
        new_name
    }

    /// The text of the file.
    #[must_use]
    pub fn finish(self) -> String {
        let mut text = self.calendar.to_string();
        let tail = text.split_off(text.len() - "END:VCALENDAR\r\n".len());
        for (name, rules) in self.zones {
            let zone = match rules {
                Rules::Known(zone, earliest) => write_zone(&name, &zone, earliest),
                Rules::Defined(mut zone) => {
                    zone.set_line_end("\r\n");
                    zone.set(Property::text("TZID", &name));
                    zone
                }
            };
            text.push_str(&zone.to_string());
        }
        text.extend([self.items, tail]);
        text
    }
}
