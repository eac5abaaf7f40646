//! Message disposition notifications, or read receipts (RFC 8098), as the MDN object of JMAP describes them (RFC 9007 2).
//!
//! `request` reads what a message asks for, `write` answers that, and `parse` reads an answer.

mod parse;
mod request;
mod write;

use mail_message::Field;
use mail_message::limits::OUTPUT_LINE_BYTES_MAX;

pub use self::parse::parse_mdn;
pub use self::request::{MdnRequest, NoMdn};
pub use self::write::MdnDraft;

const ACTION_MODES: [&str; 2] = ["manual-action", "automatic-action"];
const SENDING_MODES: [&str; 2] = ["mdn-sent-manually", SENT_AUTOMATICALLY];
const SENT_AUTOMATICALLY: &str = "mdn-sent-automatically";
const TYPES: [&str; 4] = ["deleted", "dispatched", "displayed", "processed"];

/// The fields of a report that are not extensions (RFC 8098 3.1).
const STANDARD_FIELDS: [&str; 7] = [
    "Reporting-UA",
    "MDN-Gateway",
    "Original-Recipient",
    "Final-Recipient",
    "Original-Message-ID",
    "Disposition",
    "Error",
];

/// What has happened to a message (RFC 8098 3.2.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MdnDisposition {
    action_mode: &'static str,
    sending_mode: &'static str,
    kind: &'static str,
}

impl MdnDisposition {
    /// `None` unless each of `actionMode`, `sendingMode` and `type` is a value of RFC 9007 2, in lower case.
    #[must_use]
    pub fn new(action_mode: &str, sending_mode: &str, kind: &str) -> Option<Self> {
        Some(Self {
            action_mode: ACTION_MODES.into_iter().find(|known| *known == action_mode)?,
            sending_mode: SENDING_MODES.into_iter().find(|known| *known == sending_mode)?,
            kind: TYPES.into_iter().find(|known| *known == kind)?,
        })
    }

    /// Its `type`.
    #[must_use]
    pub fn kind(self) -> &'static str {
        self.kind
    }

    /// Whether it is sent without the user's consent to this one MDN.
    #[must_use]
    pub fn is_sent_automatically(self) -> bool {
        self.sending_mode == SENT_AUTOMATICALLY
    }
}

fn is_standard_field(name: &str) -> bool {
    STANDARD_FIELDS.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// Whether this is one line of ASCII, as the fields of a report have to be.
fn fits_report(name: &str, value: &str) -> bool {
    let is_short = name.len() + ": ".len() + value.len() <= OUTPUT_LINE_BYTES_MAX;
    is_short && value.bytes().all(|byte| matches!(byte, b' '..=b'~'))
}

/// The first field with this name.
fn field_named<'f>(fields: &'f [Field], name: &str) -> Option<&'f Field> {
    fields
        .iter()
        .find(|field| field.name.eq_ignore_ascii_case(name.as_bytes()))
}
