//! Rebuilds a past state of a group on an offline shelf, from the rows of a base snapshot and the entries after it.
//!
//! Invariant: replay uses the same apply code as a running group, so it reproduces the group's state.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{Level, LevelMark, LogIndex, LogPosition};
use openraft::EntryPayload;
use shelf::{LogEntry, ReplicaStore, ShelfError};

use super::{StateSnapshot, entry_id, position_of};
use crate::api::{QueryReply, StateMachine};
use crate::raft::durably;
use crate::raft::level::highest_level_in;
use crate::raft::machine::Machine;
use crate::record::Record;
use crate::types::{Entry, RequestOutcome};

/// The tag of the snapshot in which the rows are staged.
const STAGING_TAG: &[u8] = b"base";

/// Why a replay failed.
#[derive(Clone, Debug, thiserror::Error)]
pub enum ReplayError {
    /// The rows or entries do not match the expected positions.
    #[error("the backup is inconsistent: {0}")]
    Inconsistent(String),
    /// An entry activates a level that this version does not support.
    #[error("the rest of the backup needs {0}")]
    Newer(LevelMark),
    /// The shelf failed.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
}

/// A new replica that is loading the rows of a base snapshot.
pub struct BaseLoader(ReplicaStore);

impl BaseLoader {
    /// Starts loading into an empty replica.
    #[must_use]
    pub fn new(store: ReplicaStore) -> Self {
        Self(store)
    }

    /// Adds keys and values.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn add_rows(&self, rows: Vec<(Bytes, Bytes)>) -> Result<(), ShelfError> {
        let store = self.0.clone();
        self.0
            .shelf()
            .run_io(move || store.stage(STAGING_TAG)?.put_state(rows))
            .await
    }

    /// Installs the rows as the replica's state. Their position must be `base`.
    ///
    /// # Errors
    /// [`ReplayError::Inconsistent`], or a shelf error.
    pub async fn finish(self, base: LogPosition, app: Arc<dyn StateMachine>) -> Result<Replay, ReplayError> {
        let (shelf, store) = (self.0.shelf(), self.0.clone());
        let staged = shelf.run_io(move || store.stage(STAGING_TAG)?.complete()).await?;
        durably(&self.0, |done| staged.install(base.entry.index, done)).await?;
        let store = self.0.clone();
        let open = move || {
            let machine = Machine::open(store, app, Arc::default())?;
            let actual_position = position_of(&machine, &machine.store().state_view()?)?;
            Ok((machine, actual_position))
        };
        match shelf.run_io(open).await? {
            (machine, Some(position)) if position == base => Ok(Replay { machine, position }),
            _ => Err(ReplayError::Inconsistent(format!(
                "the rows are not the state at entry {}",
                base.entry
            ))),
        }
    }
}

/// A restored state to which further log entries can be applied.
pub struct Replay {
    pub(super) machine: Machine,
    pub(super) position: LogPosition,
}

impl Replay {
    /// The state before the first entry, in an empty replica.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn empty(store: ReplicaStore, app: Arc<dyn StateMachine>) -> Result<Self, ShelfError> {
        let shelf = store.shelf().clone();
        let machine = shelf.run_io(move || Machine::open(store, app, Arc::default())).await?;
        let position = LogPosition::default();
        Ok(Self { machine, position })
    }

    /// The position of the current state.
    #[must_use]
    pub fn position(&self) -> LogPosition {
        self.position
    }

    /// The level of the current state.
    #[must_use]
    pub fn level(&self) -> Level {
        self.machine.level()
    }

    /// Applies consecutive entries up to the index `upto` and the log time `until_ms`. Skips entries that are already applied.
    ///
    /// # Errors
    /// See [`ReplayError`].
    pub async fn apply(
        &mut self,
        entries: Vec<(Bytes, Option<Bytes>)>,
        upto: LogIndex,
        until_ms: u64,
    ) -> Result<(), ReplayError> {
        let inconsistent = |error: crate::record::RecordError| ReplayError::Inconsistent(error.to_string());
        let (mut position, mut stored, mut decoded) = (self.position, Vec::new(), Vec::new());
        for (head, blob) in entries {
            let entry = Entry::from_record(&head).map_err(inconsistent)?;
            let (id, last) = (entry_id(entry.log_id), position.entry);
            let time_ms = match &entry.payload {
                EntryPayload::Normal(command) => command.log_time_ms.max(position.time_ms),
                _ => position.time_ms,
            };
            if id.index < last.index || id == last {
                continue;
            }
            if id.index > upto || time_ms > until_ms {
                break;
            }
            if id.index.0 != last.index.0 + 1 || id < last {
                return Err(ReplayError::Inconsistent(format!("entry {id} does not follow {last}")));
            }
            position = LogPosition { entry: id, time_ms };
            stored.push(LogEntry::new(id.index, head, blob));
            decoded.push(entry);
        }
        if let Some(mark) = highest_level_in(&decoded)
            .map_err(inconsistent)?
            .filter(|mark| !mark.is_supported(Level::MAX_SUPPORTED))
        {
            return Err(ReplayError::Newer(mark));
        }
        self.advance(stored, decoded, position).await?;
        Ok(())
    }

    /// Appends and applies entries that lead from the current state to `position`.
    pub(super) async fn advance(
        &mut self,
        stored: Vec<LogEntry>,
        decoded: Vec<Entry>,
        position: LogPosition,
    ) -> Result<Vec<RequestOutcome>, ShelfError> {
        let (store, machine) = (self.machine.store(), self.machine.clone());
        durably(store, |done| store.append(stored, done)).await?;
        let apply = move || machine.apply_entries(&decoded);
        let (outcomes, _) = store.shelf().run_io(apply).await?;
        self.position = position;
        Ok(outcomes)
    }

    /// Runs a query against the state machine.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn query(&self, request: Bytes) -> Result<QueryReply, ShelfError> {
        let (shelf, machine) = (self.machine.store().shelf(), self.machine.clone());
        let (token, reply) = shelf.run_io(move || machine.query(&request)).await?;
        Ok(QueryReply { token, reply })
    }

    /// Reads the blob records that came with replayed entries. All other blobs are in the base snapshot.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn blobs(&self, indexes: Vec<LogIndex>) -> Result<Vec<Option<Bytes>>, ShelfError> {
        let (shelf, store) = (self.machine.store().shelf(), self.machine.store().clone());
        shelf.run_io(move || store.blobs(&indexes)).await
    }

    /// The checksum that the state has for a piece.
    pub(crate) async fn blob_checksum(&self, index: LogIndex) -> Result<Option<[u8; 32]>, ShelfError> {
        let (shelf, machine) = (self.machine.store().shelf(), self.machine.clone());
        let read = move || machine.app().blob_checksum(&machine.store().state_view()?, index);
        shelf.run_io(read).await
    }

    /// Snapshots the state for copying.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn snapshot(&self) -> Result<StateSnapshot, ReplayError> {
        let state_snapshot = StateSnapshot::capture(&self.machine).await?;
        state_snapshot.ok_or_else(|| ReplayError::Inconsistent("the state is empty".to_owned()))
    }
}
