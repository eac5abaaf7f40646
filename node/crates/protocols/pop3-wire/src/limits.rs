//! All limits of a POP3 connection. Compile-time assertions check the relations between them.

use std::time::Duration;

/// Longest command line in octets, CR LF included (RFC 2449 4).
pub const COMMAND_BYTES_MAX: usize = 255;

/// Longest line of an AUTH exchange in octets, CR LF included. Also applies to the AUTH command, whose initial response may
/// exceed the command limit (RFC 5034 4), for example a token that lists groups.
pub const AUTH_LINE_BYTES_MAX: usize = 32 << 10;

/// Maximum bytes of input buffered behind an unanswered command, or while waiting for the end of a line.
pub const INPUT_BYTES_MAX: usize = 36 << 10;

/// Longest status line in octets, CR LF included (RFC 2449 4).
pub const STATUS_BYTES_MAX: usize = 512;

/// Bytes of unsent replies at which command processing pauses. Long listings are generated incrementally within this limit. A
/// message chunk from the session is always appended whole.
pub const OUTPUT_PAUSE_BYTES: usize = 64 << 10;

/// Malformed or out-of-sequence commands allowed before the connection is closed.
pub const ERRORS_MAX: u32 = 20;

/// Unknown commands allowed before the connection is closed. Low, because they come from programs that speak another protocol.
pub const UNKNOWN_COMMANDS_MAX: u32 = 5;

/// Failed logins after which the connection is closed.
pub const AUTH_FAILURES_MAX: u32 = 3;

/// Longest unique id in octets (RFC 1939 7).
pub const UIDL_BYTES_MAX: usize = 70;

/// Inactivity timeout after login. RFC 1939 3 requires at least ten minutes.
pub const IDLE_TIMEOUT: Duration = Duration::from_mins(10);

/// Timeout between commands before login. A client that has to reconnect loses nothing.
pub const LOGIN_TIMEOUT: Duration = Duration::from_mins(2);

const _: () = assert!(COMMAND_BYTES_MAX < AUTH_LINE_BYTES_MAX);
const _: () = assert!(AUTH_LINE_BYTES_MAX < INPUT_BYTES_MAX);
const _: () = assert!(UNKNOWN_COMMANDS_MAX < ERRORS_MAX);
const _: () = assert!(IDLE_TIMEOUT.as_secs() >= 600 && LOGIN_TIMEOUT.as_secs() < IDLE_TIMEOUT.as_secs());
// A UIDL line, `+OK number id`, is a status line.
const _: () = assert!("+OK 4294967295 \r\n".len() + UIDL_BYTES_MAX < STATUS_BYTES_MAX);

mail_model::limits_table!("pop3-wire":
    COMMAND_BYTES_MAX, AUTH_LINE_BYTES_MAX, INPUT_BYTES_MAX, STATUS_BYTES_MAX,
    OUTPUT_PAUSE_BYTES as "OUTPUT_BYTES_PAUSE", ERRORS_MAX, UNKNOWN_COMMANDS_MAX, AUTH_FAILURES_MAX, UIDL_BYTES_MAX,
    IDLE_TIMEOUT, LOGIN_TIMEOUT,
);
