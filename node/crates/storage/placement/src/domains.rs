//! Failure domains of shelves, and the choice of shelves for a group's replicas (DESIGN D2, D15).
//!
//! Invariants
//! - Placement is a pure function: the same shelves in the same order give the same result.
//! - A group's voters are at active sites, and spread over them as evenly as possible.
//! - A group's replicas are on distinct shelves, and on distinct nodes if there are enough. With fewer nodes, no node has more
//!   replicas of the group than necessary.
//! - With lower priority, a greedy search from each starting shelf minimises shared fast disks, racks, enclosures and links. With the lowest
//!   priority, shelves and nodes are loaded evenly.
//! - Replica ids count up from the given counter and are never reused.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::assignment::{GroupPlan, ReplicaPlace};
use crate::limits::{REPLICATION_MAX, STRETCHED_SITES_MIN, SYSTEM_VOTERS_MAX};
use crate::site::{Site, SiteRole};

/// Failure domains. Shelves with an equal label fail together, on whichever node of a site they are.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Encode, Decode, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Labels {
    /// The rack: its power and its switch.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[n(0)]
    pub rack: Option<String>,
    /// The enclosure that holds the disks.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[n(1)]
    pub enclosure: Option<String>,
    /// The cable or fabric to the enclosure.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[n(2)]
    pub link: Option<String>,
    /// Where the disk with the shelf's database is mounted, from level 30 on. Only shelves of one node share it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[n(3)]
    pub fast_disk: Option<String>,
}

impl Labels {
    /// Whether no label is set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// A shelf as placement sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShelfLocation {
    /// The node.
    pub node: NodeId,
    /// The shelf, unique in the cluster.
    pub shelf: ShelfId,
    /// The shelf's failure domains.
    pub labels: Labels,
    /// Shelves get replicas in proportion to their weights.
    pub weight: u32,
    /// The site of the node. Either all shelves of a cluster have one, or none has.
    pub site: Option<Site>,
}

impl ShelfLocation {
    /// The location of a replica on this shelf.
    #[must_use]
    pub fn place(&self) -> ReplicaPlace {
        let (node, shelf) = (self.node, self.shelf);
        ReplicaPlace { node, shelf }
    }

    /// The name of the shelf's site.
    #[must_use]
    pub fn site_name(&self) -> Option<&str> {
        self.site.as_ref().map(|site| site.name.as_str())
    }

    /// The role of the shelf's site. Without sites, every shelf is active.
    #[must_use]
    pub fn role(&self) -> SiteRole {
        self.site.as_ref().map_or(SiteRole::Active, |site| site.role)
    }

    /// Whether voters belong at the shelf's site.
    #[must_use]
    pub fn is_active(&self) -> bool {
        self.role() == SiteRole::Active
    }

    /// Whether both shelves have a site, and it is the same.
    #[must_use]
    pub fn shares_site_with(&self, other: &Self) -> bool {
        self.site.is_some() && self.site_name() == other.site_name()
    }
}

/// The default number of voters of a mail group: three if there are enough shelves, else one. Two voters tolerate no more
/// failures than one.
#[must_use]
pub fn replication_default(shelves: usize) -> usize {
    if shelves >= REPLICATION_MAX { REPLICATION_MAX } else { 1 }
}

/// The number of voters of the system group: odd, on up to five nodes, and at least the default of a mail group.
fn system_voters(nodes: usize, shelves: usize) -> usize {
    let node_limit = nodes.min(SYSTEM_VOTERS_MAX);
    let odd_count = if node_limit % 2 == 1 {
        node_limit
    } else {
        node_limit.saturating_sub(1)
    };
    odd_count.max(replication_default(shelves))
}

/// Whether this many voters fit on distinct nodes and are spread over the sites. `sites` has the nodes of each active site.
fn can_spread(sites: &BTreeMap<Option<&str>, BTreeSet<NodeId>>, voters: usize) -> bool {
    let per_site_max = voters.div_ceil(sites.len().clamp(1, STRETCHED_SITES_MIN));
    sites.values().map(|nodes| nodes.len().min(per_site_max)).sum::<usize>() >= voters
}

/// Places the system group and `groups` mail groups of `replication` voters each. A group's first replica bootstraps it, and
/// first replicas are spread evenly too. Replica ids are allocated from `next_replica`.
///
/// With fewer shelves than `replication`, each shelf gets one replica of each group.
#[must_use]
pub fn place(
    locations: &[ShelfLocation],
    groups: u32,
    replication: usize,
    next_replica: &mut ReplicaId,
) -> Vec<GroupPlan> {
    let mut table = LoadTable::new(locations);
    let active_nodes = table.active_sites.values().map(BTreeSet::len).sum();
    let mut voters = system_voters(active_nodes, table.active_shelves.len());
    if !can_spread(&table.active_sites, voters) {
        voters = voters.min(REPLICATION_MAX);
    }
    let mut plans = vec![table.place_group(GroupId::SYSTEM, voters, true, next_replica)];
    for number in 1..=groups {
        plans.push(table.place_group(GroupId(number), replication, false, next_replica));
    }
    plans
}

