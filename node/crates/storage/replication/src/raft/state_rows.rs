//! Replication's own rows in the replicated state. Their keys begin with `FF`:
//!
//! | key | value |
//! |---|---|
//! | `FF 00` | log id of the last applied entry |
//! | `FF 01` | membership with the entry that set it |
//! | `FF 02` | log time: the highest timestamp that any leader has stamped so far, in milliseconds since 1970 |
//! | `FF 03` | the group's level (`level.rs`) |
//! | `FF 10`, `FF 12` | client sessions (`sessions.rs`) |
//!
//! Invariant: log time never falls.

use mail_model::LogIndex;
use shelf::{ErrorClass, ReplicaStore, ShelfError, StateTxn, StateView};

use super::seen::DurablePosition;
use crate::record::{Record, RecordError, decode_record, encode_record};
use crate::types::{Entry, LogId, StoredMembership, Vote};

const APPLIED: &[u8] = &[0xFF, 0x00];
const MEMBERSHIP: &[u8] = &[0xFF, 0x01];
const LOG_TIME: &[u8] = &[0xFF, 0x02];

/// Why one of these rows cannot be read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StateRowError {
    /// The shelf failed.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
    /// The row cannot be decoded.
    #[error(transparent)]
    Record(#[from] RecordError),
}

impl StateRowError {
    /// Converts this to an error of the replica's shelf.
    pub(crate) fn into_shelf_error(self, store: &ReplicaStore) -> ShelfError {
        match self {
            Self::Shelf(error) => error,
            Self::Record(error) => damaged_row(store, &error),
        }
    }
}

/// The last entry that a state reflects. Blocks on the disk.
pub(crate) fn applied(store: &ReplicaStore, view: &StateView) -> Result<Option<LogId>, ShelfError> {
    read(store, view, APPLIED)
}

pub(super) fn set_applied(txn: &mut StateTxn<'_>, last: &LogId) {
    txn.put(APPLIED, last.to_record());
}

/// The membership stored in a state. Blocks on the disk.
pub(super) fn membership(store: &ReplicaStore, view: &StateView) -> Result<StoredMembership, ShelfError> {
    Ok(read(store, view, MEMBERSHIP)?.unwrap_or_default())
}

pub(super) fn set_membership(txn: &mut StateTxn<'_>, membership: &StoredMembership) {
    txn.put(MEMBERSHIP, membership.to_record());
}

/// Log time of a state, in milliseconds since 1970; 0 before the first entry. Blocks on the disk.
pub(crate) fn log_time(store: &ReplicaStore, view: &StateView) -> Result<u64, ShelfError> {
    let time = view
        .get(LOG_TIME)?
        .map(|row| decode_record::<u64>("log time", &row))
        .transpose();
    let time = time.map_err(|error| damaged_row(store, &error))?;
    Ok(time.map_or(0, |(time, _)| time))
}

/// Advances log time to `stamped_ms` if that is later. Returns the entry's log time.
pub(super) fn advance_log_time(txn: &mut StateTxn<'_>, stamped_ms: u64) -> Result<u64, StateRowError> {
    let previous_ms = match txn.get(LOG_TIME)? {
        Some(row) => decode_record::<u64>("log time", &row)?.0,
        None => 0,
    };
    if stamped_ms > previous_ms {
        txn.put(LOG_TIME, encode_record(&stamped_ms, &[]));
    }
    Ok(stamped_ms.max(previous_ms))
}

/// Reads the vote and the last log id, from the log or the applied state. Blocks on the disk.
pub(crate) fn durable_position(store: &ReplicaStore) -> Result<DurablePosition, ShelfError> {
    let to_error = |error| damaged_row(store, &error);
    let vote = store.vote().map(|record| Vote::from_record(&record)).transpose();
    let bounds = store.bounds()?;
    let purged = bounds.purged.map(|(_, marker)| LogId::from_record(&marker)).transpose();
    let last = bounds.last.map(|(_, head)| Entry::from_record(&head)).transpose();
    let applied = applied(store, &store.state_view()?)?;
    let last = last.map_err(to_error)?.map(|entry| entry.log_id);
    Ok(DurablePosition {
        vote: vote.map_err(to_error)?.map(|vote| vote.leader_id),
        last: last.max(purged.map_err(to_error)?).max(applied),
    })
}

/// The applied index of the state on disk. Blocks on the disk.
pub(super) fn durable_applied_index(store: &ReplicaStore) -> Result<Option<LogIndex>, ShelfError> {
    let applied = applied(store, &store.state_view()?)?;
    Ok(applied.map(|applied| LogIndex(applied.index)))
}

fn read<T: Record>(store: &ReplicaStore, view: &StateView, key: &[u8]) -> Result<Option<T>, ShelfError> {
    let row = view.get(key)?.map(|row| T::from_record(&row)).transpose();
    row.map_err(|error| damaged_row(store, &error))
}

pub(crate) fn damaged_row(store: &ReplicaStore, error: &RecordError) -> ShelfError {
    let class = match error {
        RecordError::Newer { .. } => ErrorClass::Newer,
        RecordError::Malformed { .. } => ErrorClass::Medium,
    };
    let detail = format!("replica {}: {error}", store.id());
    ShelfError::new(store.shelf().label(), class, "read applied state", detail)
}
