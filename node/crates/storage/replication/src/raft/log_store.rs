//! openraft's log storage on a shelf's replica.
//!
//! Invariants
//! - Only votes wait for the disk inside openraft's core; appends report through their callback.
//! - Entries are split: the head goes to the log and the blob is stored separately, in one batch (DESIGN D3). Only
//!   [`LogReader::limited_get_log_entries`], which feeds replication, reattaches blobs. A blob is the stored record of one body
//!   piece.
//! - A reader's error is fatal to a leader, so a missing or damaged blob is first fetched from another replica. If no replica has
//!   the blob and its entry is applied, a lost-piece marker ([`piece::lost`]) is sent instead. One lost blob must not prevent a
//!   group from being copied.
//! - openraft does not wait for the readers of a leader that steps down. Those readers may request entries that the next leader
//!   has truncated, so they get no error.
//! - A blob written by a later release does not count as damaged. The replica stops and leaves leadership to a replica that
//!   supports the format.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::{EntryPayload, OptionalSend};
use parking_lot::Mutex;
use shelf::{Completion, LogEntry, ReplicaStore, Shelf, ShelfError, piece};

use super::{durably, io_error, pieces, state_rows};
use crate::api::BoxFuture;
use crate::limits::{READ_BYTES_MAX, REPLICATE_BYTES_MAX};
use crate::record::{Record, RecordError};
use crate::types::{CommandKind, Entry, GroupTypes, LeaderId, LogId, Vote};

/// The fallback source for a blob record that is missing or damaged locally.
pub(crate) trait BlobSource: Send + Sync + 'static {
    /// Fetches the blob record at `index` from another replica of the group. Returns `None` if no reachable replica has it.
    fn fetch(&self, index: LogIndex) -> BoxFuture<'_, Option<Bytes>>;
}

/// The last log id that this run has appended and synced to disk.
#[derive(Clone, Default)]
pub(crate) struct SyncedLogId(Arc<Mutex<Option<LogId>>>);

impl SyncedLogId {
    pub(crate) fn get(&self) -> Option<LogId> {
        *self.0.lock()
    }

    fn update(&self, change: impl FnOnce(Option<LogId>) -> Option<LogId>) {
        let mut synced = self.0.lock();
        *synced = change(*synced);
    }
}

/// The log and vote of one replica. Cheap to clone.
#[derive(Clone)]
pub(crate) struct LogStore {
    store: ReplicaStore,
    blob_source: Arc<dyn BlobSource>,
    /// Bytes appended. The purging task resets it.
    appended_bytes: Arc<AtomicU64>,
    synced: SyncedLogId,
    /// For a reader: the leader named by the vote when openraft created the reader.
    reader_leader: Option<LeaderId>,
}

impl LogStore {
    /// Wraps a shelf's replica. Counts appended bytes in `appended_bytes`.
    #[must_use]
    pub(crate) fn new(store: ReplicaStore, source: Arc<dyn BlobSource>, appended_bytes: Arc<AtomicU64>) -> Self {
        Self {
            store,
            blob_source: source,
            appended_bytes,
            synced: SyncedLogId::default(),
            reader_leader: None,
        }
    }

    /// A live handle to this log's synced position.
    pub(crate) fn synced(&self) -> SyncedLogId {
        self.synced.clone()
    }

    /// The group that this log belongs to.
    pub(crate) fn group(&self) -> GroupId {
        self.store.group()
    }

    /// The shelf that holds this log.
    pub(crate) fn shelf(&self) -> &Shelf {
        self.store.shelf()
    }

