//! Fuzzes the reader of vCard files, and the merge. Checks for no panic, that a second import changes nothing, and that an undo
//! is exact.

#[path = "../../../node/crates/groupware/vcard/src/import/check.rs"]
mod check;

pub(crate) fn run(input: &[u8]) {
    check::check(input);
}
