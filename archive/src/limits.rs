//! Every bound of archives, with the relations between them proved.

/// Bytes after which a pack of a backup takes no further piece.
pub const PACK_BYTES: usize = 16 << 20;
/// Bytes of entries and bodies after which a segment of the archived log takes no further entry.
pub const SEGMENT_BYTES: usize = 16 << 20;
/// Bytes of any file of an archive, and of what it is unpacked to. The base of a group with a terabyte of rows stays below it.
pub const ARCHIVE_FILE_BYTES_MAX: usize = 1 << 30;

/// Bytes of rows in one piece of a base, on average. A changed row costs the next base its piece.
pub(crate) const ROWS_PIECE_BYTES: u32 = 32 << 10;
/// Bytes after which such a piece ends in any case.
pub(crate) const ROWS_PIECE_BYTES_MAX: usize = 1 << 20;
/// Blobs that one piece of a base lists, on average.
pub(crate) const LIST_PIECE_BLOBS: u64 = 256;
/// Blobs after which such a piece ends in any case.
pub(crate) const LIST_PIECE_BLOBS_MAX: usize = 4_096;

/// Files of an archive that are read at once.
pub(crate) const ARCHIVE_READS_AT_ONCE: usize = 8;
/// Pieces of rows that a restore reads in one step.
pub(crate) const ROWS_PIECES_AT_ONCE: usize = 128;
/// Bytes between two wanted pieces of a pack that are read along, to save a request.
pub(crate) const READ_ALONG_BYTES_MAX: u64 = 256 << 10;

/// Bytes of the address of a place.
pub(crate) const PLACE_ADDRESS_BYTES_MAX: usize = 1_024;

const _: () = assert!(2 * PACK_BYTES < ARCHIVE_FILE_BYTES_MAX && 2 * SEGMENT_BYTES < ARCHIVE_FILE_BYTES_MAX);
const _: () = assert!((ROWS_PIECE_BYTES as usize) < ROWS_PIECE_BYTES_MAX && ROWS_PIECE_BYTES_MAX < PACK_BYTES);

mail_model::limits_table!("archive":
    PACK_BYTES, SEGMENT_BYTES, ARCHIVE_FILE_BYTES_MAX, ROWS_PIECE_BYTES, ROWS_PIECE_BYTES_MAX, LIST_PIECE_BLOBS,
    LIST_PIECE_BLOBS_MAX, ARCHIVE_READS_AT_ONCE, ROWS_PIECES_AT_ONCE, READ_ALONG_BYTES_MAX,
    PLACE_ADDRESS_BYTES_MAX,
);
