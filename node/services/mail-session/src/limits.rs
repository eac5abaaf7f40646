//! The protocol-independent limits of SMTP and POP3 sessions, with compile-time checks of their relations. The wire crates have
//! the protocol-specific limits. Limits shared with IMAP are defined here too; `imap::limits` lists them with the other IMAP
//! limits.

use std::time::Duration;

/// Buffered reply bytes that trigger a write.
pub const OUTPUT_BYTES: usize = 32 << 10;
/// Capacity of the output buffer that is retained between replies, in bytes. An idle connection holds no more.
pub const OUTPUT_RETAINED_BYTES_MAX: usize = 1 << 10;
/// Bytes of one write.
pub const WRITE_BYTES: usize = 32 << 10;
/// Timeout for one write. A client that reads less than 180 bytes a second only wastes resources.
pub const WRITE_TIMEOUT: Duration = Duration::from_mins(3);
/// Read size for a quiet client, in bytes. An idle connection holds a buffer of this size.
pub const READ_BYTES_QUIET: usize = 1 << 10;
/// Read size after a client has filled the previous read, in bytes.
pub const READ_BYTES_BUSY: usize = 16 << 10;
/// Timeout for a TLS handshake that begins within the session.
pub const START_TLS_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout for closing a connection.
pub const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum lifetime of a connection, however busy. The client can then reconnect.
pub const CONNECTION_LIFETIME_MAX: Duration = Duration::from_hours(24);

/// Bytes that POP3's TOP reads first. They hold the header and the first lines of nearly every message, and lie in one piece of
/// the body.
pub const TOP_BYTES: u64 = 64 << 10;
/// Bytes of the messages that a POP3 session reads in advance as one batch. It has at most two batches.
pub const READ_AHEAD_BYTES: u64 = 128 << 10;
/// Messages in one such batch.
pub const READ_AHEAD_MESSAGES: usize = 32;
/// Messages of such a batch that are read from other nodes concurrently.
pub const READ_AHEAD_CONCURRENCY: usize = 4;
/// Timeout for reading such a batch. After it, each message is read when the client asks for it.
pub const READ_AHEAD_TIMEOUT: Duration = Duration::from_secs(3);
/// The age after which such a batch is not used.
pub const READ_AHEAD_TTL: Duration = Duration::from_secs(20);
/// Timeout for releasing a POP3 maildrop lock. If that fails, the lock expires.
pub const LOCK_RELEASE_TIMEOUT: Duration = Duration::from_secs(5);

/// Compression level, from 1 to 9. Higher levels take much more time and save little.
pub const DEFLATE_LEVEL: u32 = 2;
/// Writes up to this size are sent uncompressed, to avoid setting up a compressor of 300 KiB.
pub const DEFLATE_PLAIN_BYTES_MAX: usize = 256;

const _: () = assert!(READ_BYTES_QUIET < READ_BYTES_BUSY && OUTPUT_RETAINED_BYTES_MAX < OUTPUT_BYTES);
const _: () = assert!(READ_AHEAD_TIMEOUT.as_secs() < READ_AHEAD_TTL.as_secs());
const _: () = assert!(WRITE_TIMEOUT.as_secs() < CONNECTION_LIFETIME_MAX.as_secs());

/// Longest time that a login waits for its account's switch from the old server.
pub const SWITCH_WAIT_MAX: Duration = Duration::from_secs(15);

/// How often that login checks whether the switch is complete.
pub const SWITCH_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// A session that is passed to the old server ends after this time without traffic. The server's own timeout is shorter.
pub const PROXY_IDLE_TIMEOUT: Duration = Duration::from_secs(3_600);

mail_model::limits_table!("node: smtp and pop3":
    OUTPUT_BYTES, OUTPUT_RETAINED_BYTES_MAX as "OUTPUT_KEEP_BYTES", WRITE_BYTES, WRITE_TIMEOUT as "WRITE_WITHIN",
    READ_BYTES_QUIET, READ_BYTES_BUSY, START_TLS_TIMEOUT as "START_TLS_WITHIN", CLOSE_TIMEOUT as "CLOSE_WITHIN",
    CONNECTION_LIFETIME_MAX as "CONNECTION_WITHIN", TOP_BYTES, LOCK_RELEASE_TIMEOUT as "RELEASE_WITHIN", DEFLATE_LEVEL,
    DEFLATE_PLAIN_BYTES_MAX,
    READ_AHEAD_BYTES, READ_AHEAD_MESSAGES, READ_AHEAD_CONCURRENCY, READ_AHEAD_TIMEOUT, READ_AHEAD_TTL,
    SWITCH_WAIT_MAX, SWITCH_POLL_INTERVAL, PROXY_IDLE_TIMEOUT,
);
