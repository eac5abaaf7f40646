//! Declares the standby site, switches the roles of two sites, and reports how far the cluster has followed.
//!
//! The checks here are an early warning. The planner moves votes without loss whatever fails later (`docs/developer/sites.md`).

use std::collections::BTreeSet;

use admin_api::{
    Done, GetSiteProgress, GetStoredRoles, ListKeptReplicas, SetStandby, SiteProgress, StoredRoles, SwitchSites,
    group_list,
};
use cluster_directory::{ChangeError, Read, SetSiteRoles, Topology};
use mail_model::{GroupId, NodeId};
use membership::guard::{self, Change};
use placement::{Assignment, PlannerInput, SiteRole, SiteShortage, Stage, by_group, voter_count};

use super::failure::ApiError;
use super::forward::call_each;
use super::{CallContext, inventory};
use crate::limits::{EACH_NODE_READ_TIMEOUT, SWITCH_LAG_MS_MAX};

pub(super) async fn set_standby(node: CallContext, call: SetStandby) -> Result<Done, ApiError> {
    let topology = inventory::fresh_topology(&node).await?;
    let (roles, wanted) = (&topology.site_roles, call.site.as_deref());
    let former = roles.site_with(SiteRole::Former);
    if former.is_none() && roles.site_with(SiteRole::Standby) == wanted {
        return Ok(Done {});
    }
    if let Some(name) = wanted {
        // The only other site may have no nodes yet.
        if site_names(&topology).len() > 1 {
            ensure_site_exists(&topology, name)?;
        }
        if former.is_none() && topology.primary_site() == Some(name) {
            return Err(ApiError::refused(format_args!(
                "{name} is the primary site. To exchange the roles, run holdfast site switch with the name of the standby"
            )));
        }
    }
    let command = SetSiteRoles {
        epoch: roles.epoch,
        standby: call.site.clone(),
        releases_former: former.is_some(),
    };
    command.check(&topology).map_err(ChangeError::Rejected)?;
    if let Some(former) = former
        && !call.discard
        && !node.directory.site_merge(Read::Fresh).await?.is_complete()
    {
        return Err(ApiError::refused(format_args!(
            "the former primary {former} may have mail that no other site has. Nothing was changed. Run holdfast site merge \
             first, or add --discard to delete that mail"
        )));
    }
    if former.is_some() && call.discard {
        ensure_promoted(&node, &topology).await?;
    }
    let change = match former {
        Some(_) if call.discard => Change::Reduce(groups_with_kept_replicas(&node, &topology).await?),
        Some(_) if !call.accept_risk => Change::ReleaseFormer,
        _ => Change::Reduce(topology.groups.iter().map(|info| info.id).collect()),
    };
    guard::check(&node.local.replicator, &topology, change).await?;
    if let Some(standby) = wanted {
        ensure_nodes_answer(&node, &topology, Some(standby))?;
        ensure_room(&node, &topology, standby, call.accept_risk)?;
    }
    node.directory.change(command).await?;
    Ok(Done {})
}

async fn ensure_promoted(node: &CallContext, topology: &Topology) -> Result<(), ApiError> {
    let waiting = guard::awaiting_promotion(&node.local.replicator, topology).await;
    if waiting.is_empty() {
        return Ok(());
    }
    Err(ApiError::refused(format_args!(
        "the promotion has not recovered {} yet. Nothing was changed. Repeat holdfast site promote first",
        group_list(waiting)
    )))
}

/// The groups of which a reachable node of the former primary has a replica. A shelf that it cannot list yet may have any.
async fn groups_with_kept_replicas(node: &CallContext, topology: &Topology) -> Result<BTreeSet<GroupId>, ApiError> {
    let nodes = call_each(node, &ListKeptReplicas {}).await?.replies;
    if nodes.iter().any(|other| !other.reply.troubles.is_empty()) {
        return Ok(topology.groups.iter().map(|info| info.id).collect());
    }
    let kept = nodes.iter().flat_map(|other| &other.reply.replicas);
    Ok(kept.map(|row| GroupId(row.group)).collect())
}

