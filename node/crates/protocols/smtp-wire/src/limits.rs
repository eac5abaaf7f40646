//! All limits of an SMTP or LMTP connection. Compile-time assertions check the relations between them.

use std::time::Duration;

use mail_model::{DOMAIN_BYTES_MAX, LOCAL_BYTES_MAX};

/// Longest command line in octets, CR LF included. RFC 5321 4.5.3.1.4 asks for 512 and leaves room for extensions.
pub const COMMAND_BYTES_MAX: usize = 2_048;

/// Longest line of an AUTH exchange in octets, CR LF included. RFC 4954 4 asks for 12,288; tokens that list groups need more.
pub const AUTH_LINE_BYTES_MAX: usize = 32 << 10;

/// Maximum bytes of input buffered behind an unanswered command, or while waiting for the end of a line. When the buffer is full,
/// TCP applies backpressure to the client.
pub const INPUT_BYTES_MAX: usize = 64 << 10;

/// Longest HELO name, in octets (RFC 5321 4.5.3.1.2).
pub const HELLO_BYTES_MAX: usize = 255;

/// Longest value of ENVID, in octets (RFC 3461 4.4).
pub const ENVELOPE_ID_BYTES_MAX: usize = 100;

/// Longest value of ORCPT, in octets (RFC 3461 4.2).
pub const ORIGINAL_RECIPIENT_BYTES_MAX: usize = 500;

/// Longest reply line in octets, CR LF included (RFC 5321 4.5.3.1.5); longer texts are continued on the next line.
pub const REPLY_LINE_BYTES_MAX: usize = 512;

/// Longest reply text in octets. Longer text is truncated.
pub const REPLY_TEXT_BYTES_MAX: usize = 4_096;

/// Maximum recipients of one transaction (RFC 5321 4.5.3.1.8 requires at least 100). Further recipients get 452 4.5.3.
pub const RECIPIENTS_MAX: usize = 1_000;

/// Maximum rejected recipients per connection. This limit disconnects clients that guess addresses.
pub const REFUSED_RECIPIENTS_MAX: u32 = 100;

/// Maximum transactions of one connection; the next MAIL gets 421.
pub const TRANSACTIONS_MAX: u32 = 10_000;

/// Maximum malformed or out-of-sequence commands per connection, after which the server replies 421.
pub const ERRORS_MAX: u32 = 20;

/// Maximum unknown commands per connection, after which the server replies 421. The limit is low, because such commands come from
/// programs that speak another protocol.
pub const UNKNOWN_COMMANDS_MAX: u32 = 5;

/// Maximum failed logins per connection, after which the server replies 421.
pub const AUTH_FAILURES_MAX: u32 = 3;

/// Maximum consecutive commands that lead to no message (EHLO, RSET, NOOP, VRFY, HELP), after which the server replies 421.
pub const JUNK_COMMANDS_MAX: u32 = 1_000;

/// Maximum CRs before an LF that count as one line ending. Each redundant newline conversion adds one.
pub const LINE_END_CRS_MAX: usize = 8;

/// Received fields that a message may carry. More are treated as a mail loop (RFC 5321 6.3).
pub const RECEIVED_FIELDS_MAX: u32 = 100;

/// Longest line in octets that RFC 5322 2.1.1 lets programs write. Longer lines are counted but accepted, because real messages
/// have them: a whole attachment on one line is not rare. Nothing here or downstream buffers a whole line, so the message size is
/// the only limit.
pub const RECOMMENDED_LINE_BYTES_MAX: usize = 998;

/// Bytes of rejected messages that one connection may send before it is closed.
pub const DISCARDED_BYTES_MAX: u64 = 512 << 20;

/// Message bytes that one event carries at most.
pub const CHUNK_BYTES_MAX: usize = INPUT_BYTES_MAX;

/// Timeout for a client's next command, and for one line from its first byte to its last (RFC 5321 4.5.3.2.7).
pub const COMMAND_TIMEOUT: Duration = Duration::from_mins(5);

/// Inactivity timeout within a message (RFC 5321 4.5.3.2.5).
pub const DATA_TIMEOUT: Duration = Duration::from_mins(3);

/// Timeout for one whole message: enough for 64 MiB at 32 kbit/s. The state machine applies it to each DATA and BDAT command,
/// including rejected ones. The session applies it to all chunks of a message together.
pub const MESSAGE_TIMEOUT: Duration = Duration::from_hours(6);

