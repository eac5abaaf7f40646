//! All limits of the administration tool, with compile-time checks of their relations.

use std::time::Duration;

/// Timeout for connecting to a node, including the TLS handshake.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
/// Timeout for a node's reply to a call. The slowest call is the check of an account.
pub const REPLY_TIMEOUT: Duration = Duration::from_secs(125);
/// Timeout for a node's status report.
pub const STATUS_TIMEOUT: Duration = Duration::from_secs(5);
/// That timeout in a cluster with sites, for nodes that none of the answering nodes hears.
pub const STATUS_DEAD_NODE_TIMEOUT: Duration = Duration::from_secs(2);
/// Delay before a command shows its progress.
pub const PROGRESS_DELAY: Duration = Duration::from_secs(1);
/// Interval between redraws of the progress line.
pub const PROGRESS_REDRAW_INTERVAL: Duration = Duration::from_millis(120);
/// Assumed width of a terminal that does not report one.
pub const TERMINAL_WIDTH_DEFAULT: u16 = 80;
/// Minimum width of the wrapped column of a table. If less space remains, each field gets its own line.
pub const WRAPPED_COLUMN_WIDTH_MIN: u16 = 20;
/// Default number of delivery log records to show.
pub const TRACE_RECORDS_DEFAULT: usize = 100;
/// Maximum number of delivery log records to request.
pub const TRACE_RECORDS_MAX: usize = 1_000;
/// Default number of events to show.
pub const EVENT_ROWS_DEFAULT: u32 = 50;
/// Records that `holdfast audit` shows without `--limit`.
pub const AUDIT_ROWS_SHOWN_DEFAULT: u32 = 50;
/// Characters of a record's arguments that it shows without `--json`.
pub const AUDIT_ARGUMENT_CHARS_SHOWN_MAX: usize = 400;
/// Pending moves that `plan show` lists on a terminal.
pub const PLANNED_MOVE_ROWS_MAX: usize = 10;
/// Events requested per call.
pub const EVENTS_PER_CALL: u32 = 500;
/// Shown events that are remembered to avoid duplicates. This is more than nodes buffer for the event log.
pub const SEEN_EVENTS_MAX: usize = 4_000;
/// Interval between polls for new events.
pub const EVENT_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Maximum length of a password line on standard input, in bytes.
pub const PASSWORD_BYTES_MAX: u64 = 4_096;
/// Pages of the list of accounts that are fetched concurrently.
pub const ACCOUNT_PAGE_CONCURRENCY: u64 = 4;
/// Accounts per call when querying their sizes.
pub const USAGES_PER_CALL: usize = 1_000;
/// Accounts in one call that reads their own forwarding. The node compiles their active scripts.
pub const FORWARDINGS_PER_CALL: usize = 250;
/// How long before the creation of an account the events of its report begin. A series of changes has the time of its first one.
pub const REPORT_EVENTS_LEAD_MS: u64 = 10_000;
/// Default number of deleted messages to show.
pub const DELETED_ROWS_DEFAULT: usize = 20;
/// Maximum folders named in one message; further folders are only counted.
pub const LISTED_FOLDERS_MAX: usize = 5;

/// Names in one note, for example on what a restore was not meant to bring back.
pub const NOTE_NAMES_SHOWN_MAX: usize = 5;
/// Interval between polls for the progress of a restore.
pub const RESTORE_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How long a restore keeps polling a node that does not answer.
pub const RESTORE_REPLY_TIMEOUT: Duration = Duration::from_secs(20);
/// Queue rows shown on a terminal.
pub const TERMINAL_QUEUE_ROWS_MAX: usize = 100;
/// Groups queried concurrently for the sizes of their accounts or queues. This is below a node's connection limit per client.
pub const USAGE_CALL_CONCURRENCY: usize = 8;
/// Groups of an archive that are listed concurrently.
pub const ARCHIVE_LIST_CONCURRENCY: usize = 8;

