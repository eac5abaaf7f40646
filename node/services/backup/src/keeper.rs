//! The worker that writes this node's share of the backup. `plan` decides, `group_state` tracks the state, and `job` writes.
//!
//! Invariants
//! - A round never waits for the destination or for a directory change, so a stopping replica is released within seconds.
//! - While the directory is unreadable, work continues with the last state that was read.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{BackupPlace, BackupState, Directory, Read, ReportBackup, Subject};
use mail_model::{GroupId, Level};
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::events::EventKind;
use node_base::worker::Worker;
use replication::Token;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};
use tokio_util::task::AbortOnDropHandle;

use super::duty::GroupState;
use super::job::{Job, Site};
use super::limits::{
    BACKUP_BASES_AT_ONCE, BACKUP_EVERY, BACKUP_LOGS_AT_ONCE, BACKUP_NEWS_AT_ONCE, BACKUP_PAUSE, BACKUP_REPORT_EVERY,
};
use super::readback::Readback;
use super::report::without_absent_nodes;
use super::{BackupStatus, Target, wrappers};

/// The backup worker of a node.
pub struct BackupKeeper(pub Arc<NodeContext>, pub Directory, pub BackupStatus);

/// State carried from one round to the next.
#[derive(Default)]
struct WorkerState {
    /// The backup state, with the directory's applied index on this node before it was read.
    state: Option<(Option<Token>, BackupState)>,
    site: Option<(BackupPlace, Arc<Site>)>,
    duties: BTreeMap<GroupId, GroupState>,
    readback: Readback,
    report: Option<(Instant, AbortOnDropHandle<()>)>,
    is_failing: bool,
    ended: Arc<Notify>,
}

impl Worker for BackupKeeper {
    const NAME: &'static str = "backup";

    async fn work(&self) {
        let (replicator, mut memory) = (&self.0.replicator, WorkerState::default());
        self.reach_level().await;
        loop {
            let applied = replicator.applied(GroupId::SYSTEM);
            self.read(&mut memory, applied).await;
            let pause = match self.round(&mut memory) {
                true => BACKUP_REPORT_EVERY,
                false => BACKUP_EVERY,
            };
            tokio::select! {
                () = sleep(pause) => {}
                () = memory.ended.notified() => {}
                () = replicator.applied_beyond(GroupId::SYSTEM, applied), if memory.site.is_some() => {}
            }
            // Debounce: changes usually come in bursts.
            sleep(BACKUP_PAUSE).await;
        }
    }
}

impl BackupKeeper {
    /// Waits for the backup level. A node retains all logs from startup; below that level no backup needs them.
    async fn reach_level(&self) {
        let Self(local, directory, _) = self;
        while !local.machines.has_reached(Level::BACKUP) {
            if matches!(directory.topology(Read::Local).await, Ok(Some(known)) if known.cluster.level < Level::BACKUP) {
                local.replicator.hold_logs(BTreeMap::new(), BTreeSet::new());
                return local.machines.reached(Level::BACKUP).await;
            }
            sleep(BACKUP_REPORT_EVERY).await;
        }
    }

    /// Rereads the directory if it may have changed, and opens the destination.
    async fn read(&self, memory: &mut WorkerState, applied: Option<Token>) {
        let Self(local, directory, _) = self;
        if applied.is_none() || memory.state.as_ref().is_none_or(|(before, _)| *before != applied) {
            match directory.backup(Read::Local).await {
                Ok(state) => memory.state = Some((applied, state)),
                Err(error) => tracing::debug!(%error, "failed to read the backup state, using the last known one"),
            }
        }
        let Some((_, BackupState { backup, .. })) = &memory.state else {
            return;
        };
        let (place, epoch_ms) = (backup.place.as_ref(), backup.epoch_ms);
        let left = memory
            .site
            .take_if(|(old, site)| Some(&*old) != place || site.epoch_ms != epoch_ms);
        if left.is_some() {
            memory.duties.clear();
            memory.readback = Readback::default();
        }
        if let Some(place) = place.filter(|_| memory.site.as_ref().is_none_or(|(_, site)| site.target.is_err())) {
            let opened = wrappers(local, directory, Read::Local).await;
            let target = opened.and_then(|wrappers| Target::open(place, &wrappers));
            let site = Site {
                local: local.clone(),
                directory: directory.clone(),
                epoch_ms,
                target: target.map_err(|error| format!("{error:#}")),
                ended: memory.ended.clone(),
            };
            memory.site = Some((place.clone(), Arc::new(site)));
        }
    }

