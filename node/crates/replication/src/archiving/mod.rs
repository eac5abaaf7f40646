//! What backups need of a group (DESIGN D31): its committed entries and its states, from any replica, and a way to make a state of
//! them again.
//!
//! Invariant: only what a replica has applied leaves it. So it is committed, and equal on all replicas.
//!
//! Must not know: where it goes, and in which form.

mod frozen;
mod replay;
mod seed;
mod tap;

use mail_model::{EntryId, LogIndex, LogPosition};
use shelf::{ShelfError, StateView};

pub use self::frozen::Frozen;
pub use self::replay::{Loading, Replay, ReplayError};
pub use self::seed::{Refounding, Seeding};
pub use self::tap::{Committed, Tap, TapError};
use crate::limits::TERMS_SKIPPED;
use crate::raft::machine::Machine;
use crate::raft::state_rows;
use crate::types::LogId;

/// A number that rises with each recovery of the entry's group.
#[must_use]
pub fn timeline_of(entry: EntryId) -> u64 {
    entry.term / TERMS_SKIPPED
}

fn entry_id(id: LogId) -> EntryId {
    EntryId {
        term: id.leader_id.term,
        leader: id.leader_id.node_id,
        index: LogIndex(id.index),
    }
}

/// The position of a state; `None` before the first entry. Blocks on the disk.
fn position_of(machine: &Machine, view: &StateView) -> Result<Option<LogPosition>, ShelfError> {
    let time_ms = state_rows::log_time(machine.store(), view)?;
    let applied = state_rows::applied(machine.store(), view)?.map(entry_id);
    Ok(applied.map(|entry| LogPosition { entry, time_ms }))
}
