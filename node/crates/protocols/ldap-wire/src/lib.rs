//! The server's side of LDAP version 3 (RFC 4511): frames and decodes requests, and encodes responses.
//!
//! Invariants
//! - A message is buffered only if its announced length is within the caller's limit.
//! - Only filters nest, and the decoder bounds their depth before it recurses.
//! - A request that is framed correctly but cannot be served becomes [`Request::Refused`], and the connection goes on.
//! - Nothing is logged, and passwords are [`Secret`](mail_model::Secret)s.
//!
//! LDAP uses a small subset of BER (RFC 4511 section 5.1), which `ber.rs` implements. `ldap3_proto` does not fit: it fails on a
//! value that is not UTF-8 without naming the request, traces requests with their passwords, depends on tokio, and allocates for
//! every value of every entry. `yasna` cannot frame a stream or append to a buffer.
//!
//! Must not know: sockets, clocks, entries and their schema.

mod ber;
mod control;
mod decode;
mod filter;
pub mod limits;
pub mod oid;
mod outcome;
mod request;
pub mod response;
#[cfg(feature = "testing")]
pub mod testing;

pub use self::control::{ListTarget, ListView, Paging, ResponseControl, SearchControls, Sort, SortKey};
pub use self::decode::{Decoder, FramingError};
pub use self::filter::{Assertion, Comparison, ExtensibleMatch, Filter, Substrings};
pub use self::outcome::{Code, Outcome};
pub use self::request::{Bind, Compare, Message, Operation, PasswordModify, Request, Scope, Search};
