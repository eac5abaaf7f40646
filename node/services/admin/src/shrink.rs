//! Removes nodes and shelves.

use std::collections::BTreeSet;

use admin_api::{GetNode, Removal, RemoveNode, RemoveShelf, group_list};
use cluster_directory::{DirectoryCommand, Read, Rejection, Topology};
use mail_model::{GroupId, NodeId, ShelfId};
use membership::guard::{self, Change};
use placement::{Assignment, ReplicaPlace, SiteRole};
use tokio::time::timeout;

use super::failure::ApiError;
use super::{CallContext, inventory};
use crate::limits::SHELF_ADVICE_TIMEOUT;

pub(super) async fn remove_node(node: CallContext, call: RemoveNode) -> Result<Removal, ApiError> {
    let topology = inventory::changeable_topology(&node).await?;
    // The directory may have forgotten a removal that this node remembers.
    let id = match topology.nodes.iter().find(|info| info.record.name == call.node) {
        Some(info) => info.id,
        None if node.local.machines.current().removed_node(&call.node).is_some() => return Ok(already_removed(&node)),
        None => inventory::entry(&node, &call.node)?.id,
    };
    let impact = RemovalImpact::compute(&topology, &call.node, |place| place.node == id);
    // A stolen key may be worse than an outage, so a refused node may be removed even at the cost of a majority.
    if !(call.refuse && call.accept_risk) {
        ensure_dispensable(&node, &topology, id, None, call.accept_risk).await?;
    }
    // The groups already run without an unresponsive node.
    let give_up = call.accept_risk || call.refuse && node.local.replicator.health().dead.contains(&id);
    if !give_up {
        impact.ensure_no_replicas(&if call.refuse {
            // During a drain, the compromised node would stay in the cluster.
            "To lock it out at once, add".to_owned()
        } else {
            drain_first_advice("node", &call.node)
        })?;
    }
    impact
        .apply(
            &node,
            cluster_directory::RemoveNode {
                node: id,
                give_up,
                is_refused: call.refuse,
            },
        )
        .await
}

pub(super) async fn remove_shelf(node: CallContext, call: RemoveShelf) -> Result<Removal, ApiError> {
    let topology = inventory::changeable_topology(&node).await?;
    let (entry, name) = (
        inventory::entry(&node, &call.node)?,
        format!("{}/{}", call.node, call.shelf),
    );
    let Some(shelf) = entry.shelf(&call.shelf).map(|shelf| shelf.id) else {
        let mut removed = topology.removed_shelves.iter();
        return if removed.any(|shelf| shelf.node == entry.id && shelf.name == call.shelf) {
            Ok(already_removed(&node))
        } else {
            Err(ApiError::not_found(format_args!(
                "there is no shelf {name}: holdfast shelf list shows all"
            )))
        };
    };
    // For a node's last shelf, neither a drain nor --accept-risk would help.
    if entry.shelves.len() == 1 {
        return Err(ApiError::refused(Rejection::NoShelfLeft { name: entry.name }));
    }
    let (impact, give_up) = (
        RemovalImpact::compute(&topology, &name, |place| place.shelf == shelf),
        call.accept_risk,
    );
    ensure_dispensable(&node, &topology, entry.id, Some(shelf), give_up).await?;
    if !give_up {
        impact.ensure_no_replicas(&drain_first_advice("shelf", &name))?;
    }
    impact
        .apply(&node, cluster_directory::RemoveShelf { shelf, give_up })
        .await
}

/// Refuses to give up the data on one shelf of `owner`, or with `None` on all its shelves, while that data may be needed.
pub(super) async fn ensure_dispensable(
    node: &CallContext,
    topology: &Topology,
    owner: NodeId,
    shelf: Option<ShelfId>,
    accept_risk: bool,
) -> Result<(), ApiError> {
    let mut shelves = Vec::from_iter(
        topology
            .shelves
            .iter()
            .filter(|info| info.record.node == owner)
            .map(|info| info.id),
    );
    shelves.retain(|id| shelf.is_none_or(|shelf| shelf == *id));
    guard::check(&node.local.replicator, topology, Change::Abandon(shelves)).await?;
    ensure_no_last_copy(node, topology, owner, shelf, accept_risk).await
}

/// Refuses to give up those shelves while they may have mail that the running replicas lack, unless the risk is accepted.
pub(super) async fn ensure_no_last_copy(
    node: &CallContext,
    topology: &Topology,
    owner: NodeId,
    shelf: Option<ShelfId>,
    accept_risk: bool,
) -> Result<(), ApiError> {
    ensure_merged(node, topology, owner, shelf, accept_risk).await?;
    Box::pin(ensure_repaired(node, topology, accept_risk)).await
}

