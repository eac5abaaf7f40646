//! Wire protocol of IMAP4rev1 (RFC 3501) and IMAP4rev2 (RFC 9051): parses commands and serializes replies. No I/O, no clock, no
//! threads.
//!
//! Also supported: LITERAL+ (RFC 7888), SASL-IR (RFC 4959), IDLE (RFC 2177), UIDPLUS (RFC 4315), NAMESPACE (RFC 2342),
//! UNSELECT (RFC 3691), MOVE (RFC 6851), ID (RFC 2971), CHILDREN (RFC 3348), SPECIAL-USE (RFC 6154), ACL (RFC 4314).
//! ENABLE (RFC 5161) turns on IMAP4rev2, UTF8=ACCEPT (RFC 6855, RFC 9755), CONDSTORE and QRESYNC (RFC 7162).
//! `response/capability.rs` has the whole list.
//!
//! - [`ImapServer`] consumes the client's input and yields one [`Event`] at a time, on request.
//! - [`Command`] and its parts are validated values. Raw wire text does not leave this crate.
//! - [`response`] writes replies.
//! - [`limits`] defines all limits.
//!
//! Must not know: which mailboxes exist, messages, passwords, sockets, time. Depends only on `mail_model`.

pub mod command;
pub mod limits;
mod path;
mod refusal;
pub mod response;
mod server;
mod state;
mod syntax;
mod tag;

pub use command::{Append, AppendMessage, AuthResponse, Command, Numbering, Tagged};
pub use path::{MailboxPath, SharedRoot};
pub use refusal::{Refusal, RefusalKind, Rejected};
pub use server::{Event, ImapServer};
pub use state::SessionState;
pub use syntax::Encoding;
pub use syntax::GivenName;
pub use syntax::InvalidMutf7;
pub use syntax::ListPattern;
pub use syntax::SequenceSet;
pub use syntax::decode_mutf7;
pub use syntax::encode_mutf7;
pub use tag::Tag;
