//! Divides a Card into units: each entry of a map or a set, and each other property.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::{Object, schema};

/// The names that lead from a Card to a value.
pub(crate) type Path = Vec<String>;

/// The properties that are not units, since no patch can change them.
pub(crate) const FIXED: [&str; 3] = ["@type", "uid", "version"];

pub(crate) fn path_of(names: &[&str]) -> Path {
    names.iter().map(|name| (*name).to_owned()).collect()
}

/// The number of parts of `path` that name its unit. A path to a whole map is shorter than that.
pub(crate) fn unit_length(path: &[String]) -> usize {
    match path {
        [top, map, ..] if top == "speakToAs" && map == "pronouns" => 3,
        [top, ..] if top == "speakToAs" || schema::is_map(top) => 2,
        _ => 1,
    }
}

/// The units of a Card. `null` counts as absent. Adds to `invalid` each path that should have a map and has another value.
pub(crate) fn units_of<'c>(card: &'c Object, invalid: &mut Vec<Path>) -> BTreeMap<Path, &'c Value> {
    let properties = card.iter().filter(|(name, _)| !FIXED.contains(&name.as_str()));
    let mut pending = Vec::from_iter(properties.map(|(name, value)| (vec![name.clone()], value)));
    let mut units = BTreeMap::new();
    while let Some((path, value)) = pending.pop() {
        match value {
            Value::Null => {}
            _ if path.len() == unit_length(&path) => _ = units.insert(path, value),
            Value::Object(members) => {
                let child = |name: &String| [&path[..], std::slice::from_ref(name)].concat();
                pending.extend(members.iter().map(|(name, value)| (child(name), value)));
            }
            _ => invalid.push(path),
        }
    }
    units
}
