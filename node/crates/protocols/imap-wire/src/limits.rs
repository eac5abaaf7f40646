//! All limits of the IMAP wire protocol. Compile-time assertions check the relations between them.
//!
//! Must not know: limits that the cluster configuration can change. Those are passed in as [`AppendLimit`].

use std::time::Duration;

use mail_model::limits::ENTRY_VALUE_BYTES_MAX;
use mail_model::{KEYWORD_BYTES_MAX, NAME_BYTES_MAX, SASL_TEXT_BYTES_MAX};

/// Longest line without its literals. RFC 2683 3.2.1.5 asks for 8,000 octets; clients with long UID sets send more. A longer line
/// closes the connection, because the end of its command cannot be determined.
pub const LINE_BYTES_MAX: usize = 64 << 10;
/// Longest line before login. OAuth tokens, Kerberos tickets and a full ID must fit.
pub const LINE_BYTES_MAX_BEFORE_LOGIN: usize = 32 << 10;

/// Largest literal that is buffered: names, patterns, search strings, passwords.
pub const LITERAL_BYTES_MAX: usize = 16 << 10;
/// Largest literal before login.
pub const LITERAL_BYTES_MAX_BEFORE_LOGIN: usize = 2 << 10;

/// Largest command, counting all its lines and buffered literals.
pub const COMMAND_BYTES_MAX: usize = 128 << 10;
/// Largest SETMETADATA command, whose literals are entry values.
pub const SETMETADATA_BYTES_MAX: usize = 512 << 10;

/// Input bytes buffered for [`crate::ImapServer::poll`]. Above this the caller stops reading from the socket, and TCP applies
/// backpressure to the client.
pub const INPUT_BYTES_MAX: usize = LINE_BYTES_MAX + (4 << 10);

/// An empty input buffer larger than this is freed, so that idle sessions stay small.
pub const INPUT_IDLE_CAPACITY_BYTES_MAX: usize = 4 << 10;

/// Longest tag; clients use about five octets.
pub const TAG_BYTES_MAX: usize = 128;

/// Longest name of a SASL mechanism (RFC 4422 3.1).
pub const MECHANISM_BYTES_MAX: usize = 20;

/// Consecutive bad commands after which the peer is assumed not to be an IMAP client and is disconnected.
pub const ERRORS_MAX: u32 = 20;
/// Consecutive bad commands before login, when the peer may be an HTTP client or a port scanner.
pub const ERRORS_MAX_BEFORE_LOGIN: u32 = 5;

/// Members of a sequence set. A line full of five-digit UIDs has fewer members.
pub const SEQUENCE_MEMBERS_MAX: usize = 16_384;

/// Nesting depth of NOT, OR and parentheses in SEARCH. Also bounds the recursion during evaluation.
pub const SEARCH_DEPTH_MAX: usize = 32;
/// Search keys in one command.
pub const SEARCH_KEYS_MAX: usize = 1_000;

/// Items in one FETCH.
pub const FETCH_ITEMS_MAX: usize = 200;
/// Part numbers in one section specification.
pub const SECTION_DEPTH_MAX: usize = 64;
/// Field names in one HEADER.FIELDS.
pub const FIELD_NAMES_MAX: usize = 200;

/// Keywords in one STORE or APPEND. A message cannot hold more keywords (DESIGN M7).
pub const KEYWORDS_MAX: usize = 100;

/// Messages in one APPEND (MULTIAPPEND). Together they become one log entry.
pub const APPEND_MESSAGES_MAX: usize = 500;

/// Field-value pairs of one ID (RFC 2971 3.3).
pub const ID_PAIRS_MAX: usize = 30;
/// Longest field name of ID in octets (RFC 2971 3.3).
pub const ID_FIELD_BYTES_MAX: usize = 30;
/// Longest value of ID in octets (RFC 2971 3.3).
pub const ID_VALUE_BYTES_MAX: usize = 1_024;

/// Longest LIST pattern, reference included, in octets of UTF-8. A longer pattern could match a name only if the excess were
/// wildcards.
pub const PATTERN_BYTES_MAX: usize = 2 * NAME_BYTES_MAX;

/// Patterns in one LIST (RFC 5258 3). Each is matched against every name.
pub const PATTERNS_MAX: usize = 32;

