//! What must hold for the members of the groups, at every moment and after the faults have ended.
//!
//! Checked invariants
//! - No site of a stretched cluster has a majority of a group's voters: not in the directory, and in neither half of a membership
//!   that any replica knows.
//! - After a promotion, the old site leads no group.
//! - During a switch, each site has a complete replica of each group.

use std::time::Duration;

use cluster_directory::Topology;
use mail_model::{GroupId, NodeId};
use placement::{Assignment, Groups, SiteRole, Stage, by_group, is_complete_group, wanted_members};
use replication::simulation;

use super::cluster::{Cluster, POLL_INTERVAL};

/// The interval at which the memberships are checked. A joint membership lasts about as long at 30 ms between sites.
const CHECK_INTERVAL: Duration = Duration::from_millis(40);
/// How long a cluster without faults may take until all replicas are in place.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(120);
/// The lag of a standby without faults.
const LAG_MS_MAX: u64 = 2_000;

/// Checks the running replicas. Returns the first violation.
pub(super) async fn watch(cluster: &Cluster) -> String {
    loop {
        if let Err(violation) = check_replicas(cluster) {
            return violation;
        }
        simulation::sleep(CHECK_INTERVAL).await;
    }
}

/// A careless administrator may have only one site, or remove one of three.
fn must_stay_spread(cluster: &Cluster) -> bool {
    cluster.layout.standby.is_none() && cluster.copy_guard.is_none()
}

fn check_replicas(cluster: &Cluster) -> Result<(), String> {
    if let Some(former) = cluster.former.get() {
        return check_leads_nothing(cluster, former);
    }
    if !must_stay_spread(cluster) {
        return Ok(());
    }
    for status in cluster.world.statuses() {
        let (mut old, mut new) = (Vec::<NodeId>::new(), Vec::<NodeId>::new());
        for (_, place, votes) in &status.members {
            old.extend(votes.old.then_some(place.node));
            new.extend(votes.new.then_some(place.node));
        }
        check_spread(cluster, status.group, &old, "the old half of a membership")?;
        check_spread(cluster, status.group, &new, "the new half of a membership")?;
    }
    Ok(())
}

/// For a site that is not cleared.
pub(super) fn check_leads_nothing(cluster: &Cluster, site: &str) -> Result<(), String> {
    for (index, node) in cluster.running(&cluster.at(site)) {
        if let Some(status) = node.status().into_iter().find(|status| status.leads) {
            let group = status.group;
            return Err(format!(
                "two primaries: node {index} of site {site} leads group {group}"
            ));
        }
    }
    Ok(())
}

fn check_spread(cluster: &Cluster, group: GroupId, voters: &[NodeId], source: &str) -> Result<(), String> {
    let sites = Vec::from_iter(voters.iter().map(|node| cluster.site_of(*node)));
    for site in &sites {
        if 2 * sites.iter().filter(|other| *other == site).count() > sites.len() {
            return Err(format!(
                "site {site} has the majority of group {group} in {source}: {sites:?}"
            ));
        }
    }
    Ok(())
}

/// Checks the rows that the leader of the directory has.
pub(super) fn check_rows(cluster: &Cluster, groups: &Groups) -> Result<(), String> {
    for (group, rows) in groups {
        if must_stay_spread(cluster) {
            let members = wanted_members(rows, *group).into_values();
            let voters = Vec::from_iter(members.filter(|(_, votes)| *votes).map(|(place, _)| place.node));
            check_spread(cluster, *group, &voters, "the directory")?;
        }
        if cluster.is_switching.get() {
            let complete = rows.iter().filter(|row| !row.retired && row.stage == Stage::Member);
            let sites = Vec::from_iter(complete.map(|row| cluster.site_of(row.place.node)));
            if let Some(site) = cluster.layout.sites.iter().copied().find(|site| !sites.contains(site)) {
                return Err(format!(
                    "site {site} has no complete replica of group {group}: {rows:?}"
                ));
            }
        }
    }
    Ok(())
}

/// Waits until all replicas are in place, all nodes have stored the roles, and a standby has caught up.
pub(super) async fn settle(cluster: &Cluster) -> Result<(), String> {
    let deadline = simulation::elapsed() + SETTLE_TIMEOUT;
    loop {
        match Box::pin(check_settled(cluster)).await {
            Ok(()) => return Ok(()),
            Err(reason) if simulation::elapsed() > deadline => {
                return Err(format!("the cluster does not heal: {reason}"));
            }
            Err(_) => simulation::sleep(POLL_INTERVAL).await,
        }
    }
}

async fn check_settled(cluster: &Cluster) -> Result<(), String> {
    let topology = Box::pin(cluster.topology()).await;
    let topology = topology.ok_or("the directory does not answer")?;
    let groups = by_group(&topology.assignments());
    for plan in &cluster.world.groups {
        let rows = &groups[&plan.group];
        if !is_in_place(&topology, plan.group, rows, plan.voters.len()) {
            return Err(format!(
                "the replicas of group {} are not in place: {rows:?}",
                plan.group
            ));
        }
    }
    for (index, node) in cluster.running(&cluster.all()) {
        // The directory still lists the replicas of a replaced disk until its node has reported the loss.
        let is_local = |row: &&Assignment| !row.retired && row.place.node == cluster.id(index);
        let mut local_rows = groups.values().flatten().filter(is_local);
        if let Some(row) = local_rows.find(|row| !node.is_running(row.replica)) {
            return Err(format!("node {index} does not run replica {}", row.replica));
        }
        let guard = node.site_guard();
        if guard.is_waiting || guard.is_fenced || guard.saved_epoch != topology.site_roles.epoch {
            return Err(format!("node {index} has {guard:?}, with {:?}", topology.site_roles));
        }
    }
    if topology.site_roles.site_with(SiteRole::Standby).is_some() {
        let leader = cluster.leader().ok_or("the directory has no leader")?;
        let points = Box::pin(leader.standby_points(Duration::from_secs(1))).await;
        if points.len() < groups.len() || points.values().any(|point| point.lag_ms > LAG_MS_MAX) {
            return Err(format!("the standby is behind: {points:?}"));
        }
    }
    Ok(())
}

/// Whether a group has as many of its first voters as fit at the active sites, and its learners at the standby.
fn is_in_place(topology: &Topology, group: GroupId, rows: &[Assignment], first_voters: usize) -> bool {
    let active = topology.active_site();
    let count = |role: SiteRole, votes: bool| {
        let live = rows.iter().filter(|row| !row.retired && row.votes == votes);
        live.filter(|row| active.role_of(row.place.node) == role).count()
    };
    let sites = topology.sites().into_values();
    let standby_nodes = sites.filter(|site| site.role == SiteRole::Standby).count();
    let learners = if group == GroupId::SYSTEM {
        standby_nodes
    } else {
        standby_nodes.min(1)
    };
    is_complete_group(rows, group)
        && count(SiteRole::Active, true) == first_voters.min(active.voters_max(group))
        && count(SiteRole::Standby, false) == learners
        && count(SiteRole::Standby, true) + count(SiteRole::Former, true) + count(SiteRole::Former, false) == 0
}
