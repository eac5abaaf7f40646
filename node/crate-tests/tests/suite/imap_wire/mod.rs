//! Tests of the IMAP server protocol, from input octets to output octets.

mod harness;
mod properties;
mod transcripts;
