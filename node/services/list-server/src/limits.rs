//! Limits of the mailing lists' service.

use std::time::Duration;

use mailstore::limits::{LIST_RECORDS_PER_COMMAND, LIST_TARGETS_PER_COMMAND};

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

/// Bytes before the `@` of a list's address.
pub const NAME_BYTES_MAX: usize = 64;
/// Members of a list.
pub const MEMBERS_MAX: usize = 1_000_000;
/// Members, or old URLs, that one entry adds or removes.
pub const MEMBERS_PER_ENTRY: usize = 250;
/// Attempts at a change that other changes get in the way of.
pub const CONFLICT_ATTEMPTS_MAX: usize = 10;

/// How often a leader looks for lists that have work.
pub const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Lists that a node works on at once.
pub const LIST_CONCURRENCY: usize = 4;
/// Delay after a failure.
pub const RETRY_DELAY: Duration = Duration::from_secs(2);
/// Incoming messages, and notices, that a list handles before it goes on with its other work.
pub const MESSAGES_PER_TURN: usize = 20;
/// Members that one entry queues a post for.
pub const COPIES_PER_ENTRY: usize = 100;
/// Targets after which an entry takes no further member.
pub const TARGETS_PER_ENTRY: usize = 500;
/// A list pauses while the queues of its group have so many messages in progress.
pub const BACKLOG_MAX: usize = 400;
/// How often it counts them meanwhile.
pub const BACKLOG_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The longest such pause, so that dead hosts do not stop a list.
pub const BACKLOG_WAIT_MAX: Duration = Duration::from_secs(1);
/// Members of one post who are tried again later, because their accounts take no mail at the moment.
pub const DEFERRED_MEMBERS_MAX: usize = 10_000;
/// The interval between those attempts.
pub const DEFERRED_RETRY_MS: u64 = MINUTE_MS;
/// An author's signature that expires within this time may not pass when the last copy arrives.
pub const SIGNATURE_TTL_MIN_MS: u64 = 15 * MINUTE_MS;
/// Posts that one entry adds to the archive's index.
pub const POSTS_PER_ENTRY: usize = 200;
/// Bytes of a post that the index reads.
pub const INDEXED_HEADER_BYTES: usize = 64 << 10;
/// Posts in a digest. Further ones go into the next, which follows at once.
pub const DIGEST_POSTS_MAX: usize = 100;
/// Bytes in a digest of more than one post.
pub const DIGEST_BYTES_MAX: u64 = 10_000_000;
/// How often a list compares its members with its team, in addition to before each post.
pub const TEAM_CHECK_INTERVAL_MS: u64 = 15 * MINUTE_MS;
/// How often a list compares all its roles with the directory. That only tidies up: each use of a role checks it, too.
pub const ROLE_CHECK_INTERVAL_MS: u64 = DAY_MS;
/// Memberships of one account in one list that can be found by the account's id.
pub const INDEXED_MEMBERSHIPS_MAX: usize = 100;
/// How long the links to leave keep working after a member's address has changed.
pub const FORMER_KEY_TTL_MS: u64 = 365 * DAY_MS;
/// Changes of a member's address that such a link follows.
pub const FORMER_KEYS_MAX: usize = 8;
/// Lists of one group that a search for a person's roles reads at once.
pub const ROLE_SEARCH_CONCURRENCY: usize = 32;
/// Lists that a listing reads at once.
pub const LIST_LOAD_CONCURRENCY: usize = 32;
/// A list counts as delayed if its work has been due for so long without progress.
pub const DELAYED_AFTER_MS: u64 = 5 * MINUTE_MS;

/// Addresses in To and Cc that are resolved to learn whether one of them leads to the list.
pub const ADDRESSEES_RESOLVED_MAX: usize = 50;
/// Posts of one author in an hour that a list accepts on the word of a `relay_from` host. Further ones are held, which ends a loop.
pub const RELAY_POSTS_PER_HOUR_MAX: u32 = 200;
/// The same for replies, of which a loop with a ticket system consists.
pub const RELAY_REPLIES_PER_HOUR_MAX: u32 = 30;

