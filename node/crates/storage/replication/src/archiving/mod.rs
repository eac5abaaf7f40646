//! Backup support (DESIGN D31): reads a group's committed entries and states from any replica, and rebuilds a state from them.
//!
//! Invariant: a replica exports only what it has applied, so the data is committed and identical on all replicas.
//!
//! Must not know: the backup's destination and format.

mod backup_reader;
mod blob_indexes;
mod replay;
mod retired;
mod seed;
mod state_snapshot;

use mail_model::{EntryId, LogIndex, LogPosition};
use shelf::{ShelfError, StateView};

pub use self::backup_reader::{BackupReadError, BackupReader, CommittedEntries};
pub use self::blob_indexes::BlobIndexes;
pub use self::replay::{BaseLoader, Replay, ReplayError};
pub use self::retired::{retired_log_end, retired_log_fork, visit_retired_commands};
pub use self::seed::{Rebootstrap, ReplicaSeeder};
pub use self::state_snapshot::StateSnapshot;
use crate::limits::RECOVERY_TERM_GAP;
use crate::raft::machine::Machine;
use crate::raft::state_rows;
use crate::types::LogId;

/// A number that increases with each recovery of the entry's group.
#[must_use]
pub fn timeline_of(entry: EntryId) -> u64 {
    entry.term / RECOVERY_TERM_GAP
}

pub(crate) fn entry_id(id: LogId) -> EntryId {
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
