//! Every bound of placement, with the relations between them proved.

use std::time::Duration;

/// Replicas of a mail group when there are shelves enough.
pub const REPLICATION_MAX: usize = 3;
/// Voters of the system group when there are nodes enough.
pub const SYSTEM_VOTERS_MAX: usize = 5;
/// Voters that an administrator can give a group.
pub const VOTERS_MAX: usize = 5;
/// New groups that get their replicas at the same time.
pub const FORMING_GROUPS_MAX: usize = 8;
/// Steps for the seats of open groups after which a plan ends, so that repairs need not wait long.
pub const SEAT_STEPS_AT_ONCE: usize = 32;

/// How long the successor of a lost replica waits for the shelf that had it to be ready to take it, in milliseconds.
pub const SUCCESSOR_AFTER_MS: u64 = 5_000;
/// Time between looks at whether replicas had better be elsewhere, while nothing changes.
pub const RESTED_FOR: Duration = Duration::from_secs(5);
/// Replicas on their way to a shelf at once: how much room and time they take shows only then.
pub const ARRIVING_PER_SHELF_MAX: usize = 4;
/// A shelf that was filling up takes no replicas for room or balance alone for so long, or they would go back and forth.
pub const FILLED_FOR: Duration = Duration::from_secs(7 * 86_400);
/// A replica on its way to a shelf that has been away, or full, for so long goes elsewhere.
pub const ARRIVAL_STOPPED_MAX: Duration = Duration::from_secs(120);
/// Shelves that are lost within this time, in milliseconds, count together: when they are too many, nothing is replaced.
pub const LOSSES_WITHIN_MS: u64 = 600_000;
/// Moves to or from one node at once, in a rebalance at normal pace.
pub const NORMAL_MOVES_PER_NODE_MAX: usize = 2;
/// The same at fast pace.
pub const FAST_MOVES_PER_NODE_MAX: usize = 8;
/// If their shelves are even, two nodes may differ by so much in replicas per weight. Less is not worth a move.
pub const NODES_APART_PERCENT_MAX: u64 = 2;
/// Rounds of a forecast. One round has a needed move of each group, or all moves for balance.
pub const FORECAST_ROUNDS_MAX: usize = 64;
/// After a successor was given up, no move for balance begins for so many milliseconds.
pub const BALANCE_AFTER_FAILURE_MS: u64 = 120_000;

const _: () = assert!(NORMAL_MOVES_PER_NODE_MAX <= FAST_MOVES_PER_NODE_MAX);
const _: () = assert!(REPLICATION_MAX % 2 == 1 && SYSTEM_VOTERS_MAX % 2 == 1);
const _: () = assert!(REPLICATION_MAX <= SYSTEM_VOTERS_MAX);

mail_model::limits_table!("placement":
    REPLICATION_MAX, SYSTEM_VOTERS_MAX, SUCCESSOR_AFTER_MS, RESTED_FOR, ARRIVING_PER_SHELF_MAX,
    VOTERS_MAX, FORMING_GROUPS_MAX, SEAT_STEPS_AT_ONCE,
    FILLED_FOR, ARRIVAL_STOPPED_MAX, LOSSES_WITHIN_MS, NORMAL_MOVES_PER_NODE_MAX, FAST_MOVES_PER_NODE_MAX,
    NODES_APART_PERCENT_MAX, FORECAST_ROUNDS_MAX, BALANCE_AFTER_FAILURE_MS,
);
