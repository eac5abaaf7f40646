//! The counts that deliveries share with the sender of reports, and their file.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fs, io};

use cluster_config::ReportsConfig;
use cluster_config::admin::ReportProblem;
use cluster_directory::limits::SUPPRESSION_TEXT_BYTES_MAX;
use delivery::{ReportCounter, ReportKind};
use mail_auth::report::tlsrpt::{FailureDetails, PolicyDetails};
use mail_model::Address;
use membership::keys::write_private;
use node_base::clock::now_ms;
use node_base::lock;
use parking_lot::{Mutex, MutexGuard};
use screening::senders::ReportedMessage;
use tokio::sync::Notify;

use super::ledger::{Ledger, PendingReport, Period};
use super::limits::{LISTED_REPORTS_MAX, PENDING_BOUNCES_MAX};

const FILE: &str = "outgoing-reports.json";

/// What one node has counted for the reports that it sends.
pub struct ReportCounts {
    pub(super) config: ReportsConfig,
    state_dir: PathBuf,
    ledger: Mutex<Ledger>,
    is_saved: AtomicBool,
    /// Held while the file is written.
    writing: Mutex<()>,
    /// The reports that were queued or skipped since the start, the latest first.
    finished: Mutex<VecDeque<ReportStatus>>,
    /// Why the reports that are due cannot be sent.
    pub(super) error: Mutex<Option<String>>,
    /// Wakes the sender.
    pub(super) wake: Notify,
}

/// How far a report is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportState {
    /// Its period has not ended.
    Counting,
    /// It waits for its time, or for another attempt.
    Waiting,
    /// It is in the outbound queue, or has left it.
    Queued,
    /// Nobody gets it.
    Skipped,
}

impl ReportState {
    /// The name in JSON and in metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Counting => "counting",
            Self::Waiting => "waiting",
            Self::Queued => "queued",
            Self::Skipped => "skipped",
        }
    }
}

/// One report, for an administrator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReportStatus {
    /// Its kind.
    pub kind: ReportKind,
    /// The domain that it is about.
    pub domain: String,
    /// The start of its period, in milliseconds since 1970.
    pub begin_ms: u64,
    /// Its messages or sessions.
    pub count: u64,
    /// How far it is.
    pub state: ReportState,
    /// Who gets it, or why not. May be empty.
    pub detail: String,
}

impl ReportStatus {
    fn of(period: &Period, report: &PendingReport, state: ReportState, detail: String) -> Self {
        Self {
            kind: report.sums.kind(),
            domain: report.domain.clone(),
            begin_ms: period.begin_s * 1_000,
            count: report.sums.count(),
            state,
            detail,
        }
    }
}

