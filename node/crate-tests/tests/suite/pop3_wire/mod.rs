//! Whole connections as transcripts of `C:` and `S:` lines, and property tests over arbitrary bytes.

mod authorization;
mod command;
mod crlf;
mod dots;
mod harness;
mod limits;
mod maildrop;
mod properties;
mod starttls;
mod transaction;
