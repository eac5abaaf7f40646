//! Tests of the module `admin_api::openapi`.

use std::collections::BTreeSet;

use admin_api::openapi::{document, field_names, reference_page};
use serde_json::Value;

const RELEASED_FIELDS: &str = "node/crates/administration/admin-api/released-fields.txt";

fn committed(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap_or_default()
}

#[test]
fn committed_description_is_current() {
    let known = committed(RELEASED_FIELDS);
    let known = BTreeSet::from_iter(known.lines().map(str::to_owned));
    let are_current = [
        committed("docs/reference/openapi.json") == document(),
        committed("docs/reference/api.md") == reference_page(),
        known.is_superset(&field_names()),
    ];
    assert_eq!(are_current, [true; 3], "run make api-docs");
}

#[test]
fn no_released_path_or_field_has_gone() {
    let (released, present) = (committed(RELEASED_FIELDS), field_names());
    let gone = Vec::from_iter(released.lines().filter(|name| !present.contains(*name)));
    assert!(!released.is_empty() && gone.is_empty(), "{gone:?}");
}

/// The generator numbers types of the same name in the order in which it meets them, so a new call could rename one.
#[test]
fn no_two_types_have_the_same_name() {
    let document: Value = serde_json::from_str(&document()).unwrap();
    let schemas = document["components"]["schemas"].as_object().unwrap();
    let is_numbered = |name: &&String| name.strip_suffix('2').is_some_and(|stem| schemas.contains_key(stem));
    let numbered = Vec::from_iter(schemas.keys().filter(is_numbered));
    assert!(numbered.is_empty(), "give these a #[schemars(rename)]: {numbered:?}");
}
