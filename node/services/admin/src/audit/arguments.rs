//! Shortens a request without secrets for the audit log and the journal.

use serde_json::{Map, Value};

use crate::limits::{AUDIT_ADDRESSES_MAX, AUDIT_ARGUMENTS_BYTES_MAX, AUDIT_TEXT_CHARS_MAX};

/// Shortens long texts and counts the bookkeeping of imports, but keeps all other items of lists.
pub fn detailed(value: Value) -> Value {
    match value {
        Value::Array(items) => items
            .into_iter()
            .map(|mut item| {
                remove_empty_fields(&mut item);
                detailed(item)
            })
            .collect(),
        Value::Object(fields) => fields
            .into_iter()
            .map(|(name, value)| match value {
                Value::Array(rows)
                    if matches!(&*name, "import_keys" | "old_urls" | "card_changes" | "event_changes") =>
                {
                    (name, Value::from(rows.len()))
                }
                value => (name, detailed(value)),
            })
            .collect(),
        Value::String(text) => match text.char_indices().nth(AUDIT_TEXT_CHARS_MAX) {
            Some((end, _)) => format!("{}...", &text[..end]).into(),
            None => text.into(),
        },
        scalar => scalar,
    }
}

/// Most fields of the rows of an import are null.
fn remove_empty_fields(value: &mut Value) {
    if let Value::Object(fields) = value {
        fields.retain(|_, field| {
            remove_empty_fields(field);
            !field.is_null() && !field.as_object().is_some_and(Map::is_empty)
        });
    }
}

/// Replaces the long lists of a [`detailed`] request by their length.
pub fn summary(value: &Value) -> Value {
    match value {
        Value::Array(rows) if rows.len() > 1 && rows[0].get("address").is_some() => {
            let [first, last] = [0, rows.len() - 1].map(|index| rows[index]["address"].as_str().unwrap_or_default());
            format!("{}, from {first} to {last}", rows.len()).into()
        }
        Value::Array(items) if items.len() > AUDIT_ADDRESSES_MAX => items.len().into(),
        Value::Array(items) => items.iter().map(summary).collect(),
        Value::Object(fields) => fields
            .iter()
            .map(|(name, field)| (name.clone(), summary(field)))
            .collect(),
        scalar => scalar.clone(),
    }
}

/// A [`summary`] as JSON. If that is still too long, its largest fields are replaced by their size.
pub fn to_text(request: &Value) -> String {
    let text = request.to_string();
    if text.len() <= AUDIT_ARGUMENTS_BYTES_MAX {
        return text;
    }
    let size = |bytes: usize| Value::from(format!("{bytes} bytes"));
    let Value::Object(fields) = request else {
        return size(text.len()).to_string();
    };
    let field = |(name, value): (&String, &Value)| match value.to_string().len() {
        bytes if bytes > AUDIT_ARGUMENTS_BYTES_MAX / fields.len() => (name.clone(), size(bytes)),
        _ => (name.clone(), value.clone()),
    };
    Value::from_iter(fields.iter().map(field)).to_string()
}

/// Formats the name and fields of a call. Values are JSON-encoded, so that they cannot forge another line.
pub(super) fn journal_line(path: &str, request: &Value) -> String {
    let mut parts = vec![path.trim_start_matches("/v1/").replace('/', " ")];
    let fields = request.as_object().into_iter().flatten();
    parts.extend(fields.map(|(name, value)| format!("{name}={value}")));
    parts.join(" ")
}
