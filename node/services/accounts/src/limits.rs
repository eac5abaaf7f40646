//! Limits of the workers that look after accounts and their deleted mail.

use std::time::Duration;

/// Interval between rounds that purge deleted mail to free space. Logs are purged and garbage is collected in between.
pub const SPACE_PURGE_INTERVAL: Duration = Duration::from_secs(30);
/// Space that all groups of a shelf free in one round, in thousandths of the shelf. The garbage collector ignores smaller amounts
/// of garbage.
pub const SPACE_PURGE_PERMILLE: u64 = 5;
/// Upper bound on the space freed in one round: the garbage collector reclaims no more in that time, because it also copies the
/// live bodies.
pub const SPACE_PURGE_BYTES_MAX: u64 = 128 << 20;
/// Interval at which a node reads from the policy whether deleted mail is retained.
pub const UNDELETE_POLICY_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between rounds that delete old mail in Junk and Trash.
pub const FOLDER_EXPIRY_INTERVAL: Duration = Duration::from_secs(3_600);
/// Interval at which a node looks for new accounts without a uid.
pub const PERSON_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long a new account may stay without a uid before it gets the default one.
pub const PERSON_GRACE: Duration = Duration::from_secs(10);
/// Interval at which it checks all accounts again.
pub const PERSON_RESCAN_INTERVAL: Duration = Duration::from_secs(600);
/// For each this many accounts, the rounds of expiry and the checks for a uid are one more interval apart.
pub const SCANNED_ACCOUNTS_PER_INTERVAL: usize = 100_000;
/// The longest interval between two such scans.
pub const ACCOUNT_SCAN_INTERVAL_MAX: Duration = Duration::from_hours(12);
/// Accounts that get their uid concurrently, in a cluster whose level has no batches.
pub const PERSON_CONCURRENCY: usize = 32;
/// Commands or queries of an import that run concurrently, so that they share writes to the logs.
pub const BULK_CONCURRENCY: usize = 64;

/// How long a sign-in waits for the code of its second factor.
pub const PENDING_WEB_SESSION_TTL: Duration = Duration::from_secs(600);
/// How long a web session lasts.
pub const WEB_SESSION_TTL: Duration = Duration::from_secs(12 * 3_600);
/// How long it lasts if its owner asks to stay signed in.
pub const PERSISTENT_WEB_SESSION_TTL: Duration = Duration::from_secs(30 * 86_400);
/// How long after the sign-in a session may make changes that would give a passer-by lasting access.
pub const RECENT_SIGN_IN_AGE: Duration = Duration::from_secs(1_800);
/// A node records the use of a web session at most this often.
pub const WEB_SESSION_USE_PRECISION: Duration = Duration::from_secs(600);
/// Timeout for storing or checking a web session. A failover takes less time.
pub const WEB_SESSION_TIMEOUT: Duration = Duration::from_secs(6);

const _: () =
    assert!(SPACE_PURGE_BYTES_MAX <= SPACE_PURGE_INTERVAL.as_secs() * membership::limits::GARBAGE_BYTES_PER_SECOND / 4);

/// Timeout for reading the grants of a list of shares, and for deleting the grants or holding the scheduled mail of one share.
pub const GRANTS_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Accounts whose grants are read concurrently.
pub const GRANTS_READ_CONCURRENCY: usize = 32;

/// Interval between rounds that delete old mail by the rules for teams and domains. Each reads the dates of all their mail.
pub const RULE_EXPIRY_INTERVAL: Duration = Duration::from_hours(24);
/// Messages that such a round deletes at a time.
pub const RULE_EXPIRY_BATCH_MAX: usize = 500;

/// Interval at which a node checks whether holds or leaders have changed.
pub const HOLD_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Interval between comparisons of the groups' holds with the directory's, without such a change.
pub const HOLD_COMPARISON_INTERVAL: Duration = Duration::from_secs(600);
/// Delay before a comparison that has failed is repeated.
pub const HOLD_RETRY_DELAY: Duration = Duration::from_secs(10);
/// After a comparison a node waits so many times as long as it took, up to [`HOLD_RETRY_DELAY`].
pub const HOLD_REST_FACTOR: u32 = 4;
/// Groups whose holds are compared concurrently.
pub const HOLD_GROUP_CONCURRENCY: usize = 64;
/// Accounts of a group whose holds are read one by one. For more, the group lists all.
pub const HOLD_SINGLE_READS_MAX: usize = 128;
/// How full a shelf must be for a warning about its held data.
pub const HELD_SHELF_WARNING_PERCENT: u16 = 70;
/// The share of that shelf which held data must take.
pub const HELD_SHARE_WARNING_PERCENT: u64 = 5;

/// Interval at which a node checks whether it leads a group whose accounts it has not compared with the directory.
pub const RECONCILE_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between comparisons of a group that lacked no account.
pub const RECONCILE_INTERVAL: Duration = Duration::from_hours(1);
/// The same while an account moves from or to the group.
pub const RECONCILE_MOVE_INTERVAL: Duration = Duration::from_secs(10);
/// After a comparison a node waits so many times as long as it took.
pub const RECONCILE_REST_FACTOR: u32 = 10;
/// The longest such wait.
pub const RECONCILE_REST_MAX: Duration = Duration::from_secs(30);
/// The numbers that an account skips when it gets empty mailboxes. They exceed its own use and the skips of earlier recoveries.
pub const RECREATED_COUNTER_SKIP: u32 = 100_000_000;
/// Missing accounts of one group that `holdfast status` names.
pub const MISSING_ADDRESSES_MAX: usize = 10;

mail_model::limits_table!("node":
    SPACE_PURGE_INTERVAL as "DROPPED_EVERY", SPACE_PURGE_PERMILLE as "DROPPED_PERMILLE",
    SPACE_PURGE_BYTES_MAX as "DROPPED_BYTES_MAX", UNDELETE_POLICY_POLL_INTERVAL as "UNDELETE_POLICY_EVERY",
    FOLDER_EXPIRY_INTERVAL, PERSON_POLL_INTERVAL, PERSON_GRACE, PERSON_RESCAN_INTERVAL, PERSON_CONCURRENCY,
    BULK_CONCURRENCY as "IMPORT_CONCURRENCY",
    PENDING_WEB_SESSION_TTL, WEB_SESSION_TTL, PERSISTENT_WEB_SESSION_TTL, RECENT_SIGN_IN_AGE, WEB_SESSION_USE_PRECISION,
    WEB_SESSION_TIMEOUT,
    GRANTS_TIMEOUT, GRANTS_READ_CONCURRENCY, SCANNED_ACCOUNTS_PER_INTERVAL, ACCOUNT_SCAN_INTERVAL_MAX,
    RULE_EXPIRY_INTERVAL, RULE_EXPIRY_BATCH_MAX, HOLD_POLL_INTERVAL, HOLD_COMPARISON_INTERVAL, HOLD_RETRY_DELAY,
    HOLD_REST_FACTOR, HOLD_GROUP_CONCURRENCY, HOLD_SINGLE_READS_MAX, HELD_SHELF_WARNING_PERCENT,
    HELD_SHARE_WARNING_PERCENT,
    RECONCILE_POLL_INTERVAL, RECONCILE_INTERVAL, RECONCILE_REST_FACTOR, RECONCILE_REST_MAX, MISSING_ADDRESSES_MAX,
    RECREATED_COUNTER_SKIP, RECONCILE_MOVE_INTERVAL,
);