pub(super) async fn switch(node: CallContext, call: SwitchSites) -> Result<Done, ApiError> {
    let topology = inventory::fresh_topology(&node).await?;
    let (roles, name) = (&topology.site_roles, call.site.as_str());
    if roles.site_with(SiteRole::Standby) == Some(name) && !site_names(&topology).contains(name) {
        return Err(ApiError::refused(format_args!("the standby {name} has no nodes yet")));
    }
    ensure_site_exists(&topology, name)?;
    let (Some(standby), Some(primary)) = (roles.site_with(SiteRole::Standby), topology.primary_site()) else {
        return Err(ApiError::refused(
            "the cluster has no standby site. Declare one with holdfast site standby",
        ));
    };
    if standby != name {
        return Ok(Done {});
    }
    let command = SetSiteRoles {
        epoch: roles.epoch,
        standby: Some(primary.to_owned()),
        releases_former: false,
    };
    command.check(&topology).map_err(ChangeError::Rejected)?;
    ensure_nodes_answer(&node, &topology, None)?;
    Box::pin(ensure_caught_up(&node, &topology, standby)).await?;
    ensure_room(&node, &topology, primary, call.accept_risk)?;
    node.directory.change(command).await?;
    Ok(Done {})
}

pub(super) async fn progress(node: CallContext, _: GetSiteProgress) -> Result<SiteProgress, ApiError> {
    let topology = inventory::fresh_topology(&node).await?;
    let stored = call_each(&node, &GetStoredRoles {}).await?;
    let (active, groups) = (topology.active_site(), by_group(&topology.assignments()));
    let standby = topology.site_roles.site_with(SiteRole::Standby);
    let mut report = SiteProgress {
        primary: topology.primary_site().map(str::to_owned),
        standby: standby.map(str::to_owned),
        has_standby_nodes: standby.is_some_and(|name| site_names(&topology).contains(name)),
        groups: groups.len(),
        down: stored.unanswered.into_iter().map(|other| other.node).collect(),
        ..SiteProgress::default()
    };
    // The start guard applies to the nodes of the primary site, and to those that still have a vote.
    let mut voting_nodes: BTreeSet<NodeId> = BTreeSet::new();
    for rows in groups.values() {
        let is_misplaced = |row: &&Assignment| row.votes && !row.retired && !active.contains(row.place.node);
        voting_nodes.extend(rows.iter().filter(is_misplaced).map(|row| row.place.node));
        let has_copy = || {
            rows.iter()
                .any(|row| is_complete(row) && !active.contains(row.place.node))
        };
        if rows.iter().any(|row| is_misplaced(&row)) {
            report.groups_switching += 1;
        } else if report.has_standby_nodes && !has_copy() {
            report.groups_without_copy += 1;
        }
    }
    let open_groups = topology.open_mail_groups();
    let mail_voters = open_groups.filter_map(|info| Some(voter_count(groups.get(&info.id)?, info.id)));
    report.replicas = mail_voters.min().unwrap_or(0);
    report.directory_voters = groups
        .get(&GroupId::SYSTEM)
        .map_or(0, |rows| voter_count(rows, GroupId::SYSTEM));
    let goal = active.limit(topology.seats.goal, &groups);
    report.is_growing = goal.replicas > Some(report.replicas) || goal.directory > Some(report.directory_voters);
    for info in &topology.nodes {
        let reply = stored.replies.iter().find(|reply| reply.node == info.record.name);
        let has_stored = reply.is_some_and(|reply| reply.reply.epoch >= topology.site_roles.epoch);
        if standby.is_some() && !has_stored && (active.contains(info.id) || voting_nodes.contains(&info.id)) {
            report.unconfirmed.push(info.record.name.clone());
        }
    }
    Ok(report)
}

pub(super) async fn stored_roles(node: CallContext, _: GetStoredRoles) -> Result<StoredRoles, ApiError> {
    let epoch = node.local.replicator.site_guard().saved_epoch;
    Ok(StoredRoles { epoch })
}

fn is_complete(row: &Assignment) -> bool {
    !row.retired && row.stage == Stage::Member
}

/// The sites that have nodes.
fn site_names(topology: &Topology) -> BTreeSet<&str> {
    let sites = topology.nodes.iter().filter_map(|info| info.record.site.as_ref());
    sites.map(|site| site.name.as_str()).collect()
}

