//! What IMAP, POP3 and SMTP sessions share: buffered I/O with timeouts, log-in and SASL.
//!
//! Must not know: the commands of any one protocol.

pub mod channel;
mod context;
pub mod deflate;
pub mod limits;
pub mod login;
pub mod proxy;
pub mod pump;
pub mod sasl;

pub use self::context::SessionContext;