/// Refuses to give up or to drain those shelves while they may have changes that a recovery or a promotion has lost.
pub(super) async fn ensure_merged(
    node: &CallContext,
    topology: &Topology,
    owner: NodeId,
    shelf: Option<ShelfId>,
    accept_risk: bool,
) -> Result<(), ApiError> {
    if !accept_risk && !topology.forks().is_empty() && Box::pin(has_newer_replica(node, owner, shelf)).await {
        return Err(ApiError::refused(
            "it has changes that a recovery has lost. Nothing was changed. Run holdfast group merge first, or add --accept-risk \
             to give them up",
        ));
    }
    ensure_site_merged(node, topology, owner, accept_risk).await
}

/// Refuses to give up a disk while it may have the last intact copy of a message that is known to be damaged.
async fn ensure_repaired(node: &CallContext, topology: &Topology, accept_risk: bool) -> Result<(), ApiError> {
    if accept_risk {
        return Ok(());
    }
    let answers = node.meter.reports.answers().await;
    let reports = Vec::from_iter(answers.into_iter().filter_map(|(_, report)| report.ok()));
    Ok(guard::check_pieces(topology, &reports)?)
}

/// False if `owner` does not answer, because the recovery has accepted the loss of what does not come back.
async fn has_newer_replica(node: &CallContext, owner: NodeId, shelf: Option<ShelfId>) -> bool {
    let (local, cluster) = (&node.local, node.local.cluster());
    let rows = if owner == local.id {
        local.newer_replicas()
    } else if let Some(other) = cluster.node(&local.names.node(owner))
        && let Ok(Ok(report)) = timeout(SHELF_ADVICE_TIMEOUT, node.meter.reports.calls.call(other, &GetNode {})).await
    {
        report.newer_replicas
    } else {
        return false;
    };
    rows.iter()
        .any(|(name, _)| shelf.is_none_or(|shelf| local.names.shelf(shelf) == *name))
}

/// Refuses to give up a shelf of `owner`, if that is at a former primary whose mail is not safe at the promoted site yet.
async fn ensure_site_merged(
    node: &CallContext,
    topology: &Topology,
    owner: NodeId,
    accept_risk: bool,
) -> Result<(), ApiError> {
    if accept_risk || topology.active_site().role_of(owner) != SiteRole::Former {
        return Ok(());
    }
    if !node.directory.site_merge(Read::Fresh).await?.is_complete() {
        return Err(ApiError::refused(format_args!(
            "node {} is at the former primary, and may have mail that no other site has. Nothing was changed. Run holdfast \
             site merge first, or add --accept-risk to give up that mail",
            node.local.names.node(owner)
        )));
    }
    Ok(guard::check(&node.local.replicator, topology, Change::ReleaseFormer).await?)
}

/// Returns the advice to drain first. `kind` is the command that drains: `node` or `shelf`.
fn drain_first_advice(kind: &str, name: &str) -> String {
    format!("Run holdfast {kind} drain {name}, and wait until it is empty. Or add")
}

fn already_removed(node: &CallContext) -> Removal {
    Removal {
        weakened: Vec::new(),
        inventory: (*node.local.machines.current()).clone(),
    }
}

/// The effect on the groups of removing a node or shelf.
struct RemovalImpact<'a> {
    name: &'a str,
    /// The groups that have a voter, or their replica of the standby site, on the removed node or shelf.
    weakened_groups: BTreeSet<u32>,
}

impl<'a> RemovalImpact<'a> {
    fn compute(topology: &Topology, name: &'a str, is_removed: impl Fn(ReplicaPlace) -> bool) -> Self {
        let active = topology.active_site();
        let is_standby_copy =
            |row: &Assignment| row.group != GroupId::SYSTEM && active.role_of(row.place.node) == SiteRole::Standby;
        let mut rows = topology.assignments();
        rows.retain(|row| {
            !row.retired && is_removed(row.place) && (row.votes || row.will_vote() || is_standby_copy(row))
        });
        let weakened_groups = rows.iter().map(|row| row.group.0).collect();
        Self { name, weakened_groups }
    }

    /// Fails if the node or shelf still holds replicas. `advice` is the text that precedes `--accept-risk` in the error.
    fn ensure_no_replicas(&self, advice: &str) -> Result<(), ApiError> {
        if self.weakened_groups.is_empty() {
            return Ok(());
        }
        Err(ApiError::refused(format_args!(
            "{name} still holds replicas of {}. Nothing was changed. {advice} --accept-risk: the cluster then survives less \
             until it has made new replicas",
            group_list(self.weakened_groups.iter().copied()),
            name = self.name
        )))
    }

    async fn apply(self, node: &CallContext, command: impl Into<DirectoryCommand>) -> Result<Removal, ApiError> {
        Ok(Removal {
            inventory: inventory::change(node, command).await?,
            weakened: self.weakened_groups.into_iter().collect(),
        })
    }
}
