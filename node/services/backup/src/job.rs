//! The tasks that write to the archive for one group.
//!
//! Invariants
//! - A job reports a position or a base snapshot only once its file is durable. The exception is a position that the directory
//!   has accepted through [`ResumeBackupLog`]: the directory then knows that the group needs a base snapshot.
//! - The log up to a base snapshot is archived before that snapshot, or the snapshot is marked as ending a gap.
//! - A job may be dropped at any moment.

use std::sync::Arc;

use backup_archive::{ArchiveError, Writer};
use cluster_directory::{BackupBase, ChangeError, Directory, GroupBackup, ResumeBackupLog};
use mail_model::{GroupId, LogPosition, ReplicaId};
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::events::EventKind;
use replication::{BackupReadError, BackupReader, GroupClient, StateSnapshot};
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::task::AbortOnDropHandle;

use super::limits::{BACKUP_CATCH_UP_TIMEOUT, BACKUP_CHECK_INTERVAL_MIN};
use super::plan::LogLoss;
use super::{CopyError, Target, archive_base, archive_entries};

/// State shared by all jobs for one destination.
pub(super) struct JobContext {
    pub(super) local: Arc<NodeContext>,
    pub(super) directory: Directory,
    pub(super) epoch_ms: u64,
    /// The destination, or the reason why this node has none.
    pub(super) target: Result<Target, String>,
    /// Notifies the worker that a job has ended.
    pub(super) ended: Arc<Notify>,
}

/// What a job is to do.
pub(super) enum Task {
    /// Archive the entries that follow a position.
    Log {
        after: LogPosition,
        /// Whether the previous attempt failed.
        is_retry: bool,
    },
    /// Archive the log up to now, and then a base snapshot.
    Base(Box<BaseTask>),
    /// Check whether an earlier failure has cleared.
    Probe,
}

/// See [`Task::Base`].
pub(super) struct BaseTask {
    pub(super) row: GroupBackup,
    /// All groups of the cluster. Shared, because each round builds a task for every due group and starts only a few.
    pub(super) groups: Arc<[GroupId]>,
    pub(super) accepts_gap: bool,
}

/// Why a job failed.
#[derive(Clone, Debug)]
pub(super) enum JobError {
    /// No local replica has the entries after this position.
    Lost(LogLoss, LogPosition),
    /// An error message for the administrator.
    Failed(String),
}

impl From<CopyError> for JobError {
    fn from(error: CopyError) -> Self {
        match error {
            CopyError::Archive(error) => error.into(),
            CopyError::Read(error) => Self::Failed(error.to_string()),
        }
    }
}

impl From<ArchiveError> for JobError {
    fn from(error: ArchiveError) -> Self {
        Self::Failed(match error {
            ArchiveError::NoArchive => format!("{error}: is its disk mounted?"),
            ArchiveError::Fault(_) => format!("{error}: holdfast backup check says what to do"),
            _ => error.to_string(),
        })
    }
}

/// The progress of a job.
#[derive(Clone, Debug)]
pub(super) struct Progress {
    pub(super) archived: Option<LogPosition>,
    pub(super) base: Option<BackupBase>,
    pub(super) added_bytes: u64,
    /// Whether the job may still write segments.
    pub(super) writes_log: bool,
    /// Whether the job has restarted the log. If so, its base snapshot is needed, regardless of the last state read from the
    /// directory.
    pub(super) has_resumed: bool,
    /// When the job last made progress.
    pub(super) last_progress: Instant,
    pub(super) outcome: Option<Result<(), JobError>>,
}

/// A running task. Dropping it aborts the task and releases its replicas.
pub(super) struct Job {
    pub(super) started_at: Instant,
    /// The latest run when the job started.
    pub(super) run_ms: u64,
    pub(super) is_probe: bool,
    pub(super) replicas: Vec<ReplicaId>,
    progress: watch::Receiver<Progress>,
    task: AbortOnDropHandle<()>,
}

