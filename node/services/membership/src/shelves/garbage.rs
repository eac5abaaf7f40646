//! Runs the collector of a shelf, which fills its packs and reclaims space, and repairs the damaged pieces that the collector finds.

use std::sync::Arc;

use node_base::lock;
use node_base::replicator::NodeReplicator;
use parking_lot::Mutex;
use shelf::limits::GARBAGE_CHECK_INTERVAL;
use shelf::{CollectStep, Collector, ErrorClass, Shelf, ShelfError};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::scrub::{ScrubState, repair_piece, run_blocking};
use super::space::Watermarks;
use crate::limits::{GARBAGE_BYTES_PER_SECOND, GARBAGE_RETRY_DELAY};

/// The collector of an open shelf. A purge uses it too, so that their rounds never overlap.
pub(super) struct SharedCollector {
    /// Locked for a whole step, so only on blocking threads.
    pub(super) collector: Mutex<Collector>,
    /// Ends the pause of an idle collector.
    pub(super) wakeup: Notify,
}

impl SharedCollector {
    pub(super) fn new(shelf: &Shelf, watermarks: Watermarks) -> Arc<Self> {
        Arc::new(Self {
            collector: Mutex::new(shelf.collector(GARBAGE_BYTES_PER_SECOND, watermarks.low_space_permille)),
            wakeup: Notify::new(),
        })
    }
}

/// Collects garbage until the shelf is closed or fails, and returns that error.
pub(super) async fn run(
    shelf: Shelf,
    replicator: NodeReplicator,
    scrubs: Arc<ScrubState>,
    shared: Arc<SharedCollector>,
) -> Result<(), ShelfError> {
    loop {
        let task_shared = shared.clone();
        let step = move || {
            let mut collector = lock(&task_shared.collector);
            (collector.step()).inspect_err(|_| collector.pause_failed_job(GARBAGE_RETRY_DELAY))
        };
        match run_blocking(&shelf, step).await {
            Ok(CollectStep::More) => {}
            Ok(CollectStep::Damaged(piece)) => {
                if !repair_piece(&shelf, &replicator, piece).await {
                    // A scrub retries the repair, and reports pieces that have no good copy.
                    scrubs.request(&shelf).await?;
                }
            }
            Ok(CollectStep::ScrubNeeded) => {
                tracing::warn!(shelf = %shelf.label().name, "pieces may be missing from the packs, starting a scrub");
                scrubs.request(&shelf).await?;
            }
            Ok(CollectStep::Idle) => drop(timeout(GARBAGE_CHECK_INTERVAL, shared.wakeup.notified()).await),
            Err(error) if error.class() == ErrorClass::Closed || shelf.failure().is_some() => return Err(error),
            Err(error) => {
                tracing::warn!(%error, "garbage collection failed, will retry");
                sleep(GARBAGE_CHECK_INTERVAL).await;
            }
        }
    }
}
