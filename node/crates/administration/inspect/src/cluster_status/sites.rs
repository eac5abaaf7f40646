//! The sites of a cluster and the state of its standby, assembled from the reports of its nodes.

use std::collections::BTreeMap;

use cluster_config::admin::{NodeReport, RecoveryPointRow, SiteReport};
use placement::SiteRole;
use serde::Serialize;

use super::{GroupStatus, NodeState, NodeStatus};
use crate::amounts;

/// The role of a site, as administrators see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum SiteRoleName {
    /// The site has voters, and the cluster has no standby.
    Active,
    /// The site has all voters.
    Primary,
    /// The site follows each group.
    Standby,
    /// The site was the primary until the other one was promoted.
    Former,
}

impl SiteRoleName {
    /// The name in output.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Primary => "primary",
            Self::Standby => "standby",
            Self::Former => "former",
        }
    }
}

/// One site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SiteStatus {
    /// Its name.
    pub name: String,
    /// Its role.
    pub role: SiteRoleName,
    /// Its nodes.
    pub nodes: Vec<String>,
    /// The nodes that serve no clients.
    pub storage_only: Vec<String>,
    /// The nodes that are down or isolated.
    pub down: Vec<String>,
    /// The nodes that wait for clearance.
    pub waiting: Vec<String>,
    /// The nodes that have the fence of an unfinished promotion.
    pub fenced: Vec<String>,
    /// Whether it is a former primary whose merge is complete.
    pub is_merged: bool,
}

impl SiteStatus {
    fn new(name: &str, role: SiteRoleName) -> Self {
        Self {
            name: name.to_owned(),
            role,
            nodes: Vec::new(),
            storage_only: Vec::new(),
            down: Vec::new(),
            waiting: Vec::new(),
            fenced: Vec::new(),
            is_merged: false,
        }
    }

    /// Whether the site has nodes, and none of them is up.
    #[must_use]
    pub fn is_down(&self) -> bool {
        !self.nodes.is_empty() && self.down.len() == self.nodes.len()
    }

    /// What is special about its nodes, such as "down: n1; storage only: n3". Empty if nothing is.
    #[must_use]
    pub fn note(&self) -> String {
        let lists = [
            ("down", &self.down),
            ("waiting for clearance", &self.waiting),
            ("fenced for a promotion", &self.fenced),
            ("storage only", &self.storage_only),
        ];
        let lists = lists.into_iter().filter(|(_, nodes)| !nodes.is_empty());
        Vec::from_iter(lists.map(|(state, nodes)| format!("{state}: {}", amounts::abridged(nodes)))).join("; ")
    }
}

/// How much the standby has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StandbyStatus {
    /// The name of its site.
    pub site: String,
    /// The lag of the group that is furthest behind, among those that it has. Absent if it has none.
    pub lag_ms: Option<u64>,
    /// It has everything that those groups acknowledged before this time, in milliseconds since 1970.
    pub recovery_point_ms: Option<u64>,
    /// The groups of which no answering node of the standby has a copy.
    pub groups_without_copy: Vec<u32>,
    /// The groups that still have voters there, because a switch is in progress.
    pub groups_switching: Vec<u32>,
    /// Whether a node of the standby does not answer. It may have the copies that seem to be missing.
    #[serde(skip)]
    has_node_down: bool,
}

impl StandbyStatus {
    /// The lag for humans.
    #[must_use]
    pub fn describe_lag(&self) -> String {
        match self.lag_ms {
            None => "unknown".to_owned(),
            Some(ms @ 0..10_000) => format!("{}.{} s", ms / 1_000, ms % 1_000 / 100),
            Some(ms) => amounts::duration(ms / 1_000),
        }
    }

    /// What [`Self::groups_without_copy`] are known to lack.
    pub(super) fn missing_copy(&self) -> &'static str {
        if self.has_node_down { "reachable copy" } else { "copy" }
    }

    /// What the standby lacks or does at the moment. Empty if it follows every group.
    #[must_use]
    pub fn note(&self) -> String {
        let without_copy = format!("groups without a {}", self.missing_copy());
        let lists = [
            (without_copy.as_str(), &self.groups_without_copy),
            ("switch in progress, groups left", &self.groups_switching),
        ];
        let lists = lists.into_iter().filter(|(_, groups)| !groups.is_empty());
        Vec::from_iter(lists.map(|(state, groups)| format!("{state}: {}", groups.len()))).join("; ")
    }
}

/// The sites according to the report with the newest roles.
pub(super) struct SiteView<'a> {
    pub(super) newest: Option<&'a SiteReport>,
    /// The site of each node.
    node_sites: BTreeMap<&'a str, &'a str>,
    /// Each answering node's own report.
    reports: BTreeMap<&'a str, &'a SiteReport>,
}

