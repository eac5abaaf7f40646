//! Promotes this node's site after a disaster, and clears a site that waits for the other one. `docs/developer/sites.md` has the
//! rules, which `replication` enforces.
//!
//! Invariants
//! - The directory records where a mail group continues, and retires its other replicas, before the group is recovered.
//! - The first command of a recovered mail group holds its outgoing mail. The second raises UIDNEXT above the lost UIDs, so that
//!   clients learn that those have vanished.
//! - Every call can be repeated.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use admin_api::{
    Done, FenceSite, GetSiteGuard, PreviewPromotion, PromoteDirectory, PromoteGroups, PromotionFailure,
    PromotionPreview, PromotionReplica, SiteGuardReport, StartSite,
};
use bytes::Bytes;
use cluster_directory::{
    DirectoryCommand, Fork, MergeStep, Read, RecordSiteMerge, RecoverFromReplica, RetireReplicas, Subject, Topology,
};
use futures::future::{join, join_all};
use mail_model::{GroupId, ReplicaId};
use mailstore::command::Reopen;
use mailstore::limits::RECOVERY_COUNTER_SKIP;
use membership::site_guard::layout_of;
use node_base::events::EventKind;
use placement::{SiteRole, by_group};
use replication::{Candidate, GroupClient, RecoveryError, SiteGuardError};
use tokio::time::sleep;

use super::CallContext;
use super::failure::ApiError;
use crate::limits::{PROMOTION_CONCURRENCY, PROMOTION_READ_ATTEMPTS_MAX, PROMOTION_READ_RETRY_DELAY};

/// Why a replica that the tool has chosen cannot be used.
const NO_CANDIDATE: &str = "the replica is not available on this node now";

pub(super) async fn get_guard(node: CallContext, _: GetSiteGuard) -> Result<SiteGuardReport, ApiError> {
    let (id, replicator) = (node.local.id, &node.local.replicator);
    let (layout, status) = (replicator.site_layout(), replicator.site_guard());
    let site = layout.sites.get(&id);
    // A standby may have no nodes yet.
    let inactive_site = layout.roles.inactive.iter().map(|(name, _)| name);
    let other_site = inactive_site
        .chain(layout.sites.values())
        .find(|name| Some(*name) != site);
    Ok(SiteGuardReport {
        revision: layout.revision,
        site: site.cloned(),
        site_nodes: layout.own_site_nodes(id).len(),
        other_site: other_site.filter(|_| layout.roles.inactive.is_some()).cloned(),
        standby: layout.roles.site_with(SiteRole::Standby).map(str::to_owned),
        former: layout.roles.site_with(SiteRole::Former).map(str::to_owned),
        is_waiting: status.is_waiting,
        is_recovering: status.is_recovering,
    })
}

pub(super) async fn start(node: CallContext, _: StartSite) -> Result<Done, ApiError> {
    let outcome = node.local.replicator.clear_site().await;
    outcome.map_err(|error| refusal(&node, error))?;
    Ok(Done {})
}

pub(super) async fn preview(node: CallContext, _: PreviewPromotion) -> Result<PromotionPreview, ApiError> {
    let replicator = &node.local.replicator;
    let candidates = Box::pin(replicator.promotion_candidates());
    let (answering, mut candidates) = join(replicator.probe_other_site(), candidates).await;
    if replicator.site_layout().is_promoted(node.local.id)
        && let Ok(Some(topology)) = Box::pin(node.directory.shared_topology(Read::Fresh)).await
    {
        let rows = topology.assignments();
        let listed = BTreeSet::from_iter(rows.iter().filter(|row| !row.retired).map(|row| row.replica));
        retain_listed(&mut candidates, &listed);
    }
    let points = replicator.recovery_points();
    let to_row = |candidate: &Candidate| {
        let point = points.get(&candidate.group);
        let point = point.filter(|point| point.replica == candidate.replica);
        PromotionReplica {
            group: candidate.group.0,
            replica: candidate.replica.0,
            rank: candidate.rank,
            recovery_point_ms: point.map_or(candidate.written_ms, |point| point.time_ms),
            has_remote_voter: candidate.has_remote_voter,
        }
    };
    Ok(PromotionPreview {
        answering_nodes: answering.into_iter().map(|id| node.local.names.node(id)).collect(),
        groups: replicator.mail_groups().into_iter().map(|group| group.0).collect(),
        replicas: candidates.iter().map(to_row).collect(),
    })
}

