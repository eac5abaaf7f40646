//! The nodes, shelves and sites of the simulated clusters.

use placement::{NodeSite, SiteRole, SiteRoles};

/// The site whose only node stores, but serves no clients.
const STORAGE_SITE: &str = "w";

#[derive(Clone, Copy)]
pub(super) struct Layout {
    pub(super) name: &'static str,
    /// The site of each node.
    pub(super) sites: &'static [&'static str],
    /// The shelves of each node.
    pub(super) shelves: usize,
    /// The site that is the standby at first.
    pub(super) standby: Option<&'static str>,
}

pub(super) const ONE_SITE: &[Layout] = &[
    Layout::new("3 nodes with two shelves each", &["a", "a", "a"], 2, None),
    Layout::new("1 node with four shelves", &["a"], 4, None),
    Layout::new("4 nodes", &["a", "a", "a", "a"], 1, None),
];

pub(super) const STRETCHED: &[Layout] = &[
    Layout::new("1+1+1", &["a", "b", "c"], 2, None),
    Layout::new("2+2+1", &["a", "a", "b", "b", STORAGE_SITE], 2, None),
];

pub(super) const TWO_NODES: Layout = Layout::new("1+1", &["a", "b"], 1, Some("b"));

pub(super) const STANDBY: &[Layout] = &[
    Layout::new("1+1 with three shelves each", &["a", "b"], 3, Some("b")),
    Layout::new("3+3", &["a", "a", "a", "b", "b", "b"], 1, Some("b")),
    Layout::new("3+1", &["a", "a", "a", "b"], 1, Some("b")),
    TWO_NODES,
];

/// The standby layouts that survive the loss of a disk.
pub(super) const REDUNDANT_STANDBY: &[Layout] = &[STANDBY[0], STANDBY[1], STANDBY[2]];

impl Layout {
    const fn new(
        name: &'static str,
        sites: &'static [&'static str],
        shelves: usize,
        standby: Option<&'static str>,
    ) -> Self {
        Self {
            name,
            sites,
            shelves,
            standby,
        }
    }

    pub(super) fn node_site(self, index: usize) -> NodeSite {
        NodeSite {
            name: self.sites[index].to_owned(),
            storage_only: self.sites[index] == STORAGE_SITE,
        }
    }

    pub(super) fn first_roles(self) -> SiteRoles {
        SiteRoles {
            epoch: 0,
            inactive: self.standby.map(|site| (site.to_owned(), SiteRole::Standby)),
        }
    }

    /// The possible round trips between two sites, in milliseconds.
    pub(super) fn round_trips_ms(self) -> &'static [u64] {
        match self.standby {
            Some(_) => &[2, 30, 100],
            None => &[2, 30],
        }
    }
}
