//! Limits of the allow and deny lists in a node.

use std::time::Duration;

use cluster_directory::limits::{LIST_RULES_MAX, PERSONAL_RULES_UP_TO};

/// Maximum rules in the list of the site. Longer lists must be subscribed lists.
pub const SITE_RULES_MAX: usize = 10_000;

/// Maximum rules in the list of one account.
pub const ACCOUNT_RULES_MAX: usize = 1_000;

/// Maximum rules of one list that match header fields. Each such rule is tested against every message.
pub const FIELD_RULES_MAX: usize = 200;

/// Maximum bytes of the header fields of one message that rules examine.
pub const RULE_FIELDS_BYTES_MAX: usize = 64 << 10;

/// Minimum number of letters and digits that a rule must match in a field that most messages have.
pub const RULE_LETTERS_MIN: usize = 3;

/// Maximum IPv4 addresses that the networks of one list may cover with one effect: an eighth of the address space.
pub const LIST_IPV4_ADDRESSES_MAX: u64 = 1 << 29;

/// The corresponding limit for IPv6, counted in /48 networks: one /14. Nearly all hosts of the world are within six /12 networks.
pub const LIST_IPV6_SITES_MAX: u64 = 1 << 34;

/// Maximum attempts to set a rule while the lists are being changed concurrently.
pub const RULE_ATTEMPTS_MAX: usize = 8;

/// Changes of personal rules that an owner may make in a row at one node, on the account page and by JMAP together.
pub const OWNER_CHANGE_BURST_MAX: u64 = 100;

/// The time in which that burst is refilled.
pub const OWNER_CHANGE_REFILL_PERIOD: Duration = Duration::from_hours(1);

/// Interval at which a node reports its collected hits, if there are any.
pub const HITS_REPORT_INTERVAL: Duration = Duration::from_secs(10);

/// How often a node checks whether the file of a subscribed list has changed.
pub const LIST_FILE_POLL_INTERVAL: Duration = Duration::from_secs(5);

/// How often a node downloads a subscribed list. Publishers ask not to be polled more often.
pub const LIST_DOWNLOAD_INTERVAL: Duration = Duration::from_hours(1);

/// The delay before a failed download is retried.
pub const LIST_DOWNLOAD_RETRY_DELAY: Duration = Duration::from_mins(5);

/// Timeout for one download.
pub const LIST_DOWNLOAD_TIMEOUT: Duration = Duration::from_mins(1);

/// Maximum number of characters of an invalid line that a warning quotes.
pub const LIST_QUOTE_CHARS_MAX: usize = 200;

/// Maximum number of rules that the administrator's page shows. It shows the rules with the most hits.
pub const RULES_SHOWN_MAX: usize = 100;

const _: () = assert!(FIELD_RULES_MAX < ACCOUNT_RULES_MAX && ACCOUNT_RULES_MAX < SITE_RULES_MAX);
const _: () = assert!(SITE_RULES_MAX + PERSONAL_RULES_UP_TO <= LIST_RULES_MAX);

mail_model::limits_table!("node: lists":
    SITE_RULES_MAX, ACCOUNT_RULES_MAX, FIELD_RULES_MAX, RULE_FIELDS_BYTES_MAX, RULE_LETTERS_MIN,
    LIST_IPV4_ADDRESSES_MAX, LIST_IPV6_SITES_MAX, RULE_ATTEMPTS_MAX as "RULE_ATTEMPTS",
    HITS_REPORT_INTERVAL as "HITS_EVERY", LIST_FILE_POLL_INTERVAL as "LIST_FILE_EVERY",
    LIST_DOWNLOAD_INTERVAL as "LIST_DOWNLOAD_EVERY", LIST_DOWNLOAD_RETRY_DELAY as "LIST_DOWNLOAD_RETRY",
    LIST_DOWNLOAD_TIMEOUT as "LIST_DOWNLOAD_WITHIN", LIST_QUOTE_CHARS_MAX as "LIST_QUOTED_MAX", RULES_SHOWN_MAX,
    OWNER_CHANGE_BURST_MAX, OWNER_CHANGE_REFILL_PERIOD,
);