impl<'a> SiteView<'a> {
    pub(super) fn new(reports: impl Iterator<Item = &'a NodeReport>) -> Self {
        let reports = reports.filter_map(|report| Some((report.node.as_str(), report.sites.as_deref()?)));
        let reports = BTreeMap::from_iter(reports);
        let newest = reports
            .values()
            .copied()
            .max_by_key(|report| (report.epoch, report.nodes.len()));
        let rows = newest.into_iter().flat_map(|report| &report.nodes);
        Self {
            newest,
            node_sites: rows.map(|row| (row.node.as_str(), row.site.as_str())).collect(),
            reports,
        }
    }

    /// The role of a node's site. Without sites, every node is active.
    pub(super) fn role_of(&self, node: &str) -> SiteRole {
        match (self.newest, self.node_sites.get(node)) {
            (Some(newest), Some(site)) => newest.role_of(site),
            _ => SiteRole::Active,
        }
    }

    /// Whether a node waits for clearance. A node of a former site is never cleared.
    pub(super) fn is_waiting(&self, node: &str) -> bool {
        self.role_of(node) != SiteRole::Former && self.reports.get(node).is_some_and(|report| report.is_waiting)
    }

    /// The sites, by name.
    pub(super) fn sites(&self, nodes: &[NodeStatus]) -> Vec<SiteStatus> {
        let Some(newest) = self.newest else { return Vec::new() };
        let states = BTreeMap::from_iter(nodes.iter().map(|node| (node.name.as_str(), node.state)));
        let is_merged = self.reports.values().any(|it| it.epoch == newest.epoch && it.is_merged);
        let new_site = |name: &str| {
            let role = match newest.role_of(name) {
                SiteRole::Active if newest.standby.is_none() && newest.former.is_none() => SiteRoleName::Active,
                SiteRole::Active => SiteRoleName::Primary,
                SiteRole::Standby => SiteRoleName::Standby,
                SiteRole::Former => SiteRoleName::Former,
            };
            SiteStatus {
                is_merged: is_merged && role == SiteRoleName::Former,
                ..SiteStatus::new(name, role)
            }
        };
        // A standby may be declared before it has nodes.
        let inactive = newest.standby.iter().chain(&newest.former);
        let mut sites = BTreeMap::from_iter(inactive.map(|name| (name.as_str(), new_site(name))));
        for row in &newest.nodes {
            let site = sites.entry(row.site.as_str()).or_insert_with(|| new_site(&row.site));
            let name = row.node.as_str();
            for (nodes, is_listed) in [
                (&mut site.nodes, true),
                (&mut site.storage_only, row.storage_only),
                (&mut site.down, states.get(name) != Some(&NodeState::Up)),
                (&mut site.waiting, self.is_waiting(name)),
                (&mut site.fenced, self.reports.get(name).is_some_and(|it| it.is_fenced)),
            ] {
                nodes.extend(is_listed.then(|| name.to_owned()));
            }
        }
        sites.into_values().collect()
    }

    /// The state of the standby, if there is one.
    pub(super) fn standby(&self, groups: &[GroupStatus]) -> Option<StandbyStatus> {
        let site = self.newest?.standby.clone()?;
        let is_at_standby = |node: &str| self.role_of(node) == SiteRole::Standby;
        let mut best: BTreeMap<u32, RecoveryPointRow> = BTreeMap::new();
        for (_, report) in self.reports.iter().filter(|(node, _)| is_at_standby(node)) {
            for point in &report.recovery_points {
                let known = best.entry(point.group).or_insert(*point);
                if point.time_ms > known.time_ms {
                    *known = *point;
                }
            }
        }
        let points = || groups.iter().filter_map(|group| best.get(&group.group));
        let without_copy = groups.iter().filter(|group| !best.contains_key(&group.group));
        let switching = groups.iter().filter(|group| {
            let mut replicas = group.replicas.iter();
            replicas.any(|replica| replica.votes.is_voter() && is_at_standby(&replica.node))
        });
        let is_down = |node: &&str| is_at_standby(node) && !self.reports.contains_key(*node);
        Some(StandbyStatus {
            has_node_down: self.node_sites.keys().any(is_down),
            site,
            lag_ms: points().map(|point| point.lag_ms).max(),
            recovery_point_ms: points().map(|point| point.time_ms).min(),
            groups_without_copy: without_copy.map(|group| group.group).collect(),
            groups_switching: switching.map(|group| group.group).collect(),
        })
    }
}
