//! Finds the retired replicas that have entries which a recovery has lost. They may have the only copy of acknowledged mail, so
//! they stay until an administrator has merged them or given them up.

use std::collections::BTreeMap;

use cluster_directory::RecoveryFork;
use mail_model::GroupId;
use placement::LocalStep;
use replication::retired_log_end;
use shelf::{ReplicaState, Shelf, StoredReplica};

/// Leaves out the steps that would delete a newer replica, or one whose log cannot be read. Returns the groups of the newer ones.
pub async fn keep_newer_replicas(
    shelf: &Shelf,
    on_shelf: &[StoredReplica],
    forks: &BTreeMap<GroupId, Vec<RecoveryFork>>,
    steps: &mut Vec<LocalStep>,
) -> Vec<GroupId> {
    let mut groups = Vec::new();
    for info in on_shelf {
        if info.state == ReplicaState::Retired
            && let Some(forks) = forks.get(&info.group)
        {
            match retired_log_end(shelf, info.id).await {
                Ok(Some(last)) if RecoveryFork::that_lost(forks, info.id, last).is_some() => groups.push(info.group),
                Ok(_) => continue,
                Err(error) => {
                    tracing::debug!(replica = %info.id, %error, "failed to read a retired replica, will retry")
                }
            }
            steps.retain(|step| *step != LocalStep::Remove(info.id));
        }
    }
    groups.sort_unstable();
    groups.dedup();
    groups
}
