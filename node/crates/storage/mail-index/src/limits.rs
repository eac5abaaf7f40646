//! The limits of index segments, with compile-time checks of their relations.

/// Messages of one segment. An expunge causes its segment to be rewritten.
pub const SEGMENT_MESSAGES_MAX: usize = 16_384;
/// Memory of a segment under construction at which it takes no further message.
pub const BUILDER_BYTES_MAX: usize = 64 << 20;
/// Memory that the new words of one message may take. A message with more is read by each search.
pub const MESSAGE_WORD_BYTES_MAX: usize = 16 << 20;
/// Characters of a word in a dictionary. A longer word is stored as overlapping pieces.
pub const WORD_CHARACTERS_MAX: usize = 96;
/// Characters of the longest word that a lookup decides without reading messages.
pub const EXACT_CHARACTERS_MAX: usize = 32;
/// Words of a search string that are looked up. The longest ones are chosen.
pub const QUERY_TERMS_MAX: usize = 6;
/// Size of a record. A larger one is not stored.
pub const RECORD_BYTES_MAX: usize = 8 << 10;
/// Uncompressed size at which a chunk of words or records ends.
pub const CHUNK_BYTES: usize = 64 << 10;
/// Size at which a chunk of posting lists ends. A lookup reads a whole chunk for each matching word.
pub const POSTINGS_CHUNK_BYTES: usize = 8 << 10;
/// Size of a segment's table of contents or of a chunk, above which the segment counts as damaged.
pub const READ_BYTES_MAX: usize = 1 << 20;

const _: () = assert!(SEGMENT_MESSAGES_MAX <= u16::MAX as usize && EXACT_CHARACTERS_MAX < WORD_CHARACTERS_MAX);
const _: () = assert!(2 * (CHUNK_BYTES + RECORD_BYTES_MAX) < READ_BYTES_MAX && RECORD_BYTES_MAX < u16::MAX as usize);

mail_model::limits_table!("mail-index":
    SEGMENT_MESSAGES_MAX, BUILDER_BYTES_MAX, MESSAGE_WORD_BYTES_MAX, WORD_CHARACTERS_MAX, EXACT_CHARACTERS_MAX,
    QUERY_TERMS_MAX, RECORD_BYTES_MAX, CHUNK_BYTES, POSTINGS_CHUNK_BYTES, READ_BYTES_MAX,
);
