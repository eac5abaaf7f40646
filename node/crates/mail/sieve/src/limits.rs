//! The limits of a script and of one run.

use crate::date::DAY_SECONDS;

/// Deepest nesting of blocks and tests.
pub const NESTING_MAX: usize = 64;

/// Memory of one compiled regular expression or body test.
pub const PATTERN_BYTES_MAX: usize = 1 << 20;

/// Memory of all compiled patterns of one script.
pub const SCRIPT_PATTERNS_BYTES_MAX: usize = 16 << 20;

/// Memory of an account's active script together with those that it includes.
pub const PROGRAM_BYTES_MAX: usize = 32 << 20;

/// Memory of the states that one search builds as it goes.
pub const SEARCH_CACHE_BYTES: usize = 256 << 10;

/// Steps of each top-level script with all that it includes. A step is about the time to compare one byte, so this takes a few seconds at worst.
pub const STEPS_MAX: u64 = 1_000_000_000;

/// Steps that a command or a test costs by itself.
pub const STATEMENT_STEPS: usize = 200;

/// Deepest nesting of included scripts.
pub const INCLUDE_DEPTH_MAX: usize = 10;

/// Variables of one script, and global variables. RFC 5229 6 asks for 128.
pub const VARIABLES_MAX: usize = 1_024;

/// Longest value of a variable. Longer values are truncated (RFC 5229 6).
pub const VARIABLE_BYTES_MAX: usize = 16 << 10;

/// Longest string with its variables expanded. Longer strings are truncated.
pub const EXPANDED_BYTES_MAX: usize = 128 << 10;

/// Memory for the expanded strings and the compiled patterns of one command or test.
pub const STATEMENT_BYTES_MAX: usize = 4 << 20;

/// Folders that the account files one message into. The site has the same number for itself, also in the next three limits.
pub const FOLDERS_MAX: usize = 32;

/// Addresses that one message is redirected to, together with those that are notified of it.
pub const REDIRECTS_MAX: usize = 32;

/// Different `duplicate` tests in one run.
pub const DUPLICATE_CHECKS_MAX: usize = 32;

/// Skipped commands that one run reports.
pub const SKIPPED_ACTIONS_MAX: usize = 8;

/// Flags on one message, and in one variable. Further flags are ignored.
pub const FLAGS_MAX: usize = 32;

/// Longest text of a vacation reply or a rejection.
pub const REPLY_BYTES_MAX: usize = 64 << 10;

/// Header fields of a mailto URI, beside recipients, subject and body. Further fields are ignored.
pub const NOTIFICATION_FIELDS_MAX: usize = 16;

/// Longest value of a header field that a script writes. Longer values are truncated.
pub const FIELD_VALUE_BYTES_MAX: usize = 8 << 10;

/// Header fields that the account's scripts add to one message. The site has the same number for itself, also in the next limit.
pub const ADDED_FIELDS_MAX: usize = 64;

/// Differently edited versions of one message that are filed or redirected. Each is stored in full.
pub const EDITED_VERSIONS_MAX: usize = 4;

/// Fields of a header that can be edited.
pub const EDITED_HEADER_FIELDS_MAX: usize = 10_000;

/// Memory for the header fields of a message. Fields that do not fit are invisible to tests.
pub const HEADER_BYTES_MAX: usize = 512 << 10;

/// Bytes of a body part that `:value` compares.
pub const COMPARED_BODY_BYTES: usize = 4 << 10;

/// Bytes of a body part that a regular expression with back references is compared with.
pub const BACKTRACKED_BODY_BYTES: usize = 32 << 10;

/// Open alternatives and recorded offsets of such an expression. Beyond that, the run counts as out of steps.
pub const BACKTRACKING_TASKS_MAX: usize = 1 << 18;

/// Characters at the start of a range such as `[a-z]` whose other case `i;unicode-casemap` adds to it.
pub const CASED_RANGE_CHARACTERS_MAX: usize = 256;

/// Lines of the log of one run.
pub const LOG_LINES_MAX: usize = 10_000;

/// Time between two vacation replies to one sender, unless the script sets it (RFC 5230 4.1).
pub const VACATION_SECONDS_DEFAULT: u64 = 7 * DAY_SECONDS;

/// Longest time between two vacation replies to one sender. Longer times are cut.
pub const VACATION_SECONDS_MAX: u64 = 365 * DAY_SECONDS;

/// How long `duplicate` remembers a message, unless the script sets it.
pub const DUPLICATE_SECONDS_DEFAULT: u64 = 7 * DAY_SECONDS;

/// Longest time that `duplicate` remembers a message. Longer times are cut.
pub const DUPLICATE_SECONDS_MAX: u64 = 90 * DAY_SECONDS;

/// Longest subject on the account page.
pub const SETTINGS_SUBJECT_CHARACTERS_MAX: usize = 200;

/// Longest vacation text on the account page.
pub const SETTINGS_TEXT_BYTES_MAX: usize = 4 << 10;

/// Its HTML form, which only a JMAP client can set.
pub const SETTINGS_HTML_BYTES_MAX: usize = 12 << 10;

/// The memory of a compiled script for each byte of its text.
pub const BYTES_PER_SOURCE_BYTE: usize = 12;

// Encoded words take less than five times the space.
const _: () = assert!(5 * FIELD_VALUE_BYTES_MAX <= mail_message::limits::FIELD_BYTES_MAX);
const _: () = assert!(REPLY_BYTES_MAX < EXPANDED_BYTES_MAX && VARIABLE_BYTES_MAX < EXPANDED_BYTES_MAX);
const _: () = assert!(4 * (SETTINGS_TEXT_BYTES_MAX + SETTINGS_HTML_BYTES_MAX) <= REPLY_BYTES_MAX);

mail_model::limits_table!("sieve":
    NOTIFICATION_FIELDS_MAX, FIELD_VALUE_BYTES_MAX, ADDED_FIELDS_MAX, EDITED_VERSIONS_MAX, EDITED_HEADER_FIELDS_MAX,
    NESTING_MAX, PATTERN_BYTES_MAX, SCRIPT_PATTERNS_BYTES_MAX, PROGRAM_BYTES_MAX, SEARCH_CACHE_BYTES, STEPS_MAX, INCLUDE_DEPTH_MAX,
    VARIABLES_MAX, VARIABLE_BYTES_MAX, EXPANDED_BYTES_MAX, STATEMENT_BYTES_MAX, FOLDERS_MAX, REDIRECTS_MAX, DUPLICATE_CHECKS_MAX, FLAGS_MAX,
    SETTINGS_HTML_BYTES_MAX, REPLY_BYTES_MAX, HEADER_BYTES_MAX, COMPARED_BODY_BYTES,
    BACKTRACKED_BODY_BYTES, BACKTRACKING_TASKS_MAX, CASED_RANGE_CHARACTERS_MAX, LOG_LINES_MAX, VACATION_SECONDS_DEFAULT,
    VACATION_SECONDS_MAX, DUPLICATE_SECONDS_DEFAULT, DUPLICATE_SECONDS_MAX, SETTINGS_SUBJECT_CHARACTERS_MAX,
    SETTINGS_TEXT_BYTES_MAX, SKIPPED_ACTIONS_MAX, STATEMENT_STEPS, BYTES_PER_SOURCE_BYTE,
);
