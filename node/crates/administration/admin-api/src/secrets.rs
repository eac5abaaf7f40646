//! Removes the secrets from a request, by the mark `x-secret` in its schema.
//!
//! Invariant: a value that the schema does not describe is removed too.

use schemars::SchemaGenerator;
use serde_json::{Map, Value};

use crate::CallInfo;

/// The JSON of a request of `call`, without its passwords, keys, scripts, cards and messages.
#[must_use]
pub fn without_secrets(call: &CallInfo, request: Value) -> Value {
    let mut generator = SchemaGenerator::default();
    let schema = (call.request_schema)(&mut generator);
    filtered(request, vec![schema.as_value()], generator.definitions()).unwrap_or_default()
}

/// `schemas` are all that may describe `value`. Returns `None` for a secret.
fn filtered<'s>(value: Value, schemas: Vec<&'s Value>, definitions: &'s Map<String, Value>) -> Option<Value> {
    let schemas = with_alternatives(schemas, definitions);
    if schemas.is_empty() || schemas.iter().any(|schema| schema.get("x-secret").is_some()) {
        return None;
    }
    let part = |value: Value, keyword: &str, name: &str, fallback: &str| {
        let pointer = format!("/{keyword}/{name}");
        let of_part = (schemas.iter().copied()).filter_map(|schema| schema.pointer(&pointer).or(schema.get(fallback)));
        filtered(
            value,
            of_part.filter(|schema| schema.is_object()).collect(),
            definitions,
        )
    };
    Some(match value {
        Value::Object(fields) => Value::from_iter(fields.into_iter().filter_map(|(name, field)| {
            part(field, "properties", &name, "additionalProperties").map(|field| (name, field))
        })),
        Value::Array(items) => Value::from_iter(
            (items.into_iter().enumerate())
                .map(|(index, item)| part(item, "prefixItems", &index.to_string(), "items").unwrap_or_default()),
        ),
        scalar => scalar,
    })
}

/// Adds the schemas that `schemas` refer to or combine.
pub(crate) fn with_alternatives<'s>(
    mut schemas: Vec<&'s Value>,
    definitions: &'s Map<String, Value>,
) -> Vec<&'s Value> {
    let mut index = 0;
    while let Some(schema) = schemas.get(index).copied() {
        let name = schema["$ref"]
            .as_str()
            .and_then(|reference| reference.rsplit('/').next());
        schemas.extend(name.and_then(|name| definitions.get(name)));
        for keyword in ["allOf", "anyOf", "oneOf"] {
            schemas.extend(schema[keyword].as_array().into_iter().flatten());
        }
        index += 1;
    }
    schemas
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{CALLS, Call, CreateArchive, ImportAccounts, PutScript};

    #[test]
    fn marked_and_undeclared_fields_are_removed_at_any_depth() {
        let row = json!({"address": "a@b.org", "password": "x", "password_hash": "x", "undeclared": "x"});
        let archive = json!({"place": "/a", "secret": "x", "key": 1, "secret_key": "x"});
        for (call, request, expected) in [
            (
                ImportAccounts::INFO,
                json!({"rows": [row]}),
                json!({"rows": [{"address": "a@b.org"}]}),
            ),
            (CreateArchive::INFO, archive, json!({"place": "/a", "key": 1})),
            (
                PutScript::INFO,
                json!({"name": "a", "script_base64": "x"}),
                json!({"name": "a"}),
            ),
        ] {
            assert_eq!(without_secrets(&call, request), expected, "{}", call.path);
        }
    }

    #[test]
    fn every_text_field_with_the_name_of_a_secret_is_marked() {
        let mut generator = SchemaGenerator::default();
        for call in CALLS {
            (call.request_schema)(&mut generator);
        }
        let (definitions, mut unmarked) = (generator.definitions(), Vec::new());
        for (owner, schema) in definitions {
            for (name, field) in schema["properties"].as_object().into_iter().flatten() {
                let is_suspicious = ["password", "secret", "token"].iter().any(|word| name.contains(word));
                let is_text = field["type"].to_string().contains("string");
                if is_suspicious && is_text && filtered(json!("x"), vec![field], definitions).is_some() {
                    unmarked.push(format!("{owner}.{name}"));
                }
            }
        }
        assert!(unmarked.is_empty(), "{unmarked:?}");
    }
}
