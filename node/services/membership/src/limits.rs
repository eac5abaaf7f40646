//! Limits of shelves, placement and keys.

use std::time::Duration;

/// Block cache size while new shelves are created, in bytes. They are almost empty.
pub const NEW_SHELVES_CACHE_BYTES: usize = 1 << 20;
/// A disk call that takes this long logs a warning.
pub const SLOW_AFTER: Duration = Duration::from_secs(1);
/// This many slow calls within [`SLOW_CALLS_WINDOW`] also move leadership away from a shelf.
pub const SLOW_CALLS_MAX: usize = 5;
/// The time window for [`SLOW_CALLS_MAX`].
pub const SLOW_CALLS_FOR: Duration = Duration::from_secs(30);
/// A disk call that takes this long moves leadership away from the shelf (DESIGN D11).
pub const UNFIT_AFTER: Duration = Duration::from_secs(3);
/// A disk call that takes this long takes the shelf out of use (DESIGN D11).
pub const STALLED_AFTER: Duration = Duration::from_secs(10);
/// A shelf that is not open after this long is reported as stalled.
pub const SHELF_OPEN_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for an administrator's probe of a shelf. The probe reads the log twice if the shelf is not in use.
pub const PROBED_WITHIN: Duration = Duration::from_secs(60);
/// Interval between checks of the calls in flight.
pub const WATCH_EVERY: Duration = Duration::from_millis(250);
/// This many misreads within [`MISREADS_WINDOW`] move leadership away from a shelf. Good disks misread occasionally.
pub const MISREADS_MAX: usize = 10;
/// The time window for [`MISREADS_MAX`].
pub const MISREADS_FOR: Duration = Duration::from_secs(60);
/// How long `holdfast shelf explain` shows a misread of a healthy shelf.
pub const MISREADS_SHOWN_FOR: Duration = Duration::from_secs(86_400);
/// If a shelf has another fault within this time, its probation doubles.
pub const RELAPSE_WITHIN: Duration = Duration::from_secs(3_600);
/// The longest probation, as a multiple of the shortest.
pub const PROBATION_TIMES_MAX: u32 = 16;
/// Initial delay before an unusable shelf is retried. It doubles up to [`SHELF_RETRY_DELAY_MAX`].
pub const LOOK_AGAIN_MIN: Duration = Duration::from_secs(1);
/// Maximum delay before an unusable shelf is retried.
pub const LOOK_AGAIN_MAX: Duration = Duration::from_secs(15);
/// The number of recent attempts retained for a faulty shelf. The verdict is based on them.
pub const TRIALS_MAX: usize = 50;
/// The number of recent attempts, and of misreads, shown as evidence.
pub const EVIDENCE_SHOWN: usize = 4;
/// Interval between scrubs of a shelf. A scrub finds bit rot while other copies are still good.
pub const SCRUB_EVERY: Duration = Duration::from_secs(7 * 86_400);
/// Interval between checks of whether a scrub is due.
pub const SCRUB_LOOK_EVERY: Duration = Duration::from_secs(3_600);
/// Delay after opening a shelf before an interrupted scrub resumes.
pub const SCRUB_RESUMED_AFTER: Duration = Duration::from_secs(60);
/// The rate limit of a scrub. It covers a shelf of ten terabytes in less than a week.
pub const SCRUB_BYTES_PER_SECOND: u64 = 20 << 20;
/// How fast garbage collection copies bodies, at most. The disk reads them once and writes them twice.
pub const GARBAGE_BYTES_PER_SECOND: u64 = 20 << 20;
/// How long garbage collection pauses after an error.
pub const GARBAGE_RETRY_AFTER: Duration = Duration::from_secs(60);
/// Minimum interval between two events about pieces of one shelf that were repaired outside of a scrub.
pub const MENDS_TOLD_EVERY: Duration = Duration::from_secs(60);
/// Timeout for fetching a good copy of a damaged piece from other replicas.
pub const MEND_WITHIN: Duration = Duration::from_secs(10);
/// Time between checks of the permissions of a shelf in use.
pub const ACCESS_EVERY: Duration = Duration::from_secs(2);
/// Interval between checks of the free space of a shelf.
pub const SPACE_EVERY: Duration = Duration::from_secs(2);
/// A shelf is taken out of use after this many consecutive failed free space checks.
pub const SPACE_UNANSWERED_MAX: u32 = 2;
/// A shelf that is damaged again within this time after its reinitialization is left to an administrator.
pub const RENEWED_WITHIN: Duration = Duration::from_secs(24 * 3_600);
/// Interval between placement checks while the directory does not change.
pub const PLACEMENT_EVERY: Duration = Duration::from_secs(1);
/// Minimum interval between two placement checks. Each check queries all nodes, and reads the directory if it has changed.
pub const PLACEMENT_PAUSE: Duration = Duration::from_millis(100);
/// Delay before the next step for a group whose members are changing.
pub const MENDED_AGAIN_AFTER: Duration = Duration::from_millis(100);
/// Maximum number of concurrent scheduled group comparisons on one node. Shelves hold a view of each group until it is compared.
pub const COMPARED_AT_ONCE: usize = 8;
/// Interval between comparisons of a group's replicas. Each comparison is made at one entry of the group's log.
pub const COMPARED_EVERY: Duration = Duration::from_secs(86_400);
/// Delay before the first comparison after a node becomes the leader of a group. A new leader is busy.
pub const COMPARED_FIRST_AFTER: Duration = Duration::from_secs(3_600);
/// When replicas of a group were found to differ, they are compared again after this time.
pub const COMPARED_AGAIN_AFTER: Duration = Duration::from_secs(600);
/// Interval between checks for replicas that have stopped by themselves. Each is restarted.
pub const RESTARTED_EVERY: Duration = Duration::from_secs(10);
/// The free space that a shelf needs to keep working: for its log, for flushes and for compaction.
pub const WORKING_BYTES: u64 = 8 << 30;
/// Interval between lookups of the other nodes' addresses.
pub const PEERS_EVERY: Duration = Duration::from_secs(60);
/// Interval between checks of which nodes to watch, while the directory is unchanged. Each check lists the members of all groups.
pub const WATCHED_NODES_EVERY: Duration = Duration::from_secs(10);
/// Time between attempts to save the inventory, and to open the shelves that it names.
pub const INVENTORY_EVERY: Duration = Duration::from_secs(2);
/// The age at which a node renews its key. A key never expires: the cluster may be down for longer.
pub const KEY_RENEWED_AFTER: Duration = Duration::from_secs(30 * 86_400);
/// Interval between checks of the node's key and the cluster's secrets.
pub const KEYS_EVERY: Duration = Duration::from_secs(1);
/// How long registering a node's key in the directory may fail before the node warns.
pub const KEY_ENTERED_WITHIN: Duration = Duration::from_secs(600);
/// How long one node may take to seal a secret for all nodes. After that, every node that can open the secret seals it, and nodes
/// that lack it warn.
pub const SECRET_SEAL_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a running node that has renewed its key gets to show that it can open a secret, before the secret counts as lost.
pub const SECRET_LOST_AFTER: Duration = Duration::from_secs(60);
/// The age at which the cluster creates a new key for TLS session tickets. The old key still decrypts tickets for one more
/// interval.
pub const TICKET_KEY_RENEWED_AFTER: Duration = Duration::from_secs(6 * 3_600);
/// The number of wrapping keys retained for ordered certificates, including the current one. Each removal of a node adds one.
pub const WRAPPERS_KEPT: usize = 16;
/// Timeout for a shelf to finish its queued writes and close.
pub const SHELF_END_WITHIN: Duration = Duration::from_secs(8);

