//! The Email object of JMAP (RFC 8621 4): reads its properties from a message, and writes a message from its properties.
//! `mdn` does both for read receipts (RFC 9007).
//!
//! Invariants
//! - No message and no JSON value causes a panic.
//! - Reading streams the message. Memory use stays within [`limits`], and results do not depend on the size of the chunks.
//! - What a [`Draft`] sets, an [`EmailReader`] reads back. `draft` lists the exceptions.
//!
//! This crate has no I/O and no clock. It knows nothing of accounts, mailboxes or stores.

mod body_lists;
mod body_part;
mod body_value;
mod draft;
mod email_json;
mod header_form;
mod header_property;
pub mod limits;
mod mdn;
mod part_reader;
mod projection;
mod readable_text;
mod reader;
mod received;
mod snippet;

pub use body_lists::has_attachment;
pub use body_part::part_content;
pub use draft::{Draft, InvalidProperties};
pub use mdn::{MdnDisposition, MdnDraft, MdnRequest, NoMdn, parse_mdn};
pub use projection::{Projection, ProjectionArgs};
pub use readable_text::readable_text;
pub use reader::EmailReader;
pub use received::received_time;
pub use snippet::highlight;
