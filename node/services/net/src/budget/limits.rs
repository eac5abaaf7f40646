//! The limits on what one network or account may use of a node. Static assertions check the relations between them.

use std::time::Duration;

use mailstore::limits::UPLOAD_IDLE_MS;
use replication::PIECE_BYTES;

/// A site (IPv4 /26, IPv6 /48) has the connection and rate limits of this many hosts.
pub const HOSTS_PER_SITE: u32 = 4;
/// A provider (IPv4 /21, IPv6 /32) has the connection and rate limits of this many hosts.
pub const HOSTS_PER_PROVIDER: u32 = 16;

/// Memory of all unfinished messages. A large message holds 1 to 2 MiB, a small one less than 100 KiB.
pub const UPLOAD_MEMORY_BYTES: u64 = 1 << 30;
/// Memory that each unfinished message is charged for the buffers of its session.
pub const UPLOAD_BUFFER_BYTES: u64 = 64 << 10;
/// Most bytes that all unfinished messages may have on shelves. A message counts once for each group that gets it.
pub const UPLOAD_DISK_BYTES_MAX: u64 = 32 << 30;
/// The minimum of that budget, so that large mail still arrives while the shelves are low on space.
pub const UPLOAD_DISK_BYTES_MIN: u64 = 2 << 30;
/// Between the two, the budget is the free space of the node's shelves divided by this. Three replicas then fill no shelves.
pub const ROOM_PER_UPLOAD_BYTE: u64 = 4;
/// Interval between checks of that free space.
pub const ROOM_EVERY: Duration = Duration::from_secs(5);

/// The share of one host or account in the two budgets, in percent.
pub const HOST_PERCENT: u64 = 15;
/// The share of one site.
pub const SITE_PERCENT: u64 = 20;
/// The share of one provider.
pub const PROVIDER_PERCENT: u64 = 25;
/// The share of all unauthenticated clients together. The rest stays free for accounts and trusted hosts.
pub const STRANGERS_PERCENT: u64 = 75;
/// A budget is crowded when this percentage of it is in use.
pub const CROWDED_PERCENT: u64 = 50;
/// In a crowded budget the shares of networks and accounts are divided by this, so that a few of them cannot take all.
pub const CROWDED_DIVISOR: u64 = 32;

/// The minimum transfer rate of a message. Postfix has the same; a throttled phone sends eight times as much.
pub const UPLOAD_BYTES_PER_SECOND_MIN: u32 = 500;
/// How far a message may fall behind that rate. A fast start earns no more time than this.
pub const UPLOAD_LAG_MAX: Duration = Duration::from_mins(10);

/// Messages that one host or account may send over SMTP without a pause: more than a large import.
pub const SENT_MESSAGES_MAX: u64 = 250_000;
/// Bytes that one host or account may send over SMTP without a pause. Aborted messages count too.
pub const SENT_BYTES_MAX: u64 = 32 << 30;
/// The refill time of these two token buckets.
pub const SENT_REFILLED_AFTER: Duration = Duration::from_hours(12);

/// Refused recipients of one host or account before its sessions pause: a list with many old addresses.
pub const REFUSED_AT_ONCE: u64 = 100;
/// The refill time of that token bucket.
pub const REFUSED_REFILLED_AFTER: Duration = Duration::from_secs(10);
/// The longest pause after a refused recipient. Senders wait five minutes for a reply (RFC 5321 4.5.3.2.3).
pub const REFUSED_PAUSE_MAX: Duration = Duration::from_secs(30);

/// Heavy commands that one account runs at a time.
pub const HEAVY_PER_ACCOUNT: usize = 3;
/// Heavy commands that the node runs at a time.
pub const HEAVY_PER_NODE: usize = 32;

/// IMAP connections with COMPRESS. Each holds about 48 KiB more than another one while it waits.
pub const COMPRESSED_PER_NODE: usize = 4_096;

const _: () = assert!(1 < HOSTS_PER_SITE && HOSTS_PER_SITE < HOSTS_PER_PROVIDER);
const _: () = assert!(HOST_PERCENT < SITE_PERCENT && SITE_PERCENT < PROVIDER_PERCENT);
const _: () = assert!(PROVIDER_PERCENT < CROWDED_PERCENT && CROWDED_PERCENT < STRANGERS_PERCENT);
const _: () = assert!(UPLOAD_DISK_BYTES_MIN < UPLOAD_DISK_BYTES_MAX && HEAVY_PER_ACCOUNT < HEAVY_PER_NODE);
// The slowest message sends its next piece before the group sweeps the upload.
const _: () = assert!(
    PIECE_BYTES as u64 / UPLOAD_BYTES_PER_SECOND_MIN as u64 + UPLOAD_LAG_MAX.as_secs() < UPLOAD_IDLE_MS / 1_000
);
// The longest pause holds a host to its rate even if it uses all its connections.
const _: () = assert!(
    cluster_config::limits::CONNECTIONS_PER_CLIENT_DEFAULT as u64 * REFUSED_REFILLED_AFTER.as_secs()
        < REFUSED_AT_ONCE * REFUSED_PAUSE_MAX.as_secs()
);

mail_model::limits_table!("node: budgets":
    HOSTS_PER_SITE, HOSTS_PER_PROVIDER, UPLOAD_MEMORY_BYTES, UPLOAD_BUFFER_BYTES, UPLOAD_DISK_BYTES_MAX,
    UPLOAD_DISK_BYTES_MIN, ROOM_PER_UPLOAD_BYTE, ROOM_EVERY, HOST_PERCENT, SITE_PERCENT, PROVIDER_PERCENT,
    STRANGERS_PERCENT, CROWDED_PERCENT, CROWDED_DIVISOR, UPLOAD_BYTES_PER_SECOND_MIN, UPLOAD_LAG_MAX,
    SENT_MESSAGES_MAX, SENT_BYTES_MAX, SENT_REFILLED_AFTER, REFUSED_AT_ONCE, REFUSED_REFILLED_AFTER,
    REFUSED_PAUSE_MAX, HEAVY_PER_ACCOUNT, HEAVY_PER_NODE, COMPRESSED_PER_NODE,
);
