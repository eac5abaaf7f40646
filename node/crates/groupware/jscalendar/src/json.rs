//! Reads and builds the JSON values that several properties have.

use jmap_wire::Object;
use serde_json::Value;

/// `None` if the value is neither a string nor null.
pub(crate) fn optional_text(value: &Value) -> Option<Option<&str>> {
    (value.is_null() || value.is_string()).then(|| value.as_str())
}

/// A string that begins with a scheme, and has no blank.
pub(crate) fn uri(value: &Value) -> Option<&str> {
    let text = value.as_str()?;
    let (scheme, rest) = text.split_once(':')?;
    let is_scheme = scheme
        .bytes()
        .all(|it| it.is_ascii_alphanumeric() || b"+-.".contains(&it));
    let has_blank = rest.contains(|letter: char| letter.is_whitespace() || letter.is_control());
    (is_scheme && !scheme.is_empty() && !rest.is_empty() && !has_blank).then_some(text)
}

/// The objects in a map. Null has none.
pub(crate) fn entries(map: &Value) -> Option<Vec<&Value>> {
    if map.is_null() {
        return Some(Vec::new());
    }
    let values = map.as_object()?.values();
    values.map(|entry| entry.is_object().then_some(entry)).collect()
}

/// An empty map is null.
pub(crate) fn or_null(map: Object) -> Value {
    if map.is_empty() { Value::Null } else { map.into() }
}

/// A map whose keys count from 1.
pub(crate) fn numbered(entries: impl IntoIterator<Item = Value>) -> Value {
    let keys = (1_u32..).map(|number| number.to_string());
    or_null(keys.zip(entries).collect())
}

/// An object without its null members.
pub(crate) fn without_nulls(mut value: Value) -> Value {
    if let Some(object) = value.as_object_mut() {
        object.retain(|_, member| !member.is_null());
    }
    value
}

/// A member of an object, or null.
pub(crate) fn member<'a>(object: &'a Object, name: &str) -> &'a Value {
    object.get(name).unwrap_or(&Value::Null)
}
