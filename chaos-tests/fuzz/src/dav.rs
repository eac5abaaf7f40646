//! Fuzzes the XML, headers and paths of DAV requests. Checks for no panic, that a response which repeats a name and a text of
//! the request is read back unchanged, and that a calendar filter excludes no match before it has read the object.

use dav_wire as wire;

// The crate's own mutation test runs the same check.
#[path = "../../../node/crate-tests/tests/suite/dav_wire/any_request.rs"]
mod any_request;
#[path = "../../../node/crate-tests/tests/suite/dav_wire/object.rs"]
mod object;

pub(crate) fn run(input: &[u8]) {
    any_request::check(input);
}
