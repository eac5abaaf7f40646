//! Shared server code for line protocols (SMTP, POP3), without I/O and without a clock: input buffering, line limits, pipelining,
//! AUTH exchanges, the upgrade to TLS, and timeouts.
//!
//! | part | who uses it |
//! |---|---|
//! | [`Machine`] | the session: it feeds input, takes output, and handles events |
//! | [`Lines`] | a protocol's state machine: it reads lines, and adds grammar, states and reply texts |
//!
//! Each protocol has its own crate, with a `Server` that contains [`Lines`] and implements [`Machine`].
//!
//! Must not know: commands, replies, accounts, sockets.

mod config;
mod lines;
mod machine;
mod sasl;

pub use config::{AuthPolicy, Tls};
pub use lines::{Cause, Fault, Lines, Mode, Read, Rules};
pub use machine::{Machine, WrongAnswer};
pub use sasl::{Response, SaslStep};
