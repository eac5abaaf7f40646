//! `JSPROP` (RFC 9555 3.2.1): a JSON value with its path, for what no other line can express.

use serde_json::Value;
use vcard::Property;

use crate::entry::is_subset;
use crate::limits::JSCONTACT_PATH_PARTS_MAX;
use crate::unit::Path;

/// `serde_json` parses the string of a member named `$serde_json::…` as JSON, beyond its limit on depth. These are all spellings
/// of the start of that name.
const RESERVED_SPELLINGS: [&str; 6] = ["$serde", "\\u0024", "\\u0073", "\\u0065", "\\u0072", "\\u0064"];

/// The path and the value of a line.
pub(crate) fn read(line: &Property) -> Option<(Path, Value)> {
    let (pointer, json) = (line.parameter("JSPTR").next()?, line.to_text());
    let parts = pointer.strip_prefix('/').unwrap_or(pointer).split('/');
    let is_reserved = |text: &str| RESERVED_SPELLINGS.iter().any(|spelling| text.contains(spelling));
    if parts.clone().count() > JSCONTACT_PATH_PARTS_MAX || is_reserved(pointer) || is_reserved(&json) {
        return None;
    }
    let path = parts.map(|part| part.replace("~1", "/").replace("~0", "~"));
    Some((path.collect(), serde_json::from_str(&json).ok()?))
}

/// The text of a path.
pub(crate) fn pointer(path: &[String]) -> String {
    Vec::from_iter(path.iter().map(|part| part.replace('~', "~0").replace('/', "~1"))).join("/")
}

/// Adds `value` at `path` within a unit, if that place has a parent and is free.
pub(crate) fn insert(unit: &mut Option<Value>, path: &[String], value: Value) {
    let Some((last, parents)) = path.split_last() else {
        unit.get_or_insert(value);
        return;
    };
    let parent = unit.as_mut().and_then(|unit| {
        parents.iter().try_fold(unit, |value, name| match value {
            Value::Array(items) => items.get_mut(name.parse::<usize>().ok()?),
            value => value.get_mut(name),
        })
    });
    let Some(Value::Object(members)) = parent else { return };
    // These arrays only add members to the items of the line. They are stale once another client has changed the items.
    if !parents.is_empty() || !matches!(last.as_str(), "components" | "units") {
        members.entry(last).or_insert(value);
    } else if let (Some(Value::Array(items)), Value::Array(extended)) = (members.get_mut(last), value)
        && items.len() == extended.len()
        && items.iter().zip(&extended).all(|(item, whole)| is_subset(item, whole))
    {
        *items = extended;
    }
}

/// The lines for what `wanted` has at `path`, and `present` lacks.
pub(crate) fn for_missing(path: &[String], wanted: &Value, present: Option<&Value>) -> Vec<Property> {
    let child = |name: String, wanted, present| for_missing(&[path, &[name]].concat(), wanted, present);
    match (wanted, present) {
        (_, None) => {
            // JSON leaves this control character as it is, and a line cannot have it.
            let json = wanted.to_string().replace('\x7f', "\\u007f");
            vec![Property::text("JSPROP", &json).with("JSPTR", &pointer(path))]
        }
        (Value::Object(wanted), Some(Value::Object(present))) => {
            let lines = wanted
                .iter()
                .map(|(name, value)| child(name.clone(), value, present.get(name)));
            lines.flatten().collect()
        }
        (Value::Array(wanted), Some(Value::Array(present))) if wanted.len() == present.len() => {
            // A pointer must not lead into an array, so the line has the whole array.
            let mut extended = wanted.clone();
            for (item, present) in extended.iter_mut().zip(present) {
                if let (Value::Object(item), Value::Object(present)) = (item, present) {
                    item.extend(present.clone());
                }
            }
            if extended == *present {
                Vec::new()
            } else {
                for_missing(path, &extended.into(), None)
            }
        }
        _ => Vec::new(),
    }
}
