//! Limits of reading tables and files of contacts.

/// Rows at the top of a table that are searched for its headings.
pub const SHEET_TITLE_ROWS_MAX: usize = 100;
/// Words that are shown in each likely charset, when the charset of a file of contacts is unknown.
pub const CHARSET_SAMPLE_WORDS_MAX: usize = 4;
/// The bytes that are shown of each of those words.
pub const CHARSET_SAMPLE_WORD_BYTES_MAX: usize = 40;
/// The estimated memory of a parsed line of a file of contacts, without its text.
pub const CONTACT_LINE_MEMORY_BYTES: usize = 192;
/// The estimated memory of a parsed cell, without its text.
pub const CONTACT_CELL_MEMORY_BYTES: usize = 24;

mail_model::limits_table!("user-files":
    SHEET_TITLE_ROWS_MAX, CHARSET_SAMPLE_WORDS_MAX, CHARSET_SAMPLE_WORD_BYTES_MAX,
    CONTACT_LINE_MEMORY_BYTES, CONTACT_CELL_MEMORY_BYTES,
);
