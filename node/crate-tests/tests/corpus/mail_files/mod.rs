//! Tests `mail-files` with mailboxes that other servers wrote.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/mail_files/harness.rs"]
mod harness;
mod samples;