/// Mail groups of a demo. The number is small, because one machine hosts all replicas of all nodes.
pub const DEMO_GROUPS: u32 = 16;
/// Default number of accounts in a demo.
pub const DEMO_ACCOUNTS: u32 = 20;
/// Maximum number of accounts in a demo. Each password is hashed at full cost.
pub const DEMO_ACCOUNTS_MAX: u32 = 1_000;
/// Accounts that the demo creates concurrently.
pub const DEMO_ACCOUNT_CONCURRENCY: usize = 4;
/// Timeout for the nodes of a demo to become ready.
pub const DEMO_READY_TIMEOUT: Duration = Duration::from_secs(180);
/// Interval between polls of a demo's nodes while they start.
pub const DEMO_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A large demo gets this long for each node to become ready.
pub const DEMO_READY_TIMEOUT_PER_NODE: Duration = Duration::from_secs(20);
/// A large demo is polled no more often than this for each node while it starts, because a poll asks all nodes.
pub const DEMO_POLL_INTERVAL_PER_NODE: Duration = Duration::from_millis(80);
/// A large demo that runs is polled no more often than this for each node.
pub const DEMO_STATUS_INTERVAL_PER_NODE: Duration = Duration::from_millis(400);
/// Interval between status updates of a running demo.
pub const DEMO_STATUS_INTERVAL: Duration = Duration::from_secs(2);
/// Timeout for the greeting of a listener.
pub const DEMO_GREETING_TIMEOUT: Duration = Duration::from_secs(3);
/// Timeout for a node of a demo to stop. The node exits by itself before this timeout.
pub const DEMO_STOP_TIMEOUT: Duration = Duration::from_secs(40);
/// Lines of a node's log that are shown when the node does not start.
pub const DEMO_LOG_LINES: usize = 5;

/// Maximum size of a file of accounts: about two million rows.
pub const SHEET_BYTES_MAX: u64 = 256 << 20;
/// Attempts to import a batch of accounts after a temporary failure, or an unknown outcome.
pub const IMPORT_ATTEMPTS_MAX: usize = 4;
/// Batches of accounts that each node gets at a time, so that it works on one while the others wait for a commit.
pub const IMPORT_CALLS_PER_NODE: usize = 3;
/// Delay before a batch of accounts is sent again. A failover takes about this long.
pub const IMPORT_RETRY_DELAY: Duration = Duration::from_secs(3);
/// Errors of an import that are shown as text; further ones are only counted.
pub const IMPORT_ERRORS_SHOWN_MAX: usize = 50;
/// Groups of four letters in a generated password: 74 bits.
pub const GENERATED_PASSWORD_GROUPS: usize = 4;

/// Accounts that are updated concurrently with a new default quota.
pub const QUOTA_UPDATE_CONCURRENCY: usize = 16;

/// Attempts to find the leader of a group in order to compare its replicas.
pub const COMPARE_ATTEMPTS_MAX: u32 = 10;
/// Delay between attempts to compare replicas.
pub const COMPARE_RETRY_DELAY: Duration = Duration::from_secs(1);
/// Total time that a check waits for replicas that do not answer, over all groups. The node of such a replica may have just
/// restarted.
pub const MISSING_REPLICA_TIMEOUT: Duration = Duration::from_secs(5);
/// Groups that are recovered concurrently. Each recovery uses a connection, and a node accepts 16 connections per client.
pub const GROUP_RECOVERY_CONCURRENCY: usize = 12;
/// Groups that one call of `site promote` recovers, so that the node replies within [`REPLY_TIMEOUT`].
pub const PROMOTION_GROUPS_PER_CALL: usize = 256;
/// How often `site promote` tries to recover a group.
pub const PROMOTION_ATTEMPTS_MAX: usize = 6;

/// With fewer replicas for each shelf, a plan that proposes moves of accounts also suggests more groups.
pub const EVEN_FILL_REPLICAS_PER_SHELF_MIN: usize = 3;

