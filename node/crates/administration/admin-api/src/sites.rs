//! The calls that change the roles of a cluster's sites, and follow that change.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Declares the standby site, or ends the roles. The groups follow by themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetStandby {
    /// The standby site. Without it, all sites are active.
    #[serde(default)]
    pub site: Option<String>,
    /// After a promotion: deletes what only the former primary has, although it is not merged.
    #[serde(default)]
    pub discard: bool,
    /// The administrator accepts that groups lose voters, or that a site may be too small.
    #[serde(default)]
    pub accept_risk: bool,
}

/// Makes the standby site the primary, and the primary the standby. The votes move afterwards, without loss.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SwitchSites {
    /// The site that becomes the primary. Nothing changes if it is the primary already.
    pub site: String,
    /// The administrator accepts that groups lose voters, or that the site may be too small.
    #[serde(default)]
    pub accept_risk: bool,
}

/// Shows how far nodes and groups have followed the roles of the sites.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetSiteProgress {}

/// The reply to [`GetSiteProgress`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SiteProgress {
    /// The site that should have all voters, if there is only one.
    pub primary: Option<String>,
    /// The standby site.
    pub standby: Option<String>,
    /// Whether the standby site has nodes.
    pub has_standby_nodes: bool,
    /// The number of groups, with the directory.
    pub groups: usize,
    /// The groups whose votes have yet to move to the primary site.
    pub groups_switching: usize,
    /// The other groups that have no complete replica at the standby site yet.
    pub groups_without_copy: usize,
    /// The fewest voters that a mail group has.
    pub replicas: usize,
    /// The voters of the directory.
    pub directory_voters: usize,
    /// Whether groups are about to get more voters, as after a switch from a smaller site.
    pub is_growing: bool,
    /// The nodes that must store the roles, and have not confirmed that.
    pub unconfirmed: Vec<String>,
    /// The nodes that do not answer.
    pub down: Vec<String>,
}

/// Asks a node which roles of the sites it has stored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetStoredRoles {}

/// The reply to [`GetStoredRoles`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoredRoles {
    /// The number of the roles that the node would obey after a restart. It rises with each change.
    pub epoch: u64,
}
