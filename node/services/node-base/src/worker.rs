//! Runs the background workers of a node, and restarts a worker after a panic.
//!
//! Invariants
//! - Each worker has a task of its own. A panic stops no other worker.
//! - Each worker has a status row, which `holdfast status` shows.
//!
//! Must not know: what workers do.

use std::any::Any;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use cluster_config::admin::{WorkerRow, WorkerState};
use cluster_directory::Subject;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_model::NodeId;
use parking_lot::{Mutex, MutexGuard};
use tokio::task::AbortHandle;
use tokio::time::{Instant, sleep};

use crate::events::{EventKind, Journal};
use crate::limits::{WORKER_FAILING_PERIOD, WORKER_RESTART_DELAY};

/// A background task that no client waits for.
pub trait Worker: Send + Sync + 'static {
    /// The name of its status row.
    const NAME: &'static str;

    /// Runs the worker, and returns only when the worker is permanently done. Must be cancel safe. After a panic the supervisor
    /// calls this method again, so it must not rely on the local state of an earlier call.
    fn work(&self) -> BoxFuture<'_, ()>;
}

impl<W: Worker> Worker for Arc<W> {
    const NAME: &'static str = W::NAME;

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            W::work(self).await;
        })
    }
}

/// A cheap handle to all workers of a node.
#[derive(Clone)]
pub struct Supervisor {
    node: NodeId,
    journal: Journal,
    records: Arc<Mutex<Vec<WorkerRecord>>>,
}

/// The status of one worker.
#[derive(Default)]
struct WorkerRecord {
    name: &'static str,
    is_done: bool,
    panics: u64,
    last_panic: Option<(Instant, String)>,
}

impl WorkerRecord {
    fn state(&self) -> WorkerState {
        match &self.last_panic {
            _ if self.is_done => WorkerState::Done,
            Some((at, _)) if at.elapsed() < WORKER_FAILING_PERIOD => WorkerState::Failing,
            _ => WorkerState::Running,
        }
    }
}

impl Supervisor {
    /// Creates a supervisor without workers. Events about workers go to `journal`.
    pub fn new(node: NodeId, journal: Journal) -> Self {
        let records = Arc::default();
        Self { node, journal, records }
    }

    /// Runs a worker until it is done or aborted.
    pub fn start<W: Worker>(&self, worker: W) -> AbortHandle {
        let mut records = self.records();
        let (supervisor, index) = (self.clone(), records.len());
        records.push(WorkerRecord {
            name: W::NAME,
            ..WorkerRecord::default()
        });
        let task = tokio::spawn(async move {
            while let Err(panic) = AssertUnwindSafe(worker.work().boxed()).catch_unwind().await {
                supervisor.record_panic(index, panic_message(panic.as_ref()));
                sleep(WORKER_RESTART_DELAY).await;
            }
            supervisor.records()[index].is_done = true;
        });
        task.abort_handle()
    }

    /// Returns the status of each worker, in start order.
    pub fn rows(&self) -> Vec<WorkerRow> {
        let row = |record: &WorkerRecord| WorkerRow {
            name: record.name.to_owned(),
            state: record.state(),
            panics: record.panics,
            last_panic: record.last_panic.as_ref().map(|(_, message)| message.clone()),
        };
        self.records().iter().map(row).collect()
    }

    /// Records a panic. Consecutive panics produce one event.
    fn record_panic(&self, index: usize, message: String) {
        let record = &mut self.records()[index];
        if record.state() != WorkerState::Failing {
            let text = format!("worker {} has panicked, and starts again: {message}", record.name);
            self.journal
                .record(EventKind::WorkerFailed, Subject::Node(self.node), text);
        }
        record.panics += 1;
        record.last_panic = Some((Instant::now(), message));
    }

    fn records(&self) -> MutexGuard<'_, Vec<WorkerRecord>> {
        self.records.lock()
    }
}

/// Returns the text of a panic on one line. The text may quote a mail message, so control characters are replaced.
fn panic_message(panic: &(dyn Any + Send)) -> String {
    let formatted = panic.downcast_ref::<String>().map(String::as_str);
    let text = formatted.or_else(|| panic.downcast_ref::<&str>().copied());
    text.unwrap_or("no message").replace(char::is_control, " ")
}
