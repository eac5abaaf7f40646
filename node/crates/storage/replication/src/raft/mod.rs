//! openraft's storage and network traits for each replica (log, state machine, snapshots, network), on a shelf and a transport.
//!
//! | state | written by | read by |
//! |---|---|---|
//! | [`log_store::LogStore`]: log and vote | openraft | openraft, other replicas |
//! | [`machine::Machine`]: the applied state, including client sessions | openraft, one batch at a time | queries, snapshots, digests |
//! | [`feed::FeedHub`]: the group's local subscribers | subscribers | the machine, which notifies them |
//! | [`seen::SeenTable`]: the votes and entries that other replicas acknowledged | the network, on each acknowledgement | a starting node |
//!
//! Invariants
//! - No openraft type is stored or sent in openraft's own encoding.
//! - Data from a later release is rejected and left unchanged.
//!
//! Must not know: which replicas run on this node, and which nodes are healthy.

pub(crate) mod changes;
pub(crate) mod commit_index;
#[cfg(test)]
pub(crate) mod conformance;
pub(crate) mod digest;
pub(crate) mod feed;
pub(crate) mod level;
pub(crate) mod log_store;
pub(crate) mod machine;
pub(crate) mod network;
pub(crate) mod pace;
pub(crate) mod pieces;
pub(crate) mod seen;
pub(crate) mod sessions;
pub(crate) mod snapshot;
pub(crate) mod state_rows;

use std::io;

use shelf::{Completion, ErrorClass, ReplicaStore, ShelfError};
use tokio::sync::oneshot;

/// Wraps a shelf error for openraft. The I/O error kind is only for logging, and the error class stays in the wrapped error.
fn io_error(error: ShelfError) -> io::Error {
    io::Error::other(error)
}

/// Runs `change` on a replica's log, vote or state, and waits until it is durable or the shelf has failed.
///
/// # Errors
/// The write failed, and so has the shelf.
pub(crate) async fn durably(store: &ReplicaStore, change: impl FnOnce(Completion) + Send) -> Result<(), ShelfError> {
    let (sender, receiver) = oneshot::channel();
    // The waiter may be gone. The write completes regardless.
    change(Box::new(move |outcome| drop(sender.send(outcome))));
    let closed_error = |error| ShelfError::new(store.shelf().label(), ErrorClass::Closed, "write log", error);
    tokio::select! {
        biased;
        outcome = receiver => outcome.unwrap_or_else(|error| Err(closed_error(error))),
        // A batch that hangs on the disk never calls back.
        error = store.shelf().failed() => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use mail_model::{GroupId, ReplicaId};
    use shelf::{MemDisk, Shelf};

    use super::*;

    #[test]
    fn wait_for_a_hung_write_ends_when_the_shelf_fails() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let mut held_completion = None;
        let mut write_future = Box::pin(durably(&store, |done| held_completion = Some(done)));
        assert!(write_future.as_mut().now_or_never().is_none());
        shelf.fail(ErrorClass::Stalled, "a sync has not returned");
        let outcome = write_future.now_or_never().expect("it has ended");
        assert_eq!(outcome.unwrap_err().class(), ErrorClass::Stalled);
    }
}
