//! Limits of the allow and deny lists in a node.

use std::time::Duration;

use cluster_directory::limits::LIST_RULES_MAX;

/// Rules in the list of the site. A longer list is a subscribed one.
pub const SITE_RULES_MAX: usize = 10_000;

/// Rules in the list of one account.
pub const ACCOUNT_RULES_MAX: usize = 1_000;

/// Rules of one list that look into the header. Each of them is tried on every message.
pub const FIELD_RULES_MAX: usize = 200;

/// Bytes of the header fields of one message that rules look into.
pub const RULE_FIELDS_BYTES_MAX: usize = 64 << 10;

/// Letters and digits that a rule must look for in a field that most messages have.
pub const RULE_LETTERS_MIN: usize = 3;

/// IPv4 addresses that the networks of one list may cover with one effect: an eighth of all.
pub const LIST_IPV4_ADDRESSES_MAX: u64 = 1 << 29;

/// The same for IPv6, in networks of /48: one /14. Nearly all hosts of the world are within six networks of /12.
pub const LIST_IPV6_SITES_MAX: u64 = 1 << 34;

/// How often a rule is tried again while others change the lists.
pub const RULE_ATTEMPTS: usize = 8;

/// Interval at which a node reports its collected hits, if there are any.
pub const HITS_EVERY: Duration = Duration::from_secs(10);

/// How often a node looks whether the file of a subscribed list has changed.
pub const LIST_FILE_EVERY: Duration = Duration::from_secs(5);

/// How often it downloads a subscribed list. Publishers ask for no more than this.
pub const LIST_DOWNLOAD_EVERY: Duration = Duration::from_hours(1);

/// How soon it tries again after a download has failed.
pub const LIST_DOWNLOAD_RETRY: Duration = Duration::from_mins(5);

/// Time for one download.
pub const LIST_DOWNLOAD_WITHIN: Duration = Duration::from_mins(1);

/// Characters of a wrong line that a warning quotes.
pub const LIST_QUOTED_MAX: usize = 200;

/// Rules that the administrator's page shows: those with the most hits.
pub const RULES_SHOWN_MAX: usize = 100;

const _: () = assert!(FIELD_RULES_MAX < ACCOUNT_RULES_MAX && ACCOUNT_RULES_MAX < SITE_RULES_MAX);
const _: () = assert!(SITE_RULES_MAX < LIST_RULES_MAX);

mail_model::limits_table!("node: lists":
    SITE_RULES_MAX, ACCOUNT_RULES_MAX, FIELD_RULES_MAX, RULE_FIELDS_BYTES_MAX, RULE_LETTERS_MIN, LIST_IPV4_ADDRESSES_MAX,
    LIST_IPV6_SITES_MAX, RULE_ATTEMPTS, HITS_EVERY, LIST_FILE_EVERY, LIST_DOWNLOAD_EVERY, LIST_DOWNLOAD_RETRY,
    LIST_DOWNLOAD_WITHIN, LIST_QUOTED_MAX, RULES_SHOWN_MAX,
);
