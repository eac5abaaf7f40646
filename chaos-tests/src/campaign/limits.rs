//! The size limits of a run.

use std::time::Duration;

/// Nodes of the cluster, by default and at least. With one of them down, every group still has a quorum.
pub const NODES: u16 = 3;
/// Shelves of a node.
pub(super) const SHELVES: u16 = 2;
/// Mail groups of a cluster of [`NODES`].
pub(super) const GROUPS: u32 = 6;
/// Accounts that get mail.
pub(super) const ACCOUNTS: u32 = 20;

/// The size of a shelf with old mail by default, in megabytes.
pub const SHELF_MEGABYTES: u64 = 500;
/// How full old mail makes the shelves.
pub(super) const OLD_FILL_PERCENT: u64 = 80;
/// Further accounts, which have the old mail.
pub(super) const OLD_ACCOUNTS: u32 = 18;
/// The first of them, which fill the shelves by themselves. The others have a fifth of their size, and may be erased.
pub(super) const OLD_KEPT_ACCOUNTS: u32 = 12;
/// Maximum lines of a small old message.
pub(super) const OLD_SMALL_LINES_MAX: usize = 300;
/// Maximum lines of a large one: 4 MB.
pub(super) const OLD_LARGE_LINES_MAX: usize = 50_000;
/// One round in this many begins with a purge, if there is old mail.
pub(super) const ROUNDS_PER_PURGE: u32 = 3;
/// The fault follows at most this many seconds after the start of that purge.
pub(super) const PURGE_WAIT_S_MAX: u64 = 6;

/// Duration of the healthy phase before a fault, in milliseconds.
pub(super) const UP_MS_MIN: u64 = 200;
/// See [`UP_MS_MIN`].
pub(super) const UP_MS_MAX: u64 = 1_500;
/// Maximum duration of a fault in milliseconds, not counting the time to check the other nodes.
pub(super) const DOWN_MS_MAX: u64 = 1_500;
/// Maximum duration of a disk hang. Waits for the disk time out after ten seconds.
pub(super) const HANG_MS_MAX: u64 = 12_000;
/// Accounts that are spot-checked in a round.
pub(super) const SPOT_CHECKS_PER_ROUND: u32 = 3;

/// Mail groups under a careless administrator. Few groups keep a run short.
pub(super) const CARELESS_GROUPS: u32 = 3;
/// The random commands of a careless administrator in one round.
pub(super) const CARELESS_COMMANDS_MAX: u32 = 8;
/// No random command starts later than this after the faults. Without a quorum, each command waits for its timeout.
pub(super) const CARELESS_COMMANDS_TIMEOUT: Duration = Duration::from_secs(15);
/// The administrator interrupts `holdfast site standby` after this time. It waits for copies, which a fault may prevent.
pub(super) const STANDBY_COMMAND_TIMEOUT: Duration = Duration::from_secs(10);
/// Shelves of a node that has all voters.
pub(super) const SINGLE_NODE_SHELVES: u16 = 3;
/// Further accounts, which get mail just before the primary site is lost.
pub(super) const DISASTER_ACCOUNTS: u32 = 2 * CARELESS_GROUPS;

/// The soak test's minutes by default.
pub const SOAK_MINUTES: u64 = 120;
/// A shorter soak test does not judge the use of resources, because its caches are still filling.
pub(super) const SOAK_JUDGED_DURATION_MIN: Duration = Duration::from_secs(60 * 60);
/// A small cache, which is full early in the run.
pub(super) const SOAK_CACHE_MIB: u32 = 32;
/// The time between two rounds that may lose a shelf. After two losses within ten minutes, the planner would wait.
pub(super) const SOAK_LOSS_INTERVAL: Duration = Duration::from_secs(10 * 60);
/// One of this many such rounds corrupts a shelf. The others have the careless administrator.
pub(super) const SOAK_LOSSES_PER_ROT: u32 = 3;
/// The samples in the quiet period of a cycle.
pub(super) const SOAK_SAMPLES_PER_CYCLE: u32 = 9;
/// The time before each sample.
pub(super) const SOAK_SAMPLE_INTERVAL: Duration = Duration::from_secs(10);
/// The newest messages that stay in each folder during the soak test.
pub(super) const SOAK_FOLDER_MESSAGES: usize = 60;

/// Sending clients for each protocol.
pub(super) const SENDERS: u64 = 2;
/// Clients that work on messages over IMAP.
pub(super) const IMAP_MUTATORS: u64 = 2;
/// Messages that a client sends before it reconnects.
pub(super) const MESSAGES_PER_SESSION: u32 = 12;
/// Messages that a client works on before it reconnects.
pub(super) const OPERATIONS_PER_SESSION: u32 = 8;
/// Pause between two messages of one client, in milliseconds.
pub(super) const PACE_MS_MAX: u64 = 60;
/// The same in the short campaigns of the test suite. At full pace, the clients alone keep a core busy.
pub(super) const SHORT_CAMPAIGN_PACE_MS_MAX: u64 = 400;
/// Maximum pause between two operations in the test suite, once the cluster has survived a fault. It leaves CPU time for
/// concurrent tests.
pub(super) const REDUCED_LOAD_PACE_MS_MAX: u64 = 1_000;
/// Operations of each kind that a run in the test suite does at least.
pub(super) const OPERATIONS_MIN: u32 = 11;
/// Maximum recipient accounts of one message.
pub(super) const RECIPIENTS_MAX: usize = 3;
/// Maximum deletions in one POP3 session.
pub(super) const DELETIONS_MAX: usize = 2;
/// Clients choose the messages to work on from this many newest ones.
pub(super) const NEWEST_MESSAGES_WINDOW: u32 = 40;

/// Maximum body size of an ordinary message.
pub(super) const BODY_BYTES_MAX: usize = 8_000;
/// One message in this many is large: it takes several pieces of 256 KiB.
pub(super) const LARGE_MESSAGE_INTERVAL: u32 = 60;
/// Maximum body size of a large message.
pub(super) const LARGE_BYTES_MAX: usize = 800_000;

/// How long a client may get only temporary failures. Longer than any server timeout, and shorter than a user would tolerate.
pub const TEMPORARY_FAILURE_TIMEOUT: Duration = Duration::from_secs(60);
/// After the last round, every message must be accepted within this time.
pub(super) const DRAIN_TIMEOUT: Duration = Duration::from_secs(120);

const _: () = assert!(NODES >= 3 && NODES % 2 == 1);
const _: () = assert!(UP_MS_MIN < UP_MS_MAX);
const _: () = assert!(LARGE_BYTES_MAX > 512 << 10, "large messages take more than two pieces");
