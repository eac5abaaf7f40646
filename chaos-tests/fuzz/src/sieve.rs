//! Fuzzes a Sieve script. Checks for no panic, and that a run keeps to its budget and loses no message.

// The crate's own mutation test runs the same check.
#[path = "../../../node/crate-tests/tests/suite/sieve/any_script.rs"]
mod any_script;

pub(crate) fn run(input: &[u8]) {
    any_script::check(input);
}