    /// Runs a blocking call on the replica's shelf.
    pub(crate) async fn run_io<T: Send + 'static>(
        &self,
        call: impl FnOnce() -> Result<T, ShelfError> + Send + 'static,
    ) -> Result<T, ShelfError> {
        self.store.shelf().run_io(call).await
    }

    /// The leader and term of the current vote.
    fn voted_for(&self) -> Option<LeaderId> {
        Some(Vote::from_record(&self.store.vote()?).ok()?.leader_id)
    }

    /// The entries of `range` that the log has, without blobs.
    async fn read_without_blobs(&self, range: Range<u64>) -> Result<Vec<Entry>, io::Error> {
        let mut entries = Vec::new();
        let mut from = range.start;
        while from < range.end {
            let page = self.read_page(from..range.end).await?;
            let Some(last) = page.last() else { break };
            from = last.index.0 + 1;
            for entry in &page {
                entries.push(Entry::from_record(&entry.head)?);
            }
        }
        Ok(entries)
    }

    /// Reads one page without blobs, from memory if it is cached.
    async fn read_page(&self, range: Range<u64>) -> Result<Vec<LogEntry>, io::Error> {
        let range = LogIndex(range.start)..LogIndex(range.end);
        match self.store.try_read_tail(range.clone(), READ_BYTES_MAX, false) {
            Some(page) => Ok(page),
            None => self.read_disk(range, READ_BYTES_MAX, false).await,
        }
    }

    async fn read_disk(
        &self,
        range: Range<LogIndex>,
        bytes: usize,
        with_blobs: bool,
    ) -> Result<Vec<LogEntry>, io::Error> {
        let store = self.store.clone();
        let read = self
            .store
            .shelf()
            .run_io(move || store.read_log(range, bytes, with_blobs));
        read.await.map_err(io_error)
    }

    /// One page with blobs. Blobs served from memory need no verification.
    async fn read_page_with_blobs(&self, range: Range<u64>) -> Result<Vec<Entry>, io::Error> {
        let range = LogIndex(range.start)..LogIndex(range.end);
        if let Some(page) = self.store.try_read_tail(range.clone(), REPLICATE_BYTES_MAX, true)
            && page
                .iter()
                .all(|stored| stored.blob.is_some() == stored.blob_len.is_some())
        {
            return page
                .into_iter()
                .map(|stored| Ok(decode_with_blob(&stored.head, stored.blob)?))
                .collect();
        }
        let mut entries = Vec::new();
        for stored in self.read_disk(range, REPLICATE_BYTES_MAX, true).await? {
            let blob = match stored.blob_len {
                Some(_) => Some(self.checked_blob(stored.index, stored.blob).await?),
                None => None,
            };
            entries.push(decode_with_blob(&stored.head, blob)?);
        }
        Ok(entries)
    }

    /// Returns the local blob if it is intact, or else another replica's copy.
    async fn checked_blob(&self, index: LogIndex, local_record: Option<Bytes>) -> Result<Bytes, io::Error> {
        match pieces::intact_record(self.shelf().label(), Ok(local_record)).map_err(io_error)? {
            Some(record) => Ok(record),
            None => self.fetch_and_repair(index).await,
        }
    }

    /// Fetches a missing or damaged blob from another replica and repairs the local copy. If no replica has the blob, it is
    /// declared lost.
    pub(crate) async fn fetch_and_repair(&self, index: LogIndex) -> Result<Bytes, io::Error> {
        let (group, replica) = (self.store.group(), self.store.id());
        tracing::warn!(%group, %replica, %index, "blob is missing or damaged here, asking another replica");
        let fetched = self.blob_source.fetch(index).await;
        let store = self.store.clone();
        let Some(record) = fetched.filter(|record| piece::verify(record).is_ok()) else {
            // An entry that is not yet applied may still have to reach a majority, so it cannot be declared lost.
            let is_applied = move || {
                Ok(state_rows::durable_applied_index(&store)? >= Some(index) && store.quarantine_lost(index).is_ok())
            };
            if !self.run_io(is_applied).await.map_err(io_error)? {
                let text = format!("blob {index} of replica {replica} is damaged, and no other replica has it yet");
                return Err(io::Error::new(io::ErrorKind::InvalidData, text));
            }
            tracing::error!(%group, %replica, %index, "a piece of a body is lost: no reachable replica has an intact copy");
            return Ok(piece::lost());
        };
        let repaired = record.clone();
        let restore = self.store.shelf().run_io(move || store.restore_blob(index, repaired));
        restore.await.map_err(io_error)?;
        Ok(record)
    }
}

/// Decodes an entry's head and attaches its blob.
fn decode_with_blob(head: &Bytes, blob: Option<Bytes>) -> Result<Entry, RecordError> {
    let mut entry = Entry::from_record(head)?;
    if let EntryPayload::Normal(command) = &mut entry.payload {
        command.blob = blob;
    }
    Ok(entry)
}

/// Converts to the half-open range that the log uses.
fn half_open(range: &impl RangeBounds<u64>) -> Range<u64> {
    let start = match range.start_bound() {
        Bound::Included(start) => *start,
        Bound::Excluded(start) => start.saturating_add(1),
        Bound::Unbounded => 0,
    };
    let end = match range.end_bound() {
        Bound::Included(end) => end.saturating_add(1),
        Bound::Excluded(end) => *end,
        Bound::Unbounded => u64::MAX,
    };
    start..end
}

/// A callback that only logs errors. The shelf stops itself when a write fails, so no caller has to wait.
fn log_on_error(operation: &'static str) -> Completion {
    Box::new(move |outcome| {
        if let Err(error) = outcome {
            tracing::error!(%error, operation, "log operation failed");
        }
    })
}

