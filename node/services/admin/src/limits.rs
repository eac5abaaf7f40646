//! Limits of the admin API.

use std::time::Duration;

/// Bytes of the name of a case.
pub const CASE_NAME_BYTES_MAX: usize = 50;
/// Words and phrases that a case searches for.
pub const CASE_WORDS_MAX: usize = 60;
/// Addresses and domains that a case searches for.
pub const CASE_ADDRESSES_MAX: usize = 200;
/// How often the directory's leader looks for approved cases.
pub const CASE_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Messages of a folder that a case searches with one permit and one timeout.
pub const CASE_SEARCH_STEP: usize = 10_000;
/// How often a case reads the new messages of an account that keeps changing.
pub const CASE_FOLDER_PASSES_MAX: usize = 4;
/// Bytes of hits from which they are stored before the next one is read.
pub const CASE_PENDING_BYTES: usize = 4 << 20;
/// Folders of a case from which further accounts share one.
pub const CASE_ACCOUNT_FOLDERS_MAX: usize = 4_000;
const _: () = assert!(CASE_ACCOUNT_FOLDERS_MAX < mailstore::limits::MAILBOXES_MAX);
/// Lines in one message of the folder `Origins` of a case.
pub const CASE_ORIGINS_PER_MESSAGE: usize = 1_000;
const _: () = assert!(CASE_WORDS_MAX < mailbox::limits::SEARCH_STRINGS_MAX);

/// Number of queued deliveries after which a page of the queue listing ends.
pub const QUEUE_ROWS_MAX: usize = 1_000;
/// How long a search of all queues waits for the groups.
pub const QUEUE_SEARCH_TIMEOUT: Duration = Duration::from_secs(4);
/// How long a node checks which of its groups have waiting mail. It reports the remaining groups as possibly having some.
pub const QUEUE_SURVEY_READ_TIMEOUT: Duration = Duration::from_secs(1);
/// How long another node waits for that answer.
pub const QUEUE_SURVEY_CALL_TIMEOUT: Duration = Duration::from_secs(2);
const _: () = assert!(QUEUE_SURVEY_READ_TIMEOUT.as_secs() < QUEUE_SURVEY_CALL_TIMEOUT.as_secs());
/// People in one page of a team.
pub const TEAM_PEOPLE_ROWS_MAX: usize = 100;
/// Checks of the DNS that a node runs at once. Further ones wait.
pub const DNS_CHECK_CONCURRENCY: usize = 4;
/// How long a check of the DNS may take, with that wait.
pub const DNS_CHECK_TIMEOUT: Duration = Duration::from_secs(12);
/// Queued messages after which the overview of an account stops searching the queues for its mail.
pub const ACCOUNT_QUEUE_SEARCH_ROWS_MAX: usize = 4_096;
/// Groups whose queues it searches concurrently.
pub const ACCOUNT_QUEUE_SEARCH_CONCURRENCY: usize = 16;
/// Scheduled messages that the overview of an account names, and likewise queued ones. It counts the others.
pub const ACCOUNT_WAITING_MAIL_ROWS_MAX: usize = 50;
/// How long a call that has set a password waits for the account's scheduled mail to be held. Then it leaves that to the worker.
pub const SCHEDULED_MAIL_HOLD_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval at which a node checks the groups that it leads for held mail.
pub const HELD_MAIL_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Interval after which a node rescans a queue with held mail, to find out whose mail is held.
pub const HELD_MAIL_RESCAN_INTERVAL: Duration = Duration::from_secs(60);
/// Milliseconds after which a queued journal report is a problem. It has had three attempts by then.
pub const JOURNAL_REPORT_LATE_MS: u64 = 1_800_000;
/// A call that undeletes or purges deleted mail starts no further step after this time. The command-line tool then calls again.
pub const UNDELETE_STEPS_TIMEOUT: Duration = Duration::from_secs(30);
/// After this time, a comparison call asks the caller to retry. The comparison continues in the background.
pub const COMPARISON_TIMEOUT: Duration = Duration::from_secs(80);
/// How long `holdfast shelf add` waits until the new shelf is in use.
pub const NEW_SHELF_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the report on a failed shelf waits to learn whether the shelf may be replaced.
pub const SHELF_ADVICE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the call that replaces a shelf waits for the new shelf to open.
pub const SHELF_REPLACEMENT_WAIT: Duration = Duration::from_secs(3);
/// The pause after the automatic drain of a shelf on a failing disk has failed or was refused.
pub const FAILING_DISK_RETRY_DELAY: Duration = Duration::from_secs(600);
/// Timeout for the check of whether a node could start again.
pub const STARTUP_CHECK_TIMEOUT: Duration = Duration::from_secs(60);
/// Passwords that an import hashes before it stores their accounts. An interrupted call loses the work on that many.
pub const IMPORT_HASHED_ROWS_MAX: usize = 16;

