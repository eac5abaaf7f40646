//! Fuzzes a message to the bounce address of a list. Checks for no panic, and that a reason is one short line.
#![no_main]

use libfuzzer_sys::fuzz_target;

// The crate's own tests run the same check.
#[path = "../../../node/crate-tests/tests/suite/bounce_reader/any_bytes.rs"]
mod any_bytes;

fuzz_target!(|input: &[u8]| {
    any_bytes::checked(input);
});
