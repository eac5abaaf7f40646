//! What openraft asks for: a log, a state machine, snapshots and a network for each replica, over a shelf and a transport.
//!
//! | state | written by | read by |
//! |---|---|---|
//! | [`log_store::LogStore`]: log and vote | openraft | openraft, other replicas |
//! | [`machine::Machine`]: the applied state, with what it remembers of requests | openraft, one batch at a time | queries, snapshots, digests |
//! | [`feed::FeedHub`]: who follows the group here | subscribers | the machine, which tells them |
//! | [`seen::SeenTable`]: what other replicas promised | the network, as they do | a node that starts |
//!
//! Invariants
//! - No type of openraft's is stored or sent in its own form.
//! - What is newer than this program knows is refused, and stays as it is.
//!
//! Must not know: which replicas run here, which nodes are well.

pub(crate) mod commit_news;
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

use shelf::{Done, ErrorClass, ReplicaStore, ShelfError};
use tokio::sync::oneshot;

/// A shelf's error as openraft wants it: the kind is for the log, the class stays inside.
fn io_error(error: ShelfError) -> io::Error {
    io::Error::other(error)
}

/// Has a replica's log, vote or state changed by `change`, and waits until that is durable or the shelf has failed.
///
/// # Errors
/// When it cannot be written; the shelf has failed then.
pub(crate) async fn durably(store: &ReplicaStore, change: impl FnOnce(Done) + Send) -> Result<(), ShelfError> {
    let (tell, told) = oneshot::channel();
    // Whoever waits may be gone; it is written all the same.
    change(Box::new(move |outcome| drop(tell.send(outcome))));
    let closed = |error| ShelfError::new(store.shelf().label(), ErrorClass::Closed, "write log", error);
    tokio::select! {
        biased;
        outcome = told => outcome.unwrap_or_else(|error| Err(closed(error))),
        // A batch that hangs in the disk never calls back.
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
    fn nobody_waits_for_a_write_that_hangs_once_its_shelf_has_failed() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let mut hanging = None;
        let mut waiting = Box::pin(durably(&store, |done| hanging = Some(done)));
        assert!(waiting.as_mut().now_or_never().is_none());
        shelf.fail(ErrorClass::Stalled, "a sync has not returned");
        let outcome = waiting.now_or_never().expect("it has ended");
        assert_eq!(outcome.unwrap_err().class(), ErrorClass::Stalled);
    }
}
