//! The server side of SMTP (RFC 5321), LMTP (RFC 2033) and submission (RFC 6409): bytes in, events and replies out. It implements
//! the grammar, states and limits. It does no I/O, reads no clock, and never buffers a whole message.
//!
//! Extensions: PIPELINING (RFC 2920), SIZE (RFC 1870), 8BITMIME (RFC 6152), CHUNKING (RFC 3030, without BINARYMIME),
//! ENHANCEDSTATUSCODES (RFC 2034), SMTPUTF8 (RFC 6531), STARTTLS (RFC 3207), AUTH (RFC 4954),
//! DSN (RFC 3461).
//!
//! A session drives a [`Server`] like any other [`Machine`], and answers its questions. [`client`] is the sending side.
//!
//! Must not know: which addresses exist, where messages go, what a database or a socket is.

pub mod client;
mod command;
mod config;
mod dots;
mod event;
mod header_end;
mod hops;
mod intake;
pub mod limits;
mod line_ends;
mod path;
mod protocol;
pub mod replies;
mod reply;
mod server;

pub use command::{BodyType, Hello, HelloVerb, MailRequest};
pub use config::{AuthPolicy, Config, Profile, Tls};
pub use event::{CloseReason, Event};
pub use intake::{Fault, MessageFacts};
pub use line_wire::{Machine, SaslStep, WrongAnswer};
pub use protocol::Protocol;
pub use reply::Reply;
pub use server::Server;
