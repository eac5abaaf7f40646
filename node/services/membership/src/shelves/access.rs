//! Checks again and again that the system still lets the node use a shelf. The keeper sees to one that fails the check.

use shelf::{Shelf, ShelfError};
use tokio::time::sleep;

use super::scrub::on_a_thread;
use crate::limits::ACCESS_EVERY;

/// Checks until the shelf is closed or fails, and returns the error that says so.
pub(super) async fn run(shelf: Shelf) -> Result<(), ShelfError> {
    loop {
        sleep(ACCESS_EVERY).await;
        let of_thread = shelf.clone();
        on_a_thread(&shelf, move || of_thread.check_access()).await?;
    }
}