/// Timeout for listing what a change of access suspends. The change waits for the list, and must not wait long.
pub const SUSPENSION_LIST_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for reading one kind of an account's items. All kinds are read concurrently.
pub const ITEMS_READ_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout for all steps of an event, such as a rename. The reply names the steps that are left.
pub const EVENT_STEPS_TIMEOUT: Duration = Duration::from_secs(70);
const _: () = assert!(
    ITEMS_READ_TIMEOUT.as_secs() + EVENT_STEPS_TIMEOUT.as_secs() < net::limits::ADMIN_REQUEST_TIMEOUT.as_secs()
);

/// Accounts whose moves one call starts, stops or reads concurrently.
pub const ACCOUNT_MOVE_CONCURRENCY: usize = 64;
/// How long a call waits for the groups' progress with moves. After that it names the groups that have not answered.
pub const MOVE_PROGRESS_TIMEOUT: Duration = Duration::from_secs(10);
/// Attempts to check the moved accounts after the recovery of a group. After those, the periodic check takes over.
pub const MOVE_AUDIT_ATTEMPTS_MAX: usize = 10;
/// Delay between those attempts.
pub const MOVE_AUDIT_RETRY_DELAY: Duration = Duration::from_secs(2);

/// Accounts whose groups get a new default quota concurrently.
pub const DEFAULT_QUOTA_CONCURRENCY: usize = 32;
/// A call that applies the default quota starts with no further account after this time. The caller then calls again.
pub const DEFAULT_QUOTA_TIMEOUT: Duration = Duration::from_secs(30);
/// Number of matching accounts after which a page of the accounts that match a pattern ends.
pub const MATCH_ROWS_MAX: usize = 5_000;

/// Commands in flight while POSIX numbers are assigned to existing persons and teams.
pub const POSIX_ASSIGN_CONCURRENCY: usize = 32;
/// Largest call that adds or removes members of a team. It has room for the addresses of the largest team.
pub const TEAM_CALL_BYTES_MAX: usize = 4 << 20;
/// Addresses of such a call that are looked up concurrently.
pub const TEAM_LOOKUP_CONCURRENCY: usize = 64;

/// How long a node waits for the other nodes to list the sessions of an account.
pub const NODE_SESSIONS_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for a node that is asked, with all others, for its state.
pub const EACH_NODE_READ_TIMEOUT: Duration = Duration::from_secs(3);

/// Timeout for a node that is asked, with all others, for a search or a change.
pub const EACH_NODE_TIMEOUT: Duration = Duration::from_secs(25);

/// Timeout for a call that is passed on to a named node.
pub const NAMED_NODE_TIMEOUT: Duration = Duration::from_secs(100);

/// How often a node that waits for another one checks whether that one is down.
pub const NODE_LIVENESS_POLL_INTERVAL: Duration = Duration::from_millis(100);

