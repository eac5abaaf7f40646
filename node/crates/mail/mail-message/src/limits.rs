//! All limits for parsing and writing messages. Compile-time assertions check the relations between them. Exceeding a limit does
//! not fail parsing: the rest of the message becomes text of the deepest valid part, or a value is truncated or omitted.

/// Longest field name that is recognized, in bytes. A longer name matches no requested field.
pub const FIELD_NAME_BYTES_MAX: usize = 128;

/// Longest unfolded field value, in bytes. Longer values are truncated.
pub const FIELD_BYTES_MAX: usize = 64 << 10;

/// Longest boundary, in bytes. RFC 2046 allows 70. A multipart whose boundary exceeds this limit is treated as text.
pub const BOUNDARY_BYTES_MAX: usize = 256;

/// Bytes of a line that are buffered to detect a delimiter: two hyphens, boundary, two hyphens.
pub(crate) const DELIMITER_BYTES_MAX: usize = BOUNDARY_BYTES_MAX + 4;

/// Maximum nesting depth of parts, including the message itself. Bounds every recursion over a structure.
pub const NEST_MAX: usize = 50;

/// Maximum parts in a message, including containers.
pub const PARTS_MAX: usize = 1_000;

/// Maximum parameters in one field.
pub const PARAMS_MAX: usize = 64;

/// Maximum languages of one part.
pub const LANGUAGES_MAX: usize = 16;

/// Bytes that the envelopes of one structure may take, [`VALUE_OVERHEAD`] included.
pub const ENVELOPE_TEXT_BYTES_MAX: usize = 128 << 10;

/// The part of the envelope budget that addresses may not use. It is reserved for subjects, dates and message ids, which often
/// come after hundreds of recipients. Recipient fields must leave the same amount again for sender fields.
pub(crate) const ENVELOPE_RESERVE_BYTES: usize = 8 << 10;

/// An envelope always has space for this many addresses, unless each takes a kilobyte. Addresses beyond that may be omitted.
pub const ADDRESSES_GUARANTEED: usize = 100;

/// Bytes that the MIME fields of one structure may take, [`VALUE_OVERHEAD`] included.
pub const MIME_TEXT_BYTES_MAX: usize = 128 << 10;

/// Overhead of a value in addition to its bytes, in memory and in a record.
pub const VALUE_OVERHEAD: usize = 32;

/// Bytes reserved for a type and a transfer encoding of typical length. Each part gets them in addition to
/// [`MIME_TEXT_BYTES_MAX`], because a part is unreadable without them.
pub(crate) const TYPE_BYTES: usize = 2 * VALUE_OVERHEAD + 16;
/// Bytes reserved per part for the transfer encoding. See [`TYPE_BYTES`].
pub(crate) const ENCODING_BYTES: usize = VALUE_OVERHEAD + 16;

/// Longest message id that is kept for threading, in bytes. Longer ids are ignored.
pub const MESSAGE_ID_BYTES_MAX: usize = 998;

/// Maximum ids kept from References: the first, and the last ones.
pub const REFERENCES_MAX: usize = 32;

/// Maximum ids kept from In-Reply-To.
pub const IN_REPLY_TO_MAX: usize = 8;

/// Maximum bytes of ids kept from one threading field.
pub const THREAD_FIELD_BYTES_MAX: usize = 16 << 10;

/// Longest base subject (RFC 5256 2.1), in bytes of UTF-8.
pub const BASE_SUBJECT_BYTES_MAX: usize = 998;

/// Characters of a preview (RFC 8970 3.3).
pub const PREVIEW_CHARACTERS_MAX: usize = 200;
/// Bytes of a text part that are read for a preview. Newsletters may begin with long styles.
pub const PREVIEW_SOURCE_BYTES_MAX: u64 = 128 << 10;

/// Size of a part without its strings, in memory and in a record.
pub(crate) const PART_BYTES_MAX: usize = 512;

