//! Tells of damaged pieces that were replaced outside of a scrub: for a reader, for another replica, or by garbage collection.
//!
//! Invariant: the first piece is told at once. Later ones are summed up, so that a rotting disk cannot flood the journal.

use tokio::sync::watch;
use tokio::time::sleep;

use crate::limits::MENDS_TOLD_EVERY;

/// Follows [`shelf::Shelf::mended_in_use`] until the opening is gone, and tells how many pieces are new.
pub(super) async fn run(mut mended: watch::Receiver<u64>, tell: impl Fn(u64) + Send) {
    let mut told = 0;
    while let Ok(all) = mended.wait_for(|all| *all > told).await.map(|all| *all) {
        tell(all - told);
        told = all;
        sleep(MENDS_TOLD_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::mpsc;
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn later_pieces_are_told_together_even_if_the_opening_has_ended() {
        let ((count, mended), (sender, mut told)) = (watch::channel(1), mpsc::unbounded_channel());
        let began = Instant::now();
        tokio::spawn(run(mended, move |pieces| {
            sender.send((pieces, Instant::now())).unwrap()
        }));
        assert_eq!(told.recv().await, Some((1, began)));
        count.send_replace(4);
        drop(count);
        assert_eq!(told.recv().await, Some((3, began + MENDS_TOLD_EVERY)));
        assert_eq!(told.recv().await, None);
    }
}