impl<C: GroupTypes> RaftLogReader<C> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<Entry>, io::Error> {
        self.read_without_blobs(half_open(&range)).await
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>, io::Error> {
        Ok(self.store.vote().map(|record| Vote::from_record(&record)).transpose()?)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> Result<Vec<Entry>, io::Error> {
        let read_result = self.read_page_with_blobs(start..end).await;
        if !read_result.as_ref().is_ok_and(|entries| !entries.is_empty()) && self.reader_leader != self.voted_for() {
            // openraft treats this as a heartbeat, sees that the leader has changed, and ends the stream.
            return Ok(Vec::new());
        }
        let entries = read_result?;
        if entries.is_empty() && start < end {
            // The entries were purged. After an empty result the leader would retry forever.
            let text = format!(
                "entries from {start} on are no longer in the log of replica {}",
                self.store.id()
            );
            return Err(io::Error::new(io::ErrorKind::NotFound, text));
        }
        Ok(entries)
    }
}

impl<C: GroupTypes> RaftLogStorage<C> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<C>, io::Error> {
        let store = self.store.clone();
        let bounds = self
            .store
            .shelf()
            .run_io(move || store.bounds())
            .await
            .map_err(io_error)?;
        let purged = bounds
            .purged
            .map(|(_, marker)| LogId::from_record(&marker))
            .transpose()?;
        let last = bounds.last.map(|(_, head)| Entry::from_record(&head)).transpose()?;
        Ok(LogState {
            last_purged_log_id: purged,
            last_log_id: last.map(|entry| entry.log_id).or(purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        Self {
            reader_leader: self.voted_for(),
            ..self.clone()
        }
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<(), io::Error> {
        let record = vote.to_record();
        durably(&self.store, |done| self.store.save_vote(record, done))
            .await
            .map_err(io_error)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<C>) -> Result<(), io::Error>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut last = None;
        let entries = entries.into_iter().map(|entry| {
            last = Some(entry.log_id);
            let head = entry.to_record();
            let blob = match entry.payload {
                EntryPayload::Normal(command) => {
                    if command.kind == CommandKind::App && self.group() != GroupId::SYSTEM {
                        self.shelf().bulk().record_user_activity();
                    }
                    command.blob
                }
                EntryPayload::Blank | EntryPayload::Membership(_) => None,
            };
            let bytes = head.len() + blob.as_ref().map_or(0, Bytes::len);
            self.appended_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
            LogEntry::new(LogIndex(entry.log_id.index), head, blob)
        });
        let entries = entries.collect();
        let synced = self.synced();
        let done: Completion = Box::new(move |outcome| {
            if outcome.is_ok() {
                synced.update(|previous| last.or(previous));
            }
            callback.io_completed(outcome.map_err(io_error));
        });
        self.store.append(entries, done);
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<(), io::Error> {
        self.synced.update(|previous| previous.min(last));
        self.store
            .truncate_after(last.map(|last| LogIndex(last.index)), log_on_error("truncate"));
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> Result<(), io::Error> {
        self.store
            .purge(LogIndex(upto.index), upto.to_record(), log_on_error("purge"));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ReplicaId;
    use shelf::{ErrorClass, MemDisk};

    use super::*;
    use crate::raft::pieces::newer_format_record;
    use crate::types::TokioTypes;

    /// A blob source that must never be called.
    struct UnusedBlobSource;

    impl BlobSource for UnusedBlobSource {
        fn fetch(&self, index: LogIndex) -> BoxFuture<'_, Option<Bytes>> {
            panic!("blob {index} is to be replaced");
        }
    }

    #[tokio::test]
    async fn piece_from_a_newer_version_is_neither_replaced_nor_replicated() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let log = LogStore::new(store, Arc::new(UnusedBlobSource), Arc::default());
        let read_result = log.checked_blob(LogIndex(1), Some(newer_format_record())).await;
        let error = read_result.unwrap_err().downcast::<ShelfError>().unwrap();
        assert_eq!(error.class(), ErrorClass::Newer, "{error}");
    }

    #[tokio::test]
    async fn missing_entries_are_an_error_only_for_a_reader_of_the_present_leader() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let vote = |term, leader| {
            store.save_vote(
                Vote::new_committed(term, ReplicaId(leader)).to_record(),
                log_on_error("vote"),
            )
        };
        let mut log = LogStore::new(store.clone(), Arc::new(UnusedBlobSource), Arc::default());
        vote(1, 1);
        let mut reader = RaftLogStorage::<TokioTypes>::get_log_reader(&mut log).await;
        let mut read = async || RaftLogReader::<TokioTypes>::limited_get_log_entries(&mut reader, 5, 7).await;
        assert_eq!(read().await.unwrap_err().kind(), io::ErrorKind::NotFound);
        // Another replica leads, and then this replica leads again, with new readers.
        for (term, leader) in [(2, 2), (3, 1)] {
            vote(term, leader);
            assert!(read().await.unwrap().is_empty());
        }
    }
}
