//! Runs copies, on the schedule and on request, and reports on them.
//!
//! Invariants
//! - Only the leader of the system group copies, and it runs one copy at a time.
//! - The schedule begins after the first copy that an administrator has started, because adopted accounts lose their passwords.

use std::sync::Arc;
use std::time::Duration;

use anyhow::anyhow;
use auth::PasswordSource;
use cluster_config::LdapSourceConfig;
use cluster_config::admin::{LastSync, SourceReport, SyncOutcome, SyncProgress};
use cluster_directory::{Directory, Read, RecordSync, SyncReport, Unavailable};
use futures::future::{BoxFuture, join3};
use mail_model::{GroupId, Level};
use mailstore::Mailstore;
use metrics::{counter, describe_counter, describe_gauge, gauge};
use node_base::clock::now_ms;
use node_base::lock;
use node_base::worker::Worker;
use parking_lot::Mutex;
use replication::GroupClient;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::sleep;

use crate::apply::apply;
use crate::limits::{SYNC_POLL_INTERVAL, SYNC_REASONS_KEPT, SYNC_RETRY_DELAY, SYNC_STALE_AFTER};
use crate::passwords::{CHECKS_METRIC, PasswordChecker};
use crate::plan::plan;
use crate::servers::Servers;
use crate::snapshot::Snapshot;
use crate::state::State;
use crate::tally::Tally;
use crate::text::line;

const SYNCS_METRIC: &str = "holdfast_ldap_source_syncs_total";
const SERVERS_METRIC: &str = "holdfast_ldap_source_servers_failing";
const AGE_METRIC: &str = "holdfast_ldap_source_sync_age_seconds";

/// How a copy runs.
#[derive(Clone, Copy, Debug, Default)]
pub struct SyncOptions {
    /// Whether to write nothing.
    pub is_dry_run: bool,
    /// Whether to carry out any number of removals.
    pub accepts_removals: bool,
    /// Whether an administrator has asked for it. It may then adopt accounts and teams, and goes on if leadership moves.
    pub is_manual: bool,
}

/// Why a copy was not started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StartError {
    /// Another node runs the copies.
    #[error("this node does not lead the system group")]
    NotLeader,
    /// An earlier request is still being carried out.
    #[error("the copy that was requested before is still running; try again when it has ended")]
    Busy,
}

/// This node's access to the source. As a worker it probes the servers and runs the schedule.
pub struct SourceSync {
    servers: Arc<Servers>,
    groups: Arc<dyn GroupClient>,
    directory: Directory,
    store: Mailstore,
    /// Held during a copy.
    turn: tokio::sync::Mutex<()>,
    /// The latest copy that an administrator has started on this node.
    request: Mutex<Option<Request>>,
    /// `None` until it has been read; the default report if there has been no copy.
    last_report: Mutex<Option<SyncReport>>,
}

struct Request {
    id: u64,
    tally: Arc<Tally>,
    task: JoinHandle<()>,
}

impl SourceSync {
    /// Creates the service. It connects to nothing yet.
    #[must_use]
    pub fn new(config: LdapSourceConfig, groups: Arc<dyn GroupClient>, store: Mailstore) -> Self {
        Self {
            servers: Arc::new(Servers::new(config)),
            directory: Directory::new(groups.clone()),
            groups,
            store,
            turn: tokio::sync::Mutex::default(),
            request: Mutex::default(),
            last_report: Mutex::default(),
        }
    }

    /// Returns what the authenticator asks about the passwords of copied accounts.
    #[must_use]
    pub fn password_source(&self) -> Arc<dyn PasswordSource> {
        Arc::new(PasswordChecker::new(self.servers.clone()))
    }

    /// Starts a copy in the background, after a scheduled one that is running. Returns the id for [`Self::progress`].
    ///
    /// # Errors
    /// See [`StartError`].
    pub fn start(self: &Arc<Self>, options: SyncOptions) -> Result<u64, StartError> {
        if !self.is_leader() {
            return Err(StartError::NotLeader);
        }
        let mut request = lock(&self.request);
        if request.as_ref().is_some_and(|request| !request.task.is_finished()) {
            return Err(StartError::Busy);
        }
        let (id, tally) = (now_ms(), Arc::<Tally>::default());
        let (service, shared_tally) = (self.clone(), tally.clone());
        let task = tokio::spawn(async move {
            let _turn = service.turn.lock().await;
            service.run(options, &shared_tally).await;
        });
        *request = Some(Request { id, tally, task });
        Ok(id)
    }

