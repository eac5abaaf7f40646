//! Shows a vCard as a JSContact Card (RFC 9553, converted as in RFC 9555), and applies a changed Card to the vCard.
//!
//! A Card is divided into *units*, such as one email address, one keyword or the name. Each unit has its own lines, and is converted
//! alone. What those lines cannot express is stored in `JSPROP` lines.
//!
//! Invariants
//! - A view depends only on the bytes of the vCard. Its work is linear in them, and its size within [`limits`].
//! - A patch writes only the lines of the units that differ, and keeps their unknown parameters.
//! - `JSPROP` never hides what another line says, so a change by a client that knows only vCard always shows.
//! - No I/O and no clock. No input causes a panic.
//!
//! Must not know: JMAP, and where cards are stored.

mod convert;
mod date;
mod edits;
mod entry;
mod jsprop;
pub mod limits;
mod media;
mod merge;
mod name;
mod patch;
mod scalar;
mod schema;
pub mod search;
mod unit;
mod view;

pub use self::media::DataUri;
pub use self::patch::{Patched, Refusal, create, patch};
pub use self::schema::is_property;
pub use self::view::view;

/// A JSON object, such as a Card.
pub type Object = serde_json::Map<String, serde_json::Value>;
