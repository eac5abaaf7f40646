//! Fuzzes what an old IMAP or POP3 server sends. Checks for no panic, and that results do not depend on packet boundaries.

// The crate's own mutation test runs the same check.
#[path = "../../../node/crate-tests/tests/suite/mail_client/any_server.rs"]
mod any_server;

pub(crate) fn run(input: &[u8]) {
    any_server::check(input);
}
