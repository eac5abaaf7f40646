//! Runs the garbage collection of a shelf, and repairs the damaged pieces that the collector finds.

use std::sync::Arc;

use node_base::replicator::NodeReplicator;
use shelf::limits::GARBAGE_CHECK_INTERVAL;
use shelf::{CollectStep, ErrorClass, Shelf, ShelfError};
use tokio::time::sleep;

use super::scrub::{ScrubState, repair_piece, run_blocking};
use super::space::Watermarks;
use crate::limits::{GARBAGE_BYTES_PER_SECOND, GARBAGE_RETRY_DELAY};

/// Collects garbage until the shelf is closed or fails, and returns that error.
pub(super) async fn run(
    shelf: Shelf,
    replicator: NodeReplicator,
    scrubs: Arc<ScrubState>,
    watermarks: Watermarks,
) -> Result<(), ShelfError> {
    let mut collector = shelf.collector(GARBAGE_BYTES_PER_SECOND, watermarks.low_space_permille);
    loop {
        let outcome;
        (outcome, collector) = run_blocking(&shelf, move || Ok((collector.step(), collector))).await?;
        match outcome {
            Ok(CollectStep::More) => {}
            Ok(CollectStep::Damaged(piece)) => {
                if !repair_piece(&shelf, &replicator, piece).await {
                    // A scrub retries the repair, and reports pieces that have no good copy.
                    scrubs.request(&shelf).await?;
                }
            }
            Ok(CollectStep::Idle) => sleep(GARBAGE_CHECK_INTERVAL).await,
            Err(error) if error.class() == ErrorClass::Closed || shelf.failure().is_some() => return Err(error),
            Err(error) => {
                tracing::warn!(%error, "garbage collection failed, will retry");
                sleep(GARBAGE_RETRY_DELAY).await;
            }
        }
    }
}