impl ReportCounts {
    /// Reads the counts of the last run. A damaged file counts as empty. Returns `None` if no reports are sent. Blocks.
    #[must_use]
    pub fn open(config: &ReportsConfig, state_dir: PathBuf) -> Option<Arc<Self>> {
        if !config.send_dmarc && !config.send_tls {
            return None;
        }
        let path = state_dir.join(FILE);
        let loaded: io::Result<Ledger> = fs::read(&path).and_then(|text| Ok(serde_json::from_slice(&text)?));
        let ledger = loaded.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::warn!(path = %path.display(), %error, "failed to read the counts for reports, they are lost");
            }
            Ledger::default()
        });
        metrics::describe_counter!(
            "holdfast_outgoing_reports_total",
            "DMARC and TLS reports of this node, by kind and result"
        );
        metrics::describe_counter!(
            "holdfast_outgoing_reports_omitted_total",
            "messages and sessions that had no space in a report"
        );
        Some(Arc::new(Self {
            config: config.clone(),
            state_dir,
            ledger: Mutex::new(ledger),
            is_saved: AtomicBool::new(true),
            writing: Mutex::default(),
            finished: Mutex::default(),
            error: Mutex::default(),
            wake: Notify::new(),
        }))
    }

    /// Ends the current period, and makes the sender try all reports now. Returns their number.
    pub fn send_now(&self) -> usize {
        let mut ledger = self.ledger_mut();
        ledger.close(now_ms() / 1_000);
        self.wake.notify_one();
        ledger.closed.iter().map(|period| period.reports.len()).sum()
    }

    /// The number of unsent reports, and a list: those that wait, the largest that still count, and the latest that are done.
    pub fn list(&self) -> (usize, Vec<ReportStatus>) {
        let (ledger, mut rows) = (self.ledger(), Vec::new());
        let closed = ledger.closed.iter().map(|period| (period, ReportState::Waiting));
        for (period, state) in closed.chain(ledger.open.iter().map(|period| (period, ReportState::Counting))) {
            for report in period.reports.values() {
                rows.push(ReportStatus::of(period, report, state, report.last_error.clone()));
            }
        }
        drop(ledger);
        let unsent = rows.len();
        rows.sort_by_key(|row| (row.state != ReportState::Waiting, Reverse(row.count)));
        rows.truncate(LISTED_REPORTS_MAX);
        rows.extend(lock(&self.finished).iter().cloned());
        (unsent, rows)
    }

    /// What keeps `node` from sending reports.
    pub fn problem(&self, node: &str) -> Option<ReportProblem> {
        let error = lock(&self.error).clone()?;
        Some(ReportProblem {
            subject: format!("outgoing {node}"),
            description: format!("node {node} cannot send its DMARC and TLS reports: {error}"),
            advice: "holdfast reports outgoing shows the reports that wait".to_owned(),
        })
    }

    /// Returns once all earlier changes are on disk. Cancel safe.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub async fn save(self: &Arc<Self>) -> anyhow::Result<()> {
        let counts = self.clone();
        tokio::task::spawn_blocking(move || counts.write()).await?
    }

    fn write(&self) -> anyhow::Result<()> {
        let _writing = lock(&self.writing);
        if self.is_saved.swap(true, Ordering::SeqCst) {
            return Ok(());
        }
        // A copy is quicker than the encoding, and deliveries wait for the lock.
        let ledger = self.ledger().clone();
        let text = serde_json::to_string(&ledger).map_err(anyhow::Error::from);
        let written = text.and_then(|text| write_private(&self.state_dir, FILE, &text));
        written.inspect_err(|_| self.is_saved.store(false, Ordering::SeqCst))
    }

    /// Records the result of an attempt. A report that is not left waiting is forgotten.
    pub(super) fn settle(&self, period: &Period, key: &str, state: ReportState, detail: String) {
        let mut ledger = self.ledger_mut();
        let Some(stored) = ledger.closed.iter_mut().find(|stored| stored.id == period.id) else {
            return;
        };
        if state == ReportState::Waiting {
            if let Some(report) = stored.reports.get_mut(key) {
                report.last_error = detail;
            }
        } else if let Some(report) = stored.reports.remove(key) {
            count_report(report.sums.kind(), state.name());
            let mut finished = lock(&self.finished);
            finished.push_front(ReportStatus::of(period, &report, state, detail));
            finished.truncate(LISTED_REPORTS_MAX);
        }
    }

    /// For changes that need not be saved.
    pub(super) fn ledger(&self) -> MutexGuard<'_, Ledger> {
        lock(&self.ledger)
    }

    pub(super) fn ledger_mut(&self) -> MutexGuard<'_, Ledger> {
        let ledger = lock(&self.ledger);
        self.is_saved.store(false, Ordering::SeqCst);
        ledger
    }
}

impl ReportCounter for ReportCounts {
    fn is_on(&self, kind: ReportKind) -> bool {
        match kind {
            ReportKind::Dmarc => self.config.send_dmarc,
            ReportKind::Tls => self.config.send_tls,
        }
    }

    fn is_report_address(&self, address: &Address) -> bool {
        let is_sender = match &self.config.from {
            Some(from) => from == address,
            None => address.local() == "postmaster",
        };
        is_sender || self.config.address.as_ref() == Some(address)
    }

    fn count_message(&self, message: ReportedMessage) {
        if !self.ledger_mut().count_message(message, now_ms() / 1_000) {
            count_omitted(ReportKind::Dmarc);
        }
    }

    fn count_session(&self, policy: PolicyDetails, failure: Option<FailureDetails>) {
        if !self.ledger_mut().count_session(policy, failure, now_ms() / 1_000) {
            count_omitted(ReportKind::Tls);
        }
    }

    fn record_bounce(&self, address: &Address, reason: &str) {
        let (mut ledger, target) = (self.ledger_mut(), address.to_string());
        if ledger.bounces.len() < PENDING_BOUNCES_MAX && target.len() <= SUPPRESSION_TEXT_BYTES_MAX {
            let reason = &reason[..reason.floor_char_boundary(SUPPRESSION_TEXT_BYTES_MAX)];
            ledger.bounces.insert(target, reason.to_owned());
        }
        self.wake.notify_one();
    }
}

fn count_report(kind: ReportKind, result: &'static str) {
    metrics::counter!("holdfast_outgoing_reports_total", "kind" => kind.name(), "result" => result).increment(1);
}

fn count_omitted(kind: ReportKind) {
    metrics::counter!("holdfast_outgoing_reports_omitted_total", "kind" => kind.name()).increment(1);
}
