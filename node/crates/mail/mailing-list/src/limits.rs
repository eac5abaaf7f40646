//! Limits of mailing lists.

const DAY_MS: u64 = 86_400_000;

/// Bytes in a setting of one line, and in the name of a member.
pub const LINE_BYTES_MAX: usize = 200;
/// Bytes in a setting of several lines.
pub const TEXT_BYTES_MAX: usize = 10_000;
/// Bytes in a setting that lists senders.
pub const PATTERNS_BYTES_MAX: usize = 200_000;
/// Regular expressions in such a setting.
pub const EXPRESSIONS_MAX: usize = 200;
/// Memory of one compiled expression.
pub const EXPRESSION_BYTES_MAX: usize = 256 << 10;
/// Owners of a list, and moderators.
pub const OWNERS_MAX: usize = 100;
/// Bytes in the header of a post.
pub const HEADER_BYTES_MAX: usize = 256 << 10;
/// Bytes that the archive's index and the moderators' page keep of a subject.
pub const SUBJECT_BYTES_MAX: usize = 300;
/// Bytes of a text part that are searched for a request, such as one to leave.
pub const REQUEST_SOURCE_BYTES_MAX: usize = 64 << 10;
/// Lines of an author's own text that are searched for it.
pub const REQUEST_LINES_MAX: usize = 10;
/// Words in a line that is a request.
pub const REQUEST_WORDS_MAX: usize = 20;
/// Ancestors of a post that are looked up to find its thread.
pub const ANCESTORS_MAX: usize = 4;
/// Bounces count as one within this time.
pub const BOUNCE_INTERVAL_MS: u64 = DAY_MS;
/// Earlier bounces are forgotten after this time without one. A monthly list has to reach its limit, too.
pub const BOUNCE_MEMORY_MS: u64 = 45 * DAY_MS;
/// A probe that has not bounced within this time has arrived.
pub const PROBE_TIMEOUT_MS: u64 = 7 * DAY_MS;
/// Members that one call of the admin API adds or removes.
pub const MEMBERS_PER_CALL: usize = 500;
/// Old URLs that one call stores.
pub const OLD_URLS_PER_CALL: usize = 1_000;
/// Keys of imported members and posts in one call, which is one log entry.
pub const IMPORT_KEYS_PER_CALL: usize = 1_000;
/// Bytes in such a key.
pub const IMPORT_KEY_BYTES_MAX: usize = 64;

// In JSON, a member has less than 2,000 bytes.
const _: () = assert!(MEMBERS_PER_CALL * 2_000 < cluster_config::limits::CALL_BYTES_MAX);

mail_model::limits_table!("mailing-list":
    LINE_BYTES_MAX, TEXT_BYTES_MAX, PATTERNS_BYTES_MAX, EXPRESSIONS_MAX, EXPRESSION_BYTES_MAX, OWNERS_MAX, HEADER_BYTES_MAX,
    SUBJECT_BYTES_MAX, ANCESTORS_MAX, BOUNCE_INTERVAL_MS, BOUNCE_MEMORY_MS, PROBE_TIMEOUT_MS,
    MEMBERS_PER_CALL, OLD_URLS_PER_CALL, IMPORT_KEYS_PER_CALL, IMPORT_KEY_BYTES_MAX,
    REQUEST_SOURCE_BYTES_MAX, REQUEST_LINES_MAX, REQUEST_WORDS_MAX,
);
