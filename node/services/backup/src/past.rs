//! Rebuilds groups at a point in time, from an archive onto a scratch shelf.
//!
//! The scratch shelf gets the rows of a base snapshot and the log after it. The snapshot's bodies stay in the archive until they
//! are read, and with [`Loading::OnDemand`] so do its rows and the bodies of the log. [`Past`] is a read-only [`GroupClient`], so the usual mail store and directory handles can read it.
//!
//! Invariant: a damaged file counts as missing. The replay starts again without it, from an older base snapshot or up to a gap.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use backup_archive::{ArchiveError, BaseReader, ExcludedFiles, Gap, Reader, Route, Step};
use bytes::Bytes;
use cluster_directory::{AccountState, AccountSummary, Directory, DirectoryMachine, Read, Unavailable};
use futures::{StreamExt, stream};
use mail_model::{BlobId, GroupId, Level, LogIndex, LogPosition, ReplicaId};
use mailstore::MailMachine;
use node_base::replicator::NodeReplicator;
use replication::{
    Applied, BaseLoader, BoxFuture, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError,
    Replay, ReplayError, ShelfError, StateMachine, Token,
};
use shelf::{BaseRows, ErrorClass, ReplicaStore, SharedPool, Shelf};
use tempfile::TempDir;

use super::archived_log::ArchivedLog;
use super::kept_copies::KeptCopies;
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

/// Where a replay ends.
#[derive(Clone, Copy)]
enum Goal {
    /// At a time, in milliseconds since 1970, or before the gap in which that lies.
    Time(u64),
    /// Exactly at a position.
    Position(LogPosition),
}

/// How much of a group a replay stores on its scratch shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loading {
    /// All rows, and the log with its bodies.
    Whole,
    /// Only the log without its bodies, and the rows that it changes. Reading many accounts is slower.
    OnDemand,
}

/// What a replay is to produce.
struct ReplayTask {
    loading: Loading,
    group: GroupId,
    goal: Goal,
    app: Arc<dyn StateMachine>,
    excluded: ExcludedFiles,
}

fn machine_of(group: GroupId) -> Arc<dyn StateMachine> {
    match group {
        GroupId::SYSTEM => Arc::new(DirectoryMachine),
        _ => Arc::new(MailMachine),
    }
}

fn unreachable_error(position: LogPosition) -> PastError {
    ReplayError::Inconsistent(format!("it no longer leads to entry {}", position.entry)).into()
}

