//! The server side of ManageSieve (RFC 5804): bytes in, events and replies out. It implements the grammar, states and limits. It
//! does no I/O and reads no clock.
//!
//! A session drives a [`Server`] like any other [`Machine`], and answers each [`Event`] that asks for something.
//!
//! Must not know: the Sieve language, and where scripts and passwords are stored.

mod command;
pub mod limits;
mod reply;
mod server;
mod tokens;

pub use command::Request;
pub use line_wire::{AuthPolicy, Machine, SaslStep, Tls, WrongAnswer};
pub use reply::Code;
pub use server::{Config, Event, Server};
