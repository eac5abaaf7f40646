//! Finds the old replicas that a node keeps on its shelves: those of a former primary site, or newer ones after a recovery.

use std::sync::Arc;

use cluster_directory::{Directory, Fork, ForkStep, MergeStep, Read, RecordRecovery, RecordSiteMerge, SiteMerge};
use mail_model::{EntryId, GroupId, LogIndex, LogPosition, ReplicaId};
use membership::shelves::Shelves;
use replication::{ShelfError, retired_log_end, retired_log_fork, visit_retired_commands};
use shelf::{ReplicaState, Shelf};

use crate::{Past, PastGroup};

/// A retired replica that has data. It keeps its shelf open.
#[derive(Clone)]
pub struct KeptReplica {
    /// Its group.
    pub group: GroupId,
    /// Its id.
    pub replica: ReplicaId,
    /// The last entry of its log.
    pub last: EntryId,
    shelf: Shelf,
}

impl KeptReplica {
    /// Records that the cluster needs nothing more of this replica. That of a former site may also be newer than a recovery.
    ///
    /// # Errors
    /// When the directory cannot be changed.
    pub async fn settle(&self, directory: &Directory, state: &SiteMerge) -> anyhow::Result<()> {
        let (group, topology) = (self.group, directory.shared_topology(Read::Fresh).await?);
        if topology.is_some_and(|topology| topology.forks().contains_key(&group)) {
            let step = ForkStep::Settled(self.replica, self.last);
            directory.change(RecordRecovery { group, step }).await?;
        }
        if state.former.is_some() {
            let step = MergeStep::Merged(state.epoch);
            directory.change(RecordSiteMerge { group, step }).await?;
        }
        Ok(())
    }

    /// Where its log leaves that of the copy which a recovery has used, and which ends at `recovered`.
    ///
    /// # Errors
    /// If the replica cannot be read.
    pub async fn fork_from(&self, recovered: LogPosition) -> Result<Fork, ShelfError> {
        Ok(Fork {
            index: retired_log_fork(&self.shelf, self.replica, recovered.entry).await?,
            time_ms: recovered.time_ms,
        })
    }

    /// A retired replica of a shelf; `None` if its data was removed.
    ///
    /// # Errors
    /// If the replica is not retired, or cannot be read.
    pub async fn on(shelf: &Shelf, group: GroupId, replica: ReplicaId) -> Result<Option<Self>, ShelfError> {
        Ok(retired_log_end(shelf, replica).await?.map(|last| Self {
            group,
            replica,
            last,
            shelf: shelf.clone(),
        }))
    }

    /// The blobs that its state refers to.
    pub(super) async fn blobs(&self) -> anyhow::Result<replication::BlobIndexes> {
        let past = PastGroup::of_retired(&self.shelf, self.group, self.replica).await?;
        Ok(past.state().snapshot().await?.blobs().await?)
    }

    /// Calls `visit` with each command after an index. Returns false if the log no longer has all of them.
    pub(super) async fn visit_commands(
        &self,
        after: LogIndex,
        visit: &mut (dyn FnMut(&[u8]) + Send),
    ) -> Result<bool, ShelfError> {
        visit_retired_commands(&self.shelf, self.replica, after, visit).await
    }

    /// A read-only client of its state at the end of its log.
    pub(super) async fn open(&self) -> Result<Past, ShelfError> {
        let state = PastGroup::of_retired(&self.shelf, self.group, self.replica).await?;
        Ok(Past::new([Arc::new(state)]))
    }
}

/// The replicas that `is_kept` selects, and a sentence for each shelf or selected replica that cannot be read.
pub async fn kept_replicas(
    shelves: &Shelves,
    is_kept: &(dyn Fn(GroupId, ReplicaId) -> bool + Sync),
) -> (Vec<KeptReplica>, Vec<String>) {
    let (mut kept, mut troubles) = (Vec::new(), Vec::new());
    for handle in shelves.iter() {
        let name = &handle.name;
        let Some(shelf) = handle.in_use() else {
            troubles.push(format!("shelf {name} is not in use; holdfast shelf explain says why"));
            continue;
        };
        let io_shelf = shelf.clone();
        let stored = shelf.run_io(move || io_shelf.replicas()).await.unwrap_or_else(|error| {
            troubles.push(error.to_string());
            Vec::new()
        });
        for info in stored {
            let (group, replica) = (info.group, info.id);
            if !is_kept(group, replica) {
                continue;
            }
            if info.state != ReplicaState::Retired {
                troubles.push(format!("shelf {name} has not retired its replica of group {group} yet"));
                continue;
            }
            match KeptReplica::on(&shelf, group, replica).await {
                Ok(found) => kept.extend(found),
                Err(error) => troubles.push(format!("the replica of group {group} cannot be read: {error}")),
            }
        }
    }
    (kept, troubles)
}
