//! Finds the shelves that are on one disk or one storage server, from what the nodes report.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::admin::{DiskRow, DiskTransport};

use super::{DomainKind, FailureDomain, Layout};
use crate::cluster_status::NodeStatus;

impl Layout {
    /// Adds a failure domain for each disk and each target that has several shelves in use.
    pub(crate) fn with_shared_disks(&self, nodes: &[NodeStatus]) -> Self {
        let mut users = BTreeMap::<FailureDomain, BTreeSet<(&str, &str)>>::new();
        for node in nodes {
            // The device name of a shelf that is not in use may belong to another disk by now.
            for shelf in node.shelves.iter().filter(|shelf| shelf.state.is_in_use()) {
                let site = self
                    .labelled(&node.name, &shelf.name, DomainKind::Site)
                    .map(|site| site.name.clone());
                // An array may survive the loss of a member. The paths to one target all have its name.
                let is_vital = |disk: &&DiskRow| disk.target.is_some() || !disk.is_one_of_several(&shelf.disks);
                for disk in shelf.disks.iter().filter(is_vital) {
                    let shelves = users.entry(domain_of(disk, &node.name, site.clone())).or_default();
                    shelves.insert((&node.name, &shelf.name));
                }
            }
        }
        let mut layout = self.clone();
        for (domain, shelves) in users {
            let fast_disk = |(node, shelf): &(&str, &str)| self.labelled(node, shelf, DomainKind::FastDisk);
            let fast_disks = BTreeSet::from_iter(shelves.iter().map(fast_disk));
            let is_known_fast_disk = fast_disks.len() == 1 && !fast_disks.contains(&None);
            if shelves.len() < 2 || is_known_fast_disk {
                continue;
            }
            for (node, shelf) in &shelves {
                let of_node = layout.shelves.entry((*node).to_owned()).or_default();
                of_node.entry((*shelf).to_owned()).or_default().push(domain.clone());
            }
            let names = shelves.iter().map(|(node, shelf)| format!("{node}/{shelf}"));
            layout.sharing_shelves.insert(domain, names.collect());
        }
        layout
    }

    fn labelled(&self, node: &str, shelf: &str, kind: DomainKind) -> Option<&FailureDomain> {
        let domains = self.shelves.get(node)?.get(shelf)?;
        domains.iter().find(|domain| domain.kind == kind)
    }
}

/// Serial numbers cannot tell whether two nodes share a local disk, because cloned virtual machines repeat them.
fn domain_of(disk: &DiskRow, node: &str, site: Option<String>) -> FailureDomain {
    match &disk.target {
        Some(target) => FailureDomain {
            kind: DomainKind::Target,
            // The number of an AoE shelf is unique only in its network.
            site: site.filter(|_| disk.transport == DiskTransport::Aoe),
            name: target.clone(),
        },
        None => FailureDomain {
            kind: DomainKind::Disk,
            site: None,
            name: format!("{node}:{}", disk.device),
        },
    }
}
