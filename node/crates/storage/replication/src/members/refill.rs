//! Fills a new replica with the state of a copy that cannot run itself: a retired replica, or a backup. `recovery.rs` then
//! recovers the group from the new replica.
//!
//! | step | if interrupted after it |
//! |---|---|
//! | the rows and the verified pieces are staged | the replica is still empty, so no recovery uses it |
//! | the replica stops, and stores a vote in the last known term | the same |
//! | the staged state is installed | the replica has no vote in its own membership, so it waits. It is now the best survivor |
//!
//! Invariant: the caller has retired all other replicas of the group, so no leader writes to the new one.

use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use mail_model::{GroupId, LevelMark, LogIndex, LogPosition, ReplicaId};
use shelf::piece::{self, PieceError};
use shelf::{ReplicaStore, ShelfError, Staging};

use super::{Groups, RecoveryError, Survivor};
use crate::api::BoxFuture;
use crate::limits::COPY_MISSING_BLOBS_MAX;
use crate::raft::durably;
use crate::raft::pace::run_throttled;
use crate::record::Record;
use crate::replicas::ReplicaSpec;
use crate::types::{GroupTypes, LeaderId, LogId, Vote};

/// The tag under which the copy is staged.
const STAGING_TAG: &[u8] = b"recovery";

/// Keys and values of a state.
pub type Rows = Vec<(Bytes, Bytes)>;

/// One state of a group, from which the group can be recovered. Errors are sentences for the administrator.
pub trait CopySource: Send {
    /// The position of the state.
    fn last(&self) -> LogPosition;

    /// The level of the state, or a higher one.
    fn level(&self) -> LevelMark;

    /// The next page of rows; `None` after the last one.
    fn next_rows(&mut self) -> BoxFuture<'_, Result<Option<Rows>, String>>;

    /// The records of the first of `indexes`, at least one. `None` stands for a piece that is lost.
    fn blobs(&mut self, indexes: Vec<LogIndex>) -> BoxFuture<'_, Result<Vec<Option<Bytes>>, String>>;
}

/// The inputs of [`crate::Replicator::refill`].
pub struct Refill<'a> {
    /// The group.
    pub group: GroupId,
    /// Its new replica, which runs on this node and is empty.
    pub replica: ReplicaId,
    /// The state to copy. `None` leaves the group empty.
    pub source: Option<&'a mut dyn CopySource>,
    /// The highest term that the group is known to have reached. Its new entries must compare greater than all old ones.
    pub known_term: u64,
    /// Counts the bytes that are copied.
    pub copied_bytes: &'a AtomicU64,
}

impl<C: GroupTypes> Groups<C> {
    /// See [`crate::Replicator::refill`].
    pub(crate) async fn refill(&self, refill: Refill<'_>) -> Result<(Survivor, u64), RecoveryError> {
        let (group, replica) = (refill.group, refill.replica);
        let spec = self.replicas.start_spec(replica).ok_or(RecoveryError::NotHere(group))?;
        let (mut last, mut lost_pieces) = (None, 0);
        if let Some(source) = refill.source {
            self.admit_level(&spec.store, &source.level()).await?;
            while let Some(rows) = source.next_rows().await.map_err(RecoveryError::Source)? {
                let bytes: usize = rows.iter().map(|(key, value)| key.len() + value.len()).sum();
                stage::<C, _>(&spec.store, bytes, move |staging| staging.put_state(rows)).await?;
                refill.copied_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
            }
            lost_pieces = self.copy_blobs(&spec, source, refill.copied_bytes).await?;
            last = Some(source.last());
        }
        self.replicas.remove(replica).await;
        let installed = install(&spec.store, last, refill.known_term).await;
        let (place, last) = (spec.place, last.unwrap_or_default());
        // A recovery finds a replica that does not run among the doubtful ones.
        self.replicas.doubtful.insert(spec);
        installed?;
        let survivor = Survivor {
            replica,
            group,
            place,
            is_doubtful: true,
            is_member: false,
            last: last.entry,
            written_ms: last.time_ms,
            other_members: Vec::new(),
        };
        Ok((survivor, lost_pieces))
    }

    /// Stages the pieces that the staged rows refer to. Returns how many of them are lost.
    async fn copy_blobs(
        &self,
        spec: &ReplicaSpec,
        source: &mut dyn CopySource,
        copied_bytes: &AtomicU64,
    ) -> Result<u64, RecoveryError> {
        let (mut from, mut lost_pieces) = (LogIndex(0), 0);
        loop {
            let has_space = self.peers.health().free_space(spec.place) < placement::FreeSpaceClass::NoGrowth;
            if !has_space {
                let store = spec.store.clone();
                spec.store.shelf().run_io(move || store.discard_staged()).await?;
                return Err(RecoveryError::NoSpace);
            }
            let app = spec.app.clone();
            let list = move |staging: &Staging<'_>| app.live_blobs(&staging.view()?, from, COPY_MISSING_BLOBS_MAX);
            let indexes = stage::<C, _>(&spec.store, 0, list).await?;
            if indexes.is_empty() {
                return Ok(lost_pieces);
            }
            let records = source.blobs(indexes.clone()).await.map_err(RecoveryError::Source)?;
            let mut blobs = Vec::new();
            for (index, record) in indexes.into_iter().zip(records) {
                let record = record.unwrap_or_else(piece::lost);
                match piece::verify(&record) {
                    Ok(_) => {}
                    Err(PieceError::Lost) => lost_pieces += 1,
                    Err(error) => return Err(RecoveryError::Source(format!("piece {index}: {error}"))),
                }
                blobs.push((index, record));
            }
            let Some((last_index, _)) = blobs.last() else {
                return Err(RecoveryError::Source("it sends no pieces".to_owned()));
            };
            from = LogIndex(last_index.0 + 1);
            let bytes: usize = blobs.iter().map(|(_, record)| record.len()).sum();
            stage::<C, _>(&spec.store, bytes, move |staging| staging.put_blobs(blobs)).await?;
            copied_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        }
    }
}

/// Runs one step that stages `bytes`, under the shelf's throttle.
async fn stage<C: GroupTypes, T: Send + 'static>(
    store: &ReplicaStore,
    bytes: usize,
    step: impl FnOnce(&Staging<'_>) -> Result<T, ShelfError> + Send + 'static,
) -> Result<T, ShelfError> {
    let io_store = store.clone();
    run_throttled::<C, _>(store.shelf(), move || Ok((step(&io_store.stage(STAGING_TAG)?)?, bytes))).await
}

/// Stores a vote, and installs the staged state that ends at `last`, if there is one.
async fn install(store: &ReplicaStore, last: Option<LogPosition>, known_term: u64) -> Result<(), ShelfError> {
    let vote = Vote {
        leader_id: LeaderId {
            term: known_term.max(last.map_or(0, |last| last.entry.term)),
            node_id: store.id(),
        },
        committed: false,
    };
    durably(store, |done| store.save_vote(vote.to_record(), done)).await?;
    let Some(LogPosition { entry, .. }) = last else {
        return Ok(());
    };
    let log_id = LogId {
        leader_id: LeaderId {
            term: entry.term,
            node_id: entry.leader,
        },
        index: entry.index.0,
    };
    let io_store = store.clone();
    let staged = store
        .shelf()
        .run_io(move || io_store.stage(STAGING_TAG)?.complete())
        .await?;
    durably(store, |done| staged.install(entry.index, done)).await?;
    durably(store, |done| store.purge(entry.index, log_id.to_record(), done)).await
}
