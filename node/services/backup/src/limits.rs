//! Limits of backups and restores in a node.

use std::time::Duration;

use cluster_directory::limits::BACKUP_ERROR_BYTES_MAX;
use replication::limits::PAYLOAD_BYTES_MAX;

/// Interval at which a node checks the backup of its groups. Also the initial backoff after a failure.
pub const BACKUP_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Minimum interval between two such checks.
pub const BACKUP_CHECK_INTERVAL_MIN: Duration = Duration::from_millis(25);
/// Minimum interval between two reports of a node to the directory.
pub const BACKUP_REPORT_INTERVAL: Duration = Duration::from_millis(500);
/// Groups per report.
pub const BACKUP_REPORT_BATCH_MAX: usize = 256;
/// Interval at which the schedule is checked.
pub const BACKUP_SCHEDULE_INTERVAL: Duration = Duration::from_secs(5);
/// Base snapshots that a node writes concurrently.
pub const BACKUP_BASE_CONCURRENCY: usize = 2;
/// Groups whose log a node archives at once. It has one segment of each in memory.
pub const BACKUP_LOG_CONCURRENCY: usize = 4;
/// A backlog of this many entries in a group is archived immediately, regardless of the schedule.
pub const BACKUP_BACKLOG_ENTRIES_MAX: u64 = 2_000;
/// How long each replica waits for the one ranked before it to do due work.
pub const BACKUP_TAKEOVER_DELAY: Duration = Duration::from_secs(10);
/// Number of replicas that take over one after the other. Lower-ranked replicas take over at the same time as the last of these.
pub const BACKUP_RANKS_MAX: usize = 5;
/// How much longer a replica without the needed log waits before it leaves a gap, while another node reports an error.
pub const BACKUP_GAP_DELAY: Duration = Duration::from_secs(3_600);
/// Interval at which a node reports a base snapshot in progress, which renews its claim.
pub const BACKUP_CLAIM_INTERVAL: Duration = Duration::from_secs(2);
/// How long other nodes leave a base snapshot to the node that last reported it.
pub const BACKUP_CLAIM_TTL: Duration = Duration::from_secs(60);
/// Timeout of a base snapshot job for reading the group's latest position, and again for its replica to reach that position.
pub const BACKUP_CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum backoff after archiving a group's log failed.
pub const BACKUP_LOG_RETRY_MAX: Duration = Duration::from_secs(30);
/// Maximum backoff after a base snapshot failed. Each attempt reads the group's rows again.
pub const BACKUP_BASE_RETRY_MAX: Duration = Duration::from_secs(300);
/// How long an administrator's call waits for the backup destination.
pub const BACKUP_DESTINATION_TIMEOUT: Duration = Duration::from_secs(90);
/// Interval at which a node reads the latest base snapshot of a group back from the archive.
pub const BACKUP_READBACK_INTERVAL: Duration = Duration::from_secs(3_600);
/// Retry interval after a failed readback.
pub const BACKUP_READBACK_RETRY_DELAY: Duration = Duration::from_secs(10);
/// Base snapshots that a node reads back concurrently.
pub const BACKUP_READBACK_CONCURRENCY: usize = 4;
/// How long a backup status request waits for the node to read new base snapshots back.
pub const BACKUP_READBACK_TIMEOUT: Duration = Duration::from_secs(2);
/// How far the archived log may lag behind its schedule before the status reports a problem.
pub const BACKUP_LOG_LAG_MAX: Duration = Duration::from_secs(300);
/// How far the base snapshots of a run may lag behind the schedule before the status reports a problem.
pub const BACKUP_RUN_LAG_MAX: Duration = Duration::from_secs(86_400);

const _: () =
    assert!(BACKUP_CLAIM_INTERVAL.as_secs() + BACKUP_CHECK_INTERVAL.as_secs() < BACKUP_TAKEOVER_DELAY.as_secs());
