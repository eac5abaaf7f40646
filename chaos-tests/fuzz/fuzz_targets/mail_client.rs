//! Fuzzes what an old IMAP or POP3 server sends. Checks for no panic, and that results do not depend on packet boundaries.
#![no_main]

use libfuzzer_sys::fuzz_target;

// The crate's own mutation test runs the same check.
#[path = "../../../node/crate-tests/tests/suite/mail_client/any_server.rs"]
mod any_server;

fuzz_target!(|input: &[u8]| any_server::check(input));
