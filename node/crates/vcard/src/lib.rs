//! vCards (RFC 2426, RFC 6350) as lists of lines.
//!
//! Invariants
//! - A card that is read and written again has the same bytes. An edit changes only the lines that it names.
//! - No text given to a constructor can end its line or its value.
//! - No I/O and no clock. No input causes a panic.
//!
//! Must not know: where cards are stored, and any protocol.

mod card;
mod property;

pub use self::card::{InvalidCard, Line, VCard, Version, uuid_text};
pub use self::property::Property;
