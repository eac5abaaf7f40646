//! Restores accounts into the running cluster, as jobs that the tool polls. [`job`] restores from an archive, and
//! [`merge`] from the replicas of a former primary site.
//!
//! Invariants
//! - A node runs one job at a time. The others wait.
//! - A job ends when the node stops, when its caller loses access, or when nobody polls it and it is not [`Unattended`]. Only its
//!   scratch shelves need cleanup.
//! - The backup key exists only in the memory of its job.

mod account_page;
mod archive_end;
mod compare;
mod creators;
mod ended_access;
mod former_holders;
mod former_owner;
mod gauge;
mod held;
mod job;
mod kept_replicas;
mod merge;
mod merge_directory;
mod merge_pieces;
mod moved;
mod recovery_review;
mod sources;
mod space;

use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;

use backup_archive::Reader;
use cluster_config::admin::{FormerMember, GetRestore, RestoreReport, RestoredAccount};
use futures::future::BoxFuture;
use mail_model::GroupId;
use membership::context::NodeContext;
use membership::node_calls::NodeCalls;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Semaphore;
use tokio::task::{AbortHandle, JoinHandle};
use tokio::time::{Instant, sleep_until};

pub use self::archive_end::LiveArchive;
pub use self::ended_access::MergeMode;
use self::gauge::ClusterGauge;
pub use self::job::{Authorize, Job};
pub use self::kept_replicas::{KeptReplica, kept_replicas};
pub use self::merge::Merge;
pub use self::merge_directory::{LOST_CALL_KIND, directory_changes};
pub use self::recovery_review::review_recovery;
use self::space::SpaceGuard;
use super::ArchivedCopy;
use super::limits::{
    RESTORE_JOBS_MAX, RESTORE_POLL_TIMEOUT, RESTORED_FOLDERS_PER_REPLY, RESTORED_MEMBERS_PER_REPLY,
    UNATTENDED_RESULTS_MAX,
};
use super::scratch::ScratchDisks;

/// The jobs of this node.
pub struct Restores {
    disks: ScratchDisks,
    gauge: ClusterGauge,
    run_permit: Semaphore,
    replay_permit: Semaphore,
    jobs: Mutex<BTreeMap<u64, JobHandle>>,
}

/// Describes a job that runs to its end without being polled. The node keeps its result in memory.
#[derive(Clone, Debug)]
pub struct Unattended {
    /// The account that it restores.
    pub address: String,
    /// Who has started it.
    pub started_by: String,
    /// When, in milliseconds since 1970.
    pub started_ms: u64,
}

enum Work {
    Restore(Box<Job>),
    Merge(Box<Merge>),
}

struct JobHandle {
    progress: Arc<JobProgress>,
    abort: AbortHandle,
    unattended: Option<Unattended>,
}

impl JobHandle {
    fn is_over(&self) -> bool {
        self.progress.lock().outcome.is_some()
    }
}

/// The progress that a job shares with the polling tool.
struct JobProgress(Mutex<ProgressState>);

struct ProgressState {
    activity: String,
    /// Finished accounts that the tool may not have received yet. `acknowledged` counts the earlier ones.
    accounts: VecDeque<RestoredAccount>,
    acknowledged: usize,
    /// The members that the one list of the job has lost.
    members: Vec<FormerMember>,
    outcome: Option<Result<(), String>>,
    last_polled: Instant,
}

impl Restores {
    /// Starts without jobs. Only one job runs at a time.
    pub fn new(local: Arc<NodeContext>, calls: NodeCalls, state_dir: PathBuf) -> Self {
        Self {
            disks: ScratchDisks::new(local.clone(), state_dir),
            gauge: ClusterGauge { local, calls },
            run_permit: Semaphore::new(1),
            replay_permit: Semaphore::new(1),
            jobs: Mutex::default(),
        }
    }

