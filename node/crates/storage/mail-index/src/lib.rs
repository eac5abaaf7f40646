//! The file format of the search index (DESIGN D33). A *segment* is an immutable file that describes some messages of one
//! mailbox: it has a dictionary of their words for each [`Scope`], and a record of each message in each [`Column`].
//! `format.rs` has the layout, and `docs/developer/index.md` the design.
//!
//! Invariants
//! - A lookup never contradicts [`mail_message::TextMatch`] on the indexed text. Where words do not decide, it says "maybe".
//! - Every byte is checked against a checksum before it is used. No content causes a panic.
//!
//! Must not know: files, mailboxes, and what records mean.

mod bit_stream;
mod bitset;
mod builder;
mod columns;
mod dictionary;
mod format;
mod front_coding;
mod gram_filter;
pub mod limits;
mod postings;
mod query;
mod segment;
mod words;

pub use self::bitset::Bitset;
pub use self::builder::Builder;
pub use self::columns::{Column, Records};
pub use self::dictionary::Scope;
pub use self::format::{Error, Source};
pub use self::query::{Matches, Query};
pub use self::segment::Segment;
