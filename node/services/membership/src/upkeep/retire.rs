//! Asks the directory to retire replicas. The directory refuses if a group would lose its majority, unless an administrator
//! accepts that risk.

use cluster_directory::{ChangeError, Directory, Read, RetireReplicas, Unavailable};
use mail_model::{GroupId, ReplicaId, ShelfId};
use placement::Assignment;

/// Why replicas were not retired.
#[derive(Debug, thiserror::Error)]
pub enum RetireError {
    /// The directory cannot be read now.
    #[error(transparent)]
    Read(#[from] Unavailable),
    /// The directory refused the change, or did not commit it in time.
    #[error(transparent)]
    Change(#[from] ChangeError),
}

/// Retires all replicas of a shelf atomically.
pub async fn retire_shelf(directory: &Directory, shelf: ShelfId) -> Result<(), RetireError> {
    retire_matching(directory, false, |row| row.place.shelf == shelf).await
}

/// Retires all replicas of a group except `survivor`, from which an administrator lets the group continue.
pub async fn retire_all_but(directory: &Directory, group: GroupId, survivor: ReplicaId) -> Result<(), RetireError> {
    retire_matching(directory, true, |row| row.group == group && row.replica != survivor).await
}

async fn retire_matching(
    directory: &Directory,
    accept_data_loss: bool,
    matches_row: impl Fn(&Assignment) -> bool,
) -> Result<(), RetireError> {
    let topology = directory.topology(Read::Fresh).await?;
    let mut rows = topology.map(|topology| topology.assignments()).unwrap_or_default();
    rows.retain(|row| !row.retired && matches_row(row));
    let command = RetireReplicas {
        replicas: rows.iter().map(|row| row.replica).collect(),
        accept_data_loss,
    };
    directory.change(command).await?;
    Ok(())
}

pub(super) async fn retire(directory: &Directory, replica: ReplicaId) -> Result<(), ChangeError> {
    let command = RetireReplicas {
        replicas: vec![replica],
        accept_data_loss: false,
    };
    directory.change(command).await.map(drop)
}