const _: () = assert!(delivery::log::limits::SEARCH_TIME_MAX.as_secs() < EACH_NODE_TIMEOUT.as_secs());
const _: () = assert!(NAMED_NODE_TIMEOUT.as_secs() < net::limits::ADMIN_REQUEST_TIMEOUT.as_secs());

/// Number of rows after which a listing for some domains stops reading further pages of the directory.
pub const FILTERED_PAGE_ROWS_MIN: usize = 100;

/// How long a call that needs one of a domain's last accounts waits for later calls at other nodes to finish.
pub const DOMAIN_LIMIT_FIRST_WAIT: Duration = Duration::from_secs(5);
/// How long it waits if one of those calls is earlier.
pub const DOMAIN_LIMIT_LATER_WAIT: Duration = Duration::from_secs(1);
/// How often it looks meanwhile.
pub const DOMAIN_LIMIT_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Milliseconds after which a call without an outcome in the audit log counts as finished.
pub const UNFINISHED_CALL_AGE_MS_MAX: u64 = 150_000;

const _: () = assert!(DOMAIN_LIMIT_LATER_WAIT.as_secs() < DOMAIN_LIMIT_FIRST_WAIT.as_secs());
const _: () = assert!(
    net::limits::ADMIN_REQUEST_TIMEOUT.as_secs() + cluster_directory::limits::CHANGE_TIMEOUT.as_secs()
        < UNFINISHED_CALL_AGE_MS_MAX / 1_000
);

/// Groups of four letters in a password that the help desk hands out.
pub const TEMPORARY_PASSWORD_GROUPS: usize = 4;

/// Actions of one Sieve script that the list of an account's items names.
pub const SCRIPT_ACTIONS_SHOWN_MAX: usize = 20;
/// Accounts whose scripts one call reads concurrently.
pub const SCRIPT_READ_CONCURRENCY: usize = 16;
/// Bytes of deleted mail in one page of a report.
pub const DELETED_MAIL_PAGE_BYTES: usize = 8 << 20;
/// Deleted messages in one such page.
pub const DELETED_MAIL_PAGE_MESSAGES: usize = 500;

/// Members of a mailing list in one page.
pub const LIST_MEMBER_ROWS_MAX: usize = 5_000;

/// Largest call that changes cards or events. JSON can take six bytes for each byte of their text.
pub const CARD_CALL_BYTES_MAX: usize = 8 << 20;
/// JSON values in one call. Each takes many times its size in memory. No call of the usual size can have more.
pub const CALL_VALUES_MAX: usize = cluster_config::limits::CALL_BYTES_MAX / 2;
/// JSON objects in one call, each of which takes about a kilobyte in memory.
pub const CALL_OBJECTS_MAX: usize = cluster_config::limits::CALL_BYTES_MAX / 16;
/// Deleted cards or events that one call restores or purges. The command-line tool then calls again.
pub const DELETED_CARDS_PER_CALL: usize = 20_000;
/// Accounts whose calendars one call lists concurrently, to find rooms or links.
pub const CALENDAR_READ_CONCURRENCY: usize = 32;

/// Accounts in which one call searches or removes messages concurrently. Users' searches need permits, too.
pub const MESSAGE_ACCOUNT_CONCURRENCY: usize = 8;
/// Messages of a folder that are searched in one step.
pub const MESSAGE_SEARCH_STEP: usize = 10_000;
/// Number of matches after which a page of a search for messages ends.
pub const MESSAGE_ROWS_MAX: usize = 1_000;
/// A call that searches for messages starts no further step after this time. The command-line tool then calls again.
pub const MESSAGE_SEARCH_STEPS_TIMEOUT: Duration = Duration::from_secs(20);
/// After this time, a call that searches or removes messages gives up the accounts that it is working on.
pub const MESSAGE_CALL_TIMEOUT: Duration = Duration::from_secs(90);
/// Addresses in one line of the journal about such a call.
pub const AUDIT_ADDRESSES_PER_LINE: usize = 8;

