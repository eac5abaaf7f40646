//! Delays the deletion of a retired replica until its group has proved that it needs none of its pieces (DESIGN D50). A disk that
//! comes back may have the only intact copy of a message.
//!
//! Invariants
//! - A moved replica waits too. Its successor has a placeholder for each piece that no member supplied in time.
//! - A shelf has one verification running at most, and its other steps do not wait for it.
//! - Nothing is stored. After a restart, each retired replica that still has data waits for a new verification.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::ensure;
use futures::future::try_join_all;
use mail_model::{BlobId, GroupId, Level, LogIndex, ReplicaId};
use node_base::replicator::NodeReplicator;
use replication::{GroupClient, ReadError, Replay};
use shelf::{ErrorClass, Shelf, piece};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use crate::limits::{
    LAST_REPAIR_READ_CONCURRENCY, LAST_REPAIR_RETRY_DELAY, LAST_REPAIR_RETRY_DELAY_MAX, PIECE_REPAIR_TIMEOUT,
};
use crate::shelves::state_machine_for;

#[derive(Clone, Copy)]
enum Verification {
    Started,
    /// The time of the failure, and the delay before the next attempt.
    Failed(Instant, Duration),
    Passed,
}

/// The verifications for the retired replicas of one shelf.
pub(super) struct LastRepairs {
    states: BTreeMap<ReplicaId, Verification>,
    tasks: JoinSet<(ReplicaId, Verification)>,
    turn: Arc<Semaphore>,
}

impl LastRepairs {
    pub(super) fn new() -> Self {
        Self {
            states: BTreeMap::new(),
            tasks: JoinSet::new(),
            turn: Arc::new(Semaphore::new(1)),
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
        while let Some(finished) = self.tasks.try_join_next() {
            self.states.extend(finished.ok());
        }
        let delay = match self.states.get(&replica).copied() {
            None => LAST_REPAIR_RETRY_DELAY,
            Some(Verification::Failed(at, delay)) if at.elapsed() >= delay => {
                LAST_REPAIR_RETRY_DELAY_MAX.min(delay * 2)
            }
            Some(Verification::Started | Verification::Failed(..)) => return false,
            Some(Verification::Passed) => return true,
        };
        let io_shelf = shelf.clone();
        let read = move || Ok((io_shelf.is_adopting(group)?, io_shelf.has_data_of(replica)));
        // During an adoption, the replica cannot supply all its pieces yet.
        let Ok((false, has_data)) = shelf.run_io(read).await else {
            return false;
        };
        if matches!(has_data, Ok(false)) || !replicator.mail_groups().contains(&group) {
            return true;
        }
        self.states.insert(replica, Verification::Started);
        let (replicator, shelf, turn) = (replicator.clone(), shelf.clone(), self.turn.clone());
        self.tasks.spawn(async move {
            let _turn = turn.acquire_owned().await;
            let Err(error) = ensure_pieces_are_elsewhere(&replicator, &shelf, replica, group).await else {
                return (replica, Verification::Passed);
            };
            tracing::warn!(shelf = %shelf.label().name, %group, %error, "keeping a retired replica until its group has verified its pieces");
            (replica, Verification::Failed(Instant::now(), delay))
        });
        false
    }
}

/// Fails if a retired replica may have the last intact copy of a piece. From level 30 on, the group takes such pieces from it.
pub async fn ensure_pieces_are_elsewhere(
    replicator: &NodeReplicator,
    shelf: &Shelf,
    replica: ReplicaId,
    group: GroupId,
) -> anyhow::Result<()> {
    if replicator.level(group) >= Level::ONE_ZERO {
        replicator.verify_pieces(group).await?;
        // A shelf that has failed or was closed meanwhile has supplied nothing.
        return Ok(shelf.run_io(|| Ok(())).await?);
    }
    // The voters cannot be asked to verify their pieces, so this node reads each piece that the replica could supply.
    Replay::of_retired(shelf, replica, state_machine_for(group)).await?;
    // After a recovery, the replica may have pieces of entries that the group has never had. No member can answer for those.
    let end = LogIndex(replicator.read_index(group, PIECE_REPAIR_TIMEOUT).await?.0);
    let mut from = LogIndex(0);
    loop {
        let io_shelf = shelf.clone();
        let list = shelf.run_io(move || {
            let view = io_shelf.retired_replica(replica)?.state_view()?;
            state_machine_for(group).live_blobs(&view, from, LAST_REPAIR_READ_CONCURRENCY)
        });
        let mut reads = Vec::new();
        for index in list.await?.into_iter().filter(|index| *index <= end) {
            reads.push(ensure_piece_is_elsewhere(
                replicator,
                shelf,
                replica,
                BlobId { group, index },
            ));
            from = LogIndex(index.0 + 1);
        }
        if try_join_all(reads).await?.is_empty() {
            return Ok(());
        }
    }
}

async fn ensure_piece_is_elsewhere(
    replicator: &NodeReplicator,
    shelf: &Shelf,
    replica: ReplicaId,
    blob: BlobId,
) -> anyhow::Result<()> {
    match replicator.read_blob(blob, PIECE_REPAIR_TIMEOUT).await {
        Ok(_) | Err(ReadError::NoSuchBlob(_)) => return Ok(()),
        Err(ReadError::Damaged(_)) => {}
        Err(error) => return Err(error.into()),
    }
    let io_shelf = shelf.clone();
    let read = shelf.run_io(move || io_shelf.retired_replica(replica)?.state_view()?.blob(blob.index));
    let record = match read.await {
        Err(error) if error.class() == ErrorClass::Medium => None,
        outcome => outcome?,
    };
    ensure!(
        record.is_none_or(|record| piece::verify(&record).is_err()),
        "it has the only intact copy of piece {blob}, and the repair needs level {}",
        Level::ONE_ZERO
    );
    Ok(())
}
