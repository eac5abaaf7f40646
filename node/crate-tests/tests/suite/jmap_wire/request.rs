//! Tests of the module `jmap_wire::request`.

use jmap_wire::Request;
use jmap_wire::request::ALWAYS_NAMED;

#[test]
fn the_fixed_capabilities_of_a_library_are_ignored_only_together() {
    let parse = |using: &[&str]| {
        let request = serde_json::json!({"using": using, "methodCalls": []}).to_string();
        Request::parse(request.as_bytes(), &[])
            .err()
            .and_then(|problem| problem.kind)
    };
    assert_eq!(parse(&ALWAYS_NAMED), None);
    assert_eq!(parse(&ALWAYS_NAMED[1..]), Some("unknownCapability"));
    assert_eq!(
        parse(&[&ALWAYS_NAMED[..], &["urn:example"]].concat()),
        Some("unknownCapability")
    );
}
