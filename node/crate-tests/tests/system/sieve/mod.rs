//! Compares the interpreter with Dovecot on generated messages.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/any_script.rs"]
mod any_script;
mod dovecot;
mod generated;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/generator.rs"]
mod generator;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../../suite/sieve/harness.rs"]
mod harness;
#[path = "../../suite/sieve/part_generator.rs"]
mod part_generator;
