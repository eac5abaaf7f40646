//! Derives the problems of a cluster that has sites.
//!
//! Invariants
//! - A site that is down, waits or was replaced is one problem. Its nodes are not listed one by one.
//! - If the state of a site explains why groups have no leader, that problem is the critical one, and there is no other.

use std::collections::BTreeMap;
use std::time::Duration;

use super::{ClusterStatus, GroupStatus, NodeState, SiteRoleName, SiteStatus};
use crate::amounts::{abridged, time};
use crate::limits::STANDBY_LAG_MAX;
use crate::problem::{Problem, ProblemKind as Kind};

pub(super) fn from_status(status: &ClusterStatus) -> Vec<Problem> {
    let promotion = unfinished_promotion(status);
    let is_promoting = promotion.is_some();
    let lost_primary = status.sites.iter().find(|site| is_lost_primary(site, status));
    let cause = promotion
        .or_else(|| lost_primary.map(|site| promotion_advice(site, status)))
        .or_else(|| waiting_nodes(status));
    let mut problems = Vec::from_iter(cause.map(|problem| {
        if status.all_groups_have_leader() {
            problem
        } else {
            Problem {
                kind: Kind::NoLeader,
                subject: String::new(),
                ..problem
            }
        }
    }));
    problems.extend(no_serving_node(status));
    for site in &status.sites {
        if site.role == SiteRoleName::Former {
            problems.extend((!is_promoting).then(|| former_site(site, status)));
        } else if site.is_down() && lost_primary != Some(site) {
            problems.push(site_down(site, status));
        } else if site.role == SiteRoleName::Standby && status.all_groups_have_leader() {
            problems.extend(standby_problems(site, status));
        }
    }
    problems.extend(site_majorities(status));
    problems
}

/// The outage of a stretched cluster whose groups run only on storage-only nodes.
fn no_serving_node(status: &ClusterStatus) -> Option<Problem> {
    if status.sites.is_empty() || !status.all_groups_have_leader() {
        return None;
    }
    let mut down = Vec::new();
    for site in &status.sites {
        for node in site.nodes.iter().filter(|node| !site.storage_only.contains(node)) {
            if site.role != SiteRoleName::Active || !site.down.contains(node) {
                return None;
            }
            down.push(node.clone());
        }
    }
    let description = "only storage-only nodes are up, so no client is served";
    let advice = format!("bring back {}", abridged(&down));
    Some(Problem::new(Kind::NoLeader, "", description, &advice))
}

/// Whether no node of the primary answers, and a standby could take over.
fn is_lost_primary(site: &SiteStatus, status: &ClusterStatus) -> bool {
    let mut nodes = status.nodes.iter().filter(|node| site.nodes.contains(&node.name));
    site.role == SiteRoleName::Primary
        && status.standby.is_some()
        && site.is_down()
        && nodes.all(|node| node.state == NodeState::Down)
}

fn unfinished_promotion(status: &ClusterStatus) -> Option<Problem> {
    let fenced = status.sites.iter().find(|site| !site.fenced.is_empty());
    // The directory is promoted first. The groups that follow it still have their voters at the former site.
    let is_left = |group: &GroupStatus| {
        let mut voters = group.replicas.iter().filter(|replica| replica.votes.is_voter());
        group.leader.is_none() && voters.any(|voter| status.is_at_former_site(&voter.node))
    };
    let promoted = status.sites.iter().find(|site| site.role == SiteRoleName::Primary);
    let site = fenced.or(promoted.filter(|_| status.groups.iter().any(is_left)))?;
    let description = format!("the promotion of site {} is not finished", site.name);
    let advice = if site.role == SiteRoleName::Standby && status.all_groups_have_leader() {
        "the primary site runs, so it is withdrawn once all nodes of the standby are up"
    } else {
        "repeat holdfast site promote, and keep the other site off"
    };
    Some(Problem::new(Kind::SitePromotion, &site.name, &description, advice))
}

fn promotion_advice(primary: &SiteStatus, status: &ClusterStatus) -> Problem {
    let standby = status.standby.as_ref();
    let missing = standby.map_or(0, |standby| standby.groups_without_copy.len());
    let copy = match standby.and_then(|standby| standby.recovery_point_ms) {
        Some(time_ms) if missing == 0 => format!("the standby has all mail until {} UTC", time(time_ms)),
        _ => format!("the standby lacks {missing} of {} groups", status.groups.len()),
    };
    let description = format!("the primary site {} is down, and {copy}", primary.name);
    let advice = "bring that site back; or make sure that it is off, and run holdfast site promote";
    Problem::new(Kind::SiteDown, &primary.name, &description, advice)
}

fn waiting_nodes(status: &ClusterStatus) -> Option<Problem> {
    let site = status.sites.iter().find(|site| !site.waiting.is_empty())?;
    let description = format!(
        "site {} waits to learn whether the other site was promoted, and runs no replica on {}",
        site.name,
        abridged(&site.waiting)
    );
    let advice = "bring back the other site; or make sure that it was not promoted, and run holdfast site start";
    Some(Problem::new(Kind::SiteWaiting, &site.name, &description, advice))
}