    /// Returns `None` unless `id` is of the latest copy that was started on this node.
    #[must_use]
    pub fn progress(&self, id: u64) -> Option<SyncProgress> {
        let request = lock(&self.request);
        let request = request.as_ref().filter(|request| request.id == id)?;
        let is_finished = request.task.is_finished();
        let outcome = request.tally.outcome();
        Some(SyncProgress {
            planned: outcome.planned,
            changed: outcome.changed,
            outcome: is_finished.then(|| SyncOutcome::clone(&outcome)),
        })
    }

    /// Returns the state of the servers and of the latest copy.
    #[must_use]
    pub fn report(&self) -> SourceReport {
        let last_sync = self.last_report().map(|report| LastSync {
            ended_ms: Some(report.ended_ms).filter(|ended_ms| *ended_ms > 0),
            is_stale: report.ended_ms > 0 && age(report.ended_ms) > self.interval() + SYNC_STALE_AFTER,
            error: report.error,
            succeeded_ms: report.succeeded_ms,
            people: report.people,
            teams: report.teams,
            held_removals: report.held_removals,
            skipped: report.skipped,
            skip_reasons: report.skip_reasons,
            without_password_time: report.without_password_time.unwrap_or(0),
        });
        let servers = self.servers.rows();
        SourceReport { servers, last_sync }
    }

    fn is_leader(&self) -> bool {
        self.groups.leads(GroupId::SYSTEM)
    }

    fn interval(&self) -> Duration {
        Duration::from_secs(self.servers.config.interval_s.into())
    }

    fn last_report(&self) -> Option<SyncReport> {
        lock(&self.last_report).clone()
    }

    /// Keeps the later report, because a local read may be stale.
    fn set_last_report(&self, report: SyncReport) {
        let mut last = lock(&self.last_report);
        if last.as_ref().is_none_or(|last| last.ended_ms <= report.ended_ms) {
            *last = Some(report);
        }
    }

    /// Runs one copy, and records its report. The caller holds the turn.
    async fn run(&self, options: SyncOptions, tally: &Tally) {
        // The error stays after a panic.
        *tally.outcome() = SyncOutcome {
            dry_run: options.is_dry_run,
            error: Some("the copy was interrupted".to_owned()),
            ..SyncOutcome::default()
        };
        let result = tokio::select! {
            result = Box::pin(self.copy(options, tally)) => result,
            () = self.leadership_lost(), if !options.is_manual => Err(anyhow!("the node has stopped leading the system group")),
        };
        tally.outcome().error = result.err().map(|error| line(&format!("{error:#}")));
        if !options.is_dry_run
            && let Err(error) = Box::pin(self.record(tally)).await
        {
            let error = line(&format!("record the report: {error:#}"));
            tally.outcome().error.get_or_insert(error);
        }
    }

    async fn copy(&self, options: SyncOptions, tally: &Tally) -> anyhow::Result<()> {
        let level = self.directory.level(Read::Fresh).await?;
        let snapshot = Box::pin(Snapshot::read(&self.servers, level)).await?;
        tally.found(&snapshot);
        let state = State::read(&self.directory, &snapshot, level).await?;
        let percent_max = if options.accepts_removals {
            100
        } else {
            self.servers.config.removals_percent_max
        };
        let plan = spawn_blocking(move || plan(&snapshot, &state, percent_max, options.is_manual)).await?;
        tally.planned(&plan);
        if !options.is_dry_run {
            return apply(&self.directory, &self.store, &plan, tally).await;
        }
        plan.people.iter().for_each(|step| tally.changed(&step.change));
        plan.teams.iter().for_each(|step| tally.changed(&step.change));
        Ok(())
    }

    async fn leadership_lost(&self) {
        while self.is_leader() {
            sleep(SYNC_POLL_INTERVAL).await;
        }
    }

