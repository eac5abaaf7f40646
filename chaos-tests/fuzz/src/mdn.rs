//! Fuzzes a read receipt, and a message that asks for one. Checks for no panic, and that the answer to any request can be sent by
//! SMTP and has only the fields that we have written.

// The crate's own tests run the same check.
#[path = "../../../node/crate-tests/tests/suite/jmap_email/any_mdn.rs"]
mod any_mdn;

pub(crate) fn run(input: &[u8]) {
    any_mdn::check(input);
}