/// Maximum groups named when they have not adopted a level yet; above that, only their number is shown.
pub const LISTED_GROUPS_MAX: usize = 10;
/// Timeout for groups to adopt a level. Each group does so automatically once it has a leader.
pub const LEVEL_ADOPTION_TIMEOUT: Duration = Duration::from_secs(600);
/// Timeout for a node to serve again after its restart, and for the cluster to be ready for that restart.
pub const RESTART_TIMEOUT: Duration = Duration::from_secs(600);
/// How long `status` waits for a new leader of a group whose replicas are all running.
pub const LEADER_TRANSFER_TIMEOUT: Duration = Duration::from_secs(1);
/// How long `status` waits until new leaders have compared their accounts with the directory.
pub const ACCOUNT_CHECK_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval between polls while `status` waits for a new leader, or for that comparison.
pub const LEADER_TRANSFER_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// First delay before `upgrade finish` checks again whether all groups have adopted a level. It doubles each time.
pub const LEVEL_POLL_DELAY_MIN: Duration = Duration::from_millis(300);
/// Interval between polls while waiting for the cluster.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Interval between progress polls of `backup run`.
pub const BACKUP_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long `backup run` waits without progress after an error: long enough for two other nodes to take over.
pub const BACKUP_ERROR_TIMEOUT: Duration = Duration::from_secs(30);
/// How long `backup run` waits without progress and without an error.
pub const BACKUP_STALL_TIMEOUT: Duration = Duration::from_secs(300);

/// How long `certificate renew` waits for the CA. The command polls every [`POLL_INTERVAL`].
pub const RENEWAL_TIMEOUT: Duration = Duration::from_secs(180);

/// A certificate with less time left than this causes a warning.
pub const CERTIFICATE_EXPIRY_WARNING_PERIOD: Duration = Duration::from_secs(30 * 86_400);
/// A command gives up on a machine that does not respond over SSH for this long.
pub const SSH_TIMEOUT: Duration = Duration::from_secs(30);
/// Largest clock difference between machines that `quickstart` accepts.
pub const CLOCK_OFFSET_MAX: Duration = Duration::from_secs(5);
/// Timeout for a new cluster to become healthy and accept its first account.
pub const NEW_CLUSTER_TIMEOUT: Duration = Duration::from_secs(120);
/// Timeout for each SMTP reply to the test message of `quickstart`, and for its delivery.
pub const TEST_MESSAGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Lines of a failed script's error output that are shown.
pub const SCRIPT_ERROR_LINES: usize = 15;

const _: () = assert!(PROGRESS_REDRAW_INTERVAL.as_millis() < PROGRESS_DELAY.as_millis());
const _: () = assert!(WRAPPED_COLUMN_WIDTH_MIN < TERMINAL_WIDTH_DEFAULT);
const _: () = assert!(TRACE_RECORDS_DEFAULT <= TRACE_RECORDS_MAX);
const _: () = assert!(CONNECT_TIMEOUT.as_secs() <= STATUS_TIMEOUT.as_secs());
const _: () = assert!(STATUS_DEAD_NODE_TIMEOUT.as_secs() < STATUS_TIMEOUT.as_secs());
const _: () = assert!(STATUS_TIMEOUT.as_secs() < REPLY_TIMEOUT.as_secs());
const _: () = assert!(DEMO_ACCOUNTS <= DEMO_ACCOUNTS_MAX);
const _: () = assert!(DEMO_POLL_INTERVAL.as_millis() < DEMO_STATUS_INTERVAL.as_millis());

/// Attempts at a call that can be repeated, each at all nodes.
pub const CALL_ATTEMPTS_MAX: usize = 5;

/// Pause between those attempts.
pub const CALL_RETRY_DELAY: Duration = Duration::from_secs(2);

/// How long the nodes are asked one after the other for a cheap read.
pub const QUERY_FAILOVER_DELAY: Duration = Duration::from_secs(5);

/// Nodes that are asked at a time after that.
pub const QUERY_FAILOVER_CONCURRENCY: usize = 32;

/// Accounts that are imported, merged or exported at a time, unless --jobs says otherwise.
pub const TRANSFER_JOBS_DEFAULT: u16 = 4;

/// The highest value of --jobs.
pub const TRANSFER_JOBS_MAX: u16 = 16;

/// Folders and grants, counted together, that an import sends in one call.
pub const IMPORT_RIGHTS_PER_CALL: usize = 200;

/// How often an import tells the cluster that it is still running.
pub const IMPORT_RENEW_INTERVAL: Duration = Duration::from_secs(15);

/// Accounts that holdfast migrate changes at a time.
pub const MIGRATION_STEP_CONCURRENCY: usize = 8;

/// How often it checks whether a switch is done.
pub const MIGRATION_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Interval between polls for the progress of moves between groups.
pub const ACCOUNT_MOVE_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long `account move` keeps polling while no node answers.
pub const ACCOUNT_MOVE_ERROR_TIMEOUT: Duration = Duration::from_secs(120);

