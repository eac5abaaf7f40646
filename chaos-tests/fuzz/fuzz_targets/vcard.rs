//! Fuzzes the reader of vCard files, and the merge. Checks for no panic, that a second import changes nothing, and that an undo
//! is exact.
#![no_main]

use libfuzzer_sys::fuzz_target;

#[path = "../../../node/crates/groupware/vcard/src/import/check.rs"]
mod check;

fuzz_target!(|input: &[u8]| {
    check::check(input);
});
