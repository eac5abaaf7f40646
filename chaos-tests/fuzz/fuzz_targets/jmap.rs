//! Fuzzes a JMAP request: its JSON, references, filters, windows, patches and new emails. Checks for no panic, that a patch changes
//! nothing the second time, and that a written message has no bare CR or LF.
#![no_main]

use libfuzzer_sys::fuzz_target;

// The crate's own mutation test runs the same check.
#[path = "../../../node/service-tests/tests/suite/jmap_server/any_request.rs"]
mod any_request;

fuzz_target!(|input: &[u8]| {
    any_request::check(input);
});
