//! Failure domains of shelves, and the choice of shelves for a group's replicas (DESIGN D2, D15).
//!
//! Invariants
//! - Placement is a pure function: the same shelves in the same order give the same result.
//! - A group's replicas are on distinct shelves, and on distinct nodes if there are enough. With fewer nodes, no node has more
//!   replicas of the group than necessary.
//! - With lower priority, a greedy search from each starting shelf minimises shared racks, enclosures and links. With the lowest
//!   priority, shelves and nodes are loaded evenly.
//! - Replica ids count up from the given counter and are never reused.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};
use serde::{Deserialize, Serialize};

use crate::assignment::{GroupPlan, ReplicaPlace};
use crate::limits::{REPLICATION_MAX, SYSTEM_VOTERS_MAX};

/// Failure domains. Shelves with an equal label fail together, on whichever node they are.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Encode, Decode)]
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
pub struct ShelfSite {
    /// The node.
    pub node: NodeId,
    /// The shelf, unique in the cluster.
    pub shelf: ShelfId,
    /// The shelf's failure domains.
    pub labels: Labels,
    /// Shelves get replicas in proportion to their weights.
    pub weight: u32,
}

impl ShelfSite {
    /// The location of a replica on this shelf.
    #[must_use]
    pub fn place(&self) -> ReplicaPlace {
        let (node, shelf) = (self.node, self.shelf);
        ReplicaPlace { node, shelf }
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
    let on_nodes = nodes.min(SYSTEM_VOTERS_MAX);
    let odd = if on_nodes % 2 == 1 {
        on_nodes
    } else {
        on_nodes.saturating_sub(1)
    };
    odd.max(replication_default(shelves))
}

/// Places the system group and `groups` mail groups of `replication` voters each. A group's first replica bootstraps it, and
/// first replicas are spread evenly too. Replica ids are allocated from `next_replica`.
///
/// With fewer shelves than `replication`, each shelf gets one replica of each group.
#[must_use]
pub fn place(sites: &[ShelfSite], groups: u32, replication: usize, next_replica: &mut ReplicaId) -> Vec<GroupPlan> {
    let mut table = LoadTable::new(sites);
    let voters = system_voters(table.nodes.len(), sites.len());
    let mut plans = vec![table.place_group(GroupId::SYSTEM, voters, true, next_replica)];
    for number in 1..=groups {
        plans.push(table.place_group(GroupId(number), replication, false, next_replica));
    }
    plans
}

/// The price of the `nth` replica on a shelf or node: (n - 1/2) / weight, in fixed point. Giving each replica to the cheapest
/// shelf or node is the Sainte-Laguë method, which favours neither large nor small weights.
pub(crate) fn price(nth: u64, weight: u64) -> u64 {
    ((2 * nth).saturating_sub(1) << 36) / weight.max(1)
}

/// Chooses the shelf for one more replica of a group whose other replicas are on `neighbours`. It applies the rules of `place` to
/// the shelves that pass `can_accept`, and returns `None` if there are none. `replica_count` gives a shelf's replica count. The
/// shelf `previous_shelf` takes priority over load, because it may still hold the replica's bodies.
pub(crate) fn place_one(
    sites: &[ShelfSite],
    replica_count: impl Fn(ShelfId) -> u64,
    neighbours: &[ShelfId],
    previous_shelf: Option<ShelfId>,
    can_accept: impl Fn(&ShelfSite) -> bool,
) -> Option<ShelfId> {
    let mut table = LoadTable::new(sites);
    table.load = sites.iter().map(|spot| replica_count(spot.shelf)).collect();
    for at in 0..sites.len() {
        table.node_load(at).replicas += table.load[at];
    }
    let (chosen, free): (Vec<usize>, Vec<usize>) =
        (0..sites.len()).partition(|at| neighbours.contains(&sites[*at].shelf));
    let free = free.into_iter().filter(|at| can_accept(&sites[*at]));
    let is_elsewhere = |at: usize| Some(sites[at].shelf) != previous_shelf;
    let best = free.min_by_key(|at| (table.shared(*at, &chosen), is_elsewhere(*at), table.load_key(*at)))?;
    Some(sites[best].shelf)
}

/// The shelves and their load so far.
struct LoadTable<'a> {
    sites: &'a [ShelfSite],
    /// Replicas on each shelf.
    load: Vec<u64>,
    /// Groups bootstrapped by each shelf.
    bootstrap_counts: Vec<u64>,
    nodes: BTreeMap<NodeId, NodeLoad>,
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
    nodes: usize,
    racks: usize,
    enclosures: usize,
    links: usize,
}

