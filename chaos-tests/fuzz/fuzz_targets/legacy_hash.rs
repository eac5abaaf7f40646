//! Fuzzes an imported password hash. Checks for no panic, and that no hash accepts two passwords.
#![no_main]

use libfuzzer_sys::fuzz_target;

// The crate's own mutation test runs the same check.
#[path = "../../../node/crate-tests/tests/suite/legacy_hash/any_text.rs"]
mod any_text;

fuzz_target!(|input: &[u8]| any_text::check(input));
