//! Drains a shelf or a node: its replicas move to other shelves, and it keeps serving them until they have moved.
//!
//! The check here is only an early warning for the administrator. The planner itself never weakens a group without consent, even
//! with two concurrent drains or a failure during a drain.

use std::collections::BTreeSet;

use admin_api::{DrainNode, DrainReply, DrainShelf, group_list};
use cluster_directory::{DrainShelf as DrainInDirectory, Topology};
use mail_model::{GroupId, Level, ShelfId};
use membership::context::NodeContext;
use membership::guard::{self, Change};
use placement::{
    Drain, DrainForecast, FreeSpaceClass, PlannerInput, ShelfCondition, ShelfLocation, SiteRole, by_group, voter_count,
};

use super::failure::ApiError;
use super::shrink::ensure_merged;
use super::{CallContext, inventory};

pub(super) async fn drain(node: CallContext, call: DrainShelf) -> Result<DrainReply, ApiError> {
    let name = format!("{}/{}", call.node, call.shelf);
    let directory = &node.directory;
    let topology = inventory::fresh_topology(&node).await?;
    let mut shelves = topology.shelves.iter().map(|info| (info.record.node, info.id));
    let found = shelves.find(|(_, id)| node.local.names.qualified_shelf(*id) == name);
    let (owner, shelf) = found.ok_or_else(|| ApiError::not_found(format_args!("there is no shelf {name}")))?;
    let DrainShelf {
        drained, accept_risk, ..
    } = call;
    if accept_risk && topology.cluster.level < Level::RISKY_DRAINS {
        return Err(ApiError::refused(format_args!(
            "--accept-risk needs level {}: holdfast upgrade status says how to get there",
            Level::RISKY_DRAINS
        )));
    }
    if drained {
        ensure_merged(&node, &topology, owner, Some(shelf), accept_risk).await?;
        ensure_drainable(&node.local, &topology, &name, &[shelf], accept_risk).await?;
    }
    directory
        .change(DrainInDirectory {
            shelf,
            drained,
            accept_risk,
        })
        .await?;
    let rows = topology.replicas.iter().map(|info| &info.record);
    let copies = rows.filter(|row| row.shelf == shelf && !row.retired).count();
    Ok(DrainReply { copies })
}

pub(super) async fn drain_node(node: CallContext, call: DrainNode) -> Result<DrainReply, ApiError> {
    let topology = inventory::changeable_topology(&node).await?;
    let entry = inventory::entry(&node, &call.node)?;
    let shelves: Vec<ShelfId> = entry.shelves.iter().map(|shelf| shelf.id).collect();
    let (drained, accept_risk) = (call.drained, call.accept_risk);
    if drained {
        ensure_merged(&node, &topology, entry.id, None, accept_risk).await?;
        ensure_drainable(&node.local, &topology, &call.node, &shelves, accept_risk).await?;
    }
    node.directory
        .change(cluster_directory::DrainNode {
            node: entry.id,
            drained,
            accept_risk,
        })
        .await?;
    let rows = topology.replicas.iter().map(|info| &info.record);
    let is_standby = topology.active_site().role_of(entry.id) == SiteRole::Standby;
    let copies = rows
        .filter(|row| shelves.contains(&row.shelf) && !row.retired)
        .filter(|row| row.may_vote() || is_standby && row.group != GroupId::SYSTEM)
        .count();
    Ok(DrainReply { copies })
}

/// Refuses a drain whose groups have no complete copies to build new replicas from, or no shelves for them.
async fn ensure_drainable(
    local: &NodeContext,
    topology: &Topology,
    name: &str,
    shelves: &[ShelfId],
    accept_risk: bool,
) -> Result<(), ApiError> {
    if !accept_risk {
        guard::check(&local.replicator, topology, Change::Drain(shelves.to_vec())).await?;
    }
    ensure_placeable(local, topology, name, shelves, accept_risk)
}