fn ensure_site_exists(topology: &Topology, name: &str) -> Result<(), ApiError> {
    let names = site_names(topology);
    if names.contains(name) {
        return Ok(());
    }
    let known = if names.is_empty() {
        "no node has a site in the cluster file".to_owned()
    } else {
        format!("the sites are {}", Vec::from_iter(names).join(", "))
    };
    Err(ApiError::not_found(format_args!("there is no site {name:?}: {known}")))
}

/// A node that misses a change of the roles could start without the guard against two primaries. The nodes of the site `exempt`
/// may be down, unless they have a vote.
fn ensure_nodes_answer(node: &CallContext, topology: &Topology, exempt: Option<&str>) -> Result<(), ApiError> {
    let (dead, rows) = (node.local.replicator.health().dead, topology.assignments());
    let down = topology.nodes.iter().filter(|info| {
        let site = info.record.site.as_ref().map(|site| site.name.as_str());
        let has_vote = || {
            rows.iter()
                .any(|row| row.place.node == info.id && row.votes && !row.retired)
        };
        dead.contains(&info.id) && (exempt.is_none() || site != exempt || has_vote())
    });
    let down: Vec<&str> = down.map(|info| info.record.name.as_str()).collect();
    if down.is_empty() {
        return Ok(());
    }
    Err(ApiError::refused(format_args!(
        "these nodes must store the new roles, and are down: {}. Nothing was changed. Start them, or remove them",
        down.join(", ")
    )))
}

/// Refuses unless the standby has a complete and recent replica of each open group. A voter there needs no proof.
async fn ensure_caught_up(node: &CallContext, topology: &Topology, standby: &str) -> Result<(), ApiError> {
    let points = node.local.replicator.standby_points(EACH_NODE_READ_TIMEOUT).await;
    let (active, groups) = (topology.active_site(), by_group(&topology.assignments()));
    let mut behind = Vec::new();
    for (group, rows) in &groups {
        let is_recent = points.get(group).is_some_and(|point| point.lag_ms <= SWITCH_LAG_MS_MAX);
        let is_ready =
            |row: &Assignment| is_complete(row) && !active.contains(row.place.node) && (row.votes || is_recent);
        if !rows.iter().any(is_ready) && !topology.seats.forming.contains(group) {
            behind.push(group.0);
        }
    }
    let which = match behind.len() {
        0 => return Ok(()),
        1 => group_list(behind),
        count => format!("{count} groups"),
    };
    Err(ApiError::refused(format_args!(
        "the standby {standby} has not caught up with {which}. Nothing was changed. holdfast site list shows its lag"
    )))
}

/// Refuses roles for which a site lacks shelves or space. `standby` is the future standby site.
fn ensure_room(node: &CallContext, topology: &Topology, standby: &str, accept_risk: bool) -> Result<(), ApiError> {
    let mut shelves = node.local.machines.current().shelf_sites();
    for site in shelves.iter_mut().filter_map(|shelf| shelf.site.as_mut()) {
        site.role = if site.name == standby {
            SiteRole::Standby
        } else {
            SiteRole::Active
        };
    }
    let (groups, health) = (by_group(&topology.assignments()), node.local.replicator.health());
    let input = PlannerInput {
        sites: &shelves,
        groups: &groups,
        shelves: health.conditions(&shelves, |shelf| topology.drain(shelf)),
        capacity: &topology.capacity,
    };
    let primary = site_names(topology).into_iter().find(|name| *name != standby);
    let primary = primary.unwrap_or_default();
    let risk = match input.site_shortage() {
        Some(SiteShortage::UsableShelves { needed, usable }) => {
            return Err(ApiError::refused(format_args!(
                "the voters need {needed} of the shelves at {primary}, and only {usable} can take a replica: the others are \
                 down, full or drained. Nothing was changed. holdfast shelf list shows them"
            )));
        }
        None => return Ok(()),
        Some(_) if accept_risk => return Ok(()),
        Some(SiteShortage::Voters { from, to }) => format!(
            "{primary} has too few shelves for {from} voters: groups would have only {to} there, until it gets more shelves"
        ),
        Some(SiteShortage::Space(role)) => {
            let name = if role == SiteRole::Standby { standby } else { primary };
            format!("the shelves at {name} are probably too small for the mail: holdfast capacity shows their sizes")
        }
    };
    Err(ApiError::refused(format_args!(
        "{risk}. Nothing was changed. To do it anyway, add --accept-risk"
    )))
}
