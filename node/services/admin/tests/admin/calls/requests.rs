//! Builds requests from the JSON schema of a call.

use admin_api::CallInfo;
use schemars::SchemaGenerator;
use serde_json::{Map, Value, json};

/// The value of every field that holds a password.
pub(super) const SECRET: &str = "kdvr-secret-pqze-tbhn";

/// The account that a request names.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) address: String,
    pub(super) id: u64,
}

impl Target {
    pub(super) fn domain(&self) -> &str {
        self.address.rsplit_once('@').unwrap().1
    }
}

pub(super) struct Requests {
    root: Value,
    definitions: Map<String, Value>,
}

impl Requests {
    pub(super) fn of(info: &CallInfo) -> Self {
        let mut generator = SchemaGenerator::default();
        Self {
            root: (info.request_schema)(&mut generator).to_value(),
            definitions: generator.definitions().clone(),
        }
    }

    /// A request with only the required fields, and with those that name its account.
    pub(super) fn minimal(&self, target: &Target) -> Value {
        self.value(&self.root, "", target)
    }

    /// For each field that can name an account or a domain, the minimal request for `own`, but with `other` in that field.
    pub(super) fn probes(&self, own: &Target, other: &Target) -> Vec<Value> {
        self.probes_in(&self.root, "", own, other)
    }

    /// The alternatives of a schema, with references resolved, and without null.
    fn branches<'a>(&'a self, schema: &'a Value) -> Vec<&'a Value> {
        if let Some(reference) = schema["$ref"].as_str() {
            return self.branches(&self.definitions[reference.rsplit('/').next().unwrap()]);
        }
        match schema["oneOf"].as_array().or(schema["anyOf"].as_array()) {
            Some(all) if schema["properties"].is_null() => all.iter().flat_map(|one| self.branches(one)).collect(),
            _ => Vec::from_iter((schema["type"] != "null").then_some(schema)),
        }
    }

    fn value(&self, schema: &Value, name: &str, target: &Target) -> Value {
        let schema = self.branches(schema)[0];
        if let Some(fixed) = schema.get("const").or(schema["enum"].get(0)) {
            return fixed.clone();
        }
        match type_of(schema) {
            "object" => {
                let required = schema["required"].as_array().map_or(&[][..], Vec::as_slice);
                let is_wanted = |name: &str| required.contains(&json!(name)) || ["address", "account"].contains(&name);
                let wanted = properties(schema).filter(|(name, _)| is_wanted(name));
                Value::Object(
                    wanted
                        .map(|(name, field)| (name.clone(), self.value(field, name, target)))
                        .collect(),
                )
            }
            "array" => match schema["prefixItems"].as_array() {
                Some(items) => items.iter().map(|item| self.value(item, name, target)).collect(),
                None if name == "settings" => json!([]),
                None => {
                    let count = schema["minItems"].as_u64().unwrap_or(1).max(1);
                    (0..count).map(|_| self.value(&schema["items"], name, target)).collect()
                }
            },
            "string" => text(schema, name, target).into(),
            "integer" if name.starts_with("account") => target.id.into(),
            "integer" if name == "limit" => 100.into(),
            "integer" | "number" => 1.into(),
            // A check of the DNS would ask servers outside the test.
            "boolean" => (name != "is_checked").into(),
            _ => Value::Null,
        }
    }

    fn probes_in(&self, schema: &Value, name: &str, own: &Target, other: &Target) -> Vec<Value> {
        let mut probes = Vec::new();
        for schema in self.branches(schema) {
            match type_of(schema) {
                "object" => {
                    for (field_name, field) in properties(schema) {
                        for probe in self.probes_in(field, field_name, own, other) {
                            let mut request = self.value(schema, name, own);
                            request[field_name] = probe;
                            probes.push(request);
                        }
                    }
                }
                "array" if schema["items"].is_object() => {
                    let items = self.probes_in(&schema["items"], name, own, other);
                    probes.extend(items.into_iter().map(|item| json!([item])));
                }
                _ => {
                    let probe = self.value(schema, name, other);
                    probes.extend((probe != self.value(schema, name, own)).then_some(probe));
                }
            }
        }
        probes
    }
}

fn type_of(schema: &Value) -> &str {
    let first = schema["type"].as_array().and_then(|types| types.first());
    first.unwrap_or(&schema["type"]).as_str().unwrap_or_default()
}

fn properties(schema: &Value) -> impl Iterator<Item = (&String, &Value)> {
    schema["properties"].as_object().into_iter().flatten()
}

/// Every text that has no format of its own is the address, so a field that nobody has declared is tried too.
fn text(schema: &Value, name: &str, target: &Target) -> String {
    let text = match name {
        _ if name.contains("password") || name.contains("secret") => SECRET,
        _ if schema["format"].as_str().is_some_and(|format| format.starts_with("ip")) => "192.0.2.1",
        "domain" | "domains" | "alias_of" => target.domain(),
        // These find everything that the caller sees.
        "text" => "@",
        "pattern" => "*",
        "id" => "00000000-0000-0000-0000-000000000009",
        "rights" => "lr",
        "script_base64" => "a2VlcDs=",
        "first_day" | "last_day" => "",
        _ => &target.address,
    };
    text.to_owned()
}