impl Job {
    /// `readers` are this node's replicas of one group, ordered by rank. There must be at least one.
    pub(super) fn start(context: Arc<JobContext>, readers: Vec<BackupReader>, run_ms: u64, task: Task) -> Self {
        let (began, is_probe) = (Instant::now(), matches!(task, Task::Probe));
        let (sender, progress) = watch::channel(Progress {
            archived: None,
            base: None,
            added_bytes: 0,
            writes_log: !is_probe,
            has_resumed: false,
            last_progress: began,
            outcome: None,
        });
        let replicas = readers.iter().map(BackupReader::replica).collect();
        let runner = JobRunner {
            context,
            readers,
            run_ms,
            progress: sender,
        };
        let task = AbortOnDropHandle::new(tokio::spawn(async move {
            let outcome = Box::pin(runner.run(task)).await;
            runner.update_progress(|progress| progress.outcome = Some(outcome));
            runner.context.ended.notify_one();
        }));
        Self {
            started_at: began,
            run_ms,
            is_probe,
            replicas,
            progress,
            task,
        }
    }

    pub(super) fn progress(&self) -> Progress {
        let has_ended = self.task.is_finished();
        let mut progress = self.progress.borrow().clone();
        if has_ended && progress.outcome.is_none() {
            progress.outcome = Some(Err(JobError::Failed("a task of the backup has panicked".to_owned())));
        }
        progress
    }
}

struct JobRunner {
    context: Arc<JobContext>,
    readers: Vec<BackupReader>,
    run_ms: u64,
    progress: watch::Sender<Progress>,
}

impl JobRunner {
    async fn run(&self, task: Task) -> Result<(), JobError> {
        let target = self
            .context
            .target
            .as_ref()
            .map_err(|why| JobError::Failed(why.clone()))?;
        match task {
            Task::Probe => Ok(target.verify_writable().await?),
            Task::Base(task) => self.write_base(target, *task).await,
            Task::Log { after, is_retry } => {
                let (writer, applied) = (target.writer().await?.1, self.readers[0].applied());
                let outcome = self
                    .archive_log(&writer, after, |last| last.entry.index >= applied)
                    .await;
                if is_retry && matches!(outcome, Err(JobError::Failed(_))) {
                    self.record_stall(&writer, after).await;
                }
                outcome
            }
        }
    }

    /// Records in the archive that the log of this group ends early. If the cluster is lost now, nothing else shows that.
    async fn record_stall(&self, writer: &Writer, after: LogPosition) {
        let end = self.progress.borrow().archived.unwrap_or(after);
        if let Err(error) = writer.record_stall(self.readers[0].group(), end).await {
            tracing::debug!(%error, "failed to record a stalled log in the archive, will retry");
        }
    }

    fn update_progress(&self, change: impl FnOnce(&mut Progress)) {
        self.progress.send_modify(|progress| {
            progress.last_progress = Instant::now();
            change(progress);
        });
    }

    /// Archives segments until `is_done` returns true or no entry follows.
    async fn archive_log(
        &self,
        writer: &Writer,
        mut after: LogPosition,
        is_done: impl Fn(LogPosition) -> bool,
    ) -> Result<(), JobError> {
        let mut taps = self.readers.iter().peekable();
        while let Some(&reader) = taps.peek() {
            match archive_entries(reader, writer, after).await {
                Ok(None) => return Ok(()),
                Ok(Some((last, bytes))) => {
                    after = last;
                    self.update_progress(|it| (it.archived, it.added_bytes) = (Some(last), it.added_bytes + bytes));
                    if is_done(last) {
                        return Ok(());
                    }
                }
                Err(CopyError::Read(BackupReadError::Purged)) => _ = taps.next(),
                Err(CopyError::Read(BackupReadError::Recovered)) => {
                    return Err(JobError::Lost(LogLoss::Recovered, after));
                }
                Err(error) => return Err(error.into()),
            }
        }
        Err(JobError::Lost(LogLoss::Purged, after))
    }

