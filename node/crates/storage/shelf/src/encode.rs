//! Encodes queued operations as rows.
//!
//! Invariants
//! - An entry's head and its blob go into the same batch, so neither exists without the other.
//! - A truncation removes exactly the entries it cuts off, with their blobs; nothing else refers to those blobs.
//! - A purge removes entries, and only those blobs that purged entries had freed.

use std::ops::ControlFlow;

use bytes::Bytes;
use mail_model::LogIndex;

use crate::committer::Core;
use crate::engine::{Batch, Column, Engine, KeyRange};
use crate::error::{ErrorClass, ShelfError};
use crate::key::{self, Generation, PERMANENT_GENERATION, Prefix};
use crate::limits::PURGE_BLOBS_MAX;
use crate::record::{self, EntryRecord, MarkerRecord, ReplicaRecord, ReplicaState};
use crate::replica::Replica;
use crate::tail::LogEntry;
use crate::{piece, quarantine};

/// An operation that a replica queues for the committer.
pub(crate) enum Op {
    Append(Vec<LogEntry>),
    /// Removes the entries after this index, or all entries for `None`.
    Truncate(Option<LogIndex>),
    Purge {
        upto: LogIndex,
        marker: Bytes,
    },
    Vote(Bytes),
    /// Makes the rows staged under `generation` the replica's state. They reflect the log up to `upto`.
    Install {
        generation: Generation,
        upto: LogIndex,
    },
}

/// The fixed overhead that is counted for each operation.
const OP_BYTES: usize = 64;

impl Op {
    /// The approximate number of bytes that the operation writes.
    pub(crate) fn bytes(&self) -> usize {
        OP_BYTES
            + match self {
                Self::Append(entries) => entries.iter().map(|entry| entry.bytes() + OP_BYTES).sum(),
                Self::Purge { marker: bytes, .. } | Self::Vote(bytes) => bytes.len(),
                Self::Truncate(_) | Self::Install { .. } => 0,
            }
    }

    pub(crate) fn is_vote(&self) -> bool {
        matches!(self, Self::Vote(_))
    }
}

/// Adds the rows of one operation to `batch`.
pub(crate) fn encode(core: &Core, replica: &Replica, op: &Op, batch: &mut Batch) -> Result<(), ShelfError> {
    let permanent_prefix = Prefix::new(replica.id, PERMANENT_GENERATION);
    let state_prefix = Prefix::new(replica.id, replica.generation());
    match op {
        Op::Append(entries) => entries
            .iter()
            .for_each(|entry| append(permanent_prefix, state_prefix, entry, batch)),
        Op::Truncate(after) => truncate(permanent_prefix, state_prefix, *after, batch),
        Op::Purge { upto, marker } => purge(
            core.engine()?.as_ref(),
            permanent_prefix,
            state_prefix,
            (*upto, marker),
            batch,
        )?,
        Op::Vote(vote) => {
            for (column, key) in [
                (Column::Vote, permanent_prefix.vote()),
                (Column::Shelf, key::vote_copy(replica.id)),
            ] {
                let value = record::seal(&key, vote);
                batch.put(column, key, value);
            }
        }
        Op::Install { generation, upto } => install(core, replica, (*generation, *upto), batch)?,
    }
    Ok(())
}

fn append(permanent_prefix: Prefix, state_prefix: Prefix, entry: &LogEntry, batch: &mut Batch) {
    let key = permanent_prefix.entry(entry.index);
    let record = EntryRecord {
        head: &entry.head,
        blob_len: entry.blob_len,
    };
    let value = record::seal_record(&key, &record);
    batch.put(Column::Log, key, value);
    if let Some(blob) = &entry.blob {
        batch.put(Column::Blob, state_prefix.blob(entry.index), blob.clone());
    }
}