/// Groups of four letters in the password of an LDAP application: too many to guess, even with the hash.
pub const APPLICATION_PASSWORD_GROUPS: usize = 8;

const _: () = assert!(mailing_list::limits::IMPORT_KEYS_PER_CALL <= mailstore::limits::LIST_RECORDS_PER_COMMAND);
const _: () =
    assert!(6 * (mail_model::limits::CARD_BYTES_MAX + mailstore::limits::ITEM_ORIGINS_BYTES_MAX) < CARD_CALL_BYTES_MAX);
const _: () = assert!(vcard::limits::MERGED_ORIGINS_BYTES_MAX < mailstore::limits::ITEM_ORIGINS_BYTES_MAX);
// The last request may start just before the deadline.
const _: () = assert!(
    COMPARISON_TIMEOUT.as_millis() as u64
        + replication::limits::DIGEST_TIMEOUT_MS
        + replication::limits::ATTEMPT_TIMEOUT_MS
        < net::limits::ADMIN_REQUEST_TIMEOUT.as_millis() as u64
);
const _: () = assert!(
    UNDELETE_STEPS_TIMEOUT.as_secs() + mailstore::limits::COMMAND_TIMEOUT.as_secs()
        < net::limits::ADMIN_REQUEST_TIMEOUT.as_secs()
);
const _: () = assert!(
    DEFAULT_QUOTA_TIMEOUT.as_secs() + mailstore::limits::COMMAND_TIMEOUT.as_secs()
        < net::limits::ADMIN_REQUEST_TIMEOUT.as_secs()
);
const _: () = assert!(
    MESSAGE_CALL_TIMEOUT.as_secs() + 2 * mailstore::limits::READ_TIMEOUT.as_secs()
        < net::limits::ADMIN_REQUEST_TIMEOUT.as_secs()
);
const _: () = assert!(2 * DELETED_MAIL_PAGE_BYTES <= cluster_config::limits::REPLY_BYTES_MAX);
const _: () = assert!(64 * cluster_directory::limits::TEAM_ACCOUNTS_MAX < TEAM_CALL_BYTES_MAX);

// The directory accepts every cluster that `holdfast init` plans.
const _: () = assert!(cluster_config::limits::VERSION_1_ROWS_MAX == cluster_directory::limits::BOOTSTRAP_ROWS_MAX);
const _: () = assert!(cluster_config::limits::GROUPS_MAX as usize == cluster_directory::limits::MAIL_GROUPS_MAX);
const _: () =
    assert!(cluster_config::limits::INITIAL_SHELVES_MAX == cluster_directory::limits::LARGE_BOOTSTRAP_SHELVES_MAX);

/// How long a listing of the journal waits for this node's replica to catch up. After that it shows what the replica has.
pub const JOURNAL_CATCH_UP_TIMEOUT: Duration = Duration::from_secs(1);
/// How often the journal records that an administrator is still importing or exporting an account's mail.
pub const TRANSFER_AUDIT_INTERVAL: Duration = Duration::from_secs(600);