fn former_site(site: &SiteStatus, status: &ClusterStatus) -> Problem {
    let name = &site.name;
    let (state, merge) = if site.is_merged {
        ("is merged, and the cluster has no standby", "")
    } else {
        (
            "may have mail that the promotion has lost",
            "holdfast site merge, and then ",
        )
    };
    let description = format!("the former primary site {name} {state}");
    let start = if site.is_down() { "start it, " } else { "" };
    let recover = if status.all_groups_have_leader() {
        ""
    } else {
        "end the outage, "
    };
    let advice = format!("{start}{recover}run {merge}holdfast site standby {name}");
    Problem::new(Kind::SiteFormer, name, &description, &advice)
}

fn site_down(site: &SiteStatus, status: &ClusterStatus) -> Problem {
    let needed = &status.survival.service.nodes_not;
    let standby = status.standby.as_ref();
    let is_switching = standby.is_some_and(|standby| !standby.groups_switching.is_empty());
    let is_served = status.all_groups_have_leader() && no_serving_node(status).is_none();
    let (effect, advice) = match (is_served, site.role) {
        (false, SiteRoleName::Standby) if is_switching => (
            ", and the switch has not moved all its votes",
            "bring it back; or make sure that it is off, and run holdfast site promote".to_owned(),
        ),
        (false, _) => ("", "bring it back".to_owned()),
        (true, SiteRoleName::Standby) => (", so new mail has no copy at the standby", "bring it back".to_owned()),
        (true, _) => {
            let caution = if needed.is_empty() {
                String::new()
            } else {
                format!(". Until it is back, do not stop {}", abridged(needed))
            };
            let advice = format!("the service needs no action{caution}");
            (", and the other sites serve all accounts", advice)
        }
    };
    let first_node = status.nodes.iter().find(|node| site.nodes.contains(&node.name));
    let cause = first_node.and_then(|node| Some(format!(" (node {}: {})", node.name, node.reason.as_ref()?)));
    let description = format!("site {} is down{effect}{}", site.name, cause.unwrap_or_default());
    Problem::new(Kind::SiteDown, &site.name, &description, &advice)
}

fn standby_problems(site: &SiteStatus, status: &ClusterStatus) -> Vec<Problem> {
    let Some(standby) = &status.standby else {
        return Vec::new();
    };
    let (name, mut problems) = (&site.name, Vec::new());
    if !standby.groups_without_copy.is_empty() {
        let (missing, all) = (standby.groups_without_copy.len(), status.groups.len());
        let copy = standby.missing_copy();
        let description = format!("the standby site {name} has no {copy} of {missing} of {all} groups");
        let advice = if site.nodes.is_empty() {
            "add a node there with holdfast node add"
        } else {
            "holdfast plan show has the progress"
        };
        problems.push(Problem::new(Kind::StandbyBehind, "copies", &description, advice));
    }
    if standby
        .lag_ms
        .is_some_and(|ms| Duration::from_millis(ms) > STANDBY_LAG_MAX)
    {
        let description = format!("the standby site {name} lags by {}", standby.describe_lag());
        let advice = "check its disks, and the link between the sites";
        problems.push(Problem::new(Kind::StandbyBehind, "lag", &description, advice));
    }
    problems
}

/// In a stretched cluster, the sites that hold the majority of a group with at least three voters.
fn site_majorities(status: &ClusterStatus) -> Vec<Problem> {
    if status.sites.len() < 3 || status.sites.iter().any(|site| site.role != SiteRoleName::Active) {
        return Vec::new();
    }
    let mut site_of: BTreeMap<&str, &str> = BTreeMap::new();
    for site in &status.sites {
        site_of.extend(site.nodes.iter().map(|node| (node.as_str(), site.name.as_str())));
    }
    let mut majorities: BTreeMap<&str, Vec<u32>> = BTreeMap::new();
    for (group, voters) in status.groups.iter().flat_map(GroupStatus::voters) {
        let sites = Vec::from_iter(voters.iter().filter_map(|it| site_of.get(it.node.as_str()).copied()));
        let has_majority = |site: &&str| sites.iter().filter(|other| *other == site).count() * 2 > voters.len();
        if let Some(site) = sites.iter().copied().find(has_majority).filter(|_| voters.len() >= 3) {
            majorities.entry(site).or_default().push(group);
        }
    }
    let problems = majorities.into_iter().map(|(site, mut groups)| {
        groups.dedup();
        let (count, all) = (groups.len(), status.groups.len());
        let description =
            format!("site {site} has the majority of {count} of {all} groups, so its loss would stop them");
        let advice = "give each site a healthy shelf with free space; holdfast plan show has the progress";
        Problem::new(Kind::SiteMajority, site, &description, advice)
    });
    problems.collect()
}