    fn jobs(&self) -> MutexGuard<'_, BTreeMap<u64, JobHandle>> {
        self.jobs.lock()
    }

    /// Starts a job and returns its number, or `None` if too many jobs are unfinished. The job stops when `access_ended` completes.
    pub fn start(
        self: &Arc<Self>,
        job: Job,
        unattended: Option<Unattended>,
        access_ended: BoxFuture<'static, ()>,
    ) -> Option<u64> {
        self.spawn(Work::Restore(Box::new(job)), unattended, access_ended)
    }

    /// Like [`Self::start`], for a merge.
    pub fn start_merge(self: &Arc<Self>, merge: Merge, access_ended: BoxFuture<'static, ()>) -> Option<u64> {
        self.spawn(Work::Merge(Box::new(merge)), None, access_ended)
    }

    /// Replays the latest readable state of a group on a scratch shelf. Replays run one at a time, but wait for no job,
    /// because the group is down.
    ///
    /// # Errors
    /// If the archive cannot be read, or this node has no room.
    pub async fn replay_latest(&self, reader: &Reader, group: GroupId) -> anyhow::Result<ArchivedCopy> {
        let _permit = self.replay_permit.acquire().await;
        let past = self
            .disks
            .open(reader, (group, u64::MAX), crate::Loading::Whole, |_, _| {})
            .await?;
        Ok(ArchivedCopy::new(past).await?)
    }

    fn spawn(
        self: &Arc<Self>,
        work: Work,
        unattended: Option<Unattended>,
        access_ended: BoxFuture<'static, ()>,
    ) -> Option<u64> {
        let (number, progress) = (rand::random::<u64>(), Arc::new(JobProgress::new()));
        let mut jobs = self.jobs();
        if jobs.values().filter(|other| !other.is_over()).count() >= RESTORE_JOBS_MAX {
            return None;
        }
        forget_oldest_results(&mut jobs);
        let (restores, job_progress) = (self.clone(), progress.clone());
        let run = async move {
            let _permit = restores.run_permit.acquire().await;
            let space = SpaceGuard::new(restores.gauge.clone());
            let outcome = match work {
                Work::Restore(job) => Box::pin(job.run(&restores.disks, space, &job_progress)).await,
                Work::Merge(merge) => Box::pin(merge.run(space, &job_progress)).await,
            };
            outcome.map_err(|error| error.to_string())
        };
        let task = tokio::spawn(async move {
            tokio::select! {
                biased;
                () = access_ended => {
                    tracing::info!(job = number, "stopped a restore or a merge, because its caller has lost access");
                    Err("the restore was stopped, because whoever started it has lost access".to_owned())
                }
                outcome = run => outcome,
            }
        });
        let (restores, is_polled) = (self.clone(), unattended.is_none());
        let handle = JobHandle {
            progress: progress.clone(),
            abort: task.abort_handle(),
            unattended,
        };
        jobs.insert(number, handle);
        tokio::spawn(async move {
            progress.supervise(task, is_polled).await;
            if is_polled {
                restores.jobs().remove(&number);
            }
        });
        Some(number)
    }

    /// Returns the progress of a job, or `None` if there is no such job.
    pub fn report(&self, call: GetRestore) -> Option<RestoreReport> {
        let progress = self.jobs().get(&call.job)?.progress.clone();
        Some(progress.report(call.known, call.known_members))
    }

    /// Stops a job. Returns false if there is no such job.
    pub fn stop(&self, number: u64) -> bool {
        self.jobs().get(&number).inspect(|job| job.abort.abort()).is_some()
    }

    /// The unattended jobs, each with its number and whether it is over.
    pub fn unattended(&self) -> Vec<(u64, Unattended, bool)> {
        let jobs = self.jobs();
        jobs.iter()
            .filter_map(|(number, job)| Some((*number, job.unattended.clone()?, job.is_over())))
            .collect()
    }
}

fn forget_oldest_results(jobs: &mut BTreeMap<u64, JobHandle>) {
    let finished = jobs.iter().filter(|(_, job)| job.is_over());
    let mut results =
        Vec::from_iter(finished.filter_map(|(number, job)| Some((job.unattended.as_ref()?.started_ms, *number))));
    results.sort_unstable();
    for (_, number) in results.into_iter().rev().skip(UNATTENDED_RESULTS_MAX) {
        jobs.remove(&number);
    }
}

impl JobProgress {
    fn new() -> Self {
        Self(Mutex::new(ProgressState {
            activity: "waiting for another restore".to_owned(),
            accounts: VecDeque::new(),
            acknowledged: 0,
            members: Vec::new(),
            outcome: None,
            last_polled: Instant::now(),
        }))
    }