    async fn record(&self, tally: &Tally) -> anyhow::Result<()> {
        let previous = self.directory.sync_report(Read::Fresh).await?;
        let level = self.directory.level(Read::Local).await?;
        let report = next_report(previous.unwrap_or_default(), &tally.outcome(), level);
        let result = if report.error.is_some() { "failed" } else { "ok" };
        counter!(SYNCS_METRIC, "result" => result).increment(1);
        self.directory.change(RecordSync { report: report.clone() }).await?;
        self.set_last_report(report);
        Ok(())
    }

    async fn follow_schedule(&self) {
        let retry_delay = self.interval().min(SYNC_RETRY_DELAY);
        let is_due = |report: SyncReport| {
            let pause = if report.error.is_some() {
                retry_delay
            } else {
                self.interval()
            };
            report.succeeded_ms.is_some() && age(report.ended_ms) >= pause
        };
        loop {
            sleep(SYNC_POLL_INTERVAL).await;
            let turn = self.turn.lock().await;
            if self.is_leader() && self.last_report().is_some_and(is_due) {
                self.run(SyncOptions::default(), &Tally::default()).await;
                drop(turn);
                // The report may not have been recorded, and the next copy would then be due at once.
                sleep(retry_delay).await;
            }
        }
    }

    async fn follow_reports(&self) {
        loop {
            match self.read_report().await {
                Ok(report) => self.set_last_report(report),
                Err(error) => tracing::debug!(%error, "failed to read the report of the latest copy, will retry"),
            }
            let failing = self.servers.all.iter().filter(|server| !server.is_up()).count();
            gauge!(SERVERS_METRIC).set(failing as f64);
            if let Some(succeeded_ms) = self.last_report().and_then(|report| report.succeeded_ms) {
                gauge!(AGE_METRIC).set(age(succeeded_ms).as_secs_f64());
            }
            sleep(SYNC_POLL_INTERVAL).await;
        }
    }

    async fn read_report(&self) -> Result<SyncReport, Unavailable> {
        if self.directory.level(Read::Local).await? < Level::SIGN_IN {
            return Ok(SyncReport::default());
        }
        Ok(self.directory.sync_report(Read::Local).await?.unwrap_or_default())
    }
}

impl Worker for SourceSync {
    const NAME: &'static str = "ldap-source";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_counter!(
                SYNCS_METRIC,
                "copies from the other directory server, by result: ok or failed"
            );
            describe_counter!(
                CHECKS_METRIC,
                "passwords that the other directory server was to check, by result: accepted, denied or unavailable"
            );
            describe_gauge!(
                SERVERS_METRIC,
                "servers of the other directory that this node cannot use"
            );
            describe_gauge!(
                AGE_METRIC,
                "seconds since the last successful copy from the other directory server"
            );
            join3(self.servers.probe_all(), self.follow_reports(), self.follow_schedule()).await;
        })
    }
}

fn age(time_ms: u64) -> Duration {
    Duration::from_millis(now_ms().saturating_sub(time_ms))
}

/// Logs the outcome, and returns its report. A failed copy keeps the counts of the last one that succeeded.
fn next_report(previous: SyncReport, outcome: &SyncOutcome, level: Level) -> SyncReport {
    let (ended_ms, changed) = (now_ms().max(previous.ended_ms), outcome.changed);
    if let Some(error) = &outcome.error {
        tracing::warn!(%error, changed, "failed to copy accounts from the directory server, will retry");
        return SyncReport {
            ended_ms,
            error: Some(error.clone()),
            ..previous
        };
    }
    if changed > 0 {
        tracing::info!(changed, "accounts and teams copied from the directory server");
    }
    SyncReport {
        ended_ms,
        error: None,
        succeeded_ms: Some(ended_ms),
        people: outcome.people,
        teams: outcome.teams,
        held_removals: outcome.held_removals,
        skipped: outcome.skipped,
        skip_reasons: outcome.skip_reasons.iter().take(SYNC_REASONS_KEPT).cloned().collect(),
        without_password_time: Some(outcome.without_password_time)
            .filter(|count| *count > 0 && level >= Level::SOURCE_STOPS),
    }
}
