//! Reads the history of a group from one replica of this node.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{EntryId, GroupId, Level, LogIndex, LogPosition, ReplicaId};
use openraft::EntryPayload;
use shelf::{LogEntry, ShelfError, piece};

use super::{StateSnapshot, entry_id, position_of};
use crate::api::ReadError;
use crate::limits::{COPY_BYTES_MAX, READ_BYTES_MAX};
use crate::raft::machine::Machine;
use crate::raft::pace::run_throttled;
use crate::raft::pieces::intact_record;
use crate::raft::state_rows::damaged_row;
use crate::record::Record;
use crate::replicas::{LogHolds, RemoteReplicas};
use crate::types::{Entry, LogId, TokioTypes};

/// A backup reader for one local replica. Cheap to clone. It keeps the shelf open, so drop it and its [`StateSnapshot`] when the
/// replica stops.
#[derive(Clone)]
pub struct BackupReader {
    pub(crate) machine: Machine,
    pub(crate) remote: Arc<dyn RemoteReplicas>,
    pub(crate) log_pins: Arc<LogHolds>,
    pub(crate) rank: usize,
    pub(crate) is_single_node: bool,
}

/// Consecutive entries that one leader wrote in one term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommittedEntries {
    /// Each entry's record and blob. A blob with no intact copy on any replica is [`piece::lost`].
    pub entries: Vec<(Bytes, Option<Bytes>)>,
    /// Log time after the first entry that has a timestamp, in milliseconds since 1970. If no entry has a timestamp, the time of
    /// `last`.
    pub first_ms: u64,
    /// The log position after these entries.
    pub last: LogPosition,
}

/// Why a replica cannot supply the requested data.
#[derive(Clone, Debug, thiserror::Error)]
pub enum BackupReadError {
    /// This replica has purged the data. Another replica may still have it.
    #[error("this replica has purged that part of its log")]
    Purged,
    /// The data was lost in a recovery. No replica will ever have it.
    #[error("the group was recovered from a replica that lacked that entry")]
    Recovered,
    /// A piece is damaged on this replica, and a replica that may have an intact copy does not answer.
    #[error("the piece of entry {0} is damaged here, and not all other replicas answer")]
    Unreachable(LogIndex),
    /// The shelf cannot be read.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
}

impl BackupReader {
    /// The replica's id.
    #[must_use]
    pub fn replica(&self) -> ReplicaId {
        self.machine.store().id()
    }

