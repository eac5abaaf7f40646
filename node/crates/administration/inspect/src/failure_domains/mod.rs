//! Computes what the loss of each site, rack, enclosure, shared disk and storage server would do, as a pure function of where
//! the replicas are.
//!
//! Invariants
//! - A loss stops a group if the other running voters are no majority. In a membership change, both majorities count.
//! - A loss may destroy acknowledged mail if it leaves a majority of the old or of the new voters destroyed (DESIGN P1). A replica
//!   that is down still has its data, unless the cluster has abandoned it.
//! - The only site that serves clients may not be lost, although the groups would continue.
//! - As in placement, equal labels at different sites are different racks or enclosures.
//! - The result is a note. It is never a problem, and changes no exit status.

mod sentences;
mod shared_disks;

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::{BootstrapGroup, ClusterConfig, Inventory, NodePlan, Role};
use mail_model::{Votes, is_majority};
use placement::{Labels, SiteRole};
use serde::Serialize;

/// The kinds of failure domains, the largest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DomainKind {
    /// The nodes with one `site`.
    Site,
    /// The shelves with one label `rack`.
    Rack,
    /// The shelves with one label `enclosure`.
    Enclosure,
    /// The shelves of a node that have their databases on one disk.
    #[serde(rename = "fast-disk")]
    FastDisk,
    /// The shelves of a node that are on one device.
    Disk,
    /// The shelves on one iSCSI target, AoE shelf or NFS server.
    Target,
}

/// Shelves that fail together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct FailureDomain {
    /// What it is.
    pub kind: DomainKind,
    /// The site of a rack or an enclosure, if the cluster has sites.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub site: Option<String>,
    /// The name of the site, the label or the target. For a disk, it is `NODE:PATH` or `NODE:DEVICE`.
    pub name: String,
}

/// Where the shelves are, and where clients are served.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// The failure domains of each shelf, by the names of its node and itself.
    shelves: BTreeMap<String, BTreeMap<String, Vec<FailureDomain>>>,
    /// The sites with a node that is not storage-only.
    serving_sites: BTreeSet<String>,
    /// The shelves of each disk and target that has several.
    sharing_shelves: BTreeMap<FailureDomain, Vec<String>>,
}

impl Layout {
    /// The layout of a running cluster. It omits a former primary site, which runs no replica.
    #[must_use]
    pub fn from_inventory(inventory: &Inventory) -> Self {
        let (mut layout, sites) = (Self::default(), inventory.sites());
        for node in &inventory.nodes {
            let site = sites.get(&node.id);
            if site.is_some_and(|site| site.role == SiteRole::Former) {
                continue;
            }
            let serving_site = site.filter(|site| !site.storage_only);
            layout.serving_sites.extend(serving_site.map(|site| site.name.clone()));
            let site = site.map(|site| site.name.as_str());
            for shelf in &node.shelves {
                layout.add(&node.name, &shelf.name, site, &shelf.labels);
            }
        }
        layout
    }

    /// The layout that a cluster file describes.
    #[must_use]
    pub fn from_config(config: &ClusterConfig) -> Self {
        let mut layout = Self::default();
        for node in &config.nodes {
            let site = node.site.as_ref().map(|site| site.name.as_str());
            let serving_site = site.filter(|_| !node.is_storage_only());
            layout.serving_sites.extend(serving_site.map(str::to_owned));
            for shelf in &node.shelves {
                layout.add(node.name.as_str(), shelf.name.as_str(), site, &shelf.labels);
            }
        }
        layout
    }

    /// Whether no shelf has a site, a rack, an enclosure or a fast disk.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.domains().next().is_none()
    }

    pub(crate) fn add(&mut self, node: &str, shelf: &str, site: Option<&str>, labels: &Labels) {
        let domain = |kind, site: Option<&str>, name: Option<&str>| {
            name.map(|name| FailureDomain {
                kind,
                site: site.map(str::to_owned),
                name: name.to_owned(),
            })
        };
        let fast_disk = labels.fast_disk.as_ref().map(|path| format!("{node}:{path}"));
        let domains = [
            domain(DomainKind::Site, None, site),
            domain(DomainKind::Rack, site, labels.rack.as_deref()),
            domain(DomainKind::Enclosure, site, labels.enclosure.as_deref()),
            domain(DomainKind::FastDisk, None, fast_disk.as_deref()),
        ];
        let shelves = self.shelves.entry(node.to_owned()).or_default();
        shelves.insert(shelf.to_owned(), domains.into_iter().flatten().collect());
    }

    fn domains(&self) -> impl Iterator<Item = &FailureDomain> {
        self.shelves.values().flat_map(BTreeMap::values).flatten()
    }

    fn is_only_serving_site(&self, domain: &FailureDomain) -> bool {
        domain.kind == DomainKind::Site && self.serving_sites.len() == 1 && self.serving_sites.contains(&domain.name)
    }

    fn domains_of(&self, replica: &Replica<'_>) -> &[FailureDomain] {
        let domains = self
            .shelves
            .get(replica.node)
            .and_then(|shelves| shelves.get(replica.shelf));
        domains.map(Vec::as_slice).unwrap_or_default()
    }
}

/// One replica of a group.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Replica<'a> {
    pub(crate) node: &'a str,
    pub(crate) shelf: &'a str,
    pub(crate) votes: Votes,
    pub(crate) is_live: bool,
    /// False if it is down and abandoned, or a learner that has received nothing yet.
    pub(crate) has_data: bool,
}