const _: () = assert!(BACKUP_LOG_RETRY_MAX.as_secs() <= BACKUP_TAKEOVER_DELAY.as_secs() * BACKUP_RANKS_MAX as u64);
const _: () = assert!(BACKUP_REPORT_BATCH_MAX * (BACKUP_ERROR_BYTES_MAX + 256) < PAYLOAD_BYTES_MAX);

/// Blobs that a base snapshot job requests from a replica in one batch. The replica returns about one mebibyte.
pub const BASE_BLOB_BATCH_MAX: usize = 1_024;
/// Blobs that a base snapshot job compares with the previous base snapshot in one step.
pub const BASE_BLOB_PAGE_MAX: usize = 16_384;
/// A restore of up to this many accounts leaves their groups in the archive, and reads what it needs. For more accounts, loading
/// each group takes fewer requests.
pub const ON_DEMAND_ACCOUNTS_MAX: usize = 50;
/// Segments that a restore reads ahead of the one that it applies.
pub const SEGMENT_READAHEAD: usize = 4;
/// Blobs that a check or a new cluster reads from a backup in one step: 64 MiB at most.
pub const SEED_BLOB_BATCH_MAX: usize = 256;
/// Blob batches that are read concurrently.
pub const SEED_READ_CONCURRENCY: usize = 4;
/// Pieces that a merge below level 30 reads from the promoted site concurrently.
pub const MERGE_READ_CONCURRENCY: usize = 16;
/// How long a restore waits for its scratch database to close, before it removes the files.
pub const SCRATCH_CLOSE_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval at which a restore checks the free space on the disk of its scratch database.
pub const SCRATCH_SPACE_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// How often a restore asks the nodes of a group how full their shelves are.
pub const RESTORE_SPACE_INTERVAL: Duration = Duration::from_secs(1);
/// How long a restore waits for the nodes to report their free space.
pub const RESTORE_SPACE_TIMEOUT: Duration = Duration::from_secs(3);
/// Time after which those answers include what a restore has written.
pub const RESTORE_SPACE_DELAY: Duration = Duration::from_secs(3);
const _: () = assert!(RESTORE_SPACE_DELAY.as_millis() > membership::limits::SPACE_CHECK_INTERVAL.as_millis());
/// Restore jobs per node: one runs, and the others wait.
pub const RESTORE_JOBS_MAX: usize = 16;
/// A restore is cancelled when the tool has not polled it for this long.
pub const RESTORE_POLL_TIMEOUT: Duration = Duration::from_secs(30);
/// Results of earlier restores from the console that a node keeps.
pub const UNATTENDED_RESULTS_MAX: usize = 20;
/// A restore report includes no further account once it has this many folders.
pub const RESTORED_FOLDERS_PER_REPLY: usize = 1_000;
/// Members of a mailing list that a restore reads in one step, and sends in one report.
pub const RESTORED_MEMBERS_PER_REPLY: usize = 5_000;
/// Things of one kind and reason that a restore names for each account. It counts all of them.
pub const LEFT_OUT_NAMES_MAX: usize = 100;
/// How often a restore compares an account that changes meanwhile, or whose group does not answer.
pub const RESTORE_COMPARISONS_MAX: usize = 3;
/// Former holders of an address, and base snapshots of the directory, among which a restore looks for a removed account.
pub const FORMER_OWNER_BASES_MAX: usize = 32;
/// How closely a restore approaches the time at which a group deleted a moved account. The group has kept it for longer.
pub const MOVE_SEARCH_PRECISION_MS: u64 = 1_000;
/// Messages with missing bodies that a restore or check lists per account or group. It counts all of them.
pub const MISSING_BODIES_LISTED_MAX: usize = 100;
/// Bytes of the cache of the scratch databases of a check by replay.
pub const REPLAY_CACHE_BYTES: usize = 64 << 20;

