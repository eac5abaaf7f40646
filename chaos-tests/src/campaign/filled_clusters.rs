//! Stopped clusters with old mail. Each run takes a copy of one, because storing the mail takes longer than several rounds.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::limits::OLD_ACCOUNTS;
use super::old_mail::OldMail;
use super::shape_of;
use crate::process::{Cluster, Shape};

/// Fills a cluster of each layout when a run first needs it. Dropping this removes them.
pub struct FilledClusters {
    shelf_bytes: u64,
    /// By the numbers of nodes and sites.
    clusters: Mutex<BTreeMap<(u16, u16), (Cluster, OldMail)>>,
}

impl FilledClusters {
    /// Returns `None` for a size of 0, which stands for shelves that are large and begin empty.
    #[must_use]
    pub fn new(shelf_megabytes: u64) -> Option<Self> {
        (shelf_megabytes > 0).then(|| Self {
            shelf_bytes: shelf_megabytes * 1_000_000,
            clusters: Mutex::default(),
        })
    }

    /// Returns a stopped cluster like [`shape_of`] `nodes`, and the mail of its further accounts.
    pub(super) fn copy(&self, nodes: u16, sites: u16) -> (Cluster, OldMail) {
        let mut clusters = self.clusters.lock();
        let (cluster, mail) = clusters
            .entry((nodes, sites))
            .or_insert_with(|| self.fill(nodes, sites));
        (cluster.duplicate(), mail.clone())
    }

    fn fill(&self, nodes: u16, sites: u16) -> (Cluster, OldMail) {
        let used_accounts = shape_of(nodes).accounts;
        let shape = Shape {
            accounts: used_accounts + OLD_ACCOUNTS,
            ..shape_of(nodes)
        };
        let cluster = Cluster::bootstrap_at_sites(shape, sites);
        let mail = OldMail::store(&cluster, used_accounts, self.shelf_bytes);
        (cluster.stopped(), mail)
    }
}
