//! Limits of shelves, placement and keys.

use std::time::Duration;

/// Block cache size while new shelves are created, in bytes. They are almost empty.
pub const NEW_SHELVES_CACHE_BYTES: usize = 1 << 20;
/// A disk call that takes this long logs a warning.
pub const SLOW_CALL_THRESHOLD: Duration = Duration::from_secs(1);
/// This many slow calls within [`SLOW_CALLS_WINDOW`] also move leadership away from a shelf.
pub const SLOW_CALLS_MAX: usize = 5;
/// The time window for [`SLOW_CALLS_MAX`].
pub const SLOW_CALLS_WINDOW: Duration = Duration::from_secs(30);
/// A disk call that takes this long moves leadership away from the shelf (DESIGN D11).
pub const UNFIT_CALL_THRESHOLD: Duration = Duration::from_secs(3);
/// A disk call that takes this long takes the shelf out of use (DESIGN D11).
pub const STALLED_CALL_THRESHOLD: Duration = Duration::from_secs(10);
/// A shelf that is not open after this long is reported as stalled.
pub const SHELF_OPEN_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for an administrator's probe of a shelf. The probe reads the log twice if the shelf is not in use.
pub const SHELF_PROBE_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between checks of the calls in flight.
pub const CALL_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// This many misreads within [`MISREADS_WINDOW`] move leadership away from a shelf. Good disks misread occasionally.
pub const MISREADS_MAX: usize = 10;
/// The time window for [`MISREADS_MAX`].
pub const MISREADS_WINDOW: Duration = Duration::from_secs(60);
/// How long `holdfast shelf explain` shows a misread of a healthy shelf.
pub const MISREADS_RETENTION: Duration = Duration::from_secs(86_400);
/// If a shelf has another fault within this time, its probation doubles.
pub const RELAPSE_WINDOW: Duration = Duration::from_secs(3_600);
/// The longest probation, as a multiple of the shortest.
pub const PROBATION_FACTOR_MAX: u32 = 16;
/// Initial delay before an unusable shelf is retried. It doubles up to [`SHELF_RETRY_DELAY_MAX`].
pub const SHELF_RETRY_DELAY_MIN: Duration = Duration::from_secs(1);
/// Maximum delay before an unusable shelf is retried.
pub const SHELF_RETRY_DELAY_MAX: Duration = Duration::from_secs(15);
/// The number of recent attempts retained for a faulty shelf. The verdict is based on them.
pub const ATTEMPT_HISTORY_MAX: usize = 50;
/// The number of recent attempts, and of misreads, shown as evidence.
pub const EVIDENCE_LINES_MAX: usize = 4;
/// Interval between the starts of the scrubs of a shelf, unless the cluster file sets `scrub_days`. A scrub finds bit rot while
/// other copies are still good.
pub const SCRUB_INTERVAL: Duration = Duration::from_secs(7 * 86_400);
/// Interval between checks of whether a scrub is due.
pub const SCRUB_CHECK_INTERVAL: Duration = Duration::from_secs(3_600);
/// Delay after opening a shelf before an interrupted scrub resumes.
pub const SCRUB_RESUME_DELAY: Duration = Duration::from_secs(60);
/// The rate limit of a scrub, unless the shelf is so large that it needs a higher one to end within its interval.
pub const SCRUB_BYTES_PER_SECOND: u64 = 20 << 20;
/// How fast garbage collection copies bodies, at most. The disk reads them once and writes them twice.
pub const GARBAGE_BYTES_PER_SECOND: u64 = 20 << 20;
/// How long garbage collection pauses after an error.
pub const GARBAGE_RETRY_DELAY: Duration = Duration::from_secs(60);
/// Interval between the starts of the automatic purges of a shelf, unless the cluster file sets `purge_days`. Each may rewrite all
/// its files, at the rate of garbage collection.
pub const PURGE_INTERVAL: Duration = Duration::from_secs(28 * 86_400);
/// Interval between checks of whether a purge is due, and delay before a failed one is repeated.
pub const PURGE_CHECK_INTERVAL: Duration = Duration::from_secs(3_600);
/// Delay after opening a shelf before the first such check.
pub const PURGE_RESUME_DELAY: Duration = Duration::from_secs(60);
/// How long an automatic purge is postponed while a log is held.
pub const PURGE_POSTPONEMENT_MAX: Duration = Duration::from_secs(86_400);
/// How long a purge waits for the backup and for lagging replicas to take the entries of a log.
pub const PURGE_LOG_TIMEOUT: Duration = Duration::from_secs(90);
/// How long a purge waits for readers of the old files.
pub const PURGE_READER_TIMEOUT: Duration = Duration::from_secs(600);
/// Interval at which it checks for them.
pub const PURGE_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How fast a purge rewrites files, at most, if an administrator waits for it.
pub const REQUESTED_PURGE_BYTES_PER_SECOND: u64 = 100 << 20;
/// Minimum interval between two events about pieces of one shelf that were repaired outside of a scrub.
pub const REPAIR_REPORT_INTERVAL: Duration = Duration::from_secs(60);
/// Timeout for fetching a good copy of a damaged piece from other replicas.
pub const PIECE_REPAIR_TIMEOUT: Duration = Duration::from_secs(10);
/// Time between checks of the permissions of a shelf in use.
pub const ACCESS_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Time between test writes to a shelf that has nothing else to write. With it, `status` shows a hung disk within a minute.
pub const IDLE_DISK_CHECK_INTERVAL: Duration = Duration::from_secs(15);
/// Interval between checks of the free space of a shelf.
pub const SPACE_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Interval between checks of whether a shelf or the state directory is on encrypted disks.
pub const ENCRYPTION_CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// Interval at which a node reads the identity, the latency and the SMART report of each shelf's disks.
pub const DISK_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// A SMART report counts as outdated after this time. The timer writes one every half hour.
pub const SMART_REPORT_AGE_MAX: Duration = Duration::from_secs(2 * 3_600);
/// A disk has a warning for this long after the number of its bad sectors has grown.
pub const BAD_SECTORS_WARNING_DURATION: Duration = Duration::from_secs(7 * 86_400);
/// A disk has a warning once it has used this much of its rated endurance.
pub const DISK_WEAR_WARNING_PERCENT: u64 = 90;
/// Most characters of a disk's model, serial number or target.
pub const DISK_TEXT_CHARS_MAX: usize = 256;
/// A shelf is taken out of use after this many consecutive failed free space checks.
pub const SPACE_CHECK_FAILURES_MAX: u32 = 2;
/// A shelf that is damaged again within this time after its reinitialization is left to an administrator.
pub const REINIT_WINDOW: Duration = Duration::from_secs(24 * 3_600);
/// Interval between placement checks while the directory does not change.
pub const PLACEMENT_INTERVAL: Duration = Duration::from_secs(1);
/// Minimum interval between two placement checks. Each check queries all nodes, and reads the directory if it has changed.
pub const PLACEMENT_INTERVAL_MIN: Duration = Duration::from_millis(100);
/// Interval between checks of the members of a complete group whose rows in the directory do not change.
pub const SETTLED_GROUP_INTERVAL: Duration = Duration::from_secs(10);
/// Delay before the next step for a group whose members are changing.
pub const MEMBERSHIP_STEP_DELAY: Duration = Duration::from_millis(100);
/// Maximum number of concurrent scheduled group comparisons on one node. Shelves hold a view of each group until it is compared.
pub const COMPARISON_CONCURRENCY: usize = 8;
/// The most groups that are asked at once whether they can give up a copy.
pub const SURVEY_CONCURRENCY: usize = 128;
/// The most groups, and the most shelves, that a refusal to give up a copy lists.
pub const REFUSAL_NAMES_MAX: usize = 32;
/// Interval between comparisons of a group's replicas. Each comparison is made at one entry of the group's log.
pub const COMPARISON_INTERVAL: Duration = Duration::from_secs(86_400);
/// Delay before the first comparison after a node becomes the leader of a group. A new leader is busy.
pub const FIRST_COMPARISON_DELAY: Duration = Duration::from_secs(3_600);
/// When replicas of a group were found to differ, they are compared again after this time.
pub const COMPARISON_RETRY_DELAY: Duration = Duration::from_secs(600);
/// Interval between checks for replicas that have stopped by themselves. Each is restarted.
pub const REPLICA_RESTART_INTERVAL: Duration = Duration::from_secs(10);
/// Pieces that a node below level 30 reads from a group concurrently, before it deletes a retired replica.
pub const LAST_REPAIR_READ_CONCURRENCY: usize = 8;
/// Delay before a failed repair of pieces is repeated, or their verification for a retired replica.
pub const LAST_REPAIR_RETRY_DELAY: Duration = Duration::from_secs(2);
/// That delay doubles with each failure up to this limit, because each attempt may read most of the group.
pub const LAST_REPAIR_RETRY_DELAY_MAX: Duration = Duration::from_secs(6 * 3_600);
/// The free space that a shelf needs to keep working: for its log, for flushes and for compaction.
pub const WORKING_SPACE_BYTES: u64 = 8 << 30;
/// How far below the first watermark of a shelf the search index stops growing, in thousandths of the shelf.
pub const DERIVED_DATA_MARGIN_PERMILLE: u32 = 20;
/// Interval between lookups of the other nodes' addresses.
pub const PEER_RESOLVE_INTERVAL: Duration = Duration::from_secs(60);
/// Minimum interval between lookups of a node that is silent, or calls from another address.
pub const PEER_RESOLVE_INTERVAL_MIN: Duration = Duration::from_secs(1);
/// How long a readiness check waits for the groups' commit indexes. By default, Kubernetes gives a probe one second.
pub const READINESS_READ_TIMEOUT: Duration = Duration::from_millis(700);
/// How long after the first answer of any group a node stays unready because of groups that do not answer.
pub const READINESS_GROUP_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval between checks of which nodes to watch, while the directory is unchanged. Each check lists the members of all groups.
pub const WATCHED_NODES_INTERVAL: Duration = Duration::from_secs(10);
/// Time between attempts to save the inventory, and to open the shelves that it names.
pub const INVENTORY_RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// The age at which a node renews its key. A key never expires: the cluster may be down for longer.
pub const KEY_RENEWAL_INTERVAL: Duration = Duration::from_secs(30 * 86_400);
/// Interval between checks of the node's key and the cluster's secrets.
pub const KEY_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How long registering a node's key in the directory may fail before the node warns.
pub const KEY_REGISTRATION_TIMEOUT: Duration = Duration::from_secs(600);
/// How long one node may take to seal a secret for all nodes. After that, every node that can open the secret seals it, and nodes
/// that lack it warn.
pub const SECRET_SEAL_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a running node that has renewed its key gets to show that it can open a secret, before the secret counts as lost.
pub const SECRET_LOSS_TIMEOUT: Duration = Duration::from_secs(60);
/// The age at which the cluster creates a new key for TLS session tickets. The old key still decrypts tickets for one more
/// interval.
pub const TICKET_KEY_RENEWAL_INTERVAL: Duration = Duration::from_secs(6 * 3_600);
/// The number of wrapping keys retained for ordered certificates, including the current one. Each removal of a node adds one.
pub const WRAPPING_KEYS_MAX: usize = 16;
/// Timeout for a shelf to finish its queued writes and close.
pub const SHELF_CLOSE_TIMEOUT: Duration = Duration::from_secs(8);