fn truncate(permanent_prefix: Prefix, state_prefix: Prefix, after: Option<LogIndex>, batch: &mut Batch) {
    let Some(first) = after.map_or(Some(0), |after| after.0.checked_add(1)) else {
        return;
    };
    batch.delete_range(
        Column::Log,
        permanent_prefix.entry(LogIndex(first)),
        permanent_prefix.entries_end(),
    );
    batch.delete_range(Column::Blob, state_prefix.blob(LogIndex(first)), state_prefix.end());
}

fn purge(
    engine: &dyn Engine,
    permanent_prefix: Prefix,
    state_prefix: Prefix,
    (upto, marker): (LogIndex, &Bytes),
    batch: &mut Batch,
) -> Result<(), ShelfError> {
    let marker_key = permanent_prefix.marker();
    let record = MarkerRecord {
        upto: upto.0,
        marker: marker.to_vec(),
    };
    let value = record::seal_record(&marker_key, &record);
    batch.put(Column::Log, marker_key, value);
    let end = upto.0.checked_add(1).map_or_else(
        || permanent_prefix.entries_end(),
        |end| permanent_prefix.entry(LogIndex(end)),
    );
    batch.delete_range(Column::Log, permanent_prefix.entry(LogIndex(0)), end);

    // Blobs beyond the limit stay listed as freed, and the next purge deletes them.
    let range = state_prefix.freed_through(upto);
    let mut freed = Vec::new();
    engine.snapshot()?.scan(Column::Log, &range, &mut |key, _| {
        freed.push(key.to_vec());
        if freed.len() < PURGE_BLOBS_MAX {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    })?;
    for record_key in freed {
        if let Some(blob) = key::last_index(&record_key) {
            batch.delete(Column::Blob, state_prefix.blob(blob));
        }
        batch.delete(Column::Log, record_key);
    }
    Ok(())
}

/// Switches to the staged rows and drops the old ones. Entries past `upto` stay in the log, so their blobs are copied to the new
/// generation. A plain copy suffices because such entries are rare: a snapshot is installed on a replica whose log was behind.
///
/// A damaged blob is quarantined and marked as lost. The next reader or scrub fetches it from another replica.
fn install(
    core: &Core,
    replica: &Replica,
    (generation, upto): (Generation, LogIndex),
    batch: &mut Batch,
) -> Result<(), ShelfError> {
    let old = Prefix::new(replica.id, replica.generation());
    let new = Prefix::new(replica.id, generation);
    let engine = core.engine()?;
    for index in entries_after(engine.as_ref(), replica, upto)? {
        let record = match engine.get(Column::Blob, &old.blob(index)) {
            Err(error) if error.class() == ErrorClass::Medium => {
                quarantine::quarantine_blob(core, replica.id, index, &old.blob(index))?;
                Some(piece::lost())
            }
            read => read?,
        };
        if let Some(record) = record {
            batch.put(Column::Blob, new.blob(index), record);
        }
    }
    for column in [Column::State, Column::Blob, Column::Log] {
        batch.delete_range(column, old.start(), old.end());
    }
    let row = ReplicaRecord {
        group: replica.group.0,
        generation,
        state: ReplicaState::Active,
        staging: None,
    };
    let key = key::replica_record(replica.id);
    let value = record::seal_record(&key, &row);
    batch.put(Column::Shelf, key, value);
    Ok(())
}

/// The indexes of the entries that the log has after `upto`.
fn entries_after(engine: &dyn Engine, replica: &Replica, upto: LogIndex) -> Result<Vec<LogIndex>, ShelfError> {
    let log = Prefix::new(replica.id, PERMANENT_GENERATION);
    let range = KeyRange::new(log.entry(upto), log.entries_end());
    let mut indexes = Vec::new();
    engine.snapshot()?.scan(Column::Log, &range, &mut |key, _| {
        indexes.extend(key::last_index(key).filter(|index| *index > upto));
        ControlFlow::Continue(())
    })?;
    Ok(indexes)
}
