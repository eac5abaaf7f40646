//! Fuzzes an imported password hash. Checks for no panic, and that no hash accepts two passwords.

// The crate's own mutation test runs the same check.
#[path = "../../../node/crate-tests/tests/suite/legacy_hash/any_text.rs"]
mod any_text;

pub(crate) fn run(input: &[u8]) {
    any_text::check(input);
}