// The allowed renewals must cover more than the ten-year lifetime of a node's certificate.
/// Timeout for another node's status report.
pub const NODE_REPORT_TIMEOUT: Duration = Duration::from_secs(3);
/// How often a node at most updates its report of the accounts that a failure affects, and of the repairs that have not started.
pub const FAILURE_REPORT_INTERVAL_MIN: Duration = Duration::from_secs(2);
/// In a large cluster, the pause after such an update is this many times as long as the update.
pub const FAILURE_REPORT_PAUSE_FACTOR: u32 = 20;
/// How often the leader of the system group updates its warnings about space and classes.
pub const CAPACITY_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// How often the sizes of shelves, groups and domains are measured. Each time reads one row or two of every account.
pub const MEASUREMENT_INTERVAL: Duration = Duration::from_secs(600);
/// The shortest interval between measurements, while a shelf is new or a measurement fails.
pub const MEASUREMENT_INTERVAL_MIN: Duration = Duration::from_secs(60);
/// How long a measurement waits for all groups together.
pub const MEASUREMENT_TIMEOUT: Duration = Duration::from_secs(30);
/// Groups that a measurement reads at the same time.
pub const MEASURED_GROUPS_CONCURRENCY: usize = 16;

const _: () =
    assert!(KEY_RENEWAL_INTERVAL.as_secs() * cluster_config::limits::KEY_RENEWALS_MAX as u64 > 3_653 * 86_400);
