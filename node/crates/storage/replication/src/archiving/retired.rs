//! Reads a retired replica, such as one that a former primary site keeps for a merge.
//!
//! Invariant: the replica's log and blobs do not change. Its state only advances to the end of its own log, which may have
//! acknowledged entries that the replica did not know to be committed.

use std::ops::Range;
use std::sync::Arc;

use mail_model::{EntryId, LogIndex, ReplicaId};
use openraft::EntryPayload;
use shelf::{ReplicaStore, Shelf, ShelfError};

use super::{Replay, entry_id, position_of};
use crate::api::StateMachine;
use crate::limits::READ_BYTES_MAX;
use crate::raft::machine::Machine;
use crate::raft::state_rows::{self, damaged_row};
use crate::record::Record;
use crate::types::{CommandKind, Entry};

/// The last entry of a retired replica; `None` if it has no data. The replica with the highest one is the most complete.
///
/// # Errors
/// Shelf errors.
pub async fn retired_log_end(shelf: &Shelf, replica: ReplicaId) -> Result<Option<EntryId>, ShelfError> {
    let io_shelf = shelf.clone();
    let read = move || state_rows::durable_position(&io_shelf.retired_replica(replica)?);
    Ok(shelf.run_io(read).await?.last.map(entry_id))
}

/// The index after which a retired replica has entries that a log which ends at `other` lacks. It is below the index of `other` if
/// that log ends with entries that a later leader has overwritten.
///
/// # Errors
/// Shelf errors.
pub async fn retired_log_fork(shelf: &Shelf, replica: ReplicaId, other: EntryId) -> Result<LogIndex, ShelfError> {
    let end = retired_log_end(shelf, replica).await?.unwrap_or_default();
    for index in (1..=end.index.min(other.index).0).rev() {
        let io_shelf = shelf.clone();
        let read = move || read_entries(&io_shelf, replica, LogIndex(index)..LogIndex(index + 1));
        match shelf.run_io(read).await?.pop() {
            Some(entry) if entry_id(entry.log_id) <= other => return Ok(LogIndex(index)),
            Some(_) => {}
            // The entry is purged, so it may differ too.
            None => return Ok(LogIndex(index - 1)),
        }
    }
    Ok(LogIndex(0))
}

/// Reads a page from the start of `range`, without blobs. Blocks on the disk.
fn read_entries(shelf: &Shelf, replica: ReplicaId, range: Range<LogIndex>) -> Result<Vec<Entry>, ShelfError> {
    let store = shelf.retired_replica(replica)?;
    let page = store.read_log(range, READ_BYTES_MAX, false)?;
    let entries: Result<Vec<Entry>, _> = page.iter().map(|stored| Entry::from_record(&stored.head)).collect();
    entries.map_err(|error| damaged_row(&store, &error))
}

/// Calls `visit` with the payload of each application command that a retired replica has after an index, in order. Returns false if
/// some of those entries have been purged from its log.
///
/// # Errors
/// Shelf errors.
pub async fn visit_retired_commands(
    shelf: &Shelf,
    replica: ReplicaId,
    mut after: LogIndex,
    visit: &mut (dyn FnMut(&[u8]) + Send),
) -> Result<bool, ShelfError> {
    let end = retired_log_end(shelf, replica).await?.map_or(after, |last| last.index);
    let mut is_complete = true;
    while after < end {
        let (io_shelf, next) = (shelf.clone(), LogIndex(after.0 + 1));
        let read = move || read_entries(&io_shelf, replica, next..LogIndex(u64::MAX));
        let entries = shelf.run_io(read).await?;
        if entries.is_empty() {
            return Ok(false);
        }
        for entry in entries {
            is_complete &= entry.log_id.index == after.0 + 1;
            after = LogIndex(entry.log_id.index);
            if let EntryPayload::Normal(command) = entry.payload
                && command.kind == CommandKind::App
            {
                visit(&command.payload);
            }
        }
    }
    Ok(is_complete)
}

impl Replay {
    pub(crate) fn store(&self) -> &ReplicaStore {
        self.machine.store()
    }

    /// The state of a retired replica after all entries of its log.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn of_retired(shelf: &Shelf, replica: ReplicaId, app: Arc<dyn StateMachine>) -> Result<Self, ShelfError> {
        // A merge and a recovery may open the same replica, and must not both apply an entry.
        let _only_reader = shelf.bulk().lock_step().await;
        let io_shelf = shelf.clone();
        let open = move || Machine::open(io_shelf.retired_replica(replica)?, app, Arc::default());
        let machine = shelf.run_io(open).await?;
        loop {
            let io_machine = machine.clone();
            let step = move || {
                let (store, has_applied) = (io_machine.store(), apply_next_entries(&io_machine)?);
                Ok((has_applied, position_of(&io_machine, &store.state_view()?)?))
            };
            let (has_applied, position) = shelf.run_io(step).await?;
            if !has_applied {
                let position = position.unwrap_or_default();
                return Ok(Self { machine, position });
            }
        }
    }
}

/// Returns whether the log had entries to apply. Blocks on the disk.
fn apply_next_entries(machine: &Machine) -> Result<bool, ShelfError> {
    let store = machine.store();
    let applied = state_rows::applied(store, &store.state_view()?)?;
    let next = LogIndex(applied.map_or(0, |last| last.index + 1));
    let page = store.read_log(next..LogIndex(u64::MAX), READ_BYTES_MAX, false)?;
    if page.first().map(|stored| stored.index) != Some(next) {
        return Ok(false);
    }
    let entries: Result<Vec<Entry>, _> = page.iter().map(|stored| Entry::from_record(&stored.head)).collect();
    machine.apply_entries(&entries.map_err(|error| damaged_row(store, &error))?)?;
    Ok(true)
}
