//! The limits of reading and writing mailbox files.

/// Largest imported message that is held in memory. A larger one is streamed from its file.
pub const IN_MEMORY_BYTES_MAX: u64 = 1 << 20;
/// Size of one read from a mailbox file, and of the buffer for writing one.
pub const FILE_CHUNK_BYTES: usize = 64 << 10;
/// How much of a line or header field of a mailbox file is interpreted. Longer lines of a message are copied in full.
pub const FILE_LINE_BYTES_MAX: usize = 32 << 10;
/// Longest line that can start a message in an mbox or MBX file.
pub const SEPARATOR_BYTES_MAX: usize = 1_024;
/// How much of the start of a file is read to recognise its format.
pub const FORMAT_PROBE_BYTES: usize = 8 << 10;
/// How much of the start of a file that belongs to no folder is searched for mail.
pub const STRAY_PROBE_BYTES: usize = 256 << 10;
/// Maximum header fields that are removed from one message of an mbox file. Further ones stay in the message.
pub const HIDDEN_FIELDS_MAX: usize = 1_000;
/// Maximum keywords or Gmail labels that are read for one message.
pub const IMPORTED_KEYWORDS_MAX: usize = 256;
/// Maximum depth of the directories that are searched for folders.
pub const DIRECTORY_DEPTH_MAX: usize = 64;
/// Largest window or dictionary of a compressed message file. `xz -9` uses this size.
pub const COMPRESSION_WINDOW_BYTES_MAX: usize = 64 << 20;
/// Largest decompressed block of Dovecot's LZ4 format, as in Dovecot.
pub const LZ4_BLOCK_BYTES_MAX: usize = 1 << 20;
/// Maximum labels that the error for a Takeout file in an unknown language quotes.
pub const QUOTED_LABELS_MAX: usize = 12;
/// Largest file with the rights of a folder.
pub const ACL_FILE_BYTES_MAX: usize = 256 << 10;
/// Longest file name that an export gives to a folder. File systems allow 255 bytes, and servers append suffixes.
pub const EXPORTED_NAME_BYTES_MAX: usize = 240;

const _: () = assert!(FILE_LINE_BYTES_MAX <= FILE_CHUNK_BYTES && SEPARATOR_BYTES_MAX <= FILE_LINE_BYTES_MAX);

mail_model::limits_table!("mail-files":
    IN_MEMORY_BYTES_MAX, FILE_CHUNK_BYTES, FILE_LINE_BYTES_MAX, SEPARATOR_BYTES_MAX, FORMAT_PROBE_BYTES, HIDDEN_FIELDS_MAX,
    IMPORTED_KEYWORDS_MAX, DIRECTORY_DEPTH_MAX, EXPORTED_NAME_BYTES_MAX, COMPRESSION_WINDOW_BYTES_MAX, LZ4_BLOCK_BYTES_MAX,
    QUOTED_LABELS_MAX, ACL_FILE_BYTES_MAX, STRAY_PROBE_BYTES,
);
