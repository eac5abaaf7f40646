//! Removes nodes and shelves.
//!
//! The directory refuses to retire a majority of a group. The checks here also count the replicas that are currently down.

use std::collections::BTreeSet;

use admin_api::{Removal, RemoveNode, RemoveShelf, group_list};
use cluster_directory::{DirectoryCommand, Rejection, Topology};
use mail_model::GroupId;
use placement::{Assignment, ReplicaPlace, SiteRole, may_retire};

use super::failure::ApiError;
use super::{CallContext, inventory};

pub(super) async fn remove_node(node: CallContext, call: RemoveNode) -> Result<Removal, ApiError> {
    let topology = inventory::changeable_topology(&node).await?;
    // The directory may have forgotten a removal that this node remembers.
    let id = match topology.nodes.iter().find(|info| info.record.name == call.node) {
        Some(info) => info.id,
        None if node.local.machines.current().removed_node(&call.node).is_some() => return Ok(already_removed(&node)),
        None => inventory::entry(&node, &call.node)?.id,
    };
    let impact = RemovalImpact::compute(&node, &topology, &call.node, |place| place.node == id);
    // A stolen key may be worse than an outage, so a refused node may be removed even at the cost of a majority.
    if !(call.refuse && call.accept_risk) {
        impact.ensure_majorities()?;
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
        RemovalImpact::compute(&node, &topology, &name, |place| place.shelf == shelf),
        call.accept_risk,
    );
    impact.ensure_majorities()?;
    if !give_up {
        impact.ensure_no_replicas(&drain_first_advice("shelf", &name))?;
    }
    impact
        .apply(&node, cluster_directory::RemoveShelf { shelf, give_up })
        .await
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
pub(super) struct RemovalImpact<'a> {
    name: &'a str,
    /// The groups that have a voter, or their replica of the standby site, on the removed node or shelf.
    weakened_groups: BTreeSet<u32>,
    /// The weakened groups that would lose their quorum.
    stopped_groups: BTreeSet<u32>,
}

impl<'a> RemovalImpact<'a> {
    pub(super) fn compute(
        node: &CallContext,
        topology: &Topology,
        name: &'a str,
        is_removed: impl Fn(ReplicaPlace) -> bool,
    ) -> Self {
        let health = node.local.replicator.health();
        let (mut weakened, mut stopped) = (BTreeSet::new(), BTreeSet::new());
        let active = topology.active_site();
        for (group, rows) in placement::by_group(&topology.assignments()) {
            let is_standby_copy = |row: &Assignment| {
                group != GroupId::SYSTEM && !row.retired && active.role_of(row.place.node) == SiteRole::Standby
            };
            if rows.iter().any(|row| is_standby_copy(row) && is_removed(row.place)) {
                weakened.insert(group.0);
            }
            if rows
                .iter()
                .any(|row| (row.votes || row.will_vote()) && !row.retired && is_removed(row.place))
            {
                weakened.insert(group.0);
                let missing = rows
                    .iter()
                    .filter(|row| is_removed(row.place) || health.is_bad(row.place));
                stopped.extend(
                    may_retire(&rows, &missing.map(|row| row.replica).collect())
                        .err()
                        .map(|group| group.0),
                );
            }
        }
        Self {
            name,
            weakened_groups: weakened,
            stopped_groups: stopped,
        }
    }

    pub(super) fn ensure_majorities(&self) -> Result<(), ApiError> {
        if self.stopped_groups.is_empty() {
            return Ok(());
        }
        Err(ApiError::refused(format_args!(
            "without {name}, {} would have no majority that runs, and mail could be lost. Nothing was changed. Drain {name} first, \
             or bring back what is down: holdfast status shows it",
            group_list(self.stopped_groups.iter().copied()),
            name = self.name
        )))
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
