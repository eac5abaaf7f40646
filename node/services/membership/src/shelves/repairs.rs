//! Reports damaged pieces that were repaired outside of a scrub: for a reader, for another replica, or by garbage collection.
//!
//! Invariant: the first repair is reported at once. Later repairs are aggregated, so that a failing disk cannot flood the
//! journal.

use tokio::sync::watch;
use tokio::time::sleep;

use crate::limits::REPAIR_REPORT_INTERVAL;

/// Watches [`shelf::Shelf::repaired_in_use`] until the shelf is dropped, and reports the number of newly repaired pieces.
pub(super) async fn run(mut repaired: watch::Receiver<u64>, report: impl Fn(u64) + Send) {
    let mut reported = 0;
    while let Ok(total) = repaired.wait_for(|total| *total > reported).await.map(|total| *total) {
        report(total - reported);
        reported = total;
        sleep(REPAIR_REPORT_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::mpsc;
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn later_repairs_are_reported_together_even_after_the_shelf_closes() {
        let ((count, repaired), (sender, mut reports)) = (watch::channel(1), mpsc::unbounded_channel());
        let start = Instant::now();
        tokio::spawn(run(repaired, move |pieces| {
            sender.send((pieces, Instant::now())).unwrap()
        }));
        assert_eq!(reports.recv().await, Some((1, start)));
        count.send_replace(4);
        drop(count);
        assert_eq!(reports.recv().await, Some((3, start + REPAIR_REPORT_INTERVAL)));
        assert_eq!(reports.recv().await, None);
    }
}
