//! Scrubs a shelf, by default once a week: reads all its data from disk, and repairs damage from good copies (DESIGN D14).
//!
//! Invariants
//! - A shelf runs one scrub at a time. The scrub stops when the shelf is closed, and resumes after the next open.
//! - A scrub request is recorded on the shelf before it is acknowledged.
//! - A piece counts as repaired only when the copy in the damaged replica was replaced.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use node_base::replicator::NodeReplicator;
use shelf::{DamagedPiece, ErrorClass, ScrubReport, ScrubStep, Shelf, ShelfError};
use tokio::sync::Notify;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::limits::{PIECE_REPAIR_TIMEOUT, SCRUB_BYTES_PER_SECOND, SCRUB_CHECK_INTERVAL, SCRUB_RESUME_DELAY};

/// The scrub state of a shelf. The state is retained when the shelf is reopened.
#[derive(Default)]
pub(super) struct ScrubState {
    /// Wakes the scrub task.
    wakeup: Notify,
    /// When the last complete scrub ended, in milliseconds since 1970; 0 if unknown.
    ended_ms: AtomicU64,
}

impl ScrubState {
    /// Starts a scrub, unless one is running.
    pub(super) async fn request(&self, shelf: &Shelf) -> Result<(), ShelfError> {
        let shelf_clone = shelf.clone();
        shelf.run_io(move || shelf_clone.request_scrub()).await?;
        self.wakeup.notify_one();
        Ok(())
    }

    /// When the last complete scrub ended, in milliseconds since 1970, if known.
    pub(super) fn ended_ms(&self) -> Option<u64> {
        Some(self.ended_ms.load(Ordering::Relaxed)).filter(|ms| *ms > 0)
    }

    fn record_completion(&self, report: &ScrubReport) {
        let since_epoch = report.ended.duration_since(UNIX_EPOCH).unwrap_or_default();
        let ms = u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX);
        self.ended_ms.store(ms, Ordering::Relaxed);
    }
}

/// Scrubs on schedule or on request, until the shelf is closed or fails. Reports the result of each complete scrub.
pub(super) async fn run(
    shelf: Shelf,
    replicator: NodeReplicator,
    scrubs: Arc<ScrubState>,
    interval: Duration,
    on_report: impl Fn(&ScrubReport) + Send,
) {
    let shelf_clone = shelf.clone();
    if let Ok(Some(last)) = shelf.run_io(move || shelf_clone.last_scrub()).await {
        scrubs.record_completion(&last);
        // A restarted node has forgotten which pieces await repair. The supervisor handles a failed write.
        if last.damaged > last.repaired {
            let _ = scrubs.request(&shelf).await;
        }
    }
    // Resume an interrupted scrub soon. Delay a new scrub, because a node is busy right after startup.
    let mut pause = SCRUB_RESUME_DELAY;
    loop {
        let may_begin = tokio::select! {
            // Check for failure first, or this task would consume a wakeup meant for the next open.
            biased;
            _ = shelf.failed() => return,
            () = scrubs.wakeup.notified() => false,
            () = sleep(pause) => pause == SCRUB_CHECK_INTERVAL,
        };
        pause = SCRUB_CHECK_INTERVAL;
        let shelf_clone = shelf.clone();
        let should_scrub = move || {
            Ok(shelf_clone.is_scrub_in_progress()?
                || (may_begin && is_due(shelf_clone.last_scrub()?, interval, SystemTime::now())))
        };
        match shelf.run_io(should_scrub).await {
            Ok(true) => {}
            Ok(false) => continue,
            Err(_) => return,
        }
        match scrub(&shelf, &replicator, interval).await {
            Ok(report) => {
                // Report first, so that the event exists once the end time is visible.
                on_report(&report);
                scrubs.record_completion(&report);
            }
            // The supervisor handles a failed shelf.
            Err(error) => return tracing::info!(%error, "scrub was interrupted"),
        }
    }
}

/// The interval counts from the start of the last scrub, so that each byte is read once in it, however long a scrub takes.
fn is_due(last: Option<ScrubReport>, interval: Duration, now: SystemTime) -> bool {
    !last.is_some_and(|last| now.duration_since(last.began).is_ok_and(|age| age < interval))
}

/// The rate at which a scrub of `bytes` takes at most three quarters of its interval. The rest is for the pauses in which it
/// yields to users.
fn bytes_per_second(bytes: u64, interval: Duration) -> u64 {
    bytes.div_ceil(interval.as_secs() * 3 / 4).max(SCRUB_BYTES_PER_SECOND)
}

async fn scrub(shelf: &Shelf, replicator: &NodeReplicator, interval: Duration) -> Result<ScrubReport, ShelfError> {
    let shelf_clone = shelf.clone();
    let begin = move || {
        // The used space of the disk stands for the size of the packs. A shelf that cannot be measured is still scrubbed.
        let usage = shelf_clone.blob_usage().ok().flatten();
        shelf_clone.scrub(bytes_per_second(
            usage.map_or(0, |usage| usage.disk_used_bytes),
            interval,
        ))
    };
    let mut scrub = run_blocking(shelf, begin).await?;
    loop {
        let step = move || scrub.step().map(|outcome| (scrub, outcome));
        let outcome;
        (scrub, outcome) = run_blocking(shelf, step).await?;
        let damaged_pieces = match outcome {
            ScrubStep::Page(damaged_pieces) => damaged_pieces,
            ScrubStep::Finished(report) => return Ok(report),
        };
        for piece in damaged_pieces {
            if repair_piece(shelf, replicator, piece).await {
                scrub.record_repair();
            }
        }
    }
}

