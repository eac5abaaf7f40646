//! Sites and their roles (DESIGN D48). `docs/developer/sites.md` has the states and invariants.
//!
//! [`NodeSite`], [`SiteRole`] and [`SiteRoles`] are stored and sent, so their CBOR indices never change.

use std::collections::BTreeMap;
use std::fmt;

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Where a node is, as its cluster file says.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Encode, Decode, JsonSchema)]
pub struct NodeSite {
    /// The name of the site.
    #[n(0)]
    pub name: String,
    /// The node stores and votes, but serves no clients, and leads only if no other voter can.
    #[n(1)]
    pub storage_only: bool,
}

/// What the nodes of a site may hold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum SiteRole {
    /// Voters: the site is the primary, or part of a stretched cluster.
    #[default]
    #[n(0)]
    Active,
    /// A learner of each group.
    #[n(1)]
    Standby,
    /// No running replica. The site was the primary until the standby was promoted, and keeps its old replicas for a merge.
    #[n(2)]
    Former,
}

/// The roles of a cluster's sites. At most one site is not active.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SiteRoles {
    /// Rises with each change of the roles.
    #[n(0)]
    pub epoch: u64,
    /// The site that is not active, and its role.
    #[n(1)]
    pub inactive: Option<(String, SiteRole)>,
}

impl fmt::Display for NodeSite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let suffix = if self.storage_only { " (storage only)" } else { "" };
        write!(f, "{}{suffix}", self.name)
    }
}

impl SiteRoles {
    /// Whether the cluster has never had roles.
    #[must_use]
    pub fn is_initial(&self) -> bool {
        *self == Self::default()
    }

    /// The sites of all `nodes`, with their roles. Empty unless every node has a site.
    pub fn resolve_all<'s>(
        &self,
        nodes: impl Iterator<Item = (NodeId, Option<&'s NodeSite>)>,
    ) -> BTreeMap<NodeId, Site> {
        let sites = nodes.map(|(node, site)| Some((node, self.resolve(site?))));
        sites.collect::<Option<_>>().unwrap_or_default()
    }

    /// The role of the site `name`.
    #[must_use]
    pub fn role_of(&self, name: &str) -> SiteRole {
        match &self.inactive {
            Some((site, role)) if site == name => *role,
            _ => SiteRole::Active,
        }
    }

    /// The site that has `role`, which is not `Active`.
    #[must_use]
    pub fn site_with(&self, role: SiteRole) -> Option<&str> {
        let (site, its_role) = self.inactive.as_ref()?;
        (*its_role == role).then_some(site.as_str())
    }

    /// The site of a node, with its current role.
    #[must_use]
    pub fn resolve(&self, node: &NodeSite) -> Site {
        Site {
            name: node.name.clone(),
            role: self.role_of(&node.name),
            storage_only: node.storage_only,
        }
    }
}

/// A node's site as placement sees it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Site {
    /// The name of the site.
    pub name: String,
    /// The role of the site.
    pub role: SiteRole,
    /// See [`NodeSite::storage_only`].
    pub storage_only: bool,
}

impl Site {
    /// Whether clients are sent to the node, and whether it takes on work for the whole cluster, such as sending mail.
    #[must_use]
    pub fn is_serving(&self) -> bool {
        self.role == SiteRole::Active && !self.storage_only
    }
}
