//! Delays the deletion of a retired replica until its group has verified its own pieces, and has repaired the damaged ones
//! (DESIGN D50). A disk that comes back may have the only intact copy of a message.
//!
//! Invariants
//! - A moved replica does not wait: its successor has verified every piece while this replica could still supply it.
//! - A shelf has one verification running at most, and its other steps do not wait for it.
//! - Nothing is stored. After a restart, each retired replica that still has data waits for a new verification.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use mail_model::{GroupId, Level, ReplicaId};
use node_base::replicator::NodeReplicator;
use placement::Assignment;
use replication::GroupClient;
use shelf::Shelf;
use tokio::task::JoinSet;

use crate::limits::{LAST_REPAIR_RETRY_DELAY, LAST_REPAIR_RETRY_DELAY_MAX};

/// The verifications for the retired replicas of one shelf.
#[derive(Default)]
pub(super) struct LastRepairs {
    /// The replicas that were running while their successors were copied.
    moved: BTreeSet<ReplicaId>,
    verified: BTreeSet<ReplicaId>,
    /// The time of the last failure, and the delay before the next attempt.
    failures: BTreeMap<ReplicaId, (Instant, Duration)>,
    running: JoinSet<(ReplicaId, bool)>,
}

impl LastRepairs {
    /// Records which replicas are being moved. Call it for each new view of the directory.
    pub(super) fn observe(&mut self, rows: &[Assignment], is_running: impl Fn(ReplicaId) -> bool) {
        let predecessors = rows.iter().filter(|row| !row.retired).filter_map(|row| row.succeeds);
        let predecessors = BTreeSet::from_iter(predecessors);
        for row in rows {
            if row.lost_ms.is_some() {
                self.moved.remove(&row.replica);
            } else if !row.retired {
                if predecessors.contains(&row.replica) && is_running(row.replica) {
                    self.moved.insert(row.replica);
                } else {
                    self.moved.remove(&row.replica);
                }
            }
        }
    }

    /// Whether the group needs no piece of a retired replica. If that is not known yet, starts to find out.
    pub(super) async fn is_done(
        &mut self,
        replicator: &NodeReplicator,
        shelf: &Shelf,
        replica: ReplicaId,
        group: GroupId,
    ) -> bool {
        match self.running.try_join_next() {
            Some(Ok((finished, true))) => {
                self.verified.insert(finished);
            }
            Some(Ok((failed, false))) => {
                let delay = self
                    .failures
                    .get(&failed)
                    .map_or(LAST_REPAIR_RETRY_DELAY, |(_, delay)| *delay * 2);
                self.failures
                    .insert(failed, (Instant::now(), delay.min(LAST_REPAIR_RETRY_DELAY_MAX)));
            }
            Some(Err(_)) | None => {}
        }
        let can_verify = group != GroupId::SYSTEM && replicator.level(group) >= Level::ONE_ZERO;
        if !can_verify || self.moved.contains(&replica) || self.verified.contains(&replica) {
            return true;
        }
        let io_shelf = shelf.clone();
        if matches!(shelf.run_io(move || io_shelf.has_data_of(replica)).await, Ok(false)) {
            return true;
        }
        let failure = self.failures.get(&replica);
        if self.running.is_empty() && failure.is_none_or(|(at, delay)| at.elapsed() >= *delay) {
            let (replicator, shelf) = (replicator.clone(), shelf.clone());
            self.running
                .spawn(async move { (replica, verify(&replicator, &shelf, group).await) });
        }
        false
    }
}

/// Returns whether the group has taken all that it needs from the shelf.
async fn verify(replicator: &NodeReplicator, shelf: &Shelf, group: GroupId) -> bool {
    if let Err(error) = replicator.verify_pieces(group).await {
        tracing::info!(shelf = %shelf.label().name, %group, %error, "keeping a retired replica until its group has verified its pieces");
        return false;
    }
    // A shelf that has failed or was closed meanwhile has supplied nothing.
    shelf.run_io(|| Ok(())).await.is_ok()
}
