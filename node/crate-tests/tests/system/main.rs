//! Tests that need root or other programs. `make test-system` runs them.

mod calendar;
mod full_disk;
mod ldap_tree;
mod mail_client;
mod mail_files;
mod sieve;
mod spf;
