//! Limits of queries for events, of invitations, of rooms and of subscriptions.

use std::time::Duration;

use calendar::limits::STEPS_PER_REQUEST;
use mailstore::limits::{DEDUP_WINDOW_MS, FETCH_STATE_BYTES_MAX, OUTBOUND_RECIPIENTS_MAX};

/// Instances that one query for a period may return. A query that has more fails.
pub const RANGE_INSTANCES_MAX: usize = 500_000;
/// The size of the events that one query for a period may return, and of the bookings that a room compares with a request.
pub const RANGE_BYTES_MAX: u64 = 64 << 20;
/// Timeout for reading the busy times of one person. After it, they are unknown.
pub const FREE_BUSY_TIMEOUT: Duration = Duration::from_secs(10);
/// Attempts to store an event while others change it, or book the same room.
pub const EVENT_WRITE_ATTEMPTS_MAX: usize = 50;
/// The latest changes of an account's calendars among which the deletion of a new meeting's UID is searched.
pub const DELETION_SEARCH_CHANGES: u64 = 5_000;

/// The steps of a query that the events added by mail may take together, and likewise those of one subscription.
pub const FOREIGN_STEPS_MAX: u64 = 4_000_000;
/// Events of an account that mail has added, and that are not over. Further invitations are only delivered.
pub const INVITATIONS_PER_ACCOUNT: usize = 5_000;
/// The header of a mail with an invitation. The author of a larger one counts as unconfirmed.
pub const INVITATION_HEADER_BYTES_MAX: u64 = 256 << 10;
/// The size of the cards that are searched for the author of an invitation.
pub const INVITATION_CARD_BYTES_MAX: u64 = 256 << 20;
/// Recipients of one mail with an invitation. More get further mails.
pub const INVITATION_RECIPIENTS_MAX: usize = 100;

/// Accounts for which a node sends or applies invitations at once.
pub const SCHEDULING_CONCURRENCY: usize = 32;
/// How often a node looks for groups whose invitations and subscriptions have become its work.
pub const SCHEDULING_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The delay after the first failure to send or apply an invitation. It doubles with each further one.
pub const SCHEDULING_RETRY_DELAY_MIN: Duration = Duration::from_millis(250);
/// The longest such delay.
pub const SCHEDULING_RETRY_DELAY_MAX: Duration = Duration::from_secs(30);
/// How long a recipient whose address is deferred, while others are accepted, may delay the later messages about the event.
pub const SCHEDULING_DEFERRAL_TIMEOUT: Duration = Duration::from_secs(600);
/// Events of an account whose messages may fail before its later ones have to wait too.
pub const SCHEDULING_BLOCKED_EVENTS_MAX: usize = 4;
/// The time after which an invitation that could not be sent or applied is dropped.
pub const SCHEDULING_TTL: Duration = Duration::from_secs(3 * 24 * 3_600);

/// How often a subscribed calendar is fetched.
pub const SUBSCRIPTION_INTERVAL: Duration = Duration::from_secs(3_600);
/// The delay after its first failed fetch. It doubles with each further one.
pub const SUBSCRIPTION_RETRY_DELAY_MIN: Duration = Duration::from_secs(300);
/// The longest such delay.
pub const SUBSCRIPTION_RETRY_DELAY_MAX: Duration = Duration::from_secs(12 * 3_600);
/// Failed fetches after which an empty file is believed.
pub const SUBSCRIPTION_EMPTY_FETCHES: u32 = 3;
/// Subscribed calendars that a node fetches at once.
pub const SUBSCRIPTION_CONCURRENCY: usize = 4;
/// The size of the file of a subscribed calendar.
pub const SUBSCRIPTION_BYTES_MAX: usize = 32 << 20;
/// Its events and tasks.
pub const SUBSCRIPTION_EVENTS_MAX: usize = 20_000;
/// Its `ETag`, its `Last-Modified`, and the reason for its failure, as they are stored.
pub const SUBSCRIPTION_TEXT_BYTES_MAX: usize = 512;

// The owner's own events keep more than half of the steps.
const _: () = assert!(2 * FOREIGN_STEPS_MAX < STEPS_PER_REQUEST);
// Each repetition of a mail is detected.
const _: () = assert!(SCHEDULING_TTL.as_secs() * 1_000 < DEDUP_WINDOW_MS);
const _: () = assert!(INVITATION_RECIPIENTS_MAX <= OUTBOUND_RECIPIENTS_MAX);
const _: () = assert!(3 * SUBSCRIPTION_TEXT_BYTES_MAX + 100 < FETCH_STATE_BYTES_MAX);

mail_model::limits_table!("scheduling":
    RANGE_INSTANCES_MAX, RANGE_BYTES_MAX, FREE_BUSY_TIMEOUT, EVENT_WRITE_ATTEMPTS_MAX, FOREIGN_STEPS_MAX,
    INVITATIONS_PER_ACCOUNT, INVITATION_HEADER_BYTES_MAX, INVITATION_CARD_BYTES_MAX, INVITATION_RECIPIENTS_MAX,
    SCHEDULING_CONCURRENCY, SCHEDULING_POLL_INTERVAL, SCHEDULING_RETRY_DELAY_MIN, SCHEDULING_RETRY_DELAY_MAX,
    SCHEDULING_BLOCKED_EVENTS_MAX, SCHEDULING_TTL, SUBSCRIPTION_INTERVAL, SUBSCRIPTION_RETRY_DELAY_MIN,
    SUBSCRIPTION_RETRY_DELAY_MAX, SUBSCRIPTION_EMPTY_FETCHES, SUBSCRIPTION_CONCURRENCY, SUBSCRIPTION_BYTES_MAX,
    SUBSCRIPTION_EVENTS_MAX, SUBSCRIPTION_TEXT_BYTES_MAX, DELETION_SEARCH_CHANGES, SCHEDULING_DEFERRAL_TIMEOUT,
);
