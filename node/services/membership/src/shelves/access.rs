//! Periodically checks that the node still has permission to use a shelf. The supervisor handles a shelf that fails the check.

use shelf::{Shelf, ShelfError};
use tokio::time::sleep;

use super::scrub::run_blocking;
use crate::limits::ACCESS_CHECK_INTERVAL;

/// Checks until the shelf is closed or fails, and returns that error.
pub(super) async fn run(shelf: Shelf) -> Result<(), ShelfError> {
    loop {
        sleep(ACCESS_CHECK_INTERVAL).await;
        let shelf_clone = shelf.clone();
        run_blocking(&shelf, move || shelf_clone.check_access()).await?;
    }
}
