//! Periodically checks that the node can still write to a shelf. The supervisor handles a shelf that fails a check, or hangs.

use node_base::poll::next_poll;
use shelf::{Shelf, ShelfError};
use tokio::time::Instant;

use super::scrub::run_blocking;
use crate::limits::{ACCESS_CHECK_INTERVAL, IDLE_DISK_CHECK_INTERVAL};

/// Checks until the shelf is closed or fails, and returns that error.
pub(super) async fn run(shelf: Shelf) -> Result<(), ShelfError> {
    let mut disk_checked = Instant::now();
    loop {
        next_poll(ACCESS_CHECK_INTERVAL).await;
        let shelf_clone = shelf.clone();
        if disk_checked.elapsed() < IDLE_DISK_CHECK_INTERVAL {
            run_blocking(&shelf, move || shelf_clone.check_access()).await?;
        } else {
            run_blocking(&shelf, move || shelf_clone.check_idle_disk()).await?;
            disk_checked = Instant::now();
        }
    }
}
