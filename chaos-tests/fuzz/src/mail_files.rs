//! Fuzzes the readers of other servers' mailbox files. Checks for no panic, ascending UIDs, and sizes that equal the bytes read.

pub(crate) fn run(input: &[u8]) {
    mail_files::fuzzing::read_as_every_format(input);
}
