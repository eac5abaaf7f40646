//! This node's in-memory backup state for one group: its jobs, their failures, and what it has written.
//!
//! Invariant: losing this state costs only time. Reports are derived from its difference to the directory, so a lost report is
//! sent again.

use std::sync::Arc;
use std::time::Duration;

use cluster_directory::limits::BACKUP_ERROR_BYTES_MAX;
use cluster_directory::{BackupProgress, BackupState, GroupBackup};
use mail_model::{GroupId, LogIndex, LogPosition, NodeId, ReplicaId};
use replication::BackupReader;
use tokio::time::Instant;

use super::job::{BaseTask, Job, JobError, Task};
use super::limits::{
    BACKUP_BASE_RETRY_MAX, BACKUP_CHECK_INTERVAL, BACKUP_CLAIM_INTERVAL, BACKUP_CLAIM_TTL, BACKUP_LOG_RETRY_MAX,
};
use super::plan::{LogLoss, PlanInputs, WaitTimes};

/// The backup state of one group on this node.
#[derive(Default)]
pub(super) struct GroupState {
    pub(super) log: JobSlot,
    pub(super) base: JobSlot,
    /// The files that this node has written.
    written: GroupBackup,
    /// The archived position at the last check.
    last_archived: Option<LogPosition>,
    /// The archived position from which the local replicas cannot continue the log.
    lost_position: Option<(LogLoss, LogPosition, Instant)>,
    /// The local replicas that have applied entries, and the group's applied index when the newest of them appeared.
    replicas: (Vec<ReplicaId>, LogIndex),
    /// Since when entries have been waiting to be archived, in milliseconds since 1970.
    behind_since_ms: Option<u64>,
}

/// The job slot for either the log or the base snapshots of a group. Runs at most one job.
#[derive(Default)]
pub(super) struct JobSlot {
    pub(super) job: Option<Job>,
    /// When the latest job began.
    pub(super) started_at: Option<Instant>,
    waiting_since: Option<Instant>,
    failure: Option<Failure>,
}

struct Failure {
    text: String,
    run_ms: u64,
    failed_at: Instant,
    backoff: Duration,
}

impl JobSlot {
    /// Collects the job's progress. If the job found entries missing, returns the reason and the position.
    fn collect(
        &mut self,
        readers: &[BackupReader],
        written: &mut GroupBackup,
        backoff_max: Duration,
    ) -> Option<(LogLoss, LogPosition)> {
        let job = self.job.take()?;
        let progress = job.progress();
        written.advance(progress.archived, progress.base);
        let runs_here = |id| readers.iter().any(|reader| reader.replica() == id);
        match progress.outcome {
            _ if !job.replicas.iter().copied().all(runs_here) => {}
            None => self.job = Some(job),
            Some(Ok(())) => self.failure = None,
            Some(Err(JobError::Lost(lost, end))) => {
                self.failure = None;
                return Some((lost, end));
            }
            Some(Err(JobError::Failed(mut text))) => {
                tracing::debug!(text, "backup job failed");
                text.truncate(text.floor_char_boundary(BACKUP_ERROR_BYTES_MAX));
                let pause = self
                    .failure
                    .as_ref()
                    .map(|previous| backoff_max.min(2 * previous.backoff));
                self.failure = Some(Failure {
                    text,
                    run_ms: job.run_ms,
                    failed_at: Instant::now(),
                    backoff: pause.unwrap_or(BACKUP_CHECK_INTERVAL),
                });
            }
        }
        None
    }

    fn time_waited(&mut self, is_waiting: bool) -> Duration {
        self.waiting_since = is_waiting.then(|| self.waiting_since.unwrap_or_else(Instant::now));
        self.waiting_since.map_or(Duration::ZERO, |since| since.elapsed())
    }

    /// Returns the task to start: the wanted one, or a probe if only a failure remains to be cleared. A new run ends the backoff.
    fn next_task(&self, wanted: Option<Task>, run_ms: u64) -> Option<Task> {
        match &self.failure {
            _ if self.job.is_some() => None,
            None => wanted,
            Some(failure) if failure.run_ms == run_ms && failure.failed_at.elapsed() < failure.backoff => None,
            Some(_) => wanted.or(Some(Task::Probe)),
        }
    }

    /// Reports only repeated failures, because a shelf that closes causes a single one.
    fn error(&self) -> Option<(u64, String)> {
        let repeated = self
            .failure
            .as_ref()
            .filter(|failure| failure.backoff > BACKUP_CHECK_INTERVAL);
        repeated.map(|failure| (failure.run_ms, failure.text.clone()))
    }

    fn time_since_start(&self) -> Duration {
        let began = self.started_at.filter(|_| self.failure.is_none());
        began.map_or(Duration::MAX, |began| began.elapsed())
    }
}