    /// The replica's group.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.machine.store().group()
    }

    /// The number of members that come before this replica in the archiving order. Followers precede the usual leader, and
    /// members known to be unavailable come last. Nodes with the same health information get the same order.
    #[must_use]
    pub fn rank(&self) -> usize {
        self.rank
    }

    /// Whether all members of the replica's group are on this node.
    #[must_use]
    pub fn is_single_node(&self) -> bool {
        self.is_single_node
    }

    /// The index of the last entry that the replica has applied.
    #[must_use]
    pub fn applied(&self) -> LogIndex {
        LogIndex(self.machine.applied().borrow().0)
    }

    /// The group's level at the last applied entry.
    #[must_use]
    pub fn level(&self) -> Level {
        self.machine.level()
    }

    /// Snapshots the applied state, or returns `None` before the first entry. The snapshot pins the log until it is dropped.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn snapshot(&self) -> Result<Option<StateSnapshot>, ShelfError> {
        let pin = self.log_pins.pin(self.group(), self.applied());
        let mut state_snapshot = StateSnapshot::capture(&self.machine).await?;
        state_snapshot
            .iter_mut()
            .for_each(|state_snapshot| state_snapshot.log_pin = Some(pin.clone()));
        Ok(state_snapshot)
    }

    /// Reads the applied entries after a position, up to `bytes` or the next change of leader. Returns `None` if there are none
    /// yet. Any `Ok` result proves that the position does not conflict with this replica's log.
    ///
    /// # Errors
    /// See [`BackupReadError`].
    pub async fn entries_after(
        &self,
        start: LogPosition,
        bytes: usize,
    ) -> Result<Option<CommittedEntries>, BackupReadError> {
        let machine = self.machine.clone();
        let applied = self.run_io(move || applied_after(&machine, start.entry)).await??;
        let (mut entries, mut first_ms, mut last, mut bytes_read) = (Vec::new(), None, start, 0);
        'pages: while last.entry.index < applied && bytes_read < bytes {
            let (store, next) = (self.machine.store().clone(), LogIndex(last.entry.index.0 + 1));
            let page = self.run_io(move || {
                let mut page = store.read_log(next..LogIndex(applied.0 + 1), READ_BYTES_MAX.min(bytes), true)?;
                for stored in &mut page {
                    stored.blob = intact_record(store.shelf().label(), Ok(stored.blob.take()))?;
                }
                Ok(page)
            });
            let page = page.await?;
            if page.first().map(|stored| stored.index) != Some(next) {
                return Err(BackupReadError::Purged);
            }
            for stored in page {
                let entry = self.machine.decode::<Entry>(&stored.head)?;
                if !entries.is_empty() && !last.entry.has_same_leader_and_term(entry_id(entry.log_id)) {
                    break 'pages;
                }
                last.entry = entry_id(entry.log_id);
                if let EntryPayload::Normal(command) = entry.payload {
                    last.time_ms = last.time_ms.max(command.log_time_ms);
                    first_ms.get_or_insert(last.time_ms);
                }
                bytes_read += stored.bytes();
                entries.push(self.with_blob(stored).await?);
            }
        }
        let first_ms = first_ms.unwrap_or(last.time_ms);
        Ok((!entries.is_empty()).then_some(CommittedEntries {
            entries,
            first_ms,
            last,
        }))
    }

    /// Reads the records of a prefix of these blobs of a snapshot: about 1 MiB, and at least one blob. `None` marks a blob with
    /// no intact copy on any replica.
    ///
    /// # Errors
    /// [`BackupReadError::Purged`] if the log could not be pinned for long enough, [`BackupReadError::Unreachable`], or a shelf
    /// error.
    pub async fn blobs(
        &self,
        snapshot: &StateSnapshot,
        blobs: &[LogIndex],
    ) -> Result<Vec<(LogIndex, Option<Bytes>)>, BackupReadError> {
        let (store, indexes) = (self.machine.store().clone(), blobs.to_vec());
        let records = run_throttled::<TokioTypes, _>(self.machine.store().shelf(), move || {
            let (mut records, mut bytes) = (Vec::new(), 0);
            for index in indexes {
                let record = intact_record(store.shelf().label(), store.blob(index))?;
                bytes += record.as_ref().map_or(0, Bytes::len);
                records.push((index, record));
                if bytes >= COPY_BYTES_MAX {
                    break;
                }
            }
            Ok((records, bytes))
        });
        let mut records = records.await?;
        for (index, record) in records.iter_mut().filter(|(_, record)| record.is_none()) {
            *record = self.fetch(*index, snapshot.position.entry.index).await?;
        }
        Ok(records)
    }

    async fn with_blob(&self, stored: LogEntry) -> Result<(Bytes, Option<Bytes>), BackupReadError> {
        let blob = match (stored.blob, stored.blob_len) {
            (None, Some(_)) => Some(
                self.fetch(stored.index, stored.index)
                    .await?
                    .unwrap_or_else(piece::lost),
            ),
            (blob, _) => blob,
        };
        Ok((stored.head, blob))
    }

    /// Fetches from another replica a blob that is not intact locally and was live after the entry `live_at`. Returns `None` only
    /// if every replica reported that it has no intact copy, because the archive records that result.
    async fn fetch(&self, index: LogIndex, live_at: LogIndex) -> Result<Option<Bytes>, BackupReadError> {
        let error = match self.remote.fetch_blob(self.group(), index).await {
            Ok(record) => return Ok(Some(record)),
            Err(error) => error,
        };
        let machine = self.machine.clone();
        let is_freed = move || {
            let purged = machine.store().bounds()?.purged;
            Ok(purged.is_some_and(|(upto, _)| upto > live_at) && !machine.refers_to(index)?)
        };
        if self.run_io(is_freed).await? {
            return Err(BackupReadError::Purged);
        }
        if matches!(error, ReadError::Unavailable { .. }) {
            return Err(BackupReadError::Unreachable(index));
        }
        tracing::error!(group = %self.group(), %index, "failed to back up a body piece: no replica has an intact copy");
        Ok(None)
    }

    async fn run_io<T: Send + 'static>(
        &self,
        call: impl FnOnce() -> Result<T, ShelfError> + Send + 'static,
    ) -> Result<T, ShelfError> {
        self.machine.store().shelf().run_io(call).await
    }
}

/// The replica's applied index, or the index of `after` if no applied entry follows it. Blocks on the disk.
fn applied_after(machine: &Machine, after: EntryId) -> Result<Result<LogIndex, BackupReadError>, ShelfError> {
    let store = machine.store();
    let applied = position_of(machine, &store.state_view()?)?.map(|position| position.entry);
    // The replica is behind, or on a history that a recovery has abandoned.
    let Some(applied) = applied.filter(|applied| *applied > after) else {
        return Ok(Ok(after.index));
    };
    if applied.index <= after.index {
        return Ok(Err(BackupReadError::Recovered));
    }
    let local_log_id = match store
        .read_log(after.index..LogIndex(after.index.0 + 1), 0, false)?
        .pop()
    {
        Some(stored) => machine.decode::<Entry>(&stored.head)?.log_id,
        None => match store.bounds()?.purged {
            Some((upto, marker)) if upto == after.index => machine.decode::<LogId>(&marker)?,
            _ => return Ok(Err(BackupReadError::Purged)),
        },
    };
    Ok(if entry_id(local_log_id) == after {
        Ok(applied.index)
    } else {
        Err(BackupReadError::Recovered)
    })
}

impl Machine {
    fn decode<T: Record>(&self, record: &Bytes) -> Result<T, ShelfError> {
        T::from_record(record).map_err(|error| damaged_row(self.store(), &error))
    }
}
