//! Tests `mail-files` with other programs and other users.

#[path = "../../suite/mail_files/exported.rs"]
mod exported;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/mail_files/harness.rs"]
mod harness;
mod links;
mod other_programs;