    /// Returns whether updates are waiting to be reported.
    fn round(&self, memory: &mut WorkerState) -> bool {
        let (local, now_ms) = (&self.0, now_ms());
        let Some((_, state)) = &memory.state else { return false };
        let state = without_absent_nodes(local, state.clone(), now_ms);
        memory.duties.retain(|group, _| state.groups.contains_key(group));
        if let Some((_, site)) = &memory.site {
            start_jobs(site, &state, &mut memory.duties, now_ms);
            memory.readback.advance(site, &state);
        }
        self.note_failure(memory);
        let has_news = self.report(memory, &state, now_ms);
        let duties = memory.duties.iter();
        let behind_s = duties.filter_map(|(group, duty)| Some((*group, duty.behind_s(now_ms)?)));
        let mut seen = self.2.borrow().then(state, behind_s.collect(), now_ms);
        seen.readings.clone_from(&memory.readback.readings);
        let archived = seen.state.groups.iter();
        let archived = archived.filter_map(|(group, row)| Some((*group, row.archived?.entry.index)));
        local.replicator.hold_logs(archived.collect(), seen.late());
        self.2.send_replace(Arc::new(seen));
        has_news
    }

    /// Emits one event when failures start and one when they end.
    fn note_failure(&self, memory: &mut WorkerState) {
        let NodeContext {
            journal,
            name: node,
            id,
            ..
        } = &*self.0;
        let error = memory.duties.values().find_map(GroupState::error);
        let was_failing = std::mem::replace(&mut memory.is_failing, error.is_some());
        match error {
            Some((_, why)) if !was_failing => {
                let text = format!("node {node} cannot write the backup: {why}");
                journal.note(EventKind::BackupFailed, Subject::Node(*id), text);
            }
            None if was_failing && memory.site.is_some() => {
                let text = format!("node {node} writes the backup again");
                journal.note(EventKind::BackupBack, Subject::Node(*id), text);
            }
            _ => {}
        }
    }

    /// Reports the updates of all groups in one command, unless the last report is in flight or too recent. Returns whether there
    /// are updates.
    fn report(&self, memory: &mut WorkerState, state: &BackupState, now_ms: u64) -> bool {
        let node = self.0.id;
        let news =
            |(group, duty): (&GroupId, &GroupState)| Some((*group, duty.news(state.groups.get(group)?, node, now_ms)?));
        let groups = Vec::from_iter(memory.duties.iter().filter_map(news).take(BACKUP_NEWS_AT_ONCE));
        if groups.is_empty() {
            return false;
        }
        let is_over =
            |(at, task): &(Instant, AbortOnDropHandle<()>)| task.is_finished() && at.elapsed() >= BACKUP_REPORT_EVERY;
        if memory.report.as_ref().is_none_or(is_over) {
            let (directory, epoch_ms) = (self.1.clone(), state.backup.epoch_ms);
            let task = tokio::spawn(async move {
                if let Err(error) = directory.change(ReportBackup { epoch_ms, node, groups }).await {
                    tracing::debug!(%error, "failed to report backup progress, will retry");
                }
            });
            memory.report = Some((Instant::now(), AbortOnDropHandle::new(task)));
        }
        true
    }
}

/// Starts due jobs, up to the concurrency limits. This node's own groups come first, then those that have waited longest.
fn start_jobs(site: &Arc<Site>, state: &BackupState, duties: &mut BTreeMap<GroupId, GroupState>, now_ms: u64) {
    let (mut logs, mut bases) = (Vec::new(), Vec::new());
    for &group in state.groups.keys() {
        let (duty, taps) = (duties.entry(group).or_default(), site.local.replicator.taps(group));
        let [log, base] = duty.look((state, group), (site.local.id, &taps), now_ms);
        let rank = taps.first().map(replication::Tap::rank);
        logs.extend(log.map(|task| ((rank, duty.log.began, group), taps.clone(), task)));
        bases.extend(base.map(|task| ((rank, duty.base.began, group), taps, task)));
    }
    let mut started = Vec::new();
    for (mut due, most, is_base) in [(bases, BACKUP_BASES_AT_ONCE, true), (logs, BACKUP_LOGS_AT_ONCE, false)] {
        let is_busy = |duty: &&GroupState| if is_base { &duty.base } else { &duty.log }.job.is_some();
        let room = most.saturating_sub(duties.values().filter(is_busy).count());
        due.retain(|((.., group), ..)| !started.contains(group));
        due.sort_by_key(|(order, ..)| *order);
        for ((.., group), taps, task) in due.into_iter().take(room) {
            let duty = duties.entry(group).or_default();
            let lane = if is_base { &mut duty.base } else { &mut duty.log };
            lane.job = Some(Job::start(site.clone(), taps, state.backup.run_ms, task));
            lane.began = Some(Instant::now());
            started.push(group);
        }
    }
}
