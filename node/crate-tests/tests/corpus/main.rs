//! Tests on the data in `../shared`, which the crate `test-data` finds. They fail without it. `make test-corpus` runs them.

mod bounce_reader;
mod jmap_email;
mod mail_files;
mod mail_message;
mod sieve;
