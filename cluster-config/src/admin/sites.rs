//! What a node knows about the sites of its cluster.

use std::collections::BTreeMap;

use placement::SiteRole;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A node's view of the sites.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SiteReport {
    /// Rises with each change of the roles. The report with the highest epoch wins.
    pub epoch: u64,
    /// The site that is the standby.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub standby: Option<String>,
    /// The site that was the primary before a promotion, and has no new role yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former: Option<String>,
    /// Whether the merge of that site is complete.
    #[serde(default)]
    pub is_merged: bool,
    /// Every node that has a site.
    pub nodes: Vec<NodeSiteRow>,
    /// At a standby node: the recovery points of its replicas that are not empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recovery_points: Vec<RecoveryPointRow>,
    /// Whether the node runs no replica until the other site or an administrator clears it.
    #[serde(default)]
    pub is_waiting: bool,
    /// Whether the node has the fence of a promotion that is not finished.
    #[serde(default)]
    pub is_fenced: bool,
}

impl SiteReport {
    /// The lag of this node's standby replica that is furthest behind.
    #[must_use]
    pub fn lag_ms(&self) -> Option<u64> {
        self.recovery_points.iter().map(|point| point.lag_ms).max()
    }

    /// The role of the site `name`.
    #[must_use]
    pub fn role_of(&self, name: &str) -> SiteRole {
        if self.former.as_deref() == Some(name) {
            SiteRole::Former
        } else if self.standby.as_deref() == Some(name) {
            SiteRole::Standby
        } else {
            SiteRole::Active
        }
    }
}

/// The number of nodes at each site that may have voters.
#[derive(Clone, Debug)]
pub struct VotingNodes(Vec<usize>);

impl VotingNodes {
    /// Without sites, all `nodes` may have voters.
    #[must_use]
    pub fn new(sites: Option<&SiteReport>, nodes: usize) -> Self {
        let Some(sites) = sites else { return Self(vec![nodes]) };
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for row in &sites.nodes {
            if sites.role_of(&row.site) == SiteRole::Active {
                *counts.entry(&row.site).or_default() += 1;
            }
        }
        Self(counts.into_values().collect())
    }

    /// How many nodes a group with this many voters can use. With three sites or more, no site may get a majority.
    #[must_use]
    pub fn usable_by(&self, voters: usize) -> usize {
        let per_site_max = if self.0.len() >= 3 {
            (voters / 2).max(1)
        } else {
            usize::MAX
        };
        self.0.iter().map(|nodes| per_site_max.min(*nodes)).sum()
    }
}

/// The site of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeSiteRow {
    /// The name of the node.
    pub node: String,
    /// The name of its site.
    pub site: String,
    /// Whether the node serves no clients.
    #[serde(default)]
    pub storage_only: bool,
}

/// How much of a group the standby has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RecoveryPointRow {
    /// The group.
    pub group: u32,
    /// The standby has every write that was acknowledged before this time, in milliseconds since 1970.
    pub time_ms: u64,
    /// How long ago that was when the node reported it, in milliseconds.
    pub lag_ms: u64,
}