/// How long the call of a certificate waits for its audit record. After that the record is queued, and the call runs.
pub const AUDIT_COMMIT_TIMEOUT: Duration = Duration::from_secs(1);
/// Bytes of the audit records that a node queues while the directory has no quorum. Further ones are lost, and leave a gap.
pub const AUDIT_QUEUE_BYTES_MAX: usize = 4 << 20;
/// Bytes of the queued records that are sent in one command.
pub const AUDIT_BATCH_BYTES_MAX: usize = 256 << 10;
/// How often a node looks for new entries to copy to its log, and retries its queue.
pub const AUDIT_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Older entries that it copies after a start.
pub const AUDIT_LOGGED_AT_START_MAX: u64 = 20;
/// How often a node looks for entries that are too old.
pub const AUDIT_TRIM_INTERVAL: Duration = Duration::from_secs(60);
/// How much of its bound in bytes the audit log may fill before that is a problem.
pub const AUDIT_WARNING_PERCENT: u64 = 80;
/// How long one audit record stands for the same read, or for the further steps of a transfer.
pub const AUDIT_REPEAT_PERIOD: Duration = Duration::from_secs(600);
/// How long one record of a sign-in stands for the requests of a session.
pub const AUDIT_SIGN_IN_PERIOD: Duration = Duration::from_secs(12 * 3_600);
/// Refusals of one caller that a node records at once.
pub const AUDIT_REFUSAL_BURST_MAX: u64 = 30;
/// The time after which it records as many again.
pub const AUDIT_REFUSAL_REFILL_PERIOD: Duration = Duration::from_secs(3_600);
/// Accounts under which one audit record is filed.
pub const AUDIT_ACCOUNTS_MAX: usize = 20_000;
/// Domains of one audit record. A record with more counts as one about the whole cluster.
pub const AUDIT_DOMAINS_MAX: usize = 100;
/// Bytes of the arguments in the audit record of a change. A token or the console cannot make a larger one.
pub const AUDIT_CHANGE_BYTES_MAX: usize = 256 << 10;
const _: () = assert!(cluster_config::limits::IMPORT_LARGE_CALL_BYTES_MAX < AUDIT_CHANGE_BYTES_MAX);
/// How much of its bound in bytes the audit log may fill before large imports are recorded without their rows.
pub const AUDIT_IMPORT_PERCENT: u64 = 25;
/// Bytes of the arguments in other audit records.
pub const AUDIT_ARGUMENTS_BYTES_MAX: usize = 8 << 10;
/// Characters of one text among those arguments.
pub const AUDIT_TEXT_CHARS_MAX: usize = 500;
/// Records in the reply to a search, unless it asks for another number.
pub const AUDIT_ROWS_DEFAULT: usize = 100;
/// The most that it can ask for.
pub const AUDIT_ROWS_MAX: usize = 1_000;
/// Bytes of arguments after which such a reply ends.
pub const AUDIT_REPLY_BYTES_MAX: usize = 1 << 20;
/// Pages of the audit log that one call searches.
pub const AUDIT_SEARCH_PAGES_MAX: usize = 20;
/// Accounts of one record whose addresses are shown.
pub const AUDIT_ACCOUNTS_SHOWN_MAX: usize = 5;

/// Days for which an API token works, unless it is given an end date.
pub const API_TOKEN_DAYS_DEFAULT: u64 = 365;
/// Bytes of its name.
pub const API_TOKEN_NAME_BYTES_MAX: usize = 64;
/// Milliseconds after which another use of it is stored.
pub const API_TOKEN_USE_INTERVAL_MS: u64 = 600_000;

/// How often a restore or a merge checks that its caller still has access.
pub const JOB_ACCESS_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The items of one list in a call that the journal and the audit log show. Of more, they record the number.
pub const AUDIT_ADDRESSES_MAX: usize = 100;

/// How long `holdfast migrate finish` waits for the mail that is queued for the old server to be delivered here.
pub const QUEUED_MAIL_TIMEOUT: Duration = Duration::from_secs(15);

/// How often it looks at the queues meanwhile.
pub const QUEUED_MAIL_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// `holdfast site switch` refuses while a group's replica at the standby lags more than this, in milliseconds.
pub const SWITCH_LAG_MS_MAX: u64 = 30_000;

/// Groups that a node recovers concurrently in a promotion.
pub const PROMOTION_CONCURRENCY: usize = 32;
/// How often a promotion tries to read the recovered directory, which first has to elect its leader.
pub const PROMOTION_READ_ATTEMPTS_MAX: usize = 5;
/// The pause between those attempts.
pub const PROMOTION_READ_RETRY_DELAY: Duration = Duration::from_millis(500);

