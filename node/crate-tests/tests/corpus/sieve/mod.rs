//! Compares the interpreter with Dovecot on real messages.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/any_script.rs"]
mod any_script;
#[path = "../../system/sieve/dovecot.rs"]
mod dovecot;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/generator.rs"]
mod generator;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/harness.rs"]
mod harness;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/part_generator.rs"]
mod part_generator;
mod real_messages;
