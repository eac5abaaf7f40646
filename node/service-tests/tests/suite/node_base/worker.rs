//! The supervision of workers.

use std::future::pending;
use std::sync::atomic::{AtomicU32, Ordering};

use cluster_config::admin::WorkerState;
use futures::future::BoxFuture;
use mail_model::NodeId;
use node_base::events::Journal;
use node_base::limits::{WORKER_FAILING_PERIOD, WORKER_RESTART_DELAY};
use node_base::worker::{Supervisor, Worker};
use tokio::time::sleep;

/// Panics this many times, then runs forever.
struct PanickingWorker(AtomicU32);

impl Worker for PanickingWorker {
    const NAME: &'static str = "clumsy";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let panics_left = self.0.fetch_sub(1, Ordering::Relaxed);
            assert!(panics_left == 0, "{panics_left}\nleft");
            pending::<()>().await;
        })
    }
}

/// Finishes while the other worker panics.
struct ShortLivedWorker;

impl Worker for ShortLivedWorker {
    const NAME: &'static str = "brief";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            sleep(2 * WORKER_RESTART_DELAY).await;
        })
    }
}

#[tokio::test(start_paused = true)]
async fn panicking_worker_is_restarted_and_reported_without_stopping_others() {
    let (dir, node) = (tempfile::tempdir().unwrap(), NodeId([1; 16]));
    let journal = Journal::open(dir.path(), node);
    let supervisor = Supervisor::new(node, journal.clone());
    supervisor.start(PanickingWorker(3.into()));
    supervisor.start(ShortLivedWorker);
    let states = || Vec::from_iter(supervisor.rows().iter().map(|row| (row.state, row.panics)));
    sleep(4 * WORKER_RESTART_DELAY).await;
    assert_eq!(states(), [(WorkerState::Failing, 3), (WorkerState::Done, 0)]);
    assert_eq!(supervisor.rows()[0].last_panic.as_deref(), Some("1 left"));
    let event_texts = Vec::from_iter(journal.pending().into_iter().map(|event| event.text));
    assert_eq!(event_texts, ["worker clumsy has panicked, and starts again: 3 left"]);
    sleep(WORKER_FAILING_PERIOD).await;
    assert_eq!(states()[0], (WorkerState::Running, 3));
}
