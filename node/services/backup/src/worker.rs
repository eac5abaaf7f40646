//! The worker that writes this node's share of the backup. `plan` decides, `group_state` tracks the state, and `job` writes.
//!
//! Invariants
//! - A round never waits for the destination or for a directory change, so a stopping replica is released within seconds.
//! - While the directory is unreadable, work continues with the last state that was read.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{BackupDestination, BackupState, Directory, Part, Read, ReportBackup, Subject};
use futures::future::BoxFuture;
use mail_model::{GroupId, Level};
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::directory_follower::DirectoryFollower;
use node_base::events::EventKind;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use replication::Token;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};
use tokio_util::task::AbortOnDropHandle;

use super::group_state::GroupState;
use super::job::{Job, JobContext};
use super::limits::{
    BACKUP_BASE_CONCURRENCY, BACKUP_CHECK_INTERVAL, BACKUP_CHECK_INTERVAL_MIN, BACKUP_LOG_CONCURRENCY,
    BACKUP_REPORT_BATCH_MAX, BACKUP_REPORT_INTERVAL,
};
use super::readback::Readback;
use super::report::without_absent_nodes;
use super::{BackupStatus, Target};

/// The backup worker of a node.
pub struct BackupWorker(pub Arc<NodeContext>, pub Directory, pub BackupStatus);

/// State carried from one round to the next.
#[derive(Default)]
struct WorkerState {
    /// The backup state, with the directory's applied index on this node before it was read.
    state: Option<(Option<Token>, BackupState)>,
    context: Option<(BackupDestination, Arc<JobContext>)>,
    group_states: BTreeMap<GroupId, GroupState>,
    readback: Readback,
    report: Option<(Instant, AbortOnDropHandle<()>)>,
    is_failing: bool,
    ended: Arc<Notify>,
}

impl Worker for BackupWorker {
    const NAME: &'static str = "backup";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (replicator, mut worker_state) = (&self.0.replicator, WorkerState::default());
            self.wait_for_level().await;
            let mut follower = DirectoryFollower::new(replicator, &self.1, &[Part::Backup, Part::Topology]);
            loop {
                let applied = replicator.applied(GroupId::SYSTEM);
                self.refresh(&mut worker_state, applied).await;
                let pause = if self.round(&mut worker_state) {
                    BACKUP_REPORT_INTERVAL
                } else {
                    BACKUP_CHECK_INTERVAL
                };
                tokio::select! {
                    () = next_poll(pause) => {}
                    () = worker_state.ended.notified() => {}
                    () = follower.changed(), if worker_state.context.is_some() => {}
                }
                // Debounce: changes usually come in bursts.
                sleep(BACKUP_CHECK_INTERVAL_MIN).await;
            }
        })
    }
}

impl BackupWorker {
    /// Waits until the cluster reaches [`Level::BACKUP`]. A node retains all logs from startup, but below that level no backup
    /// needs them.
    async fn wait_for_level(&self) {
        let Self(local, directory, _) = self;
        while !local.machines.has_reached(Level::BACKUP) {
            if matches!(directory.cluster(Read::Local).await, Ok(Some(cluster)) if cluster.level < Level::BACKUP) {
                local.replicator.hold_logs(BTreeMap::new(), BTreeSet::new());
                return local.machines.wait_for_level(Level::BACKUP).await;
            }
            sleep(BACKUP_REPORT_INTERVAL).await;
        }
    }

    /// Rereads the directory if it may have changed, and opens the destination.
    async fn refresh(&self, worker_state: &mut WorkerState, applied: Option<Token>) {
        let Self(local, directory, _) = self;
        if applied.is_none()
            || worker_state
                .state
                .as_ref()
                .is_none_or(|(read_at_index, _)| *read_at_index != applied)
        {
            match directory.backup(Read::Local).await {
                Ok(state) => worker_state.state = Some((applied, state)),
                Err(error) => tracing::debug!(%error, "failed to read the backup state, using the last known one"),
            }
        }
        let Some((_, BackupState { backup, .. })) = &worker_state.state else {
            return;
        };
        let (destination, epoch_ms) = (backup.destination.as_ref(), backup.epoch_ms);
        let stale_context = worker_state
            .context
            .take_if(|(old, job_context)| Some(&*old) != destination || job_context.epoch_ms != epoch_ms);
        if stale_context.is_some() {
            worker_state.group_states.clear();
            worker_state.readback = Readback::default();
        }
        if let Some(destination) = destination.filter(|_| {
            worker_state
                .context
                .as_ref()
                .is_none_or(|(_, job_context)| job_context.target.is_err())
        }) {
            let keys_result = local.wrapping_keys(directory, Read::Local).await;
            let target = keys_result.and_then(|wrappers| Target::open(destination, &wrappers));
            let job_context = JobContext {
                local: local.clone(),
                directory: directory.clone(),
                epoch_ms,
                target: target.map_err(|error| format!("{error:#}")),
                ended: worker_state.ended.clone(),
            };
            worker_state.context = Some((destination.clone(), Arc::new(job_context)));
        }
    }

