//! Tests on the data in `../shared`, which the crate `test-data` finds. They fail without it. `make test-corpus` runs them.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../imap/harness.rs"]
mod harness;
mod imap;
