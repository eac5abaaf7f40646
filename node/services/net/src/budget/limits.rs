//! The limits on what one network or account may use of a node. Static assertions check the relations between them.

use std::time::Duration;

/// A site (IPv4 /26, IPv6 /48) has the connection and rate limits of this many hosts.
pub const HOSTS_PER_SITE: u32 = 4;
/// A provider (IPv4 /21, IPv6 /32) has the connection and rate limits of this many hosts.
pub const HOSTS_PER_PROVIDER: u32 = 16;

/// The memory budget for all unfinished messages. A large message holds 1 to 2 MiB, a small one less than 100 KiB.
pub const UPLOAD_MEMORY_BYTES: u64 = 1 << 30;
/// Memory that each unfinished message is charged for the buffers of its session.
pub const UPLOAD_BUFFER_BYTES: u64 = 64 << 10;
/// The maximum disk budget: the bytes that all unfinished messages may occupy on shelves. A message counts once for each group
/// that receives it.
pub const UPLOAD_DISK_BYTES_MAX: u64 = 32 << 30;
/// The minimum disk budget, so that large mail still arrives while the shelves are low on space.
pub const UPLOAD_DISK_BYTES_MIN: u64 = 2 << 30;
/// Between the minimum and the maximum, the disk budget is the free space of the node's shelves divided by this number. Uploads
/// then cannot fill the shelves even with three replicas.
pub const UPLOAD_FREE_SPACE_DIVISOR: u64 = 4;
/// The interval between checks of the free space of the node's shelves.
pub const FREE_SPACE_CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The share of one host or account in the memory and disk budgets, in percent.
pub const HOST_PERCENT: u64 = 15;
/// The share of one site.
pub const SITE_PERCENT: u64 = 20;
/// The share of one provider.
pub const PROVIDER_PERCENT: u64 = 25;
/// The share of all unauthenticated clients together. The remainder is reserved for accounts and trusted hosts.
pub const UNAUTHENTICATED_PERCENT: u64 = 75;
/// A budget is crowded when this percentage of it is in use.
pub const CROWDED_PERCENT: u64 = 50;
/// In a crowded budget, the shares of networks and accounts are divided by this number, so that a few clients cannot exhaust the
/// budget.
pub const CROWDED_DIVISOR: u64 = 32;

/// The minimum transfer rate of a message. Postfix uses the same value; a throttled phone sends eight times as fast.
pub const UPLOAD_BYTES_PER_SECOND_MIN: u32 = 500;
/// How far a message may fall behind the minimum transfer rate. A fast start earns at most this much credit.
pub const UPLOAD_LAG_MAX: Duration = Duration::from_mins(10);

/// The number of messages that one host or account may send over SMTP in a burst. It exceeds the size of a large import.
pub const SENT_MESSAGES_MAX: u64 = 250_000;
/// The number of bytes that one host or account may send over SMTP in a burst. Aborted messages count too.
pub const SENT_BYTES_MAX: u64 = 32 << 30;
/// The refill time of the token buckets for sent messages and sent bytes.
pub const SENT_REFILL_PERIOD: Duration = Duration::from_hours(12);

/// The number of refused recipients after which the sessions of a host or account are paused. It allows for a mailing list with
/// many stale addresses.
pub const REFUSED_BURST_MAX: u64 = 100;
/// The refill time of the token bucket for refused recipients.
pub const REFUSED_REFILL_PERIOD: Duration = Duration::from_secs(10);
/// The longest pause after a refused recipient. Senders wait five minutes for a reply (RFC 5321 4.5.3.2.3).
pub const REFUSED_PAUSE_MAX: Duration = Duration::from_secs(30);

/// The maximum number of concurrent heavy commands of one account.
pub const HEAVY_COMMANDS_PER_ACCOUNT_MAX: usize = 3;
/// The maximum number of concurrent heavy commands on the node.
pub const HEAVY_COMMANDS_PER_NODE_MAX: usize = 32;

/// The maximum number of IMAP connections with COMPRESS. When idle, each holds about 48 KiB more than an uncompressed connection.
pub const COMPRESSED_CONNECTIONS_MAX: usize = 4_096;

const _: () = assert!(1 < HOSTS_PER_SITE && HOSTS_PER_SITE < HOSTS_PER_PROVIDER);
const _: () = assert!(HOST_PERCENT < SITE_PERCENT && SITE_PERCENT < PROVIDER_PERCENT);
const _: () = assert!(PROVIDER_PERCENT < CROWDED_PERCENT && CROWDED_PERCENT < UNAUTHENTICATED_PERCENT);
const _: () = assert!(
    UPLOAD_DISK_BYTES_MIN < UPLOAD_DISK_BYTES_MAX && HEAVY_COMMANDS_PER_ACCOUNT_MAX < HEAVY_COMMANDS_PER_NODE_MAX
);
// The longest pause enforces a host's rate limit even if the host uses all its connections.
const _: () = assert!(
    cluster_config::limits::CONNECTIONS_PER_CLIENT_DEFAULT as u64 * REFUSED_REFILL_PERIOD.as_secs()
        < REFUSED_BURST_MAX * REFUSED_PAUSE_MAX.as_secs()
);

mail_model::limits_table!("node: budgets":
    HOSTS_PER_SITE, HOSTS_PER_PROVIDER, UPLOAD_MEMORY_BYTES, UPLOAD_BUFFER_BYTES, UPLOAD_DISK_BYTES_MAX,
    UPLOAD_DISK_BYTES_MIN, UPLOAD_FREE_SPACE_DIVISOR as "ROOM_PER_UPLOAD_BYTE",
    FREE_SPACE_CHECK_INTERVAL as "ROOM_EVERY", HOST_PERCENT, SITE_PERCENT, PROVIDER_PERCENT,
    UNAUTHENTICATED_PERCENT as "STRANGERS_PERCENT", CROWDED_PERCENT, CROWDED_DIVISOR, UPLOAD_BYTES_PER_SECOND_MIN,
    UPLOAD_LAG_MAX, SENT_MESSAGES_MAX, SENT_BYTES_MAX, SENT_REFILL_PERIOD as "SENT_REFILLED_AFTER",
    REFUSED_BURST_MAX as "REFUSED_AT_ONCE", REFUSED_REFILL_PERIOD as "REFUSED_REFILLED_AFTER", REFUSED_PAUSE_MAX,
    HEAVY_COMMANDS_PER_ACCOUNT_MAX as "HEAVY_PER_ACCOUNT", HEAVY_COMMANDS_PER_NODE_MAX as "HEAVY_PER_NODE",
    COMPRESSED_CONNECTIONS_MAX as "COMPRESSED_PER_NODE",
);