/// Held posts of a list. Beyond them, posts whose author is not proven are dropped.
pub const HELD_POSTS_MAX: usize = 2_000;
/// A held post is dropped after this time.
pub const HELD_POST_TTL_MS: u64 = 30 * DAY_MS;
/// How long a list knows the Message-ID of a post that is not in its archive.
pub const MESSAGE_ID_TTL_MS: u64 = 30 * DAY_MS;
/// The moderators get at most one mail in this time.
pub const MODERATOR_NOTICE_INTERVAL_MS: u64 = 15 * MINUTE_MS;
/// Requests to join that wait for a moderator.
pub const JOIN_REQUESTS_MAX: usize = 2_000;
/// How long a request to join can be confirmed.
pub const CONFIRMATION_TTL_MS: u64 = 3 * DAY_MS;
/// Mails of each kind that others can make a list send to one address in a day.
pub const NOTICES_PER_ADDRESS_MAX: u32 = 5;
/// Requests for confirmation that a list sends in a day.
pub const CONFIRMATIONS_PER_DAY_MAX: u32 = 1_000;
/// How long a sign-in link works.
pub const SIGN_IN_LINK_TTL_MS: u64 = 60 * MINUTE_MS;
/// How long the cookie from such a link works.
pub const COOKIE_TTL_MS: u64 = 14 * DAY_MS;

// One member can lead to as many targets as an alias.
const _: () =
    assert!(TARGETS_PER_ENTRY + cluster_directory::limits::EXPANSION_RECIPIENTS_MAX <= LIST_TARGETS_PER_COMMAND);
// A post reads its ancestors, its own name twice, its thread and its month, and writes eight records.
const _: () = assert!(POSTS_PER_ENTRY * (mailing_list::limits::ANCESTORS_MAX + 5) < LIST_RECORDS_PER_COMMAND);
// A change of address writes five records, and a new member two.
const _: () = assert!(MEMBERS_PER_ENTRY * 7 + MESSAGES_PER_TURN < LIST_RECORDS_PER_COMMAND);

mail_model::limits_table!("node: mailing lists":
    NAME_BYTES_MAX, MEMBERS_MAX, MEMBERS_PER_ENTRY, CONFLICT_ATTEMPTS_MAX, POLL_INTERVAL, LIST_CONCURRENCY, RETRY_DELAY,
    MESSAGES_PER_TURN, COPIES_PER_ENTRY, TARGETS_PER_ENTRY, BACKLOG_MAX, BACKLOG_POLL_INTERVAL, BACKLOG_WAIT_MAX,
    DEFERRED_MEMBERS_MAX, DEFERRED_RETRY_MS, POSTS_PER_ENTRY, INDEXED_HEADER_BYTES, DIGEST_POSTS_MAX, DIGEST_BYTES_MAX,
    TEAM_CHECK_INTERVAL_MS, DELAYED_AFTER_MS, HELD_POSTS_MAX, HELD_POST_TTL_MS, MODERATOR_NOTICE_INTERVAL_MS,
    JOIN_REQUESTS_MAX, CONFIRMATION_TTL_MS, NOTICES_PER_ADDRESS_MAX, CONFIRMATIONS_PER_DAY_MAX, SIGN_IN_LINK_TTL_MS,
    COOKIE_TTL_MS, SIGNATURE_TTL_MIN_MS, MESSAGE_ID_TTL_MS, ROLE_CHECK_INTERVAL_MS, INDEXED_MEMBERSHIPS_MAX,
    LIST_LOAD_CONCURRENCY,
    FORMER_KEY_TTL_MS, FORMER_KEYS_MAX, ROLE_SEARCH_CONCURRENCY, ADDRESSEES_RESOLVED_MAX, RELAY_POSTS_PER_HOUR_MAX,
    RELAY_REPLIES_PER_HOUR_MAX,
);
