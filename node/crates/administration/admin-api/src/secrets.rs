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
pub fn filtered<'s>(value: Value, schemas: Vec<&'s Value>, definitions: &'s Map<String, Value>) -> Option<Value> {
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
