//! Tests of the module `admin_api::secrets`.

use admin_api::secrets::filtered;
use admin_api::{CALLS, Call, CreateArchive, ImportAccounts, PutScript, without_secrets};
use schemars::SchemaGenerator;
use serde_json::json;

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