/// Leaves out the replicas of mail groups whose rows the promoted directory has lost, so that a repetition takes the next best.
pub fn retain_listed(candidates: &mut Vec<Candidate>, listed: &BTreeSet<ReplicaId>) {
    candidates.retain(|candidate| candidate.group == GroupId::SYSTEM || listed.contains(&candidate.replica));
}

pub(super) async fn fence(node: CallContext, _: FenceSite) -> Result<Done, ApiError> {
    let outcome = node.local.replicator.fence_site().await;
    outcome.map_err(|error| refusal(&node, error))?;
    Ok(Done {})
}

pub(super) async fn promote_directory(node: CallContext, call: PromoteDirectory) -> Result<Vec<u32>, ApiError> {
    let (local, replica) = (&node.local, ReplicaId(call.replica));
    let candidates = Box::pin(local.replicator.promotion_candidates()).await;
    let is_chosen = |candidate: &Candidate| candidate.replica == replica && candidate.group == GroupId::SYSTEM;
    let candidate = candidates.into_iter().find(is_chosen);
    let candidate = candidate.ok_or_else(|| ApiError::refused(NO_CANDIDATE))?;
    let was_promoted = local.replicator.site_layout().is_promoted(local.id);
    let command = DirectoryCommand::from(RecoverFromReplica {
        replica,
        promotes: true,
    });
    let payload = Bytes::from(command.to_payload());
    match local.replicator.promote_replica(&candidate, payload).await {
        Ok(()) => {}
        Err(RecoveryError::Guard(error)) => return Err(refusal(&node, error)),
        Err(error) => return Err(ApiError::uncertain(error)),
    }
    if !was_promoted {
        let from = local.names.qualified_shelf(candidate.place.shelf);
        let text = format!("a promotion has recovered the directory from its replica on {from}");
        let subject = Subject::Group(GroupId::SYSTEM);
        local.journal.record(EventKind::GroupRecovered, subject, text);
    }
    let topology = Box::pin(promoted_topology(&node)).await.map_err(ApiError::uncertain)?;
    let recorded = Box::pin(record_fork(&node, &candidate)).await;
    recorded.map_err(ApiError::uncertain)?;
    Ok(topology.open_mail_groups().map(|info| info.id.0).collect())
}

pub(super) async fn promote_groups(node: CallContext, call: PromoteGroups) -> Result<Vec<PromotionFailure>, ApiError> {
    let local = &node.local;
    if local.replicator.site_layout().roles.inactive.is_none() {
        return Err(ApiError::refused(SiteGuardError::NoStandby));
    }
    let topology = Box::pin(promoted_topology(&node))
        .await
        .map_err(ApiError::unavailable)?;
    let mut failures = BTreeMap::from_iter(call.replicas.iter().map(|id| (*id, NO_CANDIDATE.to_owned())));
    let mut candidates = Box::pin(local.replicator.promotion_candidates()).await;
    candidates.retain(|candidate| candidate.group != GroupId::SYSTEM && failures.contains_key(&candidate.replica.0));
    let groups = BTreeSet::from_iter(candidates.iter().map(|candidate| candidate.group));
    if groups.len() < candidates.len() {
        return Err(ApiError::refused("the call names two replicas of one group"));
    }
    let accounts = Box::pin(backup::accounts_of(&node.directory, &[])).await;
    let mut accounts = accounts.map_err(ApiError::unavailable)?;
    let rows = by_group(&topology.assignments());
    let other_site = local.replicator.site_layout().other_site_nodes(local.id);
    let mut recovered_count = 0_usize;
    for batch in candidates.chunks(PROMOTION_CONCURRENCY) {
        let mut promotions = Vec::new();
        for candidate in batch {
            let mut replicas = GroupReplicas::default();
            for row in rows.get(&candidate.group).into_iter().flatten() {
                if !row.retired {
                    replicas.all.push(row.replica);
                    replicas
                        .remote
                        .extend(other_site.contains(&row.place.node).then_some(row.replica));
                }
            }
            let reopen = Reopen {
                skip_count: RECOVERY_COUNTER_SKIP,
                accounts: accounts.remove(&candidate.group).unwrap_or_default(),
            };
            promotions.push(Box::pin(promote_group(&node, candidate, replicas, reopen)));
        }
        let outcomes = join_all(promotions).await;
        for (candidate, outcome) in batch.iter().zip(outcomes) {
            match outcome {
                Ok(is_recovered) => {
                    recovered_count += usize::from(is_recovered);
                    failures.remove(&candidate.replica.0);
                }
                Err(error) => {
                    failures.insert(candidate.replica.0, format!("{error:#}"));
                }
            }
        }
    }
    if recovered_count > 0 {
        node.move_audit.restart();
        let name = &local.name;
        let text = format!("a promotion has recovered mail groups on node {name}: {recovered_count}");
        let subject = Subject::Node(local.id);
        local.journal.record(EventKind::GroupRecovered, subject, text);
    }
    let to_row = |(replica, error)| PromotionFailure { replica, error };
    Ok(failures.into_iter().map(to_row).collect())
}

