//! The server side of POP3 (RFC 1939): bytes in, events and replies out. It implements the grammar, states and limits. It does no
//! I/O, reads no clock, and never buffers a whole message.
//!
//! Extensions: CAPA, RESP-CODES, PIPELINING and EXPIRE NEVER (RFC 2449), STLS (RFC 2595), AUTH (RFC 5034),
//! AUTH-RESP-CODE (RFC 3206). APOP and UTF8 are not offered.
//!
//! A session drives a [`Server`] like any other [`Machine`], and answers its questions.
//!
//! Must not know: where messages and passwords are stored.

pub mod command;
mod config;
pub mod crlf;
pub mod dots;
mod event;
pub mod limits;
pub mod maildrop;
mod server;
mod status;

pub use config::{AuthPolicy, Config, Tls};
pub use crlf::CrlfSize;
pub use dots::TopEnd;
pub use event::{CloseReason, Event};
pub use line_wire::{Machine, SaslStep, WrongAnswer};
pub use maildrop::{InvalidUidl, Maildrop, check_uidl};
pub use server::{Flow, Server};
pub use status::Refusal;
