//! Turns a JSON schema into a list with one line for each field. The fields of a nested object are indented below it.

use schemars::generate::SchemaSettings;
use schemars::{Schema, SchemaGenerator};
use serde_json::Value;

/// Lists the fields of the type whose schema `schema_of` builds.
pub(super) fn list_fields(schema_of: fn(&mut SchemaGenerator) -> Schema) -> String {
    let mut settings = SchemaSettings::draft2020_12().for_serialize();
    settings.inline_subschemas = true;
    let schema = schema_of(&mut settings.into_generator());
    field_lines(schema.as_value()).join("\n")
}

fn field_lines(schema: &Value) -> Vec<String> {
    let mut lines = Vec::new();
    for object in parts(schema) {
        let Some(fields) = object["properties"].as_object() else {
            continue;
        };
        // Only this list keeps the order of declaration. The fields that may be left out follow it.
        let required = Vec::from_iter(elements(&object["required"]).iter().filter_map(Value::as_str));
        let optional = fields
            .keys()
            .map(String::as_str)
            .filter(|name| !required.contains(name));
        for name in required.iter().copied().chain(optional) {
            let field = &object["properties"][name];
            let meaning = meaning(field, object, required.contains(&name));
            let shape = if is_array(field) { " (array)" } else { "" };
            lines.push(format!("  `{name}`{shape}: {meaning}{}", possible_values(field)));
            lines.extend(field_lines(field).iter().map(|line| format!("  {line}")));
        }
    }
    lines
}

/// The doc comment of a field, in the terms of JSON. The tag of an enum's variant has the comment of that variant, `object`.
fn meaning(field: &Value, object: &Value, is_always_written: bool) -> String {
    let comment = field["description"].as_str().or(object["description"].as_str());
    let no_value = if is_always_written { "null" } else { "absent" };
    comment
        .unwrap_or_default()
        .replace('\n', " ")
        .replace("absent", no_value)
        .replace("`None`", no_value)
}

/// A sentence on the variants of an enum, after a space. It is empty for other types.
fn possible_values(field: &Value) -> String {
    let mut values = Vec::new();
    let mut has_objects = false;
    for part in parts(field) {
        let constants = elements(&part["enum"]).iter().chain(part.get("const"));
        values.extend(constants.filter_map(Value::as_str).map(|value| format!("`{value}`")));
        has_objects |= elements(&part["oneOf"])
            .iter()
            .any(|variant| variant["properties"].is_object());
    }
    if has_objects {
        values.push("an object of one of the following kinds".to_owned());
    }
    match values.as_slice() {
        [] => String::new(),
        [only] => format!(" The value is {only}."),
        [others @ .., last] => format!(" The value is {} or {last}.", others.join(", ")),
    }
}

fn is_array(field: &Value) -> bool {
    parts(field).iter().any(|part| part.get("items").is_some())
}

/// A schema, and the schemas of its elements and its alternatives at any depth.
fn parts(schema: &Value) -> Vec<&Value> {
    let mut found = vec![schema];
    found.extend(schema.get("items").map(parts).unwrap_or_default());
    for keyword in ["allOf", "anyOf", "oneOf"] {
        found.extend(elements(&schema[keyword]).iter().flat_map(parts));
    }
    found
}

fn elements(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use schemars::json_schema;

    use super::*;

    #[test]
    fn fields_are_listed_in_order_with_their_values_and_nested_fields() {
        let list = list_fields(|_| {
            json_schema!({
                "required": ["state", "owners"],
                "properties": {
                    "error": {"description": "The error; `None` if\nthere is none."},
                    "owners": {"description": "The owners.", "items": {"oneOf": [
                        {"const": "everyone"},
                        {"description": "A team.", "properties": {"team": {"type": "string"}}}
                    ]}},
                    "state": {"description": "The state; absent if unknown.", "enum": ["up", "down", null]}
                }
            })
        });
        let expected = [
            "  `state`: The state; null if unknown. The value is `up` or `down`.",
            "  `owners` (array): The owners. The value is `everyone` or an object of one of the following kinds.",
            "    `team`: A team.",
            "  `error`: The error; absent if there is none.",
        ];
        assert_eq!(list, expected.join("\n"));
    }
}
