//! The golden logs at every level, and account moves during the largest logs. The quick tests replay each log at its first and
//! last level, and move the accounts of all other logs.

#[path = "../mailstore/golden/catalog.rs"]
mod catalog;
#[allow(dead_code, reason = "the quick tests use the rest")]
#[path = "../mailstore/golden/log.rs"]
mod log;
#[path = "../mailstore/golden/moved_accounts.rs"]
mod moved_accounts;
#[path = "../mailstore/golden/replay.rs"]
mod replay;
#[allow(dead_code, reason = "the quick tests use the rest")]
#[path = "../mailstore/golden/replica.rs"]
mod replica;

use catalog::{assert_identical_effects, levels_of};
use mailstore::tables::AccountTable;
use moved_accounts::{is_bulk, move_during_logs};

#[test]
fn golden_logs_replay_at_every_level() {
    assert_identical_effects(levels_of);
}

#[test]
fn accounts_with_many_rows_move_while_they_change() {
    assert!(move_during_logs(is_bulk).contains(&AccountTable::Hot.prefix()));
}