/// The price of the `nth` replica on a shelf or node: (n - 1/2) / weight, in fixed point. Giving each replica to the cheapest
/// shelf or node is the Sainte-Laguë method, which favours neither large nor small weights.
pub(crate) fn price(nth: u64, weight: u64) -> u64 {
    let price = ((2 * u128::from(nth)).saturating_sub(1) << 36) / u128::from(weight.max(1));
    u64::try_from(price).unwrap_or(u64::MAX)
}

/// Chooses the shelf for one more replica of a group whose other replicas are on `neighbours`. It applies the rules of `place` to
/// the shelves that pass `can_accept`, and returns `None` if there are none. `replica_count` gives a shelf's load. The
/// shelf `previous_shelf` takes priority over load, because it may still hold the replica's bodies.
pub(crate) fn place_one(
    locations: &[ShelfLocation],
    replica_count: impl Fn(ShelfId) -> u64,
    neighbours: &[ShelfId],
    previous_shelf: Option<ShelfId>,
    can_accept: impl Fn(&ShelfLocation) -> bool,
) -> Option<ShelfId> {
    let mut table = LoadTable::new(locations);
    table.load = locations.iter().map(|location| replica_count(location.shelf)).collect();
    for index in 0..locations.len() {
        table.node_load(index).replicas += table.load[index];
    }
    let (neighbour_indexes, candidates): (Vec<usize>, Vec<usize>) =
        (0..locations.len()).partition(|index| neighbours.contains(&locations[*index].shelf));
    let candidates = candidates.into_iter().filter(|index| can_accept(&locations[*index]));
    let is_elsewhere = |index: usize| Some(locations[index].shelf) != previous_shelf;
    let best = candidates.min_by_key(|index| {
        (
            table.shared_domains(*index, &neighbour_indexes),
            is_elsewhere(*index),
            table.load_key(*index),
        )
    })?;
    Some(locations[best].shelf)
}

/// The shelves and their load so far.
struct LoadTable<'a> {
    locations: &'a [ShelfLocation],
    /// Replicas on each shelf.
    load: Vec<u64>,
    /// Groups bootstrapped by each shelf.
    bootstrap_counts: Vec<u64>,
    nodes: BTreeMap<NodeId, NodeLoad>,
    /// The indexes of the shelves that may have voters.
    active_shelves: Vec<usize>,
    /// The nodes of each active site. A cluster without sites has one entry.
    active_sites: BTreeMap<Option<&'a str>, BTreeSet<NodeId>>,
}

#[derive(Default)]
struct NodeLoad {
    weight: u64,
    replicas: u64,
    bootstrap_count: u64,
}

/// How many failure domains a group's replicas share. Lower is better, and earlier fields take priority.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SharedDomains {
    sites: usize,
    nodes: usize,
    fast_disks: usize,
    racks: usize,
    enclosures: usize,
    links: usize,
}

impl<'a> LoadTable<'a> {
    fn new(shelf_locations: &'a [ShelfLocation]) -> Self {
        let mut nodes: BTreeMap<NodeId, NodeLoad> = BTreeMap::new();
        for location in shelf_locations {
            nodes.entry(location.node).or_default().weight += u64::from(location.weight);
        }
        let active_shelves = (0..shelf_locations.len()).filter(|index| shelf_locations[*index].is_active());
        let mut active_sites: BTreeMap<_, BTreeSet<NodeId>> = BTreeMap::new();
        for location in shelf_locations.iter().filter(|location| location.is_active()) {
            let nodes = active_sites.entry(location.site_name()).or_default();
            nodes.insert(location.node);
        }
        Self {
            active_shelves: active_shelves.collect(),
            active_sites,
            locations: shelf_locations,
            load: vec![0; shelf_locations.len()],
            bootstrap_counts: vec![0; shelf_locations.len()],
            nodes,
        }
    }

    fn place_group(
        &mut self,
        id: GroupId,
        voters: usize,
        on_every_node: bool,
        next_replica: &mut ReplicaId,
    ) -> GroupPlan {
        let mut chosen = self.choose_voter_shelves(voters.min(self.active_shelves.len()));
        chosen.sort_by_key(|index| {
            (
                self.nodes[&self.locations[*index].node].bootstrap_count,
                self.bootstrap_counts[*index],
                *index,
            )
        });
        if let Some(first) = chosen.first() {
            self.bootstrap_counts[*first] += 1;
            self.node_load(*first).bootstrap_count += 1;
        }
        let learners = if on_every_node {
            self.choose_learner_shelves(&chosen)
        } else {
            Vec::new()
        };
        let mut assign = |index: usize| {
            self.load[index] += 1;
            self.node_load(index).replicas += 1;
            let replica = *next_replica;
            next_replica.0 += 1;
            (replica, self.locations[index].place())
        };
        GroupPlan {
            group: id,
            voters: chosen.into_iter().map(&mut assign).collect(),
            learners: learners.into_iter().map(&mut assign).collect(),
            level: Level::FIRST,
        }
    }