/// Maximum memory that a reader uses, in bytes, for any message.
pub const STATE_BYTES_MAX: usize = 1 << 20;

/// Largest stored record, in bytes.
pub const RECORD_BYTES_MAX: usize = 1 << 20;

/// Bytes that the downgraded fields of one message may take, [`VALUE_OVERHEAD`] included.
pub const EDITS_BYTES_MAX: usize = 96 << 10;

/// Maximum growth factor of a field encoded for a server without 8BITMIME. Encoded words take less than five times the text.
pub(crate) const FIELD_GROWTH_MAX: usize = 8;

/// Encoded bytes on one line of a downgraded field. With the field name, the line stays within 76 (RFC 2047 2).
pub(crate) const ENCODED_PIECE_BYTES_MAX: usize = 42;

/// Longest search string, in bytes. The session rejects longer ones.
pub const SEARCH_KEY_BYTES_MAX: usize = 4 << 10;

/// Longest HTML tag or entity name, in bytes. The longest entity has 32.
pub(crate) const HTML_NAME_BYTES_MAX: usize = 40;

/// Longest command of enriched text, with its slash (RFC 1896). A longer one is shown as text.
pub(crate) const ENRICHED_COMMAND_BYTES_MAX: usize = 61;

/// Bytes of text that are decoded at a time where a charset can only be read in whole lines.
pub(crate) const CHARSET_LINE_BYTES_MAX: usize = 8 << 10;

const THREAD_BYTES_MAX: usize =
    2 * THREAD_FIELD_BYTES_MAX + MESSAGE_ID_BYTES_MAX + (REFERENCES_MAX + IN_REPLY_TO_MAX + 1) * VALUE_OVERHEAD;
const RETAINED_BYTES_MAX: usize = PARTS_MAX * PART_BYTES_MAX
    + ENVELOPE_TEXT_BYTES_MAX
    + MIME_TEXT_BYTES_MAX
    + THREAD_BYTES_MAX
    + BASE_SUBJECT_BYTES_MAX;
// A value that is being parsed is in memory together with its field.
const WORKING_BYTES_MAX: usize = 3 * FIELD_BYTES_MAX + NEST_MAX * (BOUNDARY_BYTES_MAX + 64) + DELIMITER_BYTES_MAX;

/// Longest quoted string that is written. Longer strings become literals, which suit clients with a line length limit.
pub const QUOTED_BYTES_MAX: usize = 1 << 10;

/// How far to search for the end of an encoded word. RFC 2047 allows 75 bytes, but senders put whole subjects into one.
pub const ENCODED_WORD_BYTES_MAX: usize = 8 << 10;

/// Maximum trailing whitespace buffered in a quoted-printable line. Real lines do not end in longer runs.
pub const TRAILING_WHITESPACE_BYTES_MAX: usize = 1 << 10;

/// Bytes of a message that are decoded at a time to search it.
pub const SEARCH_CHUNK_BYTES: usize = 8 << 10;

/// Longest host name in a header field that a delivery writes, in octets. Longer names are truncated.
pub const TRACE_NAME_BYTES_MAX: usize = 255;

/// Longest line that a program may write, without its CR LF (RFC 5322 2.1.1).
pub const OUTPUT_LINE_BYTES_MAX: usize = 998;

/// Longest line of quoted-printable and base64 (RFC 2045 6.7, 6.8).
pub const ENCODED_LINE_BYTES_MAX: usize = 76;

/// Largest header of a submitted message or of one of its parts. A larger header is rejected. 1,000 recipients take a tenth of
/// this limit.
pub const SUBMITTED_HEADER_BYTES_MAX: usize = 512 << 10;

/// Bytes of a submitted part without a transfer encoding that are buffered to decide whether it needs one.
pub const SUBMITTED_BUFFER_BYTES_MAX: usize = 1 << 20;

