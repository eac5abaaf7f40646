//! Every bound of SMTP and POP3 sessions that does not depend on the protocol, in one place, with the relations between
//! them proved. The wire crates have those of each protocol. Bounds that IMAP sessions have in common with these get their
//! value here, too; `imap::limits` shows them with the others of IMAP.

use std::time::Duration;

/// Bytes of replies that wait for more to go with them.
pub const OUTPUT_BYTES: usize = 32 << 10;
/// Room for replies that is kept from one to the next, in bytes; an idle connection holds no more.
pub const OUTPUT_KEEP_BYTES: usize = 1 << 10;
/// Bytes of one write.
pub const WRITE_BYTES: usize = 32 << 10;
/// Time for one write: a client that takes less than 180 bytes a second holds resources for nothing.
pub const WRITE_WITHIN: Duration = Duration::from_mins(3);
/// Bytes of one read from a client that is quiet; an idle connection holds so many.
pub const READ_BYTES_QUIET: usize = 1 << 10;
/// Bytes of one read from a client that has just filled one.
pub const READ_BYTES_BUSY: usize = 16 << 10;
/// Time for a TLS handshake that begins within the session.
pub const START_TLS_WITHIN: Duration = Duration::from_secs(30);
/// Time for the end of a connection.
pub const CLOSE_WITHIN: Duration = Duration::from_secs(5);
/// Time for one connection as a whole, however busy: whoever wants more connects again.
pub const CONNECTION_WITHIN: Duration = Duration::from_hours(24);

/// Bytes that POP3's TOP reads first. They hold the header and the first lines of nearly every message, and are one piece
/// of it.
pub const TOP_BYTES: u64 = 64 << 10;
/// How long a POP3 session waits to give its maildrop's lock back; without an answer it runs out.
pub const RELEASE_WITHIN: Duration = Duration::from_secs(5);

/// How hard a compressed connection tries, from 1 to 9. Higher levels take much more time and save little.
pub const DEFLATE_LEVEL: u32 = 2;
/// It sends up to so many bytes as they are, rather than set up a compressor of 300 KiB for them.
pub const DEFLATE_PLAIN_BYTES_MAX: usize = 256;

const _: () = assert!(READ_BYTES_QUIET < READ_BYTES_BUSY && OUTPUT_KEEP_BYTES < OUTPUT_BYTES);
const _: () = assert!(WRITE_WITHIN.as_secs() < CONNECTION_WITHIN.as_secs());

mail_model::limits_table!("node: smtp and pop3":
    OUTPUT_BYTES, OUTPUT_KEEP_BYTES, WRITE_BYTES, WRITE_WITHIN, READ_BYTES_QUIET, READ_BYTES_BUSY, START_TLS_WITHIN,
    CLOSE_WITHIN, CONNECTION_WITHIN, TOP_BYTES, RELEASE_WITHIN,
    DEFLATE_LEVEL, DEFLATE_PLAIN_BYTES_MAX,
);
