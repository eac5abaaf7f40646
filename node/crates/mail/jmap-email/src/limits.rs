//! All limits for reading and creating Email objects. A request that exceeds a limit is rejected. A stored message that exceeds
//! one is still read: fields are omitted, or values are truncated.

use mail_message::limits as message;

/// Maximum properties of an Email that one call may request.
pub const EMAIL_PROPERTIES_MAX: usize = 256;

/// Maximum properties of a body part that one call may request.
pub const BODY_PROPERTIES_MAX: usize = 64;

/// Bytes of header fields that are kept from one message, in all its parts. Further fields are omitted.
pub const KEPT_HEADER_BYTES_MAX: usize = 2 << 20;

/// Memory for the header properties of one Email, in bytes. A client can request the same field under many names. Further fields
/// are omitted.
pub const HEADER_JSON_BYTES_MAX: usize = 16 << 20;

/// Memory that a JSON object with a few members takes without their values, in bytes.
pub const JSON_OBJECT_BYTES: usize = 768;

/// Bytes of all body values of one Email. Further text is truncated.
pub const BODY_VALUES_BYTES_MAX: usize = 32 << 20;

/// Bytes of a part that are decoded at a time.
pub(crate) const DECODED_PIECE_BYTES: usize = 4 << 10;

/// Maximum body parts of a created Email, including multiparts.
pub const DRAFT_PARTS_MAX: usize = 250;

/// Maximum nesting depth of the body parts of a created Email.
pub const DRAFT_NEST_MAX: usize = 20;

/// Bytes of all header fields of a created Email, in all its parts.
pub const DRAFT_HEADER_BYTES_MAX: usize = 256 << 10;

/// Longest file name of a created body part, in bytes of UTF-8.
pub const DRAFT_NAME_BYTES_MAX: usize = 768;
/// Bytes of a file name in one section of RFC 2231. They fit into a line even if all are escaped.
pub(crate) const DRAFT_NAME_SECTION_BYTES: usize = 18;

/// Bytes of the report in a read receipt. As many are read of its text.
pub const MDN_PART_BYTES_MAX: usize = 64 << 10;

// The lists of body parts add up to three multiparts, on three levels.
const _: () = assert!(DRAFT_PARTS_MAX + 3 <= message::PARTS_MAX && DRAFT_NEST_MAX + 3 <= message::NEST_MAX);
const _: () = assert!(DRAFT_HEADER_BYTES_MAX < message::SUBMITTED_HEADER_BYTES_MAX);
const _: () = assert!(message::SUBMITTED_HEADER_BYTES_MAX < KEPT_HEADER_BYTES_MAX);
const _: () = assert!(KEPT_HEADER_BYTES_MAX < HEADER_JSON_BYTES_MAX);
// RFC 8621 4.1.4.
const _: () = assert!(message::PREVIEW_CHARACTERS_MAX <= 256);

mail_model::limits_table!("jmap-email":
    EMAIL_PROPERTIES_MAX, BODY_PROPERTIES_MAX, KEPT_HEADER_BYTES_MAX, HEADER_JSON_BYTES_MAX, JSON_OBJECT_BYTES,
    BODY_VALUES_BYTES_MAX, DECODED_PIECE_BYTES, DRAFT_PARTS_MAX, DRAFT_NEST_MAX, DRAFT_HEADER_BYTES_MAX,
    DRAFT_NAME_BYTES_MAX, DRAFT_NAME_SECTION_BYTES, MDN_PART_BYTES_MAX,
);
