//! The limits of placement, with compile-time checks of their relations.

use std::time::Duration;

/// The number of replicas of a mail group, if there are enough shelves.
pub const REPLICATION_MAX: usize = 3;
/// The number of voters of the system group, if there are enough nodes.
pub const SYSTEM_VOTERS_MAX: usize = 5;
/// The maximum number of voters that an administrator can give a group.
pub const VOTERS_MAX: usize = 5;
/// From this many active sites on, none may hold the majority of a group.
pub const STRETCHED_SITES_MIN: usize = 3;
/// The maximum number of new groups that get their replicas at the same time.
pub const FORMING_GROUPS_MAX: usize = 8;
/// Maximum seat steps for open groups in one plan, so that repairs do not wait long.
pub const SEAT_STEPS_BATCH_MAX: usize = 32;
/// Groups that move a vote to the active site at the same time. Each first compares its replicas, which reads their whole state.
pub const VOTE_SWAPS_MAX: usize = 32;

/// How long the successor of a lost replica waits for the original shelf to become ready, in milliseconds.
pub const SUCCESSOR_DELAY_MS: u64 = 5_000;
/// The same while that shelf is out of use: its database is probably being renewed, and it may still have the bodies.
pub const RENEWAL_DELAY_MS: u64 = 20_000;
/// The fill of its target, in percent, that a required move may reach. By default, replicas move away again from 90 % on.
pub const MOVE_FILL_PERCENT_MAX: u64 = 89;
/// With another fill limit: how far such a move may go past the first watermark, in percent of the shelf.
pub const OVERFILL_PERCENT_MAX: u64 = 4;
/// Interval between placement checks while the cluster is unchanged.
pub const IDLE_PLAN_INTERVAL: Duration = Duration::from_secs(5);
/// Concurrent incoming replicas per shelf. Their size and copy time are unknown in advance.
pub const INCOMING_PER_SHELF_MAX: usize = 4;
/// How long a shelf that was nearly full refuses replicas that move only for free space or balance. This prevents oscillation.
pub const FULL_SHELF_COOLDOWN: Duration = Duration::from_secs(7 * 86_400);
/// An incoming replica is placed elsewhere after its target shelf has been unavailable or full for this long, unless that shelf
/// is still the best place.
pub const INCOMING_STALL_TIMEOUT: Duration = Duration::from_secs(120);
/// Window for counting shelf losses, in milliseconds. If too many shelves are lost within it, no replica is replaced.
pub const LOSS_WINDOW_MS: u64 = 600_000;
/// Concurrent moves to or from one node at normal pace.
pub const NORMAL_MOVES_PER_NODE_MAX: usize = 2;
/// Concurrent moves to or from one node at fast pace.
pub const FAST_MOVES_PER_NODE_MAX: usize = 8;
/// Tolerated difference in replicas per weight between two nodes whose shelves are balanced. A smaller difference is not worth a
/// move.
pub const NODE_IMBALANCE_PERCENT_MAX: u64 = 2;
/// Maximum rounds of a forecast. A round holds one required move per group, or all balancing moves.
pub const FORECAST_ROUNDS_MAX: usize = 64;
/// How long balancing pauses after a successor is abandoned, in milliseconds.
pub const BALANCE_FAILURE_BACKOFF_MS: u64 = 120_000;
/// A replica counts as at least this large, so that empty groups are spread too.
pub const REPLICA_BYTES_MIN: u64 = 1 << 20;
/// A rebalance ends when no shelf that could take a replica is this much emptier than another.
pub const EVEN_GAP_PERCENT: u32 = 4;
/// A rebalance starts by itself when a shelf that could take a replica is this much emptier than another.
pub const AUTOMATIC_GAP_PERCENT: u32 = 10;
/// A replica with a smaller part of its shelf's bytes does not move for balance.
pub const MOVED_REPLICA_PERMILLE_MIN: u64 = 1;
/// An uneven shelf with up to this many replicas may swap one of them for a replica of another size.
pub const SWAP_SHELF_REPLICAS_MAX: usize = 4;
/// A swap must remove this much of the imbalance that its shelf causes.
pub const SWAP_GAIN_PERCENT_MIN: u32 = 10;
/// Moves of accounts that one plan proposes.
pub const ACCOUNT_MOVES_MAX: usize = 1_000;
/// Groups with which the search for a move of an account pairs each group of an uneven shelf.
pub const ACCOUNT_MOVE_PARTNERS_MAX: usize = 8;
/// An account with a smaller part of the bytes that should move between two groups is not proposed.
pub const ACCOUNT_MOVE_PERMILLE_MIN: u32 = 5;
/// Balancing leaves this part of a shelf's size free below the point at which the shelf stops accepting replicas.
pub const BALANCE_MARGIN_PERCENT: u64 = 5;
/// The most bytes of mail that a free byte of a shelf is expected to hold. Later mail may compress less than the present mail.
pub const COMPRESSION_RATIO_MAX: u32 = 3;
/// A measurement is not recorded for changes of size up to this.
pub const UNRECORDED_CHANGE_PERCENT_MAX: u64 = 1;

// Growth after a rebalance does not start the next one at once.
const _: () = assert!(2 * EVEN_GAP_PERCENT <= AUTOMATIC_GAP_PERCENT);
const _: () = assert!(NORMAL_MOVES_PER_NODE_MAX <= FAST_MOVES_PER_NODE_MAX);
const _: () = assert!(REPLICATION_MAX % 2 == 1 && SYSTEM_VOTERS_MAX % 2 == 1);
const _: () = assert!(REPLICATION_MAX <= SYSTEM_VOTERS_MAX);

mail_model::limits_table!("placement":
    REPLICATION_MAX, SYSTEM_VOTERS_MAX, SUCCESSOR_DELAY_MS as "SUCCESSOR_AFTER_MS", IDLE_PLAN_INTERVAL as "RESTED_FOR",
    RENEWAL_DELAY_MS, MOVE_FILL_PERCENT_MAX, OVERFILL_PERCENT_MAX,
    INCOMING_PER_SHELF_MAX as "ARRIVING_PER_SHELF_MAX", VOTERS_MAX, FORMING_GROUPS_MAX,
    SEAT_STEPS_BATCH_MAX as "SEAT_STEPS_AT_ONCE", FULL_SHELF_COOLDOWN as "FILLED_FOR",
    INCOMING_STALL_TIMEOUT as "ARRIVAL_STOPPED_MAX", LOSS_WINDOW_MS as "LOSSES_WITHIN_MS", NORMAL_MOVES_PER_NODE_MAX,
    FAST_MOVES_PER_NODE_MAX, NODE_IMBALANCE_PERCENT_MAX as "NODES_APART_PERCENT_MAX", FORECAST_ROUNDS_MAX,
    BALANCE_FAILURE_BACKOFF_MS as "BALANCE_AFTER_FAILURE_MS", REPLICA_BYTES_MIN, EVEN_GAP_PERCENT,
    AUTOMATIC_GAP_PERCENT, MOVED_REPLICA_PERMILLE_MIN, ACCOUNT_MOVES_MAX, ACCOUNT_MOVE_PARTNERS_MAX,
    ACCOUNT_MOVE_PERMILLE_MIN, BALANCE_MARGIN_PERCENT, COMPRESSION_RATIO_MAX, UNRECORDED_CHANGE_PERCENT_MAX,
    SWAP_SHELF_REPLICAS_MAX, SWAP_GAIN_PERCENT_MIN, VOTE_SWAPS_MAX, STRETCHED_SITES_MIN,
);
