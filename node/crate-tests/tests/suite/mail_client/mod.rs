//! Tests the clients against transcripts and mutated transcripts.

mod any_server;
mod folders;
mod login;
mod messages;
mod mutation;
mod script;
mod sieve;
mod uidls;
