//! Fuzzes a JMAP request: its JSON, references, filters, windows, patches and new emails. Checks for no panic, that a patch changes
//! nothing the second time, and that a written message has no bare CR or LF.

// The crate's own mutation test runs the same check.
#[path = "../../../node/service-tests/tests/suite/jmap_server/any_request.rs"]
mod any_request;

pub(crate) fn run(input: &[u8]) {
    any_request::check(input);
}