/// Inactivity timeout of an authenticated session (RFC 3501 5.4 asks for at least 30 minutes).
pub const AUTOLOGOUT_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// Inactivity timeout before login. Some clients connect first and then prompt the user for the password.
pub const AUTOLOGOUT_TIMEOUT_BEFORE_LOGIN: Duration = Duration::from_secs(3 * 60);
/// Keepalive interval during IDLE, so that NAT devices do not drop the connection.
pub const IDLE_KEEPALIVE_INTERVAL: Duration = Duration::from_secs(2 * 60);

/// Longest string that is sent quoted; RFC 2683 3.4.2 advises against long quoted strings.
pub const QUOTED_BYTES_MAX: usize = 1_000;

/// UID ranges in one VANISHED line. Further ranges go on additional lines.
pub const VANISHED_RANGES_MAX: usize = 300;

const _: () = assert!(INPUT_BYTES_MAX > LINE_BYTES_MAX, "a line that is allowed must fit");
const _: () = assert!(
    COMMAND_BYTES_MAX >= LINE_BYTES_MAX + LITERAL_BYTES_MAX,
    "a full line may have a literal"
);
const _: () = assert!(
    LINE_BYTES_MAX <= ENTRY_VALUE_BYTES_MAX,
    "a quoted value is never too large"
);
const _: () = assert!(SETMETADATA_BYTES_MAX >= LINE_BYTES_MAX + ENTRY_VALUE_BYTES_MAX);
const _: () = assert!(LINE_BYTES_MAX_BEFORE_LOGIN <= LINE_BYTES_MAX);
const _: () = assert!(LITERAL_BYTES_MAX_BEFORE_LOGIN <= LITERAL_BYTES_MAX);
const _: () = assert!(
    LITERAL_BYTES_MAX_BEFORE_LOGIN >= SASL_TEXT_BYTES_MAX,
    "any password may come as literal"
);
// For two octets of UTF-8, modified UTF-7 needs at most 8/3 octets plus its two shift characters.
const _: () = assert!(
    LITERAL_BYTES_MAX >= 5 * NAME_BYTES_MAX,
    "any mailbox name may come as literal"
);
const _: () = assert!(LITERAL_BYTES_MAX >= ID_VALUE_BYTES_MAX);
const _: () = assert!(
    LINE_BYTES_MAX >= KEYWORDS_MAX * (KEYWORD_BYTES_MAX + 1),
    "all keywords fit into one STORE"
);
const _: () = assert!(AUTOLOGOUT_TIMEOUT.as_secs() >= 30 * 60);
const _: () = assert!(IDLE_KEEPALIVE_INTERVAL.as_secs() < AUTOLOGOUT_TIMEOUT.as_secs());

/// Largest message that APPEND accepts, in octets. Comes from the cluster configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AppendLimit(pub u64);

mail_model::limits_table!("imap-wire":
    LINE_BYTES_MAX, LINE_BYTES_MAX_BEFORE_LOGIN, LITERAL_BYTES_MAX, LITERAL_BYTES_MAX_BEFORE_LOGIN, COMMAND_BYTES_MAX,
    INPUT_BYTES_MAX, INPUT_IDLE_CAPACITY_BYTES_MAX as "INPUT_KEEP_BYTES", TAG_BYTES_MAX, MECHANISM_BYTES_MAX,
    ERRORS_MAX, ERRORS_MAX_BEFORE_LOGIN, SEQUENCE_MEMBERS_MAX, SEARCH_DEPTH_MAX, SEARCH_KEYS_MAX, FETCH_ITEMS_MAX,
    SECTION_DEPTH_MAX, FIELD_NAMES_MAX, KEYWORDS_MAX, APPEND_MESSAGES_MAX, ID_PAIRS_MAX, ID_FIELD_BYTES_MAX,
    ID_VALUE_BYTES_MAX, PATTERN_BYTES_MAX, AUTOLOGOUT_TIMEOUT as "AUTOLOGOUT",
    AUTOLOGOUT_TIMEOUT_BEFORE_LOGIN as "AUTOLOGOUT_BEFORE_LOGIN", IDLE_KEEPALIVE_INTERVAL as "IDLE_KEEPALIVE",
    QUOTED_BYTES_MAX, PATTERNS_MAX, VANISHED_RANGES_MAX, SETMETADATA_BYTES_MAX,
);
