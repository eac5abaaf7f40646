//! What nodes store and exchange for the guard against two primary sites (`replicas/site_guard`). The CBOR indices never change.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use placement::{SiteRole, SiteRoles};

/// The sites and their roles, according to one copy of the directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SiteLayout {
    /// When the directory was last recovered, and its count of changes to nodes and roles. A greater value is newer.
    #[n(0)]
    pub revision: (u64, u64),
    /// The roles.
    #[n(1)]
    pub roles: SiteRoles,
    /// The site of each node. Empty in a cluster without sites.
    #[n(2)]
    pub sites: BTreeMap<NodeId, String>,
    /// The next replica id that the directory assigns; 0 if unknown.
    #[n(3)]
    pub next_replica: u64,
}

impl SiteLayout {
    /// The role of a node's site. `None` unless the node has a site, and some site is a standby or a former primary.
    #[must_use]
    pub fn role_of(&self, node: NodeId) -> Option<SiteRole> {
        self.roles.inactive.as_ref()?;
        self.sites.get(&node).map(|site| self.roles.role_of(site))
    }

    /// Whether a node belongs to a primary site with a standby, or to that standby.
    #[must_use]
    pub fn is_guarded(&self, node: NodeId) -> bool {
        self.roles.site_with(SiteRole::Standby).is_some() && self.sites.contains_key(&node)
    }

    /// Whether a node's site was promoted, and the other site still has the role of the former primary.
    #[must_use]
    pub fn is_promoted(&self, node: NodeId) -> bool {
        self.roles.site_with(SiteRole::Former).is_some() && self.role_of(node) == Some(SiteRole::Active)
    }

    /// The nodes at a node's site, including that node.
    #[must_use]
    pub fn own_site_nodes(&self, node: NodeId) -> BTreeSet<NodeId> {
        self.nodes_where(|site| self.sites.get(&node) == Some(site))
    }

    /// The nodes that are not at a node's site.
    #[must_use]
    pub fn other_site_nodes(&self, node: NodeId) -> BTreeSet<NodeId> {
        self.nodes_where(|site| self.sites.get(&node) != Some(site))
    }

    fn nodes_where(&self, is_wanted: impl Fn(&String) -> bool) -> BTreeSet<NodeId> {
        let wanted = self.sites.iter().filter(|(_, site)| is_wanted(site));
        wanted.map(|(node, _)| *node).collect()
    }
}

/// A node's part in a promotion of its site.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub(crate) enum Fence {
    /// No promotion is under way.
    #[default]
    #[n(0)]
    Open,
    /// The node clears nobody.
    #[n(1)]
    Closed,
    /// The same, and the node may have recovered the directory.
    #[n(2)]
    Recovering,
}

/// A node's answer to the guard of another node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct GuardAnswer {
    /// The revision of the node's layout.
    #[n(0)]
    pub(crate) revision: (u64, u64),
    /// The node's voters may run.
    #[n(1)]
    pub(crate) is_cleared: bool,
    /// The node's fence, which is stored as closed at least, unless it is open.
    #[n(2)]
    pub(crate) fence: Fence,
    /// The node may lift its fence at any moment, so a promotion must not count it.
    #[n(3)]
    pub(crate) is_lifting: bool,
    /// The node's layout, if it is newer than that of the asking node.
    #[n(4)]
    pub(crate) layout: Option<SiteLayout>,
}
