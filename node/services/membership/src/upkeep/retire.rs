//! Asks the directory to retire replicas. Only a recovery, whose loss an administrator has accepted, does so without the
//! consent of [`guard`].

use cluster_directory::{ChangeError, Directory, Read, Rejection, RetireReplicas, Topology, Unavailable};
use mail_model::{GroupId, ReplicaId, ShelfId};
use replication::CopySurvey;

use crate::guard::{self, Change, Refusal};

/// Why replicas were not retired.
#[derive(Debug, thiserror::Error)]
pub enum RetireError {
    /// A group needs the replicas.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// The directory cannot be read now.
    #[error(transparent)]
    Read(#[from] Unavailable),
    /// The directory refused the change, or did not commit it in time.
    #[error(transparent)]
    Change(#[from] ChangeError),
}

/// Retires all replicas of a shelf atomically.
pub async fn retire_shelf(directory: &Directory, survey: &dyn CopySurvey, shelf: ShelfId) -> Result<(), RetireError> {
    let topology = fresh_topology(directory).await?;
    guard::check(survey, &topology, Change::Abandon(vec![shelf])).await?;
    let lost = topology
        .replicas
        .iter()
        .filter(|info| !info.record.retired && info.record.shelf == shelf);
    let lost = lost.map(|info| info.id).collect();
    Ok(record_losses(directory, lost).await?)
}

/// Retires one replica.
pub async fn retire(directory: &Directory, survey: &dyn CopySurvey, replica: ReplicaId) -> Result<(), RetireError> {
    let topology = fresh_topology(directory).await?;
    guard::check(survey, &topology, Change::Retire([replica].into())).await?;
    Ok(record_losses(directory, vec![replica]).await?)
}

/// Retires all replicas of a group except `survivor`, from which an administrator lets the group continue.
pub async fn retire_all_but(directory: &Directory, group: GroupId, survivor: ReplicaId) -> Result<(), RetireError> {
    let mut rows = fresh_topology(directory).await?.assignments();
    rows.retain(|row| !row.retired && row.group == group && row.replica != survivor);
    let command = RetireReplicas {
        replicas: rows.iter().map(|row| row.replica).collect(),
        accept_data_loss: true,
    };
    directory.change(command).await?;
    Ok(())
}

async fn fresh_topology(directory: &Directory) -> Result<Topology, RetireError> {
    let topology = directory.topology(Read::Fresh).await?;
    Ok(topology.ok_or(ChangeError::Rejected(Rejection::NotBootstrapped))?)
}

/// Retires replicas that the guard has just found dispensable.
pub(super) async fn record_losses(directory: &Directory, replicas: Vec<ReplicaId>) -> Result<(), ChangeError> {
    let command = RetireReplicas {
        replicas,
        accept_data_loss: false,
    };
    directory.change(command).await.map(drop)
}