/// The replicas of a group that the directory has not retired.
#[derive(Default)]
struct GroupReplicas {
    all: Vec<ReplicaId>,
    /// Those at the other site.
    remote: Vec<ReplicaId>,
}

/// Detaches a mail group from the other site. Returns whether that took a recovery.
async fn promote_group(
    node: &CallContext,
    candidate: &Candidate,
    replicas: GroupReplicas,
    reopen: Reopen,
) -> anyhow::Result<bool> {
    let replicator = &node.local.replicator;
    let needs_recovery = replicator.needs_promotion(candidate).await;
    anyhow::ensure!(
        !needs_recovery || replicas.all.contains(&candidate.replica),
        "the directory has lost the row of the best replica, so a repetition uses the next best"
    );
    Box::pin(record_fork(node, candidate)).await?;
    let mut retired = if needs_recovery { replicas.all } else { replicas.remote };
    retired.retain(|replica| *replica != candidate.replica);
    if !retired.is_empty() {
        let command = RetireReplicas {
            replicas: retired,
            accept_data_loss: true,
        };
        Box::pin(node.directory.change(command)).await?;
    }
    if needs_recovery {
        replicator.promote_replica(candidate, reopen.into_payload()).await?;
    }
    Ok(needs_recovery)
}

/// Records the last entry that both sites have, for `holdfast site merge`. The first record of a group counts.
async fn record_fork(node: &CallContext, candidate: &Candidate) -> anyhow::Result<()> {
    let fork = Fork {
        index: candidate.applied,
        time_ms: candidate.written_ms,
    };
    let command = RecordSiteMerge {
        group: candidate.group,
        step: MergeStep::Promoted(fork),
    };
    node.directory.change(command).await?;
    Ok(())
}

/// Waits until the recovered directory answers, and tells the guard of the promotion.
async fn promoted_topology(node: &CallContext) -> Result<Arc<Topology>, String> {
    let replicator = &node.local.replicator;
    let mut reason = String::new();
    for _ in 0..PROMOTION_READ_ATTEMPTS_MAX {
        // A retired replica of the directory on this node would wait for the lost leader.
        Box::pin(replicator.stop_retired()).await;
        match node.directory.shared_topology(Read::Fresh).await {
            Ok(Some(topology)) if layout_of(&topology).is_promoted(node.local.id) => {
                replicator.set_site_layout(layout_of(&topology));
                return Ok(topology);
            }
            Ok(_) => reason = "the directory does not say that this site was promoted".to_owned(),
            Err(error) => reason = error.to_string(),
        }
        sleep(PROMOTION_READ_RETRY_DELAY).await;
    }
    Err(reason)
}

fn refusal(node: &CallContext, error: SiteGuardError) -> ApiError {
    match &error {
        SiteGuardError::OtherSiteAnswers(nodes) => {
            let names = Vec::from_iter(nodes.iter().map(|id| node.local.names.node(*id)));
            ApiError::refused(format!("{error}: {}", names.join(", ")))
        }
        SiteGuardError::Save(_) => ApiError::unavailable(format!("save the state of the promotion: {error}")),
        _ => ApiError::refused(&error),
    }
}