/// How long a released hold stays in force, so that a mistake can be undone.
pub const HOLD_RELEASE_DELAY_MS: u64 = 30 * 86_400_000;
/// Accounts in one page of a hold.
pub const HOLD_ACCOUNTS_PER_CALL: usize = 5_000;
/// Accounts whose group lacks a change of a hold, and that the reply names.
pub const HOLD_PENDING_SHOWN_MAX: usize = 1_000;

/// Days of DMARC and TLS reports that are added up, unless the caller names a number.
pub const REPORT_DAYS_DEFAULT: u64 = 30;
/// Domains in one page of such sums.
pub const REPORT_PAGE_DOMAINS_MAX: usize = 25;
/// Sources, reporters and causes of failures that are shown for one domain.
pub const REPORT_SHOWN_ROWS_MAX: usize = 500;
/// Those that are told apart while adding up. Beyond that, the smaller sources are merged.
pub const REPORT_SUMMED_ROWS_MAX: usize = 100_000;

/// Time after which a node that copies a group for a recovery replies with its progress.
pub const RECOVERY_PROGRESS_INTERVAL: Duration = Duration::from_secs(60);
/// Timeout for ending the web sessions of a recovered group, and for listing what an administrator has to review.
pub const RECOVERY_REVIEW_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for checking the moved accounts, before a recovered group gets the accounts that it lacks.
pub const RECOVERY_MOVE_AUDIT_TIMEOUT: Duration = Duration::from_secs(60);