/// Lines about missing mail, and notes, that are shown for one account. --json has more.
pub const TRANSFER_LINES_SHOWN_MAX: usize = 20;

/// Cards or events that one call stores, in bytes of JSON. A larger one is sent alone.
pub const CARD_BYTES_PER_CALL: usize = 1 << 20;
/// Plans that an import of contacts or calendars, or its undo, makes for one account while clients change the same items.
pub const CONTACT_PLANS_MAX: usize = 5;
/// Names from a file of contacts that are shown as examples.
pub const CONTACT_SAMPLES_MAX: usize = 4;
/// Characters in the source of an import of contacts, and in the title of a book or a calendar that an import creates.
pub const CONTACT_LABEL_CHARS_MAX: usize = 60;

/// Interval between polls for the progress of a copy from another directory server.
pub const SYNC_PROGRESS_INTERVAL: Duration = Duration::from_millis(200);
/// Skipped entries of such a copy that are shown. --json has more.
pub const SYNC_REASONS_SHOWN_MAX: usize = 100;

/// How long `case` waits for a search that has an obstacle, or for nodes that do not answer.
pub const CASE_SILENCE_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval at which `shelf purge` asks the nodes for their progress.
pub const PURGE_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long it waits for a node that has stopped answering.
pub const PURGE_SILENCE_TIMEOUT: Duration = Duration::from_secs(60);

/// Matches of one search for messages, which the tool keeps in memory.
pub const FOUND_MESSAGES_MAX: usize = 200_000;

/// Timeout for one request to the REST API of Mailman 3, which is slow with a large list.
pub const MAILMAN_REPLY_TIMEOUT: Duration = Duration::from_secs(300);
/// The largest answer of that API.
pub const MAILMAN_REPLY_BYTES_MAX: usize = 32 << 20;
/// `holdfast site standby` and `site switch` stop waiting after calls have failed, or a node has been down, for this long.
/// `site promote` waits this long for the nodes to show its result.
pub const SITE_CHANGE_ERROR_TIMEOUT: Duration = Duration::from_secs(60);

