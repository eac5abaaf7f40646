//! Whole connections as transcripts of `C:` and `S:` lines, and property tests over arbitrary bytes.

mod authorization;
mod harness;
mod limits;
mod properties;
mod starttls;
mod transaction;