const _: () = assert!(CALL_CHECK_INTERVAL.as_millis() < SLOW_CALL_THRESHOLD.as_millis());
// Consecutive slow calls must be able to reach the limit within the window.
const _: () = assert!(SLOW_CALLS_MAX as u64 * UNFIT_CALL_THRESHOLD.as_secs() < SLOW_CALLS_WINDOW.as_secs());
const _: () = assert!(SLOW_CALL_THRESHOLD.as_millis() < UNFIT_CALL_THRESHOLD.as_millis());
const _: () = assert!(shelf::limits::FIRST_MARK_TIMEOUT.as_secs() < SHELF_OPEN_TIMEOUT.as_secs());
const _: () = assert!(UNFIT_CALL_THRESHOLD.as_millis() < STALLED_CALL_THRESHOLD.as_millis());
// The manual says that a purge begins within 30 days.
const _: () = assert!(
    PURGE_INTERVAL.as_secs() + PURGE_POSTPONEMENT_MAX.as_secs() + 2 * PURGE_CHECK_INTERVAL.as_secs() < 30 * 86_400
);
const _: () = assert!(SHELF_RETRY_DELAY_MIN.as_millis() < SHELF_RETRY_DELAY_MAX.as_millis());
const _: () = assert!(2 * SECRET_SEAL_TIMEOUT.as_secs() < SECRET_LOSS_TIMEOUT.as_secs());

