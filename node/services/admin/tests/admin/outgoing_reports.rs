//! The targets of outgoing reports.

use admin::internals::outgoing_reports::new_target;

#[test]
fn uri_is_refused_as_a_new_target() {
    assert_eq!(new_target("Ann@Example.org").ok().as_deref(), Some("ann@example.org"));
    assert!(new_target("MAILTO:ann@example.org").is_err());
}