/// Refuses a drain that the planner would not carry out.
fn ensure_placeable(
    local: &NodeContext,
    topology: &Topology,
    name: &str,
    shelves: &[ShelfId],
    accept_risk: bool,
) -> Result<(), ApiError> {
    let sites = local.machines.current().shelf_sites();
    let mut planner_input = PlannerInput {
        sites: &sites,
        capacity: &topology.capacity,
        groups: &by_group(&topology.assignments()),
        // The forecast includes the risky moves, so that a refusal can name them.
        shelves: local.replicator.health().conditions(&sites, |shelf| {
            shelves
                .contains(&shelf)
                .then_some(Drain::AtAnyRisk)
                .or(topology.drain(shelf))
        }),
    };
    let pruned_groups = planner_input.without_surplus_learners();
    if topology.cluster.level >= Level::GROWTH {
        planner_input.groups = &pruned_groups;
    }
    let DrainForecast {
        unplaceable_groups: mut stuck,
        less_safe_groups: mut weakened,
        site_bound_groups: mut waiting,
    } = DrainForecast::default();
    for forecast in shelves.iter().map(|shelf| planner_input.forecast_drain(*shelf)) {
        stuck.extend(forecast.unplaceable_groups);
        weakened.extend(forecast.less_safe_groups);
        waiting.extend(forecast.site_bound_groups);
    }
    let others = sites
        .iter()
        .map(|site| site.shelf)
        .filter(|other| !shelves.contains(other));
    let unavailable_shelves = others.filter_map(|other| {
        let reason = unavailable_reason(planner_input.shelves.get(&other)?)?;
        Some(format!(" {} {reason}.", local.names.qualified_shelf(other)))
    });
    let unavailable_shelves: String = unavailable_shelves.collect();
    let drained = sites.iter().find(|location| shelves.contains(&location.shelf));
    let site = drained.and_then(ShelfLocation::site_name).unwrap_or_default();
    if !stuck.is_empty() && drained.is_some_and(|location| !location.is_active()) {
        return Err(ApiError::refused(format_args!(
            "{name} cannot be drained: no other shelf at the site {site} can take a replica of {}.{unavailable_shelves} Add a \
             node or shelf there first, or end the standby: holdfast site standby --none",
            list(&stuck)
        )));
    }
    if !stuck.is_empty() {
        let voters = |group: &GroupId| planner_input.groups.get(group).map(|rows| voter_count(rows, *group));
        return Err(ApiError::refused(format_args!(
            "{name} cannot be drained: no other shelf can take a replica of {}.{unavailable_shelves} Add a node or shelf first{}",
            list(&stuck),
            drain_alternative(&Vec::from_iter(stuck.iter().filter_map(voters)))
        )));
    }
    if accept_risk {
        return Ok(());
    }
    ensure_no_risk(name, site, &waiting, &weakened, &unavailable_shelves)
}

/// Refuses a drain that needs `--accept-risk`, because groups would wait for a shelf at `site`, or be less safe.
pub fn ensure_no_risk(
    name: &str,
    site: &str,
    waiting: &[GroupId],
    weakened: &[GroupId],
    unavailable_shelves: &str,
) -> Result<(), ApiError> {
    if !waiting.is_empty() {
        return Err(ApiError::refused(format_args!(
            "draining {name} would not finish: no other shelf at the site {site} can take a replica of {}, and no other site may \
             get the majority.{unavailable_shelves} Nothing was changed. Add a node or shelf there first. To give up the whole \
             site, drain each of its nodes with --accept-risk",
            list(waiting)
        )));
    }
    if !weakened.is_empty() {
        return Err(ApiError::refused(format_args!(
            "draining {name} would lower what the cluster survives: two replicas of {} would share a site, a node or a label, \
             and one failure would take both.{unavailable_shelves} Nothing was changed. To drain it anyway, add --accept-risk",
            list(weakened)
        )));
    }
    Ok(())
}

fn list(groups: &[GroupId]) -> String {
    group_list(BTreeSet::from_iter(groups.iter().map(|group| group.0)))
}

/// Suggests an alternative when groups with these voter counts have no shelf to move to.
pub fn drain_alternative(voters: &[usize]) -> &'static str {
    if voters.contains(&1) {
        ": it has the only replica"
    } else if voters.iter().any(|count| *count > 3) {
        ", or do with three replicas: holdfast group resize --replicas 3 --directory 3"
    } else {
        ", or replace it as if it were lost: the other replicas serve meanwhile"
    }
}

/// Returns why a shelf accepts no replicas.
pub(super) fn unavailable_reason(shelf: &ShelfCondition) -> Option<&'static str> {
    match shelf.free_space {
        _ if shelf.drain.is_some() => Some(admin_api::ShareRow::DRAINED),
        _ if shelf.is_unavailable => Some("is down"),
        FreeSpaceClass::Enough => None,
        _ => Some("is too full"),
    }
}