    async fn write_base(&self, target: &Target, task: BaseTask) -> Result<(), JobError> {
        let (reader, row, began_ms) = (&self.readers[0], &task.row, now_ms());
        let (archive, mut writer) = target.writer().await?;
        let local = &self.context.local;
        if let Some(node) = local.config.node(&local.name) {
            writer.set_temporary_dir(&node.state_dir);
        }
        if let Some(runs) = local.config.limits.backup_verify_runs {
            writer.set_verify_runs(runs);
        }
        // If the cluster has written this archive before, continue at its end.
        let after = match row.archived {
            None => archive.history(reader.group()).await?.latest(),
            known => known,
        };
        // This also rewrites a lost copy of the label. While the destination rejects writes, a new entry or a gap is pointless.
        target.verify_writable().await?;
        let state = self.freeze(row).await?;
        let (position, level) = (state.position, state.level.level);
        let log_break = match after {
            None => Some(None),
            Some(after) if after >= position => None,
            Some(after) => match self.archive_log(&writer, after, |last| last >= position).await {
                Ok(()) => None,
                Err(JobError::Lost(lost, end))
                    if lost == LogLoss::Recovered || task.accepts_gap || row.archived.is_none() =>
                {
                    Some(Some((lost, end)))
                }
                Err(error) => return Err(error),
            },
        };
        if let Some(gap) = log_break
            && !self.resume(gap, row, position).await?
        {
            return Ok(());
        }
        self.update_progress(|it| (it.archived, it.writes_log) = (it.archived.max(after), false));
        let log_bytes = self.progress.borrow().added_bytes;
        let ends_gap = row.has_open_gap() || log_break.flatten().is_some();
        let report_progress = |bytes| self.update_progress(|it| it.added_bytes = log_bytes + bytes);
        let base = BackupBase {
            added_bytes: log_bytes
                + archive_base(reader, &writer, state, task.groups.to_vec(), ends_gap, report_progress).await?,
            position,
            level,
            run_ms: self.run_ms,
            began_ms,
        };
        self.update_progress(|it| it.base = Some(base));
        Ok(())
    }

    /// Freezes a state that has all writes acknowledged so far. Without a leader, it uses this replica's state as it is.
    async fn freeze(&self, row: &GroupBackup) -> Result<StateSnapshot, JobError> {
        let (reader, replicator) = (&self.readers[0], &self.context.local.replicator);
        let behind = || JobError::Failed("the replica here is behind its group".to_owned());
        // A base snapshot is named by its position, and no file can be replaced. So an idle group needs a new position for a new
        // snapshot.
        if !replicator.propose_noop(reader.group(), BACKUP_CATCH_UP_TIMEOUT).await {
            tracing::debug!(group = %reader.group(), "failed to append an empty entry before a base");
        }
        if let Ok(token) = replicator.read_index(reader.group(), BACKUP_CATCH_UP_TIMEOUT).await {
            let caught_up = async {
                while reader.applied().0 < token.0 {
                    sleep(BACKUP_CHECK_INTERVAL_MIN).await;
                }
            };
            timeout(BACKUP_CATCH_UP_TIMEOUT, caught_up)
                .await
                .map_err(|_| behind())?;
        }
        let min_entry = row.needs_base.max(row.base.map(|base| base.position.entry));
        let state = reader.snapshot().await.map_err(CopyError::from)?;
        state
            .filter(|state| Some(state.position.entry) >= min_entry)
            .ok_or_else(behind)
    }

    /// Resumes the archived log at `at`. Returns false if another node has advanced it meanwhile.
    async fn resume(
        &self,
        gap: Option<(LogLoss, LogPosition)>,
        row: &GroupBackup,
        at: LogPosition,
    ) -> Result<bool, JobError> {
        let group = self.readers[0].group();
        let command = ResumeBackupLog {
            epoch_ms: self.context.epoch_ms,
            group,
            after: gap.map(|(_, end)| end),
            resume_position: at,
        };
        self.update_progress(|it| it.has_resumed = true);
        match self.context.directory.change(command).await {
            Ok(_) => self.update_progress(|it| it.archived = Some(at)),
            Err(ChangeError::Rejected(_)) => return Ok(false),
            Err(error) => return Err(JobError::Failed(error.to_string())),
        }
        if let Some((lost, _)) = gap.filter(|_| !row.has_open_gap()) {
            let line = match lost {
                LogLoss::Purged => format!("group {group}: its replicas no longer have the log"),
                LogLoss::Recovered => format!("group {group}: it was recovered from an older replica"),
            };
            let text = "the archived log has a gap, which a new base will end".to_owned();
            self.context
                .local
                .journal
                .record_in_series(EventKind::BackupGap, text, line);
        }
        Ok(true)
    }
}
