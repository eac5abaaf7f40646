//! Rebuilds groups at a point in time, from an archive onto a scratch shelf.
//!
//! The scratch shelf gets the rows of a base snapshot and the log after it. The snapshot's bodies stay in the archive until they
//! are read. [`Past`] is a read-only [`GroupClient`], so the usual mail store and directory handles can read it.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use backup_archive::{ArchiveError, BaseReader, Gap, Reader, Route, Step};
use bytes::Bytes;
use cluster_directory::{AccountState, AccountSummary, Directory, DirectoryMachine, Read, Unavailable};
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{BlobId, ClusterId, GroupId, Level, LogIndex, LogPosition, NodeId, ReplicaId, ShelfId};
use mailstore::MailMachine;
use replication::{
    Applied, BaseLoader, BoxFuture, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError,
    Replay, ReplayError, ShelfError, StateMachine, Token,
};
use shelf::{OpenOutcome, SharedPool, Shelf, ShelfConfig, ShelfIdentity};
use tempfile::TempDir;

use super::limits::{SCRATCH_CLOSE_TIMEOUT, SEGMENT_READAHEAD};

/// The name prefix of scratch directories.
pub(super) const SCRATCH_PREFIX: &str = "scratch-shelf-";

/// Why a past state cannot be rebuilt.
#[derive(Debug, thiserror::Error)]
pub enum PastError {
    /// Reading the archive failed.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// The rows and entries do not form a valid state.
    #[error(transparent)]
    Replay(#[from] ReplayError),
    /// The scratch shelf failed.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
    /// Creating the scratch directory failed.
    #[error("failed to create a scratch directory: {0}")]
    Scratch(#[from] io::Error),
}

impl PastError {
    /// Whether the archive is at fault, so that a retry will not help.
    pub(super) fn is_archive_fault(&self) -> bool {
        matches!(
            self,
            Self::Archive(ArchiveError::Fault(_) | ArchiveError::TooEarly { .. })
                | Self::Replay(ReplayError::Inconsistent(_))
        )
    }
}

/// Lists the accounts whose creation has finished.
pub(super) async fn finished_accounts(directory: &Directory) -> Result<Vec<AccountSummary>, Unavailable> {
    let mut accounts: Vec<AccountSummary> = Vec::new();
    loop {
        let page = directory
            .accounts(accounts.last().map(|last| last.account), Read::Fresh)
            .await?;
        accounts.extend(page.rows);
        if !page.has_more {
            accounts.retain(|account| account.state != AccountState::Creating);
            return Ok(accounts);
        }
    }
}

/// One group at a point in time. Dropping it removes its scratch shelf.
pub struct PastGroup {
    group: GroupId,
    replay: Replay,
    base: BaseReader,
    gap: Option<Gap>,
    _scratch: Scratch,
}

impl PastGroup {
    /// Rebuilds the state of a group at `moment_ms`, in milliseconds since 1970, in a new subdirectory of the scratch directory.
    /// Calls `progress` with the number of finished steps and the total.
    ///
    /// # Errors
    /// See [`PastError`].
    pub async fn open(
        reader: &Reader,
        (group, moment_ms): (GroupId, u64),
        scratch: (&Path, &SharedPool),
        progress: impl Fn(usize, usize),
    ) -> Result<Self, PastError> {
        let route = reader.route(group, moment_ms).await?;
        Self::replay(reader, (group, moment_ms), route, scratch, progress).await
    }

    /// Rebuilds exactly the state at `position`, regardless of what was archived since.
    ///
    /// # Errors
    /// See [`PastError`]. [`ReplayError::Inconsistent`] if replaying the archive no longer reaches `position`.
    pub(crate) async fn open_at(
        reader: &Reader,
        (group, position): (GroupId, LogPosition),
        scratch: (&Path, &SharedPool),
    ) -> Result<Self, PastError> {
        let route = reader.route_to(group, position.entry).await?;
        let past = Self::replay(reader, (group, u64::MAX), route, scratch, |_, _| {}).await?;
        match past.replay.position() == position {
            true => Ok(past),
            false => Err(ReplayError::Inconsistent(format!("it no longer leads to entry {}", position.entry)).into()),
        }
    }

    async fn replay(
        reader: &Reader,
        (group, moment_ms): (GroupId, u64),
        (route, base): (Route, BaseReader),
        (scratch, pool): (&Path, &SharedPool),
        progress: impl Fn(usize, usize),
    ) -> Result<Self, PastError> {
        let (dir, pool) = (scratch.to_owned(), pool.clone());
        let open = tokio::task::spawn_blocking(move || {
            let scratch = Scratch::new(&dir, &pool)?;
            let store = scratch.shelf.create_replica(ReplicaId(1), group)?;
            Ok::<_, PastError>((scratch, store))
        });
        let (scratch, store) = open.await.map_err(io::Error::from)??;
        let (loader, steps) = (BaseLoader::new(store), base.page_count() + route.steps.len());
        for page in 0..base.page_count() {
            loader.add_rows(base.rows(page).await?).await?;
            progress(page + 1, steps);
        }
        let app: Arc<dyn StateMachine> = match group {
            GroupId::SYSTEM => Arc::new(DirectoryMachine),
            _ => Arc::new(MailMachine),
        };
        let mut replay = loader.finish(route.base, app).await?;
        let read = |Step {
                        segment,
                        last_index: upto,
                    }| async move { reader.segment(group, segment).await.map(|all| (all, upto)) };
        let mut segments = stream::iter(route.steps).map(read).buffered(SEGMENT_READAHEAD).boxed();
        let mut steps_done = base.page_count();
        while let Some((entries, upto)) = segments.try_next().await? {
            replay.apply(entries, upto, moment_ms).await?;
            steps_done += 1;
            progress(steps_done, steps);
        }
        Ok(Self {
            group,
            replay,
            base,
            gap: route.gap,
            _scratch: scratch,
        })
    }

    /// The replayed state.
    #[must_use]
    pub fn state(&self) -> &Replay {
        &self.replay
    }

    /// The replayed state, mutable.
    pub(super) fn state_mut(&mut self) -> &mut Replay {
        &mut self.replay
    }

    /// The gap that contains the requested time, if any. The replayed state is then the last one before the gap.
    #[must_use]
    pub fn gap(&self) -> Option<Gap> {
        self.gap
    }

    /// The number of body pieces of the base snapshot that the archive lacks.
    #[must_use]
    pub fn missing_piece_count(&self) -> usize {
        self.base.missing_piece_count()
    }

    /// Reads blob records in the order of `indexes`, with `None` for those that the backup lacks. Batching saves requests.
    ///
    /// # Errors
    /// The archive is damaged, or its storage or the scratch shelf fails.
    pub async fn records(&self, indexes: &[LogIndex]) -> Result<Vec<Option<Bytes>>, PastError> {
        let log_records = self.replay.blobs(indexes.to_vec()).await?;
        let base_records = self.base.blobs(indexes).await?;
        Ok(log_records
            .into_iter()
            .zip(base_records)
            .map(|(log, base)| log.or(base))
            .collect())
    }

    fn token(&self) -> Token {
        Token(self.replay.position().entry.index.0)
    }
}

/// A shelf in a temporary directory that is removed on drop.
struct Scratch {
    shelf: Shelf,
    dir: Option<TempDir>,
}

impl Scratch {
    /// Creates the directory and an empty shelf in it. Blocks.
    fn new(parent_dir: &Path, pool: &SharedPool) -> Result<Self, PastError> {
        let dir = tempfile::Builder::new().prefix(SCRATCH_PREFIX).tempdir_in(parent_dir)?;
        let (cluster, node, shelf) = (ClusterId::default(), NodeId::default(), ShelfId::default());
        let config = ShelfConfig {
            name: "scratch".to_owned(),
            dir: dir.path().join("shelf"),
            cluster,
            node,
            state_dir: dir.path().to_owned(),
            siblings: Vec::new(),
            epoch: 1,
            max_level: Level::MAX_SUPPORTED,
        };
        std::fs::create_dir(&config.dir)?;
        shelf::init(&config.name, &config.dir, &ShelfIdentity { cluster, node, shelf }, pool)?;
        let shelf = match shelf::open(&config, pool)? {
            OpenOutcome::Trusted(shelf, _) => shelf,
            OpenOutcome::Doubtful(doubtful) => doubtful.mark_replicas_doubtful()?,
        };
        let dir = Some(dir);
        Ok(Self { shelf, dir })
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let (shelf, dir) = (self.shelf.clone(), self.dir.take());
        let remove = move || drop((shelf.close(SCRATCH_CLOSE_TIMEOUT), dir));
        match tokio::runtime::Handle::try_current() {
            Ok(runtime) => drop(runtime.spawn_blocking(remove)),
            Err(_) => remove(),
        }
    }
}

/// A read-only view of some groups at one point in time.
pub struct Past(BTreeMap<GroupId, Arc<PastGroup>>);

impl Past {
    /// A client of these groups.
    pub fn new(groups: impl IntoIterator<Item = Arc<PastGroup>>) -> Self {
        Self(groups.into_iter().map(|past| (past.group, past)).collect())
    }

    fn group(&self, group: GroupId) -> Result<&PastGroup, ReadError> {
        let found = self.0.get(&group).map(Arc::as_ref);
        found.ok_or_else(|| unavailable(group, "it was not read from the backup"))
    }
}

fn unavailable(group: GroupId, reason: impl ToString) -> ReadError {
    let reason = reason.to_string();
    ReadError::Unavailable { group, reason }
}

impl GroupClient for Past {
    fn propose(&self, group: GroupId, _: Command, _: Duration) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        let reason = "a backup does not change".to_owned();
        Box::pin(std::future::ready(Err(ProposeError::NotDone { group, reason })))
    }

    fn read_index(&self, group: GroupId, _: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        Box::pin(std::future::ready(self.group(group).map(PastGroup::token)))
    }

    fn query(
        &self,
        group: GroupId,
        _: Token,
        request: Bytes,
        _: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        Box::pin(async move {
            let reply = self.group(group)?.replay.query(request).await;
            reply.map_err(|error| unavailable(group, error))
        })
    }

    fn read_blob(&self, id: BlobId, _: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        Box::pin(async move {
            let record = match self.group(id.group)?.records(&[id.index]).await {
                Ok(mut records) => records.pop().flatten(),
                Err(error) if error.is_archive_fault() => None,
                Err(error) => return Err(unavailable(id.group, error)),
            };
            let piece = record.and_then(|record| CheckedPiece::decode(record).ok());
            piece.ok_or(ReadError::Damaged(id))
        })
    }

    fn read_blobs(&self, group: GroupId, indexes: Vec<LogIndex>) -> BoxFuture<'_, Vec<Option<CheckedPiece>>> {
        Box::pin(async move {
            let records = match self.group(group) {
                Ok(past) => past.records(&indexes).await.ok(),
                Err(_) => None,
            };
            let records = records.unwrap_or_else(|| vec![None; indexes.len()]).into_iter();
            records.map(|record| CheckedPiece::decode(record?).ok()).collect()
        })
    }

    fn subscribe(&self, _: GroupId, _: u64) -> Feed {
        Feed::new().1
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        self.0
            .keys()
            .copied()
            .filter(|group| *group != GroupId::SYSTEM)
            .collect()
    }

    fn leads(&self, _: GroupId) -> bool {
        false
    }

    fn level(&self, group: GroupId) -> Level {
        self.group(group).map_or(Level::FIRST, |past| past.replay.level())
    }

    fn local_applied_index(&self, group: GroupId) -> Option<Token> {
        self.group(group).ok().map(PastGroup::token)
    }
}
