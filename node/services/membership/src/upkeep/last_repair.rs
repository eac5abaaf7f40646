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
use replication::{GroupClient, piece};
use shelf::Shelf;
use tokio::task::JoinSet;

use crate::limits::{LAST_REPAIR_RETRY_DELAY, UNUSED_PIECE_RETRY_DELAY};

/// The verifications for the retired replicas of one shelf.
#[derive(Default)]
pub(super) struct LastRepairs {
    /// The replicas that were running while their successors were copied.
    moved: BTreeSet<ReplicaId>,
    verified: BTreeSet<ReplicaId>,
    retry_at: BTreeMap<ReplicaId, Instant>,
    /// A failure has the delay before the next attempt.
    running: JoinSet<(ReplicaId, Result<(), Duration>)>,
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
            Some(Ok((finished, Ok(())))) => {
                self.verified.insert(finished);
            }
            Some(Ok((failed, Err(delay)))) => {
                self.retry_at.insert(failed, Instant::now() + delay);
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
        if self.running.is_empty() && self.retry_at.get(&replica).is_none_or(|at| *at <= Instant::now()) {
            let (replicator, shelf) = (replicator.clone(), shelf.clone());
            self.running
                .spawn(async move { (replica, verify(&replicator, &shelf, group).await) });
        }
        false
    }
}

async fn verify(replicator: &NodeReplicator, shelf: &Shelf, group: GroupId) -> Result<(), Duration> {
    let name = &shelf.label().name;
    let verified = replicator.verify_pieces(group).await.map_err(|error| {
        tracing::info!(shelf = %name, %group, %error, "keeping a retired replica: its group cannot verify its pieces now");
        LAST_REPAIR_RETRY_DELAY
    })?;
    // A repair may have failed only because this shelf answered too late.
    let io_shelf = shelf.clone();
    let has_unused_piece = shelf.run_io(move || {
        let views = io_shelf.inactive_replica_views(group)?;
        Ok(verified.unrepaired.iter().any(|index| {
            let mut records = views.iter().filter_map(|view| view.blob(*index).ok().flatten());
            records.any(|record| piece::verify(&record).is_ok())
        }))
    });
    if has_unused_piece.await.map_err(|_| LAST_REPAIR_RETRY_DELAY)? {
        tracing::warn!(shelf = %name, %group, "keeping a retired replica: it may have a piece that its group has lost");
        return Err(UNUSED_PIECE_RETRY_DELAY);
    }
    Ok(())
}
