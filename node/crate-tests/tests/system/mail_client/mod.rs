//! Tests `mail-client` against Dovecot.

mod dovecot;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/mail_client/script.rs"]
mod script;