    /// Shelves for the voters of one group.
    fn choose_voter_shelves(&self, voters: usize) -> Vec<usize> {
        let mut best: Option<(SharedDomains, Vec<usize>)> = None;
        let (mut by_load, unavoidable) = (self.active_shelves.clone(), self.unavoidable_sharing(voters));
        by_load.sort_by_cached_key(|index| self.load_key(*index));
        // Of the shelves in the same failure domains, only the least loaded starts a search.
        let mut tried = BTreeSet::new();
        let is_new = |index: &usize| tried.insert((self.locations[*index].node, &self.locations[*index].labels));
        for first in by_load.iter().copied().filter(is_new) {
            let mut chosen = vec![first];
            let mut shared = SharedDomains::default();
            while chosen.len() < voters {
                let candidates = by_load.iter().copied().filter(|index| !chosen.contains(index));
                let Some(next) = candidates.min_by_key(|index| self.shared_domains(*index, &chosen)) else {
                    break;
                };
                shared = shared.plus(self.shared_domains(next, &chosen));
                chosen.push(next);
            }
            if shared == unavoidable {
                return chosen;
            }
            if best.as_ref().is_none_or(|(best_shared, _)| shared < *best_shared) {
                best = Some((shared, chosen));
            }
        }
        best.map_or_else(Vec::new, |(_, chosen)| chosen)
    }

    /// What this many voters share if they are spread evenly over the sites, and share nothing else.
    fn unavoidable_sharing(&self, voters: usize) -> SharedDomains {
        let site_count = self.active_sites.keys().flatten().count();
        // Dealt out in turn, each voter finds one earlier voter at its site for each completed round.
        let sites = (0..voters).filter_map(|nth| nth.checked_div(site_count)).sum();
        SharedDomains {
            sites,
            ..SharedDomains::default()
        }
    }

    /// The least loaded shelf of each node that has none of `chosen` and may have a learner.
    fn choose_learner_shelves(&self, chosen: &[usize]) -> Vec<usize> {
        let covered_nodes: BTreeSet<NodeId> = chosen.iter().map(|index| self.locations[*index].node).collect();
        let other_nodes = self.nodes.keys().filter(|node| !covered_nodes.contains(node));
        let least_loaded_on = |node: &NodeId| {
            (0..self.locations.len())
                .filter(|index| self.locations[*index].node == *node)
                .filter(|index| self.locations[*index].role() != SiteRole::Former)
                .min_by_key(|index| self.load[*index])
        };
        other_nodes.filter_map(least_loaded_on).collect()
    }

    /// Sort key for load: the shelf's weighted load, then its node's, then its index.
    fn load_key(&self, index: usize) -> (u64, u64, usize) {
        let node = &self.nodes[&self.locations[index].node];
        let shelf_price = price(self.load[index] + 1, self.locations[index].weight.into());
        (shelf_price, price(node.replicas + 1, node.weight), index)
    }

    fn shared_domains(&self, index: usize, chosen: &[usize]) -> SharedDomains {
        SharedDomains::of(
            &self.locations[index],
            chosen.iter().map(|other| &self.locations[*other]),
        )
    }

    fn node_load(&mut self, index: usize) -> &mut NodeLoad {
        self.nodes.entry(self.locations[index].node).or_default()
    }
}

impl SharedDomains {
    pub(crate) fn of<'s>(location: &ShelfLocation, others: impl Iterator<Item = &'s ShelfLocation>) -> Self {
        let same_label =
            |label: &Option<String>, other: &Option<String>| usize::from(label.is_some() && label == other);
        let shared_with = |other: &ShelfLocation| Self {
            sites: usize::from(location.shares_site_with(other)),
            nodes: usize::from(location.node == other.node),
            fast_disks: usize::from(location.node == other.node)
                * same_label(&location.labels.fast_disk, &other.labels.fast_disk),
            racks: same_label(&location.labels.rack, &other.labels.rack),
            enclosures: same_label(&location.labels.enclosure, &other.labels.enclosure),
            links: same_label(&location.labels.link, &other.labels.link),
        };
        // Two sites may use the same names for their racks.
        let nearby = others.filter(|other| other.site_name() == location.site_name());
        nearby.map(shared_with).fold(Self::default(), Self::plus)
    }

    /// The domains that are smaller than a site.
    pub(crate) fn without_sites(self) -> Self {
        Self { sites: 0, ..self }
    }

    fn plus(self, other: Self) -> Self {
        Self {
            sites: self.sites + other.sites,
            nodes: self.nodes + other.nodes,
            fast_disks: self.fast_disks + other.fast_disks,
            racks: self.racks + other.racks,
            enclosures: self.enclosures + other.enclosures,
            links: self.links + other.links,
        }
    }
}

#[cfg(test)]
mod tests;
