//! All limits of a ManageSieve connection.

use std::time::Duration;

use mail_model::limits::SCRIPT_BYTES_MAX;

/// Longest line in octets. A bearer token may take most of it.
pub const LINE_BYTES_MAX: usize = 32 << 10;

/// Maximum bytes of input buffered behind an unanswered command.
pub const INPUT_BYTES_MAX: usize = 36 << 10;

/// Bytes of unsent replies at which command processing pauses.
pub const OUTPUT_PAUSE_BYTES: usize = 64 << 10;

/// Bytes of all strings of one command, after login. Before, [`LINE_BYTES_MAX`] applies.
pub const COMMAND_BYTES_MAX: usize = SCRIPT_BYTES_MAX + LINE_BYTES_MAX;

/// Bytes of an oversized command that are read and dropped, so that it gets a reply. A larger one closes the connection.
pub const DROPPED_BYTES_MAX: usize = 16 << 20;

/// Words of one command. No command has more than three.
pub const WORDS_MAX: usize = 8;

/// Longest string that is sent in quotes (RFC 5804 4).
pub const QUOTED_BYTES_MAX: usize = 1_024;

/// Malformed or out-of-sequence commands allowed before the connection is closed.
pub const ERRORS_MAX: u32 = 20;

/// Unknown commands allowed before the connection is closed.
pub const UNKNOWN_COMMANDS_MAX: u32 = 5;

/// Failed logins after which the connection is closed.
pub const AUTH_FAILURES_MAX: u32 = 3;

/// Inactivity timeout after login. RFC 5804 1.2 requires at least 30 minutes.
pub const IDLE_TIMEOUT: Duration = Duration::from_mins(30);

/// Timeout between commands before login.
pub const LOGIN_TIMEOUT: Duration = Duration::from_mins(2);

const _: () = assert!(LINE_BYTES_MAX < INPUT_BYTES_MAX && COMMAND_BYTES_MAX < DROPPED_BYTES_MAX);

mail_model::limits_table!("managesieve-wire":
    LINE_BYTES_MAX, INPUT_BYTES_MAX, OUTPUT_PAUSE_BYTES, COMMAND_BYTES_MAX, DROPPED_BYTES_MAX, WORDS_MAX, QUOTED_BYTES_MAX,
    ERRORS_MAX, UNKNOWN_COMMANDS_MAX, AUTH_FAILURES_MAX, IDLE_TIMEOUT, LOGIN_TIMEOUT,
);