impl<'a> LoadTable<'a> {
    fn new(spots: &'a [ShelfSite]) -> Self {
        let mut nodes: BTreeMap<NodeId, NodeLoad> = BTreeMap::new();
        for spot in spots {
            nodes.entry(spot.node).or_default().weight += u64::from(spot.weight);
        }
        Self {
            sites: spots,
            load: vec![0; spots.len()],
            bootstrap_counts: vec![0; spots.len()],
            nodes,
        }
    }

    fn place_group(&mut self, id: GroupId, voters: usize, everywhere: bool, next_replica: &mut ReplicaId) -> GroupPlan {
        let mut chosen = self.choose(voters.min(self.sites.len()));
        chosen.sort_by_key(|at| {
            (
                self.nodes[&self.sites[*at].node].bootstrap_count,
                self.bootstrap_counts[*at],
                *at,
            )
        });
        if let Some(first) = chosen.first() {
            self.bootstrap_counts[*first] += 1;
            self.node_load(*first).bootstrap_count += 1;
        }
        let learners = if everywhere { self.learners(&chosen) } else { Vec::new() };
        let mut assign = |at: usize| {
            self.load[at] += 1;
            self.node_load(at).replicas += 1;
            let replica = *next_replica;
            next_replica.0 += 1;
            (replica, self.sites[at].place())
        };
        GroupPlan {
            group: id,
            voters: chosen.into_iter().map(&mut assign).collect(),
            learners: learners.into_iter().map(&mut assign).collect(),
            level: Level::FIRST,
        }
    }

    /// Shelves for the voters of one group.
    fn choose(&self, voters: usize) -> Vec<usize> {
        let mut best: Option<(SharedDomains, Vec<usize>)> = None;
        let mut firsts: Vec<usize> = (0..self.sites.len()).collect();
        firsts.sort_by_key(|at| self.load_key(*at));
        for first in firsts {
            let mut chosen = vec![first];
            let mut shared = SharedDomains::default();
            while chosen.len() < voters {
                let left = (0..self.sites.len()).filter(|at| !chosen.contains(at));
                let Some(next) = left.min_by_key(|at| (self.shared(*at, &chosen), self.load_key(*at))) else {
                    break;
                };
                shared = shared.plus(self.shared(next, &chosen));
                chosen.push(next);
            }
            if shared == SharedDomains::default() {
                return chosen;
            }
            if best.as_ref().is_none_or(|(least, _)| shared < *least) {
                best = Some((shared, chosen));
            }
        }
        best.map_or_else(Vec::new, |(_, chosen)| chosen)
    }

    /// The least loaded shelf of each node that has none of `chosen`.
    fn learners(&self, chosen: &[usize]) -> Vec<usize> {
        let served: BTreeSet<NodeId> = chosen.iter().map(|at| self.sites[*at].node).collect();
        let others = self.nodes.keys().filter(|node| !served.contains(node));
        let on = |node: &NodeId| {
            (0..self.sites.len())
                .filter(|at| self.sites[*at].node == *node)
                .min_by_key(|at| self.load[*at])
        };
        others.filter_map(on).collect()
    }

    /// Sort key for load: the shelf's weighted load, then its node's, then its index.
    fn load_key(&self, at: usize) -> (u64, u64, usize) {
        let node = &self.nodes[&self.sites[at].node];
        let own = price(self.load[at] + 1, self.sites[at].weight.into());
        (own, price(node.replicas + 1, node.weight), at)
    }

    fn shared(&self, at: usize, chosen: &[usize]) -> SharedDomains {
        SharedDomains::of(&self.sites[at], chosen.iter().map(|other| &self.sites[*other]))
    }

    fn node_load(&mut self, at: usize) -> &mut NodeLoad {
        self.nodes.entry(self.sites[at].node).or_default()
    }
}

impl SharedDomains {
    pub(crate) fn of<'s>(spot: &ShelfSite, others: impl Iterator<Item = &'s ShelfSite>) -> Self {
        let same = |own: &Option<String>, other: &Option<String>| usize::from(own.is_some() && own == other);
        let with = |other: &ShelfSite| Self {
            nodes: usize::from(spot.node == other.node),
            racks: same(&spot.labels.rack, &other.labels.rack),
            enclosures: same(&spot.labels.enclosure, &other.labels.enclosure),
            links: same(&spot.labels.link, &other.labels.link),
        };
        others.map(with).fold(Self::default(), Self::plus)
    }

    fn plus(self, more: Self) -> Self {
        Self {
            nodes: self.nodes + more.nodes,
            racks: self.racks + more.racks,
            enclosures: self.enclosures + more.enclosures,
            links: self.links + more.links,
        }
    }
}

#[cfg(test)]
mod tests;
