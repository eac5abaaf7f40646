//! Fuzzes a message to the bounce address of a list. Checks for no panic, and that a reason is one short line.

// The crate's own tests run the same check.
#[path = "../../../node/crate-tests/tests/suite/bounce_reader/any_bytes.rs"]
mod any_bytes;

pub(crate) fn run(input: &[u8]) {
    any_bytes::checked(input);
}