// The allowed renewals must cover more than the ten-year lifetime of a node's certificate.
const _: () = assert!(KEY_RENEWED_AFTER.as_secs() * cluster_config::limits::KEY_RENEWALS_MAX as u64 > 3_653 * 86_400);
const _: () = assert!(WATCH_EVERY.as_millis() < SLOW_AFTER.as_millis());
// Consecutive slow calls must be able to reach the limit within the window.
const _: () = assert!(SLOW_CALLS_MAX as u64 * UNFIT_AFTER.as_secs() < SLOW_CALLS_FOR.as_secs());
const _: () = assert!(SLOW_AFTER.as_millis() < UNFIT_AFTER.as_millis());
const _: () = assert!(shelf::limits::FIRST_MARK_WAIT.as_secs() < SHELF_OPEN_TIMEOUT.as_secs());
const _: () = assert!(UNFIT_AFTER.as_millis() < STALLED_AFTER.as_millis());
const _: () = assert!(10_000_000_000_000 / SCRUB_BYTES_PER_SECOND < SCRUB_EVERY.as_secs());
const _: () = assert!(LOOK_AGAIN_MIN.as_millis() < LOOK_AGAIN_MAX.as_millis());
const _: () = assert!(2 * SECRET_SEAL_TIMEOUT.as_secs() < SECRET_LOST_AFTER.as_secs());

mail_model::limits_table!("node":
    NEW_SHELVES_CACHE_BYTES, SLOW_AFTER, SLOW_CALLS_MAX, SLOW_CALLS_FOR, UNFIT_AFTER, STALLED_AFTER,
    SHELF_OPEN_TIMEOUT, PROBED_WITHIN, WATCH_EVERY, MISREADS_MAX, MISREADS_FOR, MISREADS_SHOWN_FOR, RELAPSE_WITHIN,
    PROBATION_TIMES_MAX, LOOK_AGAIN_MIN, LOOK_AGAIN_MAX, TRIALS_MAX, EVIDENCE_SHOWN, SCRUB_EVERY, SCRUB_LOOK_EVERY,
    SCRUB_RESUMED_AFTER, SCRUB_BYTES_PER_SECOND, GARBAGE_BYTES_PER_SECOND, GARBAGE_RETRY_AFTER, MENDS_TOLD_EVERY,
    MEND_WITHIN, ACCESS_EVERY, SPACE_EVERY, SPACE_UNANSWERED_MAX, RENEWED_WITHIN, PLACEMENT_EVERY, PLACEMENT_PAUSE,
    MENDED_AGAIN_AFTER, COMPARED_AT_ONCE, COMPARED_EVERY, COMPARED_FIRST_AFTER, COMPARED_AGAIN_AFTER,
    RESTARTED_EVERY, WORKING_BYTES, PEERS_EVERY, WATCHED_NODES_EVERY, INVENTORY_EVERY, KEY_RENEWED_AFTER,
    KEYS_EVERY, KEY_ENTERED_WITHIN, SECRET_SEAL_TIMEOUT, SECRET_LOST_AFTER, TICKET_KEY_RENEWED_AFTER, WRAPPERS_KEPT,
    SHELF_END_WITHIN,
);