impl GroupState {
    /// Collects the jobs' progress and cancels obsolete jobs. Returns the log task and the base task to start.
    pub(super) fn update(
        &mut self,
        (state, all_groups): (&BackupState, &Arc<[GroupId]>),
        group: GroupId,
        (node, readers): (NodeId, &[BackupReader]),
        now_ms: u64,
    ) -> [Option<Task>; 2] {
        let log_loss = self.log.collect(readers, &mut self.written, BACKUP_LOG_RETRY_MAX);
        let base_loss = self.base.collect(readers, &mut self.written, BACKUP_BASE_RETRY_MAX);
        let (Some(reader), Some(row)) = (readers.first(), state.groups.get(&group)) else {
            let written = std::mem::take(&mut self.written);
            *self = Self {
                written,
                ..Self::default()
            };
            return [None, None];
        };
        let row = self.with_written(row);
        let found = log_loss.or(base_loss).map(|(lost, end)| (lost, end, Instant::now()));
        self.lost_position = found
            .or(self.lost_position)
            .filter(|(_, end, _)| Some(*end) == row.archived);
        if let Some((_, _, since)) = self.lost_position.as_mut().filter(|_| self.base.failure.is_some()) {
            // While the destination rejects writes, do not hand over to another node.
            *since = Instant::now();
        }
        let inputs = PlanInputs {
            backup: &state.backup,
            row: &row,
            reports: (group == GroupId::SYSTEM).then_some(state.reports),
            node,
            rank: reader.rank(),
            is_single_node: reader.is_single_node(),
            applied: reader.applied(),
            has_new_replica: self.has_new_replica(readers, &row),
            level: reader.level(),
            log_loss: self.lost_position.map(|(lost, _, since)| (lost, since.elapsed())),
        };
        let has_moved = std::mem::replace(&mut self.last_archived, row.archived) != row.archived;
        self.behind_since_ms = inputs.has_entries().then(|| self.behind_since_ms.unwrap_or(now_ms));
        let waited = WaitTimes {
            log: self.log.time_waited(inputs.has_entries() && !has_moved),
            base: self.base.time_waited(inputs.is_base_due() && !inputs.is_claimed()),
            since_log: self.log.time_since_start(),
        };
        let is_needed = inputs.is_base_due() || inputs.accepts_gap();
        self.base
            .job
            .take_if(|job| !is_needed && !job.is_probe && !job.progress().has_resumed);

        let base_writes_log = self.base.job.as_ref().is_some_and(|job| job.progress().writes_log);
        let (log, is_retry) = (
            row.archived.filter(|_| inputs.wants_log(waited)),
            self.log.failure.is_some(),
        );
        let log = log.map(|after| Task::Log { after, is_retry });
        let base = (inputs.wants_base(waited) && self.base.time_since_start() >= BACKUP_CHECK_INTERVAL).then(|| {
            Task::Base(Box::new(BaseTask {
                row: row.clone(),
                groups: all_groups.clone(),
                accepts_gap: inputs.accepts_gap(),
            }))
        });
        let run_ms = state.backup.run_ms;
        // A base job starts by archiving the log. Only one job may write the log, and log jobs are short.
        let base = self.base.next_task(base, run_ms).filter(|_| self.log.job.is_none());
        [self.log.next_task(log, run_ms).filter(|_| !base_writes_log), base]
    }

    /// See [`PlanInputs::has_new_replica`]. `readers` must not be empty.
    fn has_new_replica(&mut self, readers: &[BackupReader], row: &GroupBackup) -> bool {
        let ((known_replicas, arrived_at), applied) = (&mut self.replicas, readers[0].applied());
        let current_replicas = Vec::from_iter(
            readers
                .iter()
                .filter(|reader| reader.applied().0 > 0)
                .map(BackupReader::replica),
        );
        if current_replicas.iter().any(|replica| !known_replicas.contains(replica)) {
            *arrived_at = applied;
        }
        *known_replicas = current_replicas;
        row.archived.is_some_and(|position| position.entry.index < *arrived_at) && *arrived_at <= applied
    }

    fn with_written(&self, row: &GroupBackup) -> GroupBackup {
        let mut row = row.clone();
        row.advance(self.written.archived, self.written.base);
        row
    }

    /// Why this node fails to archive the group, with the id of the run in which the attempt failed.
    pub(super) fn error(&self) -> Option<(u64, String)> {
        self.base.error().max(self.log.error())
    }

    /// An upper bound on the age of the oldest unarchived entry, in seconds.
    pub(super) fn behind_s(&self, now_ms: u64) -> Option<u64> {
        let since_ms = self.behind_since_ms?.max(self.last_archived?.time_ms);
        Some(now_ms.saturating_sub(since_ms) / 1_000)
    }

    /// Returns the update for the directory, if the group's row is out of date.
    pub(super) fn pending_update(&self, row: &GroupBackup, node: NodeId, now_ms: u64) -> Option<BackupProgress> {
        let job = self.base.job.as_ref();
        let running = job.filter(|job| !job.is_probe && job.started_at.elapsed() >= BACKUP_CHECK_INTERVAL);
        let running = running
            .map(Job::progress)
            .filter(|it| it.last_progress.elapsed() < BACKUP_CLAIM_TTL);
        let update = BackupProgress {
            archived: self.written.archived,
            base: self.written.base,
            running_bytes: running.map(|it| it.added_bytes),
            error: self.error(),
        };
        let has_claim_changed = match (row.running_base, update.running_bytes) {
            (None, local_value) => local_value.is_some(),
            (Some(reported), local_value) => {
                let age = Duration::from_millis(now_ms.saturating_sub(reported.reported_ms));
                reported.node == node && (local_value.is_none() || age >= BACKUP_CLAIM_INTERVAL)
            }
        };
        let has_error_changed = match (&row.error, &update.error) {
            (None, local_value) => local_value.is_some(),
            (Some(reported), None) => reported.node == node,
            (Some(reported), Some((run_ms, _))) => reported.run_ms < *run_ms,
        };
        (self.with_written(row) != *row || has_claim_changed || has_error_changed).then_some(update)
    }
}
