//! Finds the arrays that stand in a request where its schema wants an object.
//!
//! serde takes an array for the fields of a struct in their order. So `[]` would pass for a filter that selects everything.

use schemars::SchemaGenerator;
use serde_json::{Map, Value};

use crate::CallInfo;
use crate::secrets::with_alternatives;

/// Whether a request of `call` has such an array, at any depth. Fields that the schema does not describe are ignored.
#[must_use]
pub fn has_array_for_object(call: &CallInfo, request: &Value) -> bool {
    let mut generator = SchemaGenerator::default();
    let schema = (call.request_schema)(&mut generator);
    has_wrong_array(request, vec![schema.as_value()], generator.definitions())
}

/// `schemas` are all that may describe `value`.
fn has_wrong_array<'s>(value: &Value, schemas: Vec<&'s Value>, definitions: &'s Map<String, Value>) -> bool {
    let schemas = with_alternatives(schemas, definitions);
    match value {
        Value::Array(_) if allows(&schemas, "object") && !allows(&schemas, "array") => true,
        Value::Array(items) => items.iter().enumerate().any(|(index, item)| {
            let of_item =
                (schemas.iter().copied()).filter_map(|schema| schema["prefixItems"].get(index).or(schema.get("items")));
            has_wrong_array(item, of_item.collect(), definitions)
        }),
        Value::Object(fields) => fields.iter().any(|(name, field)| {
            let of_field = (schemas.iter().copied()).filter_map(|schema| schema["properties"].get(name.as_str()));
            has_wrong_array(field, of_field.collect(), definitions)
        }),
        _ => false,
    }
}

fn allows(schemas: &[&Value], json_type: &str) -> bool {
    schemas.iter().any(|schema| match &schema["type"] {
        Value::Array(types) => types.iter().any(|one| one.as_str() == Some(json_type)),
        one => one.as_str() == Some(json_type),
    })
}
