//! Merges the replicas that this node keeps since its site was the primary, or because they are newer than the copy that a
//! recovery has used. The tool chooses the most complete one of each group.

use std::collections::BTreeMap;

use admin_api::{
    DirectoryChanges, DiscardNewerReplica, Done, KeptReplicaRow, KeptReplicas, ListKeptReplicas, MergeDirectory,
    Permission, Scope, StartMerge,
};
use backup::{KeptReplica, LOST_CALL_KIND, Merge, MergeMode, directory_changes, kept_replicas};
use cluster_directory::{GroupMerge, Read, RecoveryFork, SiteMerge};
use mail_model::GroupId;
use placement::SiteRole;

use super::failure::ApiError;
use super::{CallContext, job_access};

/// The state of the merge, this node's kept replicas, and what it cannot read.
async fn read_kept(node: &CallContext) -> Result<(SiteMerge, Vec<KeptReplica>, Vec<String>), ApiError> {
    let state = node.directory.site_merge(Read::Fresh).await?;
    if state.former.is_none() {
        return read_newer(node).await;
    }
    let topology = node.directory.shared_topology(Read::Fresh).await?;
    let site = topology.and_then(|topology| topology.site_of(node.local.id));
    let (replicas, troubles) = if site.is_some_and(|site| site.role == SiteRole::Former) {
        kept_replicas(&node.local.shelves, &|_, _| true).await
    } else {
        Default::default()
    };
    Ok((state, replicas, troubles))
}

/// This node's most complete newer replica of each group with its fork, and the troubles that may hide another one.
async fn read_newer(node: &CallContext) -> Result<(SiteMerge, Vec<KeptReplica>, Vec<String>), ApiError> {
    let topology = node.directory.shared_topology(Read::Fresh).await?;
    let forks = topology.map(|topology| topology.forks()).unwrap_or_default();
    let forks_of = |group: GroupId| forks.get(&group).map_or(&[][..], Vec::as_slice);
    let is_given_up = |group, replica| forks_of(group).iter().any(|fork| fork.has_retired(replica));
    let (mut retired, troubles) = kept_replicas(&node.local.shelves, &is_given_up).await;
    retired.sort_by_key(|kept| kept.last);
    let (mut state, mut newer) = (SiteMerge::default(), BTreeMap::new());
    for kept in retired {
        if let Some(recovery) = RecoveryFork::that_lost(forks_of(kept.group), kept.replica, kept.last) {
            let row = GroupMerge {
                fork: kept.fork_from(recovery.position).await.map_err(ApiError::unavailable)?,
                ..GroupMerge::default()
            };
            state.groups.insert(kept.group, row);
            newer.insert(kept.group, kept);
        }
    }
    if newer.is_empty() {
        if !forks.is_empty() && !troubles.is_empty() {
            return Err(ApiError::unavailable(troubles.join("; ")));
        }
        return Err(ApiError::refused(
            "there is nothing to merge: no site keeps replicas from before a promotion",
        ));
    }
    Ok((state, newer.into_values().collect(), troubles))
}

pub(super) async fn discard(node: CallContext, call: DiscardNewerReplica) -> Result<Done, ApiError> {
    let (state, replicas, _) = read_newer(&node).await?;
    let kept = find(&replicas, call.replica, true).or_else(|_| find(&replicas, call.replica, false))?;
    Box::pin(kept.settle(&node.directory, &state))
        .await
        .map_err(ApiError::uncertain)?;
    Ok(Done {})
}

fn find(replicas: &[KeptReplica], id: u64, is_directory: bool) -> Result<KeptReplica, ApiError> {
    let is_wanted = |kept: &&KeptReplica| kept.replica.0 == id && (kept.group == GroupId::SYSTEM) == is_directory;
    let found = replicas.iter().find(is_wanted).cloned();
    found.ok_or_else(|| ApiError::refused(format_args!("this node keeps no such replica as {id}")))
}

pub(super) async fn list(node: CallContext, _: ListKeptReplicas) -> Result<KeptReplicas, ApiError> {
    let (state, replicas, troubles) = read_kept(&node).await?;
    let unmerged = state.groups.iter().filter(|(_, row)| !row.is_merged);
    let row = |kept: &KeptReplica| KeptReplicaRow {
        group: kept.group.0,
        replica: kept.replica.0,
        term: kept.last.term,
        leader: kept.last.leader.0,
        index: kept.last.index.0,
    };
    let cluster = node.directory.cluster(Read::Fresh).await?;
    Ok(KeptReplicas {
        promoted_ms: cluster.and_then(|cluster| cluster.recovered_ms),
        unmerged_groups: unmerged.map(|(group, _)| group.0).collect(),
        site: state.former.unwrap_or_default(),
        replicas: replicas.iter().map(row).collect(),
        troubles,
    })
}

pub(super) async fn directory(node: CallContext, call: MergeDirectory) -> Result<DirectoryChanges, ApiError> {
    let (mut state, replicas, _) = read_kept(&node).await?;
    let kept = find(&replicas, call.replica, true)?;
    let row = state.groups.get(&GroupId::SYSTEM).copied().unwrap_or_default();
    // After the merge, people may give the same access again.
    let ends_access = (call.ends_access || call.is_final) && !row.is_merged;
    let mode = if ends_access {
        MergeMode::Apply
    } else {
        MergeMode::DryRun
    };
    let changes = Box::pin(directory_changes(&kept, &node.directory, row.fork, mode)).await;
    let mut changes = changes.map_err(|error| match mode {
        MergeMode::Apply => ApiError::uncertain(error),
        MergeMode::DryRun => ApiError::unavailable(error),
    })?;
    if row.is_merged {
        changes.ended_access.clear();
    }
    for left_out in &mut changes.left_out {
        left_out.needs_attention = !row.is_merged;
        if left_out.kind == LOST_CALL_KIND && node.privileges.scope(Permission::Audit) != Some(&Scope::Cluster) {
            left_out.names.clear();
        }
    }
    if call.is_final {
        Box::pin(kept.settle(&node.directory, &state))
            .await
            .map_err(ApiError::uncertain)?;
        state = node.directory.site_merge(Read::Fresh).await?;
    }
    changes.is_complete = state.is_complete();
    Ok(changes)
}

pub(super) async fn start(node: CallContext, call: StartMerge) -> Result<u64, ApiError> {
    let access_ended = Box::pin(job_access::watch(&node)).await?;
    let (state, kept, _) = read_kept(&node).await?;
    let replicas: Result<Vec<_>, ApiError> = call.replicas.iter().map(|id| find(&kept, *id, false)).collect();
    let merge = Merge {
        directory: node.directory.clone(),
        store: node.store.clone(),
        scheduling: node.scheduling(),
        replicator: node.local.replicator.clone(),
        state,
        replicas: replicas?,
        spec: call,
    };
    let started = node.restores.start_merge(merge, access_ended);
    started.ok_or_else(|| ApiError::unavailable("too many restores are queued on this node"))
}
