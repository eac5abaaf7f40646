//! How the arguments of an audit record are shown.

use serde_json::json;
use web::console::audit::describe;

#[test]
fn arguments_read_as_text() {
    let arguments = json!({"a_b": ["x", "y"], "c": null, "d": {"e": true}, "f": {"g": null}, "h": []});
    assert_eq!(describe(&arguments), "a b: x, y; d (e: yes); h: empty");
}