/// What the loss of one failure domain would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DomainLoss {
    /// The failure domain.
    #[serde(flatten)]
    pub domain: FailureDomain,
    /// Whether all groups would continue, with all their data, and a node would be left that serves clients.
    pub may_be_lost: bool,
    /// The groups with a running voter there that would have no running majority.
    pub stops: Vec<u32>,
    /// The groups that may lose acknowledged changes, because a majority of their voters would be destroyed.
    pub loses_mail: Vec<u32>,
    /// The groups that would have no replica left.
    pub loses_all: Vec<u32>,
    /// The shelves of a disk or a target, each as `node/shelf`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shelves: Vec<String>,
    #[serde(skip)]
    is_only_serving_site: bool,
}

/// The effects of losing each failure domain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct FailureDomains {
    /// Sites first, then racks, then enclosures.
    pub losses: Vec<DomainLoss>,
    #[serde(skip)]
    mail_groups: usize,
    /// Whether a group has no running majority already.
    #[serde(skip)]
    has_outage: bool,
}

impl FailureDomains {
    /// The effects for a cluster that has just been bootstrapped with these nodes and groups.
    #[must_use]
    pub fn at_bootstrap(layout: &Layout, nodes: &[NodePlan], groups: &[BootstrapGroup]) -> Self {
        let mut names = BTreeMap::new();
        for node in nodes {
            for shelf in &node.shelves {
                names.insert(shelf.id, (node.name.as_str(), shelf.name.as_str()));
            }
        }
        let mut placed = Vec::new();
        for group in groups {
            let replicas = group.replicas.iter().filter_map(|replica| {
                let (node, shelf) = *names.get(&replica.shelf)?;
                let votes = match replica.role {
                    Role::Voter => Votes::BOTH,
                    Role::Learner => Votes::NONE,
                };
                Some(Replica {
                    node,
                    shelf,
                    votes,
                    is_live: true,
                    has_data: true,
                })
            });
            placed.push((group.id.0, Vec::from_iter(replicas)));
        }
        Self::of(layout, &placed)
    }

    /// Computes the effects from each group's number and replicas.
    pub(crate) fn of(layout: &Layout, groups: &[(u32, Vec<Replica<'_>>)]) -> Self {
        let is_stopped = |replicas: &[Replica<'_>]| !is_majority(replicas.iter().map(|it| (it.votes, it.is_live)));
        let has_outage = groups.iter().any(|(_, replicas)| is_stopped(replicas));
        let mut losses = BTreeMap::new();
        for domain in layout.domains() {
            let is_only_serving_site = layout.is_only_serving_site(domain);
            losses.entry(domain).or_insert_with(|| DomainLoss {
                domain: domain.clone(),
                may_be_lost: !has_outage && !is_only_serving_site,
                stops: Vec::new(),
                loses_mail: Vec::new(),
                loses_all: Vec::new(),
                shelves: layout.sharing_shelves.get(domain).cloned().unwrap_or_default(),
                is_only_serving_site,
            });
        }
        for (group, replicas) in groups {
            // The directory has a learner on every node. One replica with data outside a domain is enough, so most checks end early.
            let mut ordered = Vec::from_iter(replicas.iter().map(|replica| (replica, layout.domains_of(replica))));
            ordered.sort_by_key(|(replica, _)| !replica.votes.is_voter());
            let voter_count = ordered.partition_point(|(replica, _)| replica.votes.is_voter());
            for domain in BTreeSet::from_iter(ordered.iter().flat_map(|(_, domains)| domains.iter())) {
                if let Some(loss) = losses.get_mut(domain) {
                    loss.add_group(*group, &ordered[..voter_count], &ordered);
                }
            }
        }
        Self {
            losses: losses.into_values().collect(),
            mail_groups: groups.iter().filter(|(group, _)| *group != 0).count(),
            has_outage,
        }
    }
}

/// A replica with its failure domains.
type Located<'a> = (&'a Replica<'a>, &'a [FailureDomain]);

impl DomainLoss {
    fn add_group(&mut self, group: u32, voters: &[Located<'_>], all: &[Located<'_>]) {
        let domain = &self.domain;
        let voters = Vec::from_iter(voters.iter().map(|(voter, domains)| (*voter, domains.contains(domain))));
        let running = voters
            .iter()
            .map(|(voter, is_lost)| (voter.votes, voter.is_live && !is_lost));
        let stops = voters.iter().any(|(voter, is_lost)| *is_lost && voter.is_live) && !is_majority(running);
        let destroys_majority = |has_vote: fn(Votes) -> bool| {
            let counted = || voters.iter().filter(|(voter, _)| has_vote(voter.votes));
            let destroyed = counted().filter(|(voter, is_lost)| *is_lost || !voter.has_data);
            counted().any(|(voter, is_lost)| *is_lost && voter.has_data) && destroyed.count() * 2 > counted().count()
        };
        let with_data = || all.iter().filter(|(replica, _)| replica.has_data);
        let loses_all = with_data().next().is_some() && with_data().all(|(_, domains)| domains.contains(domain));
        let loses_mail = loses_all || destroys_majority(|votes| votes.old) || destroys_majority(|votes| votes.new);
        self.stops.extend(stops.then_some(group));
        self.loses_mail.extend(loses_mail.then_some(group));
        self.loses_all.extend(loses_all.then_some(group));
        self.may_be_lost &= !stops && !loses_mail;
    }
}

#[cfg(test)]
mod tests;