/// One group at a point in time. Dropping it removes its scratch shelf.
pub struct PastGroup {
    group: GroupId,
    replay: Replay,
    /// `None` for an empty group or a retired replica.
    base: Option<Arc<BaseReader>>,
    /// Set if the scratch shelf lacks the bodies of the log.
    log: Option<ArchivedLog>,
    gap: Option<Gap>,
    /// `None` for a retired replica, which is read where it is.
    _scratch: Option<Scratch>,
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
        loading: Loading,
        scratch: (&Path, &SharedPool),
        progress: impl Fn(usize, usize),
    ) -> Result<Self, PastError> {
        let task = ReplayTask {
            loading,
            group,
            goal: Goal::Time(moment_ms),
            app: machine_of(group),
            excluded: ExcludedFiles::default(),
        };
        Self::replay(reader, task, scratch, progress).await
    }

    /// Rebuilds exactly the state at `position`, regardless of what was archived since, but with the copies in `kept`. The default
    /// position gives an empty group.
    ///
    /// # Errors
    /// See [`PastError`]. [`ReplayError::Inconsistent`] if replaying the archive does not reach `position`.
    pub(crate) async fn open_at(
        reader: &Reader,
        (group, position): (GroupId, LogPosition),
        kept: KeptCopies,
        scratch: (&Path, &SharedPool),
    ) -> Result<Self, PastError> {
        if position == LogPosition::default() {
            return Self::empty(group, scratch).await;
        }
        let mut task = ReplayTask {
            loading: Loading::Whole,
            group,
            goal: Goal::Position(position),
            app: machine_of(group),
            excluded: ExcludedFiles::default(),
        };
        if let Some(first_index) = kept.first_index() {
            let history = reader.archive().history(group).await?;
            let later_bases = history.bases().iter().filter(|base| base.entry.index >= first_index);
            task.excluded.bases.extend(later_bases);
            task.app = Arc::new(kept);
        }
        let past = Self::replay(reader, task, scratch, |_, _| {}).await?;
        if past.replay.position() == position {
            Ok(past)
        } else {
            Err(unreachable_error(position))
        }
    }

    /// The state of a retired replica at the end of its log.
    pub(crate) async fn of_retired(shelf: &Shelf, group: GroupId, replica: ReplicaId) -> Result<Self, ShelfError> {
        Ok(Self {
            group,
            replay: Replay::of_retired(shelf, replica, machine_of(group)).await?,
            base: None,
            log: None,
            gap: None,
            _scratch: None,
        })
    }

    async fn empty(group: GroupId, scratch: (&Path, &SharedPool)) -> Result<Self, PastError> {
        let (scratch, store) = Scratch::with_replica(group, scratch, None).await?;
        Ok(Self {
            group,
            replay: Replay::empty(store, machine_of(group)).await?,
            base: None,
            log: None,
            gap: None,
            _scratch: Some(scratch),
        })
    }

    /// Replays until an attempt meets no damaged file. Each attempt that does excludes one more file.
    async fn replay(
        reader: &Reader,
        mut task: ReplayTask,
        scratch: (&Path, &SharedPool),
        progress: impl Fn(usize, usize),
    ) -> Result<Self, PastError> {
        let (reader, mut first_fault) = (&reader.with_temporary_dir(scratch.0), None);
        loop {
            let route = match task.goal {
                Goal::Time(moment_ms) => reader.route(task.group, moment_ms, &task.excluded).await,
                Goal::Position(position) => reader.route_to(task.group, position.entry, &task.excluded).await,
            };
            let route = match (route, first_fault.clone()) {
                (Err(ArchiveError::TooEarly { .. }), Some(fault)) => return Err(ArchiveError::Fault(fault).into()),
                (route, _) => route?,
            };
            match Box::pin(Self::follow(reader, &mut task, route, scratch, &progress)).await {
                Err(PastError::Archive(ArchiveError::Fault(fault))) => {
                    tracing::warn!(%fault, "replaying the backup again, without a damaged file");
                    first_fault.get_or_insert(fault);
                }
                replayed => return replayed,
            }
        }
    }

    /// Replays one route. If reading a base snapshot or a segment fails, adds it to the excluded files of `task`.
    async fn follow(
        reader: &Reader,
        task: &mut ReplayTask,
        (route, base): (Route, BaseReader),
        scratch: (&Path, &SharedPool),
        progress: &impl Fn(usize, usize),
    ) -> Result<Self, PastError> {
        let moment_ms = match task.goal {
            Goal::Time(moment_ms) => moment_ms,
            Goal::Position(position) if route.end() < position.entry => return Err(unreachable_error(position)),
            Goal::Position(_) => u64::MAX,
        };
        let (group, base, is_on_demand) = (task.group, Arc::new(base), task.loading == Loading::OnDemand);
        let (steps, mut base_rows) = (base.page_count() + route.steps.len(), None);
        if is_on_demand {
            let indexed = index_rows(&base, |pages| progress(pages, steps)).await;
            base_rows = Some(indexed.inspect_err(|_| task.excluded.bases.push(route.base))?);
        }
        let log = is_on_demand.then(|| ArchivedLog::new(reader, group, route.base.entry.index, route.steps.clone()));
        let (scratch, store) = Scratch::with_replica(group, scratch, base_rows).await?;
        let loader = BaseLoader::new(store);
        for page in (0..base.page_count()).filter(|_| !is_on_demand) {
            let rows = base.rows(page).await;
            loader
                .add_rows(rows.inspect_err(|_| task.excluded.bases.push(route.base))?)
                .await?;
            progress(page + 1, steps);
        }
        let mut replay = loader.finish(route.base, task.app.clone()).await?;
        let read = |step: Step| async move { (step, reader.segment(group, step.segment).await) };
        let mut segments = stream::iter(route.steps).map(read).buffered(SEGMENT_READAHEAD).boxed();
        let mut steps_done = base.page_count();
        while let Some((step, entries)) = segments.next().await {
            let mut entries = entries.inspect_err(|_| task.excluded.segments.push(step.segment))?;
            if is_on_demand {
                for (head, blob) in &mut entries {
                    // A slice would keep the whole segment in memory.
                    (*head, *blob) = (Bytes::copy_from_slice(head), None);
                }
            }
            replay.apply(entries, step.last_index, moment_ms).await?;
            steps_done += 1;
            progress(steps_done, steps);
        }
        Ok(Self {
            group,
            replay,
            base: Some(base),
            log,
            gap: route.gap,
            _scratch: Some(scratch),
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
    pub fn missing_piece_count(&self) -> u64 {
        self.base.as_deref().map_or(0, BaseReader::missing_piece_count)
    }

    /// Reads blob records in the order of `indexes`, with `None` for those that the backup lacks. Batching saves requests.
    ///
    /// # Errors
    /// The archive is damaged, or its storage or the scratch shelf fails.
    pub async fn records(&self, indexes: &[LogIndex]) -> Result<Vec<Option<Bytes>>, PastError> {
        let log_records = match &self.log {
            Some(log) => log.blobs(indexes, self.replay.position().entry.index).await?,
            None => self.replay.blobs(indexes.to_vec()).await?,
        };
        let Some(base) = &self.base else { return Ok(log_records) };
        let base_records = base.blobs(indexes).await?;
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

/// Reads all rows of a base snapshot once, so that damage shows while an older one can still be chosen. Keeps only where they are.
async fn index_rows(base: &Arc<BaseReader>, progress: impl Fn(usize)) -> Result<BaseRows, ArchiveError> {
    let mut first_keys = Vec::new();
    for page in 0..base.page_count() {
        first_keys.extend(base.first_keys(page).await?);
        progress(page + 1);
    }
    // The shelf reads on threads of its own.
    let (base, runtime) = (base.clone(), tokio::runtime::Handle::current());
    let read = move |number| {
        runtime
            .block_on(base.row_piece(number))
            .map_err(|error| error.to_string())
    };
    Ok(BaseRows::new(first_keys, read))
}

/// Creates a directory that only this user can read, because it gets decrypted mail and password hashes.
pub(super) fn create_scratch_dir(parent: &Path) -> io::Result<TempDir> {
    tempfile::Builder::new()
        .prefix(SCRATCH_PREFIX)
        .permissions(Permissions::from_mode(0o700))
        .tempdir_in(parent)
}

/// A shelf in a temporary directory that is removed on drop.
struct Scratch {
    shelf: Shelf,
    dir: Option<TempDir>,
}

impl Scratch {
    /// Creates a scratch shelf with an empty replica.
    async fn with_replica(
        group: GroupId,
        (dir, pool): (&Path, &SharedPool),
        base: Option<BaseRows>,
    ) -> Result<(Self, ReplicaStore), PastError> {
        let (dir, pool) = (dir.to_owned(), pool.clone());
        let open = tokio::task::spawn_blocking(move || {
            let dir = create_scratch_dir(&dir)?;
            let (shelf, dir) = (shelf::open_scratch(dir.path(), &pool, base)?, Some(dir));
            let scratch = Self { shelf, dir };
            let store = scratch.shelf.create_replica(ReplicaId(1), group)?;
            Ok((scratch, store))
        });
        open.await.map_err(io::Error::from)?
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let removal = Removal {
            shelf: self.shelf.clone(),
            _dir: self.dir.take(),
        };
        if let Ok(runtime) = tokio::runtime::Handle::try_current() {
            runtime.spawn_blocking(move || drop(removal));
        }
    }
}

/// Closes a scratch shelf on drop, and then removes its directory. Blocks.
///
/// A runtime that shuts down drops its queued blocking tasks without running them. The shelf has to be closed even then, because
/// RocksDB aborts a process that exits while a database is still closing.
struct Removal {
    shelf: Shelf,
    _dir: Option<TempDir>,
}

impl Drop for Removal {
    fn drop(&mut self) {
        let _ = self.shelf.close(SCRATCH_CLOSE_TIMEOUT);
    }
}

/// A read-only view of some groups at one point in time.
pub struct Past {
    groups: BTreeMap<GroupId, Arc<PastGroup>>,
    /// Finds the pieces that are damaged in a retired replica.
    replicator: Option<NodeReplicator>,
}

impl Past {
    /// A client of these groups.
    pub fn new(groups: impl IntoIterator<Item = Arc<PastGroup>>) -> Self {
        Self {
            groups: groups.into_iter().map(|past| (past.group, past)).collect(),
            replicator: None,
        }
    }

    /// Lets the client of a retired replica read its damaged pieces from other retired replicas.
    pub(crate) fn with_repair(self, replicator: NodeReplicator) -> Self {
        Self {
            replicator: Some(replicator),
            ..self
        }
    }

    fn group(&self, group: GroupId) -> Result<&PastGroup, ReadError> {
        let found = self.groups.get(&group).map(Arc::as_ref);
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
            let past = self.group(id.group)?;
            let record = match past.records(&[id.index]).await {
                Ok(mut records) => records.pop().flatten(),
                Err(error) if error.is_archive_fault() => None,
                Err(PastError::Shelf(error)) if past.base.is_none() && error.class() == ErrorClass::Medium => None,
                Err(error) => return Err(unavailable(id.group, error)),
            };
            let mut piece = record.and_then(|record| CheckedPiece::decode(record).ok());
            if piece.is_none()
                && let Some(replicator) = &self.replicator
                && let Some(record) = replicator.read_kept_blob(&past.replay, id).await
            {
                piece = CheckedPiece::decode(record).ok();
            }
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
        self.groups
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
