//! Fuzzes the readers of other servers' mailbox files. Checks for no panic, ascending UIDs, and sizes that equal the bytes read.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|input: &[u8]| mail_files::fuzzing::read_as_every_format(input));
