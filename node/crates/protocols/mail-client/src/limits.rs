//! The limits on what an old server may send, and on how long it may take.

use std::time::Duration;

/// How long an old server may send or accept nothing. It may have to index a large folder before it answers.
pub const OLD_SERVER_IDLE_TIMEOUT: Duration = Duration::from_secs(300);
/// How long an old server may take to confirm the end of a session.
pub const OLD_SERVER_LOGOUT_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest line or IMAP response of an old server in bytes, not counting a message in it.
pub const OLD_SERVER_RESPONSE_BYTES_MAX: usize = 1 << 20;
/// Maximum lines or responses that an old server may send for one command.
pub const OLD_SERVER_RESPONSES_MAX: usize = 20_000_000;
/// Maximum values, such as flags, in one IMAP response of an old server.
pub const OLD_SERVER_VALUES_MAX: usize = 10_000;
/// Maximum nesting of lists in an IMAP response of an old server.
pub const OLD_SERVER_NESTING_MAX: usize = 32;
/// Maximum folders, and maximum subscriptions, of one account on an old server.
pub const OLD_SERVER_FOLDERS_MAX: usize = 100_000;
/// Longest folder name on an old server in bytes.
pub const OLD_SERVER_NAME_BYTES_MAX: usize = 8 << 10;
/// Maximum messages in one folder on an old server.
pub const OLD_SERVER_MESSAGES_MAX: usize = 5_000_000;
/// How often a changing folder is listed before the old server is taken to omit messages.
pub const OLD_SERVER_LISTING_ATTEMPTS_MAX: usize = 8;
/// How often a busy folder is counted again while STATUS and EXISTS leave open whether messages are hidden.
pub const OLD_SERVER_RECOUNTS_MAX: usize = 20;
/// How many bytes of a message header are kept to compare messages on an old server.
pub const OLD_SERVER_HEADER_BYTES_MAX: usize = 256 << 10;
/// Maximum headers that are requested from an old server at once. The commands must fit in a socket buffer.
pub const OLD_SERVER_HEADER_BATCH_MAX: usize = 200;
/// Longest UIDL that is taken from an old server, in bytes. RFC 1939 allows 70.
pub const OLD_SERVER_UIDL_BYTES_MAX: usize = 255;
/// How many bytes of an old server's text are quoted in an error.
pub const OLD_SERVER_TEXT_BYTES_MAX: usize = 500;
/// Longest response of an old ManageSieve server in bytes, with the script in it.
pub const OLD_SERVER_SIEVE_BYTES_MAX: usize = 8 << 20;
/// Longest string in bytes that is sent to an old ManageSieve server in quotes (RFC 5804, section 4).
pub const OLD_SERVER_SIEVE_QUOTED_BYTES_MAX: usize = 1_024;

const _: () = assert!(mail_model::limits::SCRIPT_BYTES_MAX < OLD_SERVER_SIEVE_BYTES_MAX);
const _: () = assert!(OLD_SERVER_MESSAGES_MAX < OLD_SERVER_RESPONSES_MAX);

mail_model::limits_table!("mail-client":
    OLD_SERVER_IDLE_TIMEOUT, OLD_SERVER_LOGOUT_TIMEOUT, OLD_SERVER_RESPONSE_BYTES_MAX, OLD_SERVER_RESPONSES_MAX,
    OLD_SERVER_VALUES_MAX, OLD_SERVER_NESTING_MAX, OLD_SERVER_FOLDERS_MAX, OLD_SERVER_NAME_BYTES_MAX,
    OLD_SERVER_MESSAGES_MAX, OLD_SERVER_HEADER_BYTES_MAX, OLD_SERVER_HEADER_BATCH_MAX, OLD_SERVER_UIDL_BYTES_MAX,
    OLD_SERVER_TEXT_BYTES_MAX, OLD_SERVER_SIEVE_BYTES_MAX, OLD_SERVER_SIEVE_QUOTED_BYTES_MAX,
    OLD_SERVER_LISTING_ATTEMPTS_MAX,
    OLD_SERVER_RECOUNTS_MAX,
);