/// Runs a long read on a blocking thread, outside the shelf's own threads.
pub(super) async fn run_blocking<T: Send + 'static>(
    shelf: &Shelf,
    call: impl FnOnce() -> Result<T, ShelfError> + Send + 'static,
) -> Result<T, ShelfError> {
    let join_error = |error| ShelfError::new(shelf.label(), ErrorClass::Bug, "run background work", error);
    spawn_blocking(call)
        .await
        .unwrap_or_else(|error| Err(join_error(error)))
}

/// Replaces a damaged piece with a good copy. Returns whether that succeeded.
pub(super) async fn repair_piece(shelf: &Shelf, replicator: &NodeReplicator, piece: DamagedPiece) -> bool {
    let DamagedPiece { replica, index } = piece;
    let repaired = replicator.repair_piece(replica, index, PIECE_REPAIR_TIMEOUT).await;
    if let Err(error) = &repaired {
        let shelf = &shelf.label().name;
        tracing::error!(%shelf, %replica, %index, %error, "failed to repair a damaged piece of a body: no good copy is available");
    }
    repaired.is_ok()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use mail_model::{Level, NodeId};
    use replication::{Incarnation, Replicator, ReplicatorConfig, SystemClock};
    use shelf::{MemDisk, ShelfLabel};
    use tokio::sync::mpsc;
    use tokio::time::{Instant, timeout};

    use super::*;
    use crate::limits::SCRUB_INTERVAL;

    fn open(disk: &MemDisk) -> Shelf {
        Shelf::start(ShelfLabel::new("a", 1), Arc::new(disk.open())).unwrap()
    }

    /// Starts the scrub task of an open shelf, and returns a channel for its reports.
    fn spawn_scrubber(shelf: &Shelf, scrubs: &Arc<ScrubState>) -> mpsc::UnboundedReceiver<ScrubReport> {
        let replicator = Replicator::new(ReplicatorConfig {
            node: NodeId([1; 16]),
            incarnation: Incarnation {
                started_ms: 1,
                random: 1,
            },
            groups: Vec::new(),
            shelves: BTreeSet::new(),
            clock: Arc::new(SystemClock),
            max_level: Level::MAX_SUPPORTED,
        });
        let (sender, reports) = mpsc::unbounded_channel();
        let send_report = move |report: &ScrubReport| {
            // Not every test waits for the report.
            let _ = sender.send(*report);
        };
        tokio::spawn(run(
            shelf.clone(),
            replicator,
            scrubs.clone(),
            SCRUB_INTERVAL,
            send_report,
        ));
        reports
    }

    #[test]
    fn large_shelf_is_read_once_in_each_interval() {
        let bytes = 13_000_000_000_000;
        let duration = Duration::from_secs(bytes / bytes_per_second(bytes, SCRUB_INTERVAL));
        assert!(duration < SCRUB_INTERVAL);
        assert_eq!(bytes_per_second(bytes, 4 * SCRUB_INTERVAL), SCRUB_BYTES_PER_SECOND);
        let last = ScrubReport {
            began: UNIX_EPOCH,
            ended: UNIX_EPOCH + duration,
            rows: 0,
            bytes,
            damaged: 0,
            repaired: 0,
        };
        let is_due_after = |age| is_due(Some(last), SCRUB_INTERVAL, UNIX_EPOCH + age);
        assert_eq!([duration, SCRUB_INTERVAL].map(is_due_after), [false, true]);
    }

    #[tokio::test]
    async fn requested_scrub_runs_on_the_currently_open_shelf() {
        // Repeat, so that a random choice between the failure and the wakeup cannot pass by luck.
        for _ in 0..20 {
            let (disk, scrubs) = (MemDisk::new("a"), Arc::default());
            let failed = open(&disk);
            let mut reports = spawn_scrubber(&failed, &scrubs);
            // After one scrub the task waits for the next request.
            scrubs.request(&failed).await.unwrap();
            assert!(reports.recv().await.is_some() && scrubs.ended_ms().is_some());
            failed.fail(ErrorClass::Link, "it was away for a moment");
            let shelf = open(&disk);
            let mut reports = spawn_scrubber(&shelf, &scrubs);
            // No task runs in between, so the task of the failed shelf sees both wakeups.
            shelf.request_scrub().unwrap();
            scrubs.wakeup.notify_one();
            let report = timeout(SCRUB_RESUME_DELAY / 2, reports.recv()).await;
            assert!(report.expect("somebody does it").is_some());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn interrupted_scrub_resumes_before_the_weekly_one() {
        let disk = MemDisk::new("a");
        let first_open = open(&disk);
        let mut full_scrub = first_open.scrub(u64::MAX).unwrap();
        while let ScrubStep::Page(_) = full_scrub.step().unwrap() {}
        first_open.request_scrub().unwrap();
        assert!(first_open.close(Duration::from_secs(60)));
        let start = Instant::now();
        let mut reports = spawn_scrubber(&open(&disk), &Arc::default());
        assert!(reports.recv().await.is_some());
        assert!(start.elapsed() < SCRUB_CHECK_INTERVAL, "{:?}", start.elapsed());
    }
}