    /// Returns whether updates are waiting to be reported.
    fn round(&self, worker_state: &mut WorkerState) -> bool {
        let (local, now_ms) = (&self.0, now_ms());
        let Some((_, state)) = &worker_state.state else {
            return false;
        };
        let state = without_absent_nodes(local, state.clone(), now_ms);
        worker_state
            .group_states
            .retain(|group, _| state.groups.contains_key(group));
        if let Some((_, job_context)) = &worker_state.context {
            start_jobs(job_context, &state, &mut worker_state.group_states, now_ms);
            worker_state.readback.advance(job_context, &state);
        }
        self.report_failure_change(worker_state);
        let has_updates = self.report(worker_state, &state, now_ms);
        let group_states = worker_state.group_states.iter();
        let behind_s = group_states.filter_map(|(group, group_state)| Some((*group, group_state.behind_s(now_ms)?)));
        let mut snapshot = self.2.borrow().next_snapshot(state, behind_s.collect(), now_ms);
        snapshot.readback_results.clone_from(&worker_state.readback.results);
        let archived = snapshot.state.groups.iter();
        let archived = archived.filter_map(|(group, row)| Some((*group, row.archived?.entry.index)));
        local.replicator.hold_logs(archived.collect(), snapshot.late_groups());
        self.2.send_replace(Arc::new(snapshot));
        has_updates
    }

    /// Emits one event when failures start and one when they end.
    fn report_failure_change(&self, worker_state: &mut WorkerState) {
        let NodeContext {
            journal,
            name: node,
            id,
            ..
        } = &*self.0;
        let error = worker_state.group_states.values().find_map(GroupState::error);
        let was_failing = std::mem::replace(&mut worker_state.is_failing, error.is_some());
        match error {
            Some((_, reason)) if !was_failing => {
                let text = format!("node {node} cannot write the backup: {reason}");
                journal.record(EventKind::BackupFailed, Subject::Node(*id), text);
            }
            None if was_failing && worker_state.context.is_some() => {
                let text = format!("node {node} writes the backup again");
                journal.record(EventKind::BackupBack, Subject::Node(*id), text);
            }
            _ => {}
        }
    }

    /// Reports the updates of all groups in one command, unless the last report is in flight or too recent. Returns whether there
    /// are updates.
    fn report(&self, worker_state: &mut WorkerState, state: &BackupState, now_ms: u64) -> bool {
        let node = self.0.id;
        let update_of = |(group, group_state): (&GroupId, &GroupState)| {
            Some((
                *group,
                group_state.pending_update(state.groups.get(group)?, node, now_ms)?,
            ))
        };
        let groups = Vec::from_iter(
            worker_state
                .group_states
                .iter()
                .filter_map(update_of)
                .take(BACKUP_REPORT_BATCH_MAX),
        );
        if groups.is_empty() {
            return false;
        }
        let may_report_again = |(at, task): &(Instant, AbortOnDropHandle<()>)| {
            task.is_finished() && at.elapsed() >= BACKUP_REPORT_INTERVAL
        };
        if worker_state.report.as_ref().is_none_or(may_report_again) {
            let (directory, epoch_ms) = (self.1.clone(), state.backup.epoch_ms);
            let task = tokio::spawn(async move {
                if let Err(error) = directory.change(ReportBackup { epoch_ms, node, groups }).await {
                    tracing::debug!(%error, "failed to report backup progress, will retry");
                }
            });
            worker_state.report = Some((Instant::now(), AbortOnDropHandle::new(task)));
        }
        true
    }
}

/// Starts due jobs, up to the concurrency limits. This node's own groups come first, then those that have waited longest.
fn start_jobs(
    context: &Arc<JobContext>,
    state: &BackupState,
    group_states: &mut BTreeMap<GroupId, GroupState>,
    now_ms: u64,
) {
    let (mut logs, mut bases) = (Vec::new(), Vec::new());
    let all_groups = Arc::from_iter(state.groups.keys().copied());
    for &group in state.groups.keys() {
        let (group_state, readers) = (
            group_states.entry(group).or_default(),
            context.local.replicator.backup_readers(group),
        );
        let [log, base] = group_state.update((state, &all_groups), group, (context.local.id, &readers), now_ms);
        let rank = readers.first().map(replication::BackupReader::rank);
        logs.extend(log.map(|task| ((rank, group_state.log.started_at, group), readers.clone(), task)));
        bases.extend(base.map(|task| ((rank, group_state.base.started_at, group), readers, task)));
    }
    let mut started = Vec::new();
    for (mut due, concurrency, is_base) in [
        (bases, BACKUP_BASE_CONCURRENCY, true),
        (logs, BACKUP_LOG_CONCURRENCY, false),
    ] {
        let is_busy =
            |group_state: &&GroupState| if is_base { &group_state.base } else { &group_state.log }.job.is_some();
        let free_slots = concurrency.saturating_sub(group_states.values().filter(is_busy).count());
        due.retain(|((.., group), ..)| !started.contains(group));
        due.sort_by_key(|(order, ..)| *order);
        for ((.., group), readers, task) in due.into_iter().take(free_slots) {
            let group_state = group_states.entry(group).or_default();
            let slot = if is_base {
                &mut group_state.base
            } else {
                &mut group_state.log
            };
            slot.job = Some(Job::start(context.clone(), readers, state.backup.run_ms, task));
            slot.started_at = Some(Instant::now());
            started.push(group);
        }
    }
}