/// Deadline for the reply after the end of data. The reply is 451 if the outcome is still unknown. Screening adds its own time:
/// up to 40 s for the DNS, or 20 s for the client's name and then the timeout of a filter, whichever is longer. Senders wait ten
/// minutes (RFC 5321 4.5.3.2.6), but during any wait the connection can break, and the message is then sent twice.
pub const FINAL_REPLY_TIME_MAX: Duration = Duration::from_secs(30);

/// The SMTP client's timeout for a greeting, or for the replies to its commands (RFC 5321 4.5.3.2).
pub const REPLY_TIMEOUT: Duration = Duration::from_mins(5);

/// The SMTP client's timeout for the reply to a whole message. Giving up earlier could deliver the message twice (RFC 5321
/// 4.5.3.2.6).
pub const FINAL_REPLY_TIMEOUT: Duration = Duration::from_mins(10);

/// Longest reply that the client reads, in octets, all lines together.
pub const REPLY_READ_BYTES_MAX: usize = 16 << 10;

/// Octets of a reply that are retained for the queue, the log and DSNs.
pub const REPLY_STORED_BYTES_MAX: usize = 512;

/// Longest AUTH command that the client sends with an initial response, CR LF included (RFC 4954 4).
pub const AUTH_SENT_BYTES_MAX: usize = 512;

/// Recipients that the client sends in one transaction: the number that every server must accept (RFC 5321 4.5.3.1.8).
pub const RECIPIENTS_SENT_MAX: usize = 100;

/// Octets of a message that the client buffers before it writes them or sends them as a chunk.
pub const SEND_BUFFER_BYTES: usize = 64 << 10;

/// Maximum chunks that the client sends without waiting for their replies, if the server supports PIPELINING.
pub const CHUNKS_UNANSWERED_MAX: usize = 32;

const _: () = assert!(COMMAND_BYTES_MAX >= 512 + 26 + 500);
const _: () = assert!(COMMAND_BYTES_MAX < AUTH_LINE_BYTES_MAX);
const _: () = assert!(AUTH_LINE_BYTES_MAX < INPUT_BYTES_MAX);
const _: () = assert!(LOCAL_BYTES_MAX + DOMAIN_BYTES_MAX + 3 < RECOMMENDED_LINE_BYTES_MAX - 100);
const _: () = assert!(2 * (LOCAL_BYTES_MAX + DOMAIN_BYTES_MAX) < COMMAND_BYTES_MAX);
const _: () = assert!(RECIPIENTS_MAX >= 100);
const _: () = assert!(UNKNOWN_COMMANDS_MAX < ERRORS_MAX);
const _: () = assert!(FINAL_REPLY_TIME_MAX.as_secs() < DATA_TIMEOUT.as_secs());
const _: () = assert!(DATA_TIMEOUT.as_secs() < MESSAGE_TIMEOUT.as_secs());

mail_model::limits_table!("smtp-wire":
    LINE_END_CRS_MAX, ENVELOPE_ID_BYTES_MAX, ORIGINAL_RECIPIENT_BYTES_MAX, COMMAND_BYTES_MAX, AUTH_LINE_BYTES_MAX,
    INPUT_BYTES_MAX, HELLO_BYTES_MAX, REPLY_LINE_BYTES_MAX, REPLY_TEXT_BYTES_MAX, RECIPIENTS_MAX,
    REFUSED_RECIPIENTS_MAX, TRANSACTIONS_MAX, ERRORS_MAX, UNKNOWN_COMMANDS_MAX, AUTH_FAILURES_MAX,
    JUNK_COMMANDS_MAX as "FRUITLESS_COMMANDS_MAX", RECEIVED_FIELDS_MAX,
    RECOMMENDED_LINE_BYTES_MAX as "LINE_BYTES_ADVISED", DISCARDED_BYTES_MAX, CHUNK_BYTES_MAX, COMMAND_TIMEOUT,
    DATA_TIMEOUT, MESSAGE_TIMEOUT, FINAL_REPLY_TIME_MAX, REPLY_TIMEOUT as "REPLY_WITHIN",
    FINAL_REPLY_TIMEOUT as "FINAL_REPLY_WITHIN", REPLY_READ_BYTES_MAX, REPLY_STORED_BYTES_MAX as "REPLY_KEPT_BYTES_MAX",
    RECIPIENTS_SENT_MAX, SEND_BUFFER_BYTES as "SENT_AT_ONCE_BYTES", CHUNKS_UNANSWERED_MAX, AUTH_SENT_BYTES_MAX,
);