/// Interval at which a node of the standby saves its recovery points. After a restart they are at most this much older.
pub const RECOVERY_POINTS_SAVE_INTERVAL: Duration = Duration::from_secs(5);

mail_model::limits_table!("node":
    FAILURE_REPORT_INTERVAL_MIN, FAILURE_REPORT_PAUSE_FACTOR,
    RECOVERY_POINTS_SAVE_INTERVAL,
    NEW_SHELVES_CACHE_BYTES, SLOW_CALL_THRESHOLD as "SLOW_AFTER", SLOW_CALLS_MAX, SLOW_CALLS_WINDOW as "SLOW_CALLS_FOR",
    UNFIT_CALL_THRESHOLD as "UNFIT_AFTER", STALLED_CALL_THRESHOLD as "STALLED_AFTER", SHELF_OPEN_TIMEOUT,
    SHELF_PROBE_TIMEOUT as "PROBED_WITHIN", CALL_CHECK_INTERVAL as "WATCH_EVERY", MISREADS_MAX,
    MISREADS_WINDOW as "MISREADS_FOR", MISREADS_RETENTION as "MISREADS_SHOWN_FOR", RELAPSE_WINDOW as "RELAPSE_WITHIN",
    PROBATION_FACTOR_MAX as "PROBATION_TIMES_MAX", SHELF_RETRY_DELAY_MIN as "LOOK_AGAIN_MIN",
    SHELF_RETRY_DELAY_MAX as "LOOK_AGAIN_MAX", ATTEMPT_HISTORY_MAX as "TRIALS_MAX",
    EVIDENCE_LINES_MAX as "EVIDENCE_SHOWN", SCRUB_INTERVAL as "SCRUB_EVERY", SCRUB_CHECK_INTERVAL as "SCRUB_LOOK_EVERY",
    SCRUB_RESUME_DELAY as "SCRUB_RESUMED_AFTER", SCRUB_BYTES_PER_SECOND, GARBAGE_BYTES_PER_SECOND,
    GARBAGE_RETRY_DELAY as "GARBAGE_RETRY_AFTER", REPAIR_REPORT_INTERVAL as "MENDS_TOLD_EVERY",
    PIECE_REPAIR_TIMEOUT as "MEND_WITHIN", ACCESS_CHECK_INTERVAL as "ACCESS_EVERY", IDLE_DISK_CHECK_INTERVAL,
    SPACE_CHECK_INTERVAL as "SPACE_EVERY", SPACE_CHECK_FAILURES_MAX as "SPACE_UNANSWERED_MAX",
    REINIT_WINDOW as "RENEWED_WITHIN", PLACEMENT_INTERVAL as "PLACEMENT_EVERY",
    PLACEMENT_INTERVAL_MIN as "PLACEMENT_PAUSE", MEMBERSHIP_STEP_DELAY as "MENDED_AGAIN_AFTER",
    COMPARISON_CONCURRENCY as "COMPARED_AT_ONCE", COMPARISON_INTERVAL as "COMPARED_EVERY",
    FIRST_COMPARISON_DELAY as "COMPARED_FIRST_AFTER", COMPARISON_RETRY_DELAY as "COMPARED_AGAIN_AFTER",
    LAST_REPAIR_READ_CONCURRENCY, LAST_REPAIR_RETRY_DELAY, LAST_REPAIR_RETRY_DELAY_MAX,
    REPLICA_RESTART_INTERVAL as "RESTARTED_EVERY", WORKING_SPACE_BYTES as "WORKING_BYTES",
    DERIVED_DATA_MARGIN_PERMILLE, PEER_RESOLVE_INTERVAL_MIN, READINESS_READ_TIMEOUT, READINESS_GROUP_TIMEOUT,
    PEER_RESOLVE_INTERVAL as "PEERS_EVERY", WATCHED_NODES_INTERVAL as "WATCHED_NODES_EVERY",
    INVENTORY_RETRY_INTERVAL as "INVENTORY_EVERY", KEY_RENEWAL_INTERVAL as "KEY_RENEWED_AFTER",
    KEY_CHECK_INTERVAL as "KEYS_EVERY", KEY_REGISTRATION_TIMEOUT as "KEY_ENTERED_WITHIN", SECRET_SEAL_TIMEOUT,
    SECRET_LOSS_TIMEOUT as "SECRET_LOST_AFTER", TICKET_KEY_RENEWAL_INTERVAL as "TICKET_KEY_RENEWED_AFTER",
    WRAPPING_KEYS_MAX as "WRAPPERS_KEPT", SHELF_CLOSE_TIMEOUT as "SHELF_END_WITHIN",
    NODE_REPORT_TIMEOUT as "REPORT_WITHIN", CAPACITY_CHECK_INTERVAL, MEASUREMENT_INTERVAL, MEASUREMENT_INTERVAL_MIN,
    MEASUREMENT_TIMEOUT, MEASURED_GROUPS_CONCURRENCY, PURGE_INTERVAL, PURGE_CHECK_INTERVAL, PURGE_RESUME_DELAY,
    PURGE_POSTPONEMENT_MAX, PURGE_LOG_TIMEOUT, PURGE_READER_TIMEOUT, PURGE_POLL_INTERVAL,
    SURVEY_CONCURRENCY, REFUSAL_NAMES_MAX,
    REQUESTED_PURGE_BYTES_PER_SECOND, SETTLED_GROUP_INTERVAL, ENCRYPTION_CHECK_INTERVAL,
    DISK_CHECK_INTERVAL, BAD_SECTORS_WARNING_DURATION, DISK_WEAR_WARNING_PERCENT, DISK_TEXT_CHARS_MAX,
    SMART_REPORT_AGE_MAX,
);
