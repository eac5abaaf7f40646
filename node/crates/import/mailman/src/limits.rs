//! The limits on what is read from Mailman.

/// Largest pickle. A list of 100,000 members takes about 20 MB.
pub const PICKLE_BYTES_MAX: usize = 128 << 20;

/// Most operations in a pickle. Each adds at most one value, so this bounds the reader's memory.
pub const PICKLE_OPERATIONS_MAX: usize = 8_000_000;

/// Deepest nesting of lists and dictionaries in a pickle.
pub const PICKLE_DEPTH_MAX: usize = 32;

/// Largest size of a pickle's values, when each shared value counts as often as it is used.
pub const EXPANDED_BYTES_MAX: usize = 256 << 20;

/// Largest compiled regular expression.
pub const PATTERN_PROGRAM_BYTES_MAX: usize = 1 << 20;

/// Most members who may post to a list that is imported as an announcement list.
pub const ANNOUNCERS_MAX: usize = 100;

/// Longest value in the report of dropped settings.
pub const SHOWN_CHARACTERS_MAX: usize = 300;

/// Entries in one answer of Mailman 3.
pub const API_PAGE_ENTRIES: usize = 1000;

/// Most pages of one collection of Mailman 3.
pub const API_PAGES_MAX: usize = 2000;

/// Entries of a collection that cost Mailman 3 about as much time as one request.
pub const API_ENTRIES_PER_REQUEST: usize = 20;

/// How much of an archive page, or of a post's header, is read.
pub const PAGE_BYTES_MAX: usize = 4 << 20;

/// Most posts with the same time or Message-ID that are compared with one archive page.
pub const CANDIDATES_MAX: usize = 256;

const _: () = assert!(PICKLE_BYTES_MAX < EXPANDED_BYTES_MAX);

mail_model::limits_table!("mailman":
    PICKLE_BYTES_MAX, PICKLE_OPERATIONS_MAX, PICKLE_DEPTH_MAX, EXPANDED_BYTES_MAX, PATTERN_PROGRAM_BYTES_MAX, ANNOUNCERS_MAX,
    SHOWN_CHARACTERS_MAX, API_PAGE_ENTRIES, API_PAGES_MAX, API_ENTRIES_PER_REQUEST, PAGE_BYTES_MAX, CANDIDATES_MAX,
);
