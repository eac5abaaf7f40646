//! The stored form of a structure: the structure row of a body (DESIGN D19, M2).
//!
//! Layout: format version (1 byte), then minicbor with numbered fields. Field numbers are never reused, and fields added by a
//! later version are skipped. [`PARSER_VERSION`] records which parser produced the structure. A row from an older parser remains
//! valid, and reparsing is a separate command.
//!
//! A third field has the downgraded form, if the body has one. Only [`StructureRow::downgraded`] reads it.
//!
//! Invariants: a row is at most `RECORD_BYTES_MAX` long, because the parser retains no more than that. A decoded row that
//! violates the invariants of [`Structure`] is reported as damaged.

use minicbor::bytes::ByteSlice;
use minicbor::{Decode, Decoder, Encode};
use thiserror::Error;

use crate::downgrade::Edits;
use crate::imap_form;
use crate::limits::RECORD_BYTES_MAX;
use crate::part::{Envelope, Part, PartKind, Structure, ThreadKeys};

const FORMAT_VERSION: u8 = 1;

/// The path of field numbers from a row to the envelope of its message: structure, parts, first part, envelope.
const ENVELOPE_PATH: [u64; 4] = [1, 1, 0, 7];

/// Incremented whenever the parser produces a different structure for the same bytes.
pub const PARSER_VERSION: u32 = 4;

/// The first parser version that understands a quoted Content-Transfer-Encoding.
const QUOTED_ENCODINGS_SINCE_VERSION: u32 = 4;

/// A structure as it is stored.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StructureRow {
    /// The [`PARSER_VERSION`] that produced the structure.
    #[n(0)]
    pub parser_version: u32,
    /// The parsed structure.
    #[n(1)]
    pub structure: Structure,
}

/// The third field of a row.
#[derive(Decode)]
struct DowngradedForm<'a> {
    /// The edits, and the encoded row of the edited message.
    #[b(2)]
    form: Option<(Edits, &'a ByteSlice)>,
}

/// A row of which only the thread keys are decoded.
#[derive(Decode)]
struct RowWithThreadKeys {
    #[n(1)]
    structure: StructureWithThreadKeys,
}

#[derive(Decode)]
struct StructureWithThreadKeys {
    #[n(2)]
    thread: ThreadKeys,
}

/// Why a stored row cannot be read.
#[derive(Debug, Error)]
pub enum RecordError {
    /// The row lacks even the version byte.
    #[error("structure row is empty")]
    Empty,
    /// Written by a newer version.
    #[error("structure row has format version {0}, this release supports {FORMAT_VERSION}")]
    Version(u8),
    /// Longer than any valid row.
    #[error("structure row of {0} bytes is too long")]
    TooLong(usize),
    /// CBOR decoding failed.
    #[error("structure row is damaged: {0}")]
    Damaged(#[from] minicbor::decode::Error),
    /// The row decodes, but violates an invariant.
    #[error("structure row is damaged: {0}")]
    Illegal(&'static str),
}

impl StructureRow {
    /// Creates a row with the current parser version.
    #[must_use]
    pub fn new(structure: Structure) -> Self {
        Self {
            parser_version: PARSER_VERSION,
            structure,
        }
    }

    /// Whether an older parser probably missed the encoding of an attachment. Text, report and OpenPGP parts usually have no
    /// encoding, so they are not evidence of that.
    #[must_use]
    pub fn may_lack_encoding(&self) -> bool {
        let lacks_encoding = |Part { kind, mime, .. }: &Part| {
            *kind == PartKind::Basic
                && mime.encoding.is_none()
                && !mime.media_type.eq_ignore_ascii_case(b"message")
                && !mime.subtype.to_ascii_lowercase().starts_with(b"pgp-")
        };
        let is_encrypted = |part: &Part| part.mime.subtype.eq_ignore_ascii_case(b"encrypted");
        let parts = &self.structure.parts;
        self.parser_version < QUOTED_ENCODINGS_SINCE_VERSION
            && parts.iter().any(lacks_encoding)
            && !parts.iter().any(is_encrypted)
    }

    /// The bytes to store.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        with_version(self)
    }

    /// The bytes to store, including the downgraded form: its `edits` and its `structure`.
    #[must_use]
    pub fn encode_with_downgrade(&self, edits: &Edits, structure: Structure) -> Vec<u8> {
        let row = Self::new(structure).encode();
        with_version((
            self.parser_version,
            &self.structure,
            (edits, <&ByteSlice>::from(&row[..])),
        ))
    }

    /// Returns the edits that downgrade a body, and the row of the downgraded form. If there are no edits, the returned row is
    /// `bytes` itself.
    ///
    /// # Errors
    /// Like [`StructureRow::decode`], for the fields that it reads.
    pub fn downgraded(bytes: &[u8]) -> Result<(Edits, &[u8]), RecordError> {
        match minicbor::decode::<DowngradedForm<'_>>(fields(bytes)?)?.form {
            Some((edits, row)) if edits.are_in_order() => Ok((edits, row)),
            Some(_) => Err(RecordError::Illegal("edits are out of order")),
            None => Ok((Edits::default(), bytes)),
        }
    }

    /// Reads stored bytes.
    ///
    /// # Errors
    /// [`RecordError::Version`] for a row from a newer version. Any other error means that the row is damaged.
    pub fn decode(bytes: &[u8]) -> Result<Self, RecordError> {
        let row: Self = minicbor::decode(fields(bytes)?)?;
        row.structure.check().map_err(RecordError::Illegal)?;
        Ok(row)
    }

    /// Reads the thread keys of a stored row, and skips the rest.
    ///
    /// # Errors
    /// Like [`StructureRow::decode`], for the fields that it reads.
    pub fn thread_keys(bytes: &[u8]) -> Result<ThreadKeys, RecordError> {
        Ok(minicbor::decode::<RowWithThreadKeys>(fields(bytes)?)?.structure.thread)
    }

    /// Appends the RFC 3501 `envelope` directly from a stored row. Decodes and copies nothing else, because message lists request
    /// thousands of envelopes.
    ///
    /// # Errors
    /// Like [`StructureRow::decode`], for the fields that it reads.
    pub fn append_envelope(bytes: &[u8], out: &mut Vec<u8>) -> Result<(), RecordError> {
        let mut decoder = Decoder::new(fields(bytes)?);
        for number in ENVELOPE_PATH {
            if decoder.array()?.is_none_or(|count| count <= number) {
                return Err(RecordError::Illegal("the message has no envelope"));
            }
            for _ in 0..number {
                decoder.skip()?;
            }
        }
        let envelope: Envelope<&ByteSlice> = decoder.decode()?;
        imap_form::append_envelope(&envelope, out);
        Ok(())
    }
}

fn with_version(fields: impl Encode<()>) -> Vec<u8> {
    let mut bytes = vec![FORMAT_VERSION];
    // Writing to a Vec does not fail, and no field here has an encoder that does.
    let encode_result = minicbor::encode(fields, &mut bytes);
    assert!(encode_result.is_ok(), "{encode_result:?}");
    bytes
}

/// Checks the size and version, and returns the bytes after the version.
fn fields(bytes: &[u8]) -> Result<&[u8], RecordError> {
    if bytes.len() > RECORD_BYTES_MAX {
        return Err(RecordError::TooLong(bytes.len()));
    }
    let (version, fields) = bytes.split_first().ok_or(RecordError::Empty)?;
    if *version != FORMAT_VERSION {
        return Err(RecordError::Version(*version));
    }
    Ok(fields)
}