/// Timeout for the start of the new replica of a recovery, and for the first read of the recovered group.
pub const RECOVERY_STEP_TIMEOUT: Duration = Duration::from_secs(60);
/// A call is recorded before it runs. So one that was recorded this long before the end of a copy may be missing from that copy.
pub const RECOVERY_AUDIT_MARGIN_MS: u64 = 120_000;
/// Attempts to add that replica to the directory.
pub const RECOVERY_SEAT_ATTEMPTS_MAX: usize = 5;

mail_model::limits_table!("node: backup":
    SCRATCH_SPACE_CHECK_INTERVAL as "SCRATCH_LOOKED_AT_EVERY", RESTORE_JOBS_MAX, UNATTENDED_RESULTS_MAX,
    RESTORE_POLL_TIMEOUT as "RESTORE_UNASKED_FOR", RESTORED_FOLDERS_PER_REPLY, RESTORED_MEMBERS_PER_REPLY,
    LEFT_OUT_NAMES_MAX, RESTORE_COMPARISONS_MAX, FORMER_OWNER_BASES_MAX, MOVE_SEARCH_PRECISION_MS,
    MISSING_BODIES_LISTED_MAX as "LACKING_NAMED_MAX", RESTORE_SPACE_INTERVAL, RESTORE_SPACE_TIMEOUT,
    RESTORE_SPACE_DELAY, REPLAY_CACHE_BYTES, BACKUP_CHECK_INTERVAL as "BACKUP_EVERY",
    BACKUP_CHECK_INTERVAL_MIN as "BACKUP_PAUSE", BACKUP_REPORT_INTERVAL as "BACKUP_REPORT_EVERY",
    BACKUP_REPORT_BATCH_MAX as "BACKUP_NEWS_AT_ONCE", BACKUP_SCHEDULE_INTERVAL as "BACKUP_SCHEDULE_EVERY",
    BACKUP_BASE_CONCURRENCY as "BACKUP_BASES_AT_ONCE", BACKUP_LOG_CONCURRENCY as "BACKUP_LOGS_AT_ONCE",
    BACKUP_BACKLOG_ENTRIES_MAX as "BACKUP_ENTRIES_HURRY", BACKUP_TAKEOVER_DELAY as "BACKUP_TAKE_OVER", BACKUP_RANKS_MAX,
    BACKUP_GAP_DELAY as "BACKUP_GAP_DEFERRED", BACKUP_CLAIM_INTERVAL as "BACKUP_CLAIM_EVERY",
    BACKUP_CLAIM_TTL as "BACKUP_CLAIM_LASTS", BACKUP_CATCH_UP_TIMEOUT as "BACKUP_CATCH_UP_WITHIN", BACKUP_LOG_RETRY_MAX,
    BACKUP_BASE_RETRY_MAX, BACKUP_DESTINATION_TIMEOUT as "BACKUP_REACHED_WITHIN",
    BACKUP_LOG_LAG_MAX as "BACKUP_LOG_LATE", BACKUP_RUN_LAG_MAX as "BACKUP_RUN_LATE",
    BACKUP_READBACK_INTERVAL as "BACKUP_READBACK_EVERY", BACKUP_READBACK_RETRY_DELAY as "BACKUP_READBACK_RETRY",
    BACKUP_READBACK_CONCURRENCY as "BACKUP_READBACKS_AT_ONCE", BACKUP_READBACK_TIMEOUT,
    BASE_BLOB_BATCH_MAX as "BASE_BLOBS_AT_ONCE", SEGMENT_READAHEAD as "SEGMENTS_AHEAD",
    SEED_BLOB_BATCH_MAX as "SEED_BLOBS_AT_ONCE", SEED_READ_CONCURRENCY as "SEED_READS_AT_ONCE", MERGE_READ_CONCURRENCY,
    SCRATCH_CLOSE_TIMEOUT as "SCRATCH_CLOSED_WITHIN", BASE_BLOB_PAGE_MAX, ON_DEMAND_ACCOUNTS_MAX,
    RECOVERY_STEP_TIMEOUT, RECOVERY_AUDIT_MARGIN_MS, RECOVERY_SEAT_ATTEMPTS_MAX,
);
