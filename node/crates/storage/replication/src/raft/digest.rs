//! Digests of a replica's state at one log entry, for comparing the replicas of a group (DESIGN D14).
//!
//! Invariants
//! - The digest covers every row of the state after that entry and before the next. Bodies are covered through their hashes in
//!   the rows.
//! - Neither `apply` nor the next entry waits for the digest. A shelf computes one digest at a time and yields to user traffic.

use std::collections::VecDeque;
use std::fmt;
use std::ops::ControlFlow;

use mail_model::{Level, LogIndex};
use shelf::{KeyRange, Shelf, ShelfError, StateView};

use crate::limits::{CACHED_DIGESTS_MAX, DIGEST_PAGE_BYTES};
use crate::watched::Watched;

/// The hash of a state. Digests of different levels are not comparable, because a level may change the algorithm.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Digest {
    /// The level of the state.
    pub level: Level,
    /// BLAKE3 over all rows of the state, in key order.
    pub hash: [u8; 32],
}

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(&self.hash[..8]))
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Digest({self})")
    }
}

impl Digest {
    /// Hashes a state of this level. Blocks on the disk for as long as the group's size requires. Stops early if the shelf is
    /// closed or fails.
    fn compute(view: &StateView, level: Level, shelf: &Shelf) -> Result<Self, ShelfError> {
        let mut hasher = blake3::Hasher::new();
        let (mut page_bytes, mut outcome) = (0, Ok(()));
        view.scan(&KeyRange::all(), &mut |key, value| {
            for part in [key, value] {
                hasher.update(&(part.len() as u64).to_le_bytes()).update(part);
            }
            page_bytes += key.len() + value.len();
            if page_bytes >= DIGEST_PAGE_BYTES {
                page_bytes = 0;
                outcome = shelf.yield_to_foreground();
            }
            match outcome {
                Ok(()) => ControlFlow::Continue(()),
                Err(_) => ControlFlow::Break(()),
            }
        })?;
        let hash = hasher.finalize().into();
        outcome.map(|()| Self { level, hash })
    }
}

/// A replica's recent and pending digests.
#[derive(Default)]
pub(crate) struct Digests(Watched<VecDeque<(LogIndex, DigestStatus)>>);

/// The status of a digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DigestStatus {
    /// Queued or being computed.
    InProgress,
    Ready(Digest),
    /// The shelf could not be read.
    Failed,
}

impl Digests {
    /// Registers a pending digest at `index`.
    pub(crate) fn begin(&self, index: LogIndex) {
        self.0.modify(|cached| {
            cached.push_back((index, DigestStatus::InProgress));
            cached.drain(..cached.len().saturating_sub(CACHED_DIGESTS_MAX));
            true
        });
    }

    /// Computes the digest of `view`, the state after the entry at `index` at its `level`. Does nothing if that digest was
    /// already evicted. Blocks on the disk.
    pub(crate) fn compute(&self, index: LogIndex, level: Level, view: &StateView, shelf: &Shelf) {
        if self.status_at(index).is_none() {
            return;
        }
        let new_status = match Digest::compute(view, level, shelf) {
            Ok(digest) => DigestStatus::Ready(digest),
            Err(error) => {
                tracing::info!(%index, %error, "failed to compute a digest");
                DigestStatus::Failed
            }
        };
        self.0.modify(|cached| {
            let cache_entry = cached.iter_mut().find(|(entry_index, _)| *entry_index == index);
            cache_entry.map(|(_, status)| *status = new_status).is_some()
        });
    }

    /// The status of the digest at `index`, or `None` if it is not cached.
    pub(crate) fn status_at(&self, index: LogIndex) -> Option<DigestStatus> {
        let cached = self.0.borrow();
        cached
            .iter()
            .find(|(entry_index, _)| *entry_index == index)
            .map(|(_, status)| *status)
    }

    /// Waits until the digest at `index` is computed, or never will be.
    pub(crate) async fn wait_for(&self, index: LogIndex) {
        let is_finished = |cached: &VecDeque<(LogIndex, DigestStatus)>| {
            let mut candidates = cached.iter().filter(|(entry_index, _)| *entry_index >= index);
            candidates
                .next()
                .is_some_and(|(entry_index, status)| *entry_index > index || *status != DigestStatus::InProgress)
        };
        self.0.wait_for(is_finished).await;
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use mail_model::{GroupId, ReplicaId};
    use shelf::{MemDisk, StateTxn};

    use super::*;

    /// Replicas that run different versions are compared too. The golden logs of `mailstore` have digests of the same form.
    #[test]
    fn digest_of_a_fixed_state_is_stable() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let view = store.state_view().unwrap();
        let mut txn = StateTxn::new(&view, LogIndex(1));
        txn.put(*b"b", Bytes::new());
        txn.put(*b"a", &b"one"[..]);
        store.write_state(LogIndex(1), &txn.finish().batch).unwrap();
        let digest = Digest::compute(&store.state_view().unwrap(), Level::FIRST, &shelf).unwrap();
        assert_eq!(digest.to_string(), "8844245b3888b1ff");
    }
}