mail_model::limits_table!("cli":
    SITE_CHANGE_ERROR_TIMEOUT,
    CONNECT_TIMEOUT as "CONNECT_WITHIN", REPLY_TIMEOUT as "ANSWER_WITHIN", STATUS_TIMEOUT as "STATUS_WITHIN",
    STATUS_DEAD_NODE_TIMEOUT, ACCOUNT_CHECK_TIMEOUT,
    PROGRESS_DELAY as "PROGRESS_AFTER", PROGRESS_REDRAW_INTERVAL as "PROGRESS_EVERY",
    TERMINAL_WIDTH_DEFAULT as "TERMINAL_WIDTH", WRAPPED_COLUMN_WIDTH_MIN as "TABLE_WRAPPED_MIN",
    TRACE_RECORDS_DEFAULT as "TRACE_RECORDS", TRACE_RECORDS_MAX, EVENT_ROWS_DEFAULT as "EVENTS_SHOWN",
    AUDIT_ROWS_SHOWN_DEFAULT, AUDIT_ARGUMENT_CHARS_SHOWN_MAX, EVENTS_PER_CALL,
    SEEN_EVENTS_MAX as "EVENTS_REMEMBERED", EVENT_POLL_INTERVAL as "EVENTS_EVERY", PASSWORD_BYTES_MAX,
    SYNC_PROGRESS_INTERVAL, SYNC_REASONS_SHOWN_MAX,
    ARCHIVE_LIST_CONCURRENCY as "ARCHIVED_GROUPS_AT_ONCE", DELETED_ROWS_DEFAULT as "DELETED_SHOWN",
    LISTED_FOLDERS_MAX as "FOLDERS_NAMED_MAX", USAGES_PER_CALL, TERMINAL_QUEUE_ROWS_MAX as "QUEUE_ROWS_SHOWN",
    USAGE_CALL_CONCURRENCY as "USAGE_CALLS_AT_ONCE", PLANNED_MOVE_ROWS_MAX as "PLANNED_MOVES_SHOWN", DEMO_GROUPS,
    NOTE_NAMES_SHOWN_MAX, LEVEL_POLL_DELAY_MIN, FOUND_MESSAGES_MAX, FORWARDINGS_PER_CALL, REPORT_EVENTS_LEAD_MS,
    RESTORE_POLL_INTERVAL as "RESTORE_ASKED_EVERY", RESTORE_REPLY_TIMEOUT as "RESTORE_SILENT_FOR", DEMO_ACCOUNTS,
    DEMO_ACCOUNTS_MAX, DEMO_ACCOUNT_CONCURRENCY as "DEMO_ACCOUNTS_AT_ONCE", DEMO_READY_TIMEOUT as "DEMO_READY_WITHIN",
    DEMO_READY_TIMEOUT_PER_NODE, DEMO_POLL_INTERVAL_PER_NODE, DEMO_STATUS_INTERVAL_PER_NODE,
    DEMO_POLL_INTERVAL as "DEMO_LOOK_EVERY", DEMO_STATUS_INTERVAL as "DEMO_SHOW_EVERY",
    DEMO_GREETING_TIMEOUT as "DEMO_GREET_WITHIN", DEMO_STOP_TIMEOUT as "DEMO_STOP_WITHIN", DEMO_LOG_LINES,
    COMPARE_ATTEMPTS_MAX as "COMPARE_TRIES", COMPARE_RETRY_DELAY as "COMPARE_AGAIN_AFTER",
    MISSING_REPLICA_TIMEOUT as "MISSING_AWAITED", BACKUP_POLL_INTERVAL as "BACKUP_LOOK_EVERY",
    BACKUP_ERROR_TIMEOUT as "BACKUP_ERROR_AWAITED", BACKUP_STALL_TIMEOUT as "BACKUP_SILENCE_AWAITED",
    QUOTA_UPDATE_CONCURRENCY as "ACCOUNTS_TOLD_AT_ONCE", GROUP_RECOVERY_CONCURRENCY as "GROUPS_AT_ONCE",
    PROMOTION_GROUPS_PER_CALL, PROMOTION_ATTEMPTS_MAX,
    EVEN_FILL_REPLICAS_PER_SHELF_MIN, PURGE_POLL_INTERVAL, PURGE_SILENCE_TIMEOUT,
    LISTED_GROUPS_MAX as "GROUPS_NAMED_MAX", LEVEL_ADOPTION_TIMEOUT as "TAKEN_UP_WITHIN",
    RESTART_TIMEOUT as "RESTARTED_WITHIN", LEADER_TRANSFER_TIMEOUT as "HAND_OVER_WITHIN",
    LEADER_TRANSFER_POLL_INTERVAL as "HAND_OVER_LOOK_EVERY", POLL_INTERVAL as "LOOK_EVERY",
    RENEWAL_TIMEOUT as "RENEWAL_WITHIN", CERTIFICATE_EXPIRY_WARNING_PERIOD as "CERTIFICATE_ENDS_SOON",
    SSH_TIMEOUT, CLOCK_OFFSET_MAX, NEW_CLUSTER_TIMEOUT, TEST_MESSAGE_TIMEOUT,
    SCRIPT_ERROR_LINES, SHEET_BYTES_MAX, IMPORT_ATTEMPTS_MAX, IMPORT_CALLS_PER_NODE, IMPORT_RETRY_DELAY,
    IMPORT_ERRORS_SHOWN_MAX, GENERATED_PASSWORD_GROUPS,
    CALL_ATTEMPTS_MAX, CALL_RETRY_DELAY, TRANSFER_JOBS_DEFAULT, TRANSFER_JOBS_MAX, IMPORT_RENEW_INTERVAL,
    IMPORT_RIGHTS_PER_CALL, ACCOUNT_PAGE_CONCURRENCY, QUERY_FAILOVER_DELAY, QUERY_FAILOVER_CONCURRENCY,
    MIGRATION_STEP_CONCURRENCY, MIGRATION_POLL_INTERVAL, TRANSFER_LINES_SHOWN_MAX, MAILMAN_REPLY_TIMEOUT,
    MAILMAN_REPLY_BYTES_MAX, CARD_BYTES_PER_CALL, CONTACT_PLANS_MAX, CONTACT_SAMPLES_MAX, CONTACT_LABEL_CHARS_MAX,
    ACCOUNT_MOVE_POLL_INTERVAL, ACCOUNT_MOVE_ERROR_TIMEOUT,
    CASE_SILENCE_TIMEOUT,
);
