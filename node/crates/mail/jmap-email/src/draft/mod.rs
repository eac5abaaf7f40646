//! Creates a message from the properties of an Email (RFC 8621 4.6).
//!
//! Parsing encodes all header fields and rejects what cannot be written, so writing cannot fail. What a client sets reads back
//! equal, with these exceptions:
//! - Header text is normalized to NFC, and its control characters other than tab become spaces.
//! - An empty list writes no field, because RFC 5322 allows no empty `Cc`.
//! - An address that is not an `addr-spec` may gain quotes.
//! - Line ends become CRLF in body values and attached messages.
//! - `header:Content-Type` gains the boundary or charset that it lacks.
//! - A member of `attachments` without a disposition gets `attachment`. Those that the HTML embeds move to the front.
//! - The reader omits names and other MIME values beyond `MIME_TEXT_BYTES_MAX` of `mail-message`.

mod address;
mod content;
mod field;
mod layout;
mod mime_fields;
mod part;
mod write;

use std::collections::{BTreeSet, HashMap};

use jiff::Timestamp;
use serde_json::{Map, Value};

use self::field::Header;
use self::part::{Body, DraftPart, PartParser};
use crate::header_property::HeaderProperty;

const BODY_PROPERTIES: [&str; 5] = ["bodyStructure", "bodyValues", "textBody", "htmlBody", "attachments"];

/// The contents of an `invalidProperties` error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidProperties {
    /// The invalid properties. Nested ones are paths, as in `textBody/0/charset`.
    pub properties: Vec<String>,
    /// Why each is invalid.
    pub description: String,
}

/// The invalid properties found so far, each with its reason.
#[derive(Default)]
struct Problems(Vec<(String, String)>);

impl Problems {
    fn add(&mut self, path: impl Into<String>, reason: impl Into<String>) {
        self.0.push((path.into(), reason.into()));
    }

    fn into_error(self) -> InvalidProperties {
        let lines: Vec<String> = self
            .0
            .iter()
            .map(|(path, reason)| format!("{path}: {reason}"))
            .collect();
        let paths: BTreeSet<String> = self.0.into_iter().map(|(path, _)| path).collect();
        InvalidProperties {
            properties: paths.into_iter().collect(),
            description: lines.join("; "),
        }
    }
}

/// A valid Email to create.
#[derive(Debug)]
pub struct Draft {
    header: Header,
    root: DraftPart,
}

impl Draft {
    /// Validates an Email object from which the server has removed `mailboxIds`, `keywords` and `receivedAt`.
    ///
    /// # Errors
    /// Names each property that is unknown, set by the server, or violates RFC 8621 4.6.
    pub fn parse(object: &Map<String, Value>) -> Result<Self, InvalidProperties> {
        let mut parser = PartParser::new(object.get("bodyValues"));
        let mut header = Header::default();
        for (name, value) in object
            .iter()
            .filter(|(name, _)| !BODY_PROPERTIES.contains(&name.as_str()))
        {
            let added = HeaderProperty::of_email(name).and_then(|property| {
                if property.field.to_ascii_lowercase().starts_with("content-") {
                    return Err("only a body part may have a Content- field".into());
                }
                header.set(name, &property, value)
            });
            if let Err(reason) = added {
                parser.problems.add(name, reason);
            }
        }
        parser.charge(&header);
        let root = layout::root_part(object, &mut parser);
        let mut problems = parser.problems;
        for field in root.header.fields().filter(|field| header.find(&field.name).is_some()) {
            problems.add(&field.path, "the Email has this header field, too");
        }
        if problems.0.is_empty() {
            Ok(Self { header, root })
        } else {
            Err(problems.into_error())
        }
    }

    /// The distinct ids of the blobs that [`Self::write`] needs.
    #[must_use]
    pub fn blob_ids(&self) -> Vec<&str> {
        let ids = self.root.leaves().into_iter().filter_map(|body| match body {
            Body::Blob(id) => Some(id.as_str()),
            Body::Value(_) | Body::Parts(_) => None,
        });
        ids.collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The bytes of all parts before encoding. Many parts may name the same blob or body value, so the server has to check this
    /// before it calls [`Self::write`].
    #[must_use]
    pub fn content_bytes(&self, blob_bytes: impl Fn(&str) -> u64) -> u64 {
        let sizes = self.root.leaves().into_iter().map(|body| match body {
            Body::Blob(id) => blob_bytes(id),
            Body::Value(text) => text.len() as u64,
            Body::Parts(_) => 0,
        });
        sizes.fold(0, u64::saturating_add)
    }

    /// Writes the message. It gets `now` as Date and `message_id` as Message-ID unless it has those fields. `message_id` may have
    /// angle brackets. A blob that `blobs` lacks counts as empty.
    #[must_use]
    pub fn write(&self, blobs: &HashMap<String, Vec<u8>>, now: Timestamp, message_id: &str) -> Vec<u8> {
        write::message(self, blobs, now, message_id)
    }
}
