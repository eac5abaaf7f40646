//! Tests the clients against transcripts, mutated transcripts and Dovecot.

mod any_server;
mod dovecot;
mod folders;
mod login;
mod messages;
mod mutation;
mod script;
mod sieve;
mod uidls;
