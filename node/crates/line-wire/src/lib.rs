//! What servers of line protocols (SMTP, POP3) have in common, without I/O and without a clock: waiting input, the limits
//! of a line, pipelining, the lines of AUTH, the way into TLS, and how long a client may take.
//!
//! | part | who uses it |
//! |---|---|
//! | [`Machine`] | the session: it gives what came, takes what is to be sent, and works off events |
//! | [`Lines`] | the machine of a protocol: it asks for the next line, and adds grammar, states and words |
//!
//! A protocol of its own crate has a `Server` with [`Lines`] inside, which implements [`Machine`].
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