    fn lock(&self) -> MutexGuard<'_, ProgressState> {
        self.0.lock()
    }

    fn set_activity(&self, activity: String) {
        self.lock().activity = activity;
    }

    fn push_finished_account(&self, account: RestoredAccount) {
        self.lock().accounts.push_back(account);
    }

    fn report(&self, received_count: usize, received_members: usize) -> RestoreReport {
        let mut state = self.lock();
        state.last_polled = Instant::now();
        while state.acknowledged < received_count && state.accounts.pop_front().is_some() {
            state.acknowledged += 1;
        }
        let mut folders = 0;
        let fits = |account: &&RestoredAccount| {
            let previous_folders = folders;
            folders += 1 + account.folders.len();
            folders += account.left_out.iter().map(|row| row.names.len()).sum::<usize>();
            previous_folders < RESTORED_FOLDERS_PER_REPLY
        };
        let accounts: Vec<_> = state.accounts.iter().take_while(fits).cloned().collect();
        let members = state.members.get(received_members..).unwrap_or_default();
        let is_last = accounts.len() == state.accounts.len() && members.len() <= RESTORED_MEMBERS_PER_REPLY;
        RestoreReport {
            members: members.iter().take(RESTORED_MEMBERS_PER_REPLY).cloned().collect(),
            doing: state.activity.clone(),
            is_over: state.outcome.is_some() && is_last,
            accounts,
            trouble: state.outcome.clone().and_then(Result::err),
        }
    }

    /// Records the outcome of `task`. If `is_polled`, it also waits until nobody polls any more, and then aborts the task.
    async fn supervise(&self, task: JoinHandle<Result<(), String>>, is_polled: bool) {
        let abort = task.abort_handle();
        let record_outcome = async {
            let outcome = match task.await {
                Ok(outcome) => outcome,
                Err(error) if error.is_cancelled() => Err("the restore was stopped".to_owned()),
                Err(error) => Err(error.to_string()),
            };
            self.lock().outcome = Some(outcome);
        };
        let abort_when_unpolled = async {
            if is_polled {
                self.wait_unpolled().await;
                abort.abort();
            }
        };
        tokio::join!(record_outcome, abort_when_unpolled);
    }

    /// Completes when nobody has polled for a while.
    async fn wait_unpolled(&self) {
        loop {
            let deadline = self.lock().last_polled + RESTORE_POLL_TIMEOUT;
            if Instant::now() >= deadline {
                return;
            }
            sleep_until(deadline).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_job_is_over_once_all_members_are_sent() {
        let progress = JobProgress::new();
        progress.lock().members = vec![FormerMember::default(); RESTORED_MEMBERS_PER_REPLY + 1];
        progress.lock().outcome = Some(Ok(()));
        let pages = [0, RESTORED_MEMBERS_PER_REPLY].map(|known| progress.report(0, known));
        let pages = pages.map(|report| (report.members.len(), report.is_over));
        assert_eq!(pages, [(RESTORED_MEMBERS_PER_REPLY, false), (1, true)]);
    }

    #[tokio::test(start_paused = true)]
    async fn only_an_unattended_job_goes_on_without_polls() {
        for (is_polled, trouble) in [(true, Some("the restore was stopped")), (false, None)] {
            let task = tokio::spawn(async {
                tokio::time::sleep(RESTORE_POLL_TIMEOUT * 2).await;
                Ok(())
            });
            let progress = JobProgress::new();
            progress.supervise(task, is_polled).await;
            let report = progress.report(0, 0);
            assert_eq!((report.is_over, report.trouble.as_deref()), (true, trouble));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn lost_report_is_resent_and_each_poll_keeps_the_job_alive() {
        let (progress, began) = (JobProgress::new(), Instant::now());
        (0..=RESTORED_FOLDERS_PER_REPLY).for_each(|_| progress.push_finished_account(RestoredAccount::default()));
        progress.lock().outcome = Some(Ok(()));
        let poll_report = |known| {
            let report = progress.report(known, 0);
            (report.accounts.len(), report.is_over)
        };
        assert_eq!(
            [poll_report(0), poll_report(0)],
            [(RESTORED_FOLDERS_PER_REPLY, false); 2]
        );
        let poll_later = async {
            tokio::time::sleep(RESTORE_POLL_TIMEOUT / 2).await;
            assert_eq!(poll_report(RESTORED_FOLDERS_PER_REPLY), (1, true));
        };
        tokio::join!(progress.wait_unpolled(), poll_later);
        assert_eq!(began.elapsed(), RESTORE_POLL_TIMEOUT * 3 / 2);
    }
}