mail_model::limits_table!("node":
    REPORT_DAYS_DEFAULT, REPORT_PAGE_DOMAINS_MAX, REPORT_SHOWN_ROWS_MAX, REPORT_SUMMED_ROWS_MAX,
    PROMOTION_CONCURRENCY, PROMOTION_READ_ATTEMPTS_MAX, PROMOTION_READ_RETRY_DELAY,
    SWITCH_LAG_MS_MAX,
    ACCOUNT_QUEUE_SEARCH_ROWS_MAX, ACCOUNT_QUEUE_SEARCH_CONCURRENCY, ACCOUNT_WAITING_MAIL_ROWS_MAX,
    QUEUE_SURVEY_READ_TIMEOUT, QUEUE_SURVEY_CALL_TIMEOUT,
    QUEUE_SEARCH_TIMEOUT, TEAM_PEOPLE_ROWS_MAX, DNS_CHECK_CONCURRENCY, DNS_CHECK_TIMEOUT,
    SCHEDULED_MAIL_HOLD_TIMEOUT,
    QUEUE_ROWS_MAX, HELD_MAIL_CHECK_INTERVAL as "HELD_EVERY", HELD_MAIL_RESCAN_INTERVAL as "HELD_READ_AGAIN_AFTER",
    JOURNAL_REPORT_LATE_MS,
    UNDELETE_STEPS_TIMEOUT as "UNDELETE_STEPS_WITHIN", COMPARISON_TIMEOUT as "COMPARED_WITHIN",
    SHELF_ADVICE_TIMEOUT, SHELF_REPLACEMENT_WAIT, FAILING_DISK_RETRY_DELAY,
    NEW_SHELF_TIMEOUT as "NEW_SHELF_WITHIN", STARTUP_CHECK_TIMEOUT, IMPORT_HASHED_ROWS_MAX,
    ITEMS_READ_TIMEOUT, EVENT_STEPS_TIMEOUT, SUSPENSION_LIST_TIMEOUT,
    MESSAGE_ACCOUNT_CONCURRENCY, MESSAGE_SEARCH_STEP, MESSAGE_ROWS_MAX, MESSAGE_SEARCH_STEPS_TIMEOUT,
    MESSAGE_CALL_TIMEOUT, AUDIT_ADDRESSES_PER_LINE,
    TRANSFER_AUDIT_INTERVAL, APPLICATION_PASSWORD_GROUPS, LIST_MEMBER_ROWS_MAX, CALL_VALUES_MAX, CALL_OBJECTS_MAX, CARD_CALL_BYTES_MAX,
    EACH_NODE_READ_TIMEOUT, EACH_NODE_TIMEOUT, NAMED_NODE_TIMEOUT, NODE_LIVENESS_POLL_INTERVAL,
    FILTERED_PAGE_ROWS_MIN, TEMPORARY_PASSWORD_GROUPS,
    DOMAIN_LIMIT_FIRST_WAIT, DOMAIN_LIMIT_LATER_WAIT, DOMAIN_LIMIT_POLL_INTERVAL, UNFINISHED_CALL_AGE_MS_MAX,
    NODE_SESSIONS_TIMEOUT, SCRIPT_ACTIONS_SHOWN_MAX, SCRIPT_READ_CONCURRENCY, DELETED_MAIL_PAGE_BYTES,
    DELETED_MAIL_PAGE_MESSAGES, CALENDAR_READ_CONCURRENCY,
    DELETED_CARDS_PER_CALL, ACCOUNT_MOVE_CONCURRENCY, MOVE_PROGRESS_TIMEOUT, MOVE_AUDIT_ATTEMPTS_MAX,
    MOVE_AUDIT_RETRY_DELAY, QUEUED_MAIL_TIMEOUT, QUEUED_MAIL_POLL_INTERVAL, DEFAULT_QUOTA_CONCURRENCY,
    DEFAULT_QUOTA_TIMEOUT, MATCH_ROWS_MAX, TEAM_CALL_BYTES_MAX, TEAM_LOOKUP_CONCURRENCY, AUDIT_ADDRESSES_MAX,
    AUDIT_COMMIT_TIMEOUT, AUDIT_QUEUE_BYTES_MAX, AUDIT_BATCH_BYTES_MAX, AUDIT_POLL_INTERVAL, AUDIT_LOGGED_AT_START_MAX,
    AUDIT_TRIM_INTERVAL, AUDIT_WARNING_PERCENT, AUDIT_REPEAT_PERIOD, AUDIT_SIGN_IN_PERIOD, AUDIT_REFUSAL_BURST_MAX,
    AUDIT_REFUSAL_REFILL_PERIOD, AUDIT_ACCOUNTS_MAX, AUDIT_DOMAINS_MAX, AUDIT_ARGUMENTS_BYTES_MAX, AUDIT_TEXT_CHARS_MAX,
    AUDIT_ROWS_DEFAULT, AUDIT_ROWS_MAX, AUDIT_SEARCH_PAGES_MAX, AUDIT_ACCOUNTS_SHOWN_MAX, API_TOKEN_DAYS_DEFAULT,
    AUDIT_IMPORT_PERCENT,
    AUDIT_CHANGE_BYTES_MAX, AUDIT_REPLY_BYTES_MAX, API_TOKEN_NAME_BYTES_MAX, API_TOKEN_USE_INTERVAL_MS,
    JOB_ACCESS_CHECK_INTERVAL,
    POSIX_ASSIGN_CONCURRENCY, JOURNAL_CATCH_UP_TIMEOUT,
    HOLD_ACCOUNTS_PER_CALL, HOLD_PENDING_SHOWN_MAX, HOLD_RELEASE_DELAY_MS, CASE_ACCOUNT_FOLDERS_MAX,
    CASE_NAME_BYTES_MAX, CASE_WORDS_MAX, CASE_ADDRESSES_MAX, CASE_POLL_INTERVAL, CASE_SEARCH_STEP,
    CASE_FOLDER_PASSES_MAX, CASE_PENDING_BYTES, CASE_ORIGINS_PER_MESSAGE,
    RECOVERY_PROGRESS_INTERVAL, RECOVERY_REVIEW_TIMEOUT, RECOVERY_MOVE_AUDIT_TIMEOUT,
);
