//! vCards (RFC 2426, RFC 6350) as lists of lines.
//!
//! Invariants
//! - A card that is read and written again has the same bytes. An edit changes only the lines that it names.
//! - No text given to a constructor can end its line or its value.
//! - No I/O and no clock. No input causes a panic.
//!
//! Must not know: where cards are stored, and any protocol.

// `import/check.rs` names this crate as the fuzz target does.
#[cfg(test)]
extern crate self as vcard;

mod card;
mod convert;
mod dialect;
mod file;
mod group;
mod import;
mod label;
pub mod limits;
mod merge;
mod property;
mod repair;
mod undo;
mod values;

pub use self::card::{InvalidCard, Line, VCard, Version, split_lines, uuid_text};
pub use self::file::{UnreadableCard, file_parts, first_card_line, read_cards};
pub use self::import::{EntryOutcome, Import, PlannedCard, derived_uid, origins_fit};
pub use self::property::Property;
pub use self::repair::{CardFault, without_controls};
pub use self::undo::{Undo, checksum, undo};
pub use self::values::{LIST_CATEGORY, words};