/// Bytes that a DSN reads from the original message to return its header.
pub const DSN_HEADER_BYTES_MAX: usize = 16 << 10;

/// Largest message that a DSN returns in full, if the sender requested that. For a larger one, only the header is returned.
pub const DSN_RETURNED_MESSAGE_BYTES_MAX: usize = 128 << 10;

/// Longest reply, name or address that a DSN quotes, in bytes. Longer ones are truncated.
pub const DSN_QUOTED_TEXT_BYTES_MAX: usize = 800;

/// Maximum addresses in the From fields of a submitted message.
pub const AUTHORS_MAX: usize = 32;

const _: () = assert!(RETAINED_BYTES_MAX + WORKING_BYTES_MAX <= STATE_BYTES_MAX);
const _: () = assert!(RETAINED_BYTES_MAX <= RECORD_BYTES_MAX);
const _: () = assert!(size_of::<crate::Part>() <= PART_BYTES_MAX);
const _: () = assert!(BOUNDARY_BYTES_MAX >= 70);
const _: () = assert!(MESSAGE_ID_BYTES_MAX <= THREAD_FIELD_BYTES_MAX && MESSAGE_ID_BYTES_MAX <= FIELD_BYTES_MAX);
const _: () = assert!(PARTS_MAX < u32::MAX as usize && NEST_MAX < PARTS_MAX);
const _: () = assert!(REFERENCES_MAX >= 2);
const _: () = assert!(DSN_QUOTED_TEXT_BYTES_MAX + 100 < OUTPUT_LINE_BYTES_MAX);

mail_model::limits_table!("mail-message":
    OUTPUT_LINE_BYTES_MAX as "WRITTEN_LINE_BYTES_MAX", ENCODED_LINE_BYTES_MAX, SUBMITTED_HEADER_BYTES_MAX,
    SUBMITTED_BUFFER_BYTES_MAX as "SUBMITTED_HELD_BYTES_MAX", AUTHORS_MAX, FIELD_NAME_BYTES_MAX, FIELD_BYTES_MAX,
    BOUNDARY_BYTES_MAX, DELIMITER_BYTES_MAX, NEST_MAX, PARTS_MAX, PARAMS_MAX, LANGUAGES_MAX, ENVELOPE_TEXT_BYTES_MAX,
    ENVELOPE_RESERVE_BYTES, ADDRESSES_GUARANTEED as "ADDRESSES_KEPT", MIME_TEXT_BYTES_MAX, VALUE_OVERHEAD, TYPE_BYTES,
    ENCODING_BYTES, MESSAGE_ID_BYTES_MAX, REFERENCES_MAX, HTML_NAME_BYTES_MAX, EDITS_BYTES_MAX, ENCODED_PIECE_BYTES_MAX,
    FIELD_GROWTH_MAX, PREVIEW_CHARACTERS_MAX, PREVIEW_SOURCE_BYTES_MAX, IN_REPLY_TO_MAX, THREAD_FIELD_BYTES_MAX,
    BASE_SUBJECT_BYTES_MAX, PART_BYTES_MAX, STATE_BYTES_MAX, RECORD_BYTES_MAX, SEARCH_KEY_BYTES_MAX,
    CHARSET_LINE_BYTES_MAX, QUOTED_BYTES_MAX, ENCODED_WORD_BYTES_MAX, ENRICHED_COMMAND_BYTES_MAX,
    TRAILING_WHITESPACE_BYTES_MAX as "BLANKS_HELD_MAX", SEARCH_CHUNK_BYTES as "SEARCHED_BYTES", TRACE_NAME_BYTES_MAX,
    DSN_HEADER_BYTES_MAX as "NOTICE_HEADER_BYTES_MAX", DSN_RETURNED_MESSAGE_BYTES_MAX as "NOTICE_RETURNED_BYTES_MAX",
    DSN_QUOTED_TEXT_BYTES_MAX as "NOTICE_WORDS_BYTES_MAX",
);
