//! Finds the moves that load shelves evenly while all replicas count the same: each shelf gets replicas in proportion to its weight.
//!
//! The n-th replica on a shelf has a [`price`]. A replica moves from the shelf with the highest price to the cheapest shelf that
//! is equally safe. Node prices break ties between shelves. Among the candidate replicas, the one whose move best spreads leaders
//! is chosen.
//!
//! Invariants
//! - No move changes the failure domains that a group's voters share, goes where the sites forbid it, or takes a replica out of
//!   its class.
//! - Each balancing move lowers the sum of the shelf prices, or keeps that sum and lowers the sum of the node prices. A shelf's
//!   price does not depend on its health or free space. Balancing therefore terminates, even if shelves fail and return.
//! - No move takes the last replica of the system group from a node.
//!
//! Must not know: time, and which moves are in progress. The module sees the groups as they will be after those moves.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use mail_model::{GroupId, NodeId, ShelfId};

use crate::assignment::{Assignment, Groups, ReplicaPlace};
use crate::domains::{ShelfLocation, price};
use crate::leaders::leader_of;
use crate::limits::NODE_IMBALANCE_PERCENT_MAX;
use crate::neighbours::Neighbours;
use crate::required_moves::{Move, MoveReason, PlacementView, ShelfUse};

/// Yields the moves, the most useful first. Each move assumes that the earlier moves are done.
pub(crate) struct Balance<'a> {
    view: &'a PlacementView<'a>,
    groups: Groups,
    /// The groups that have a replica on each shelf. Drained shelves are left out, here and in `nodes`.
    groups_by_shelf: BTreeMap<ShelfId, BTreeSet<GroupId>>,
    nodes: BTreeMap<NodeId, NodeLoad>,
    /// Shelves by the price of their last replica.
    sources: BTreeSet<PricedShelf>,
    /// Open shelves, by the price of one more replica.
    targets: BTreeSet<PricedShelf>,
    /// Shelves whose replicas found no better location. They are retried after all other shelves. Otherwise the shelves of a
    /// small rack, which keep the highest price, would be searched before every move.
    stuck_shelves: BTreeSet<ShelfId>,
    is_system_group_spread: bool,
}

#[derive(Default)]
struct NodeLoad {
    shelves: Vec<ShelfId>,
    weight: u64,
    replicas: u64,
    leaders: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct PricedShelf {
    shelf_price: u64,
    node_price: u64,
    shelf: ShelfId,
}

impl PricedShelf {
    /// Whether a move from this shelf to `target` is worth its cost.
    fn is_worth_moving_to(&self, target: &Self) -> bool {
        let are_nodes_imbalanced = self.node_price * 100 > target.node_price * (100 + NODE_IMBALANCE_PERCENT_MAX);
        self.shelf_price > target.shelf_price || self.shelf_price == target.shelf_price && are_nodes_imbalanced
    }
}

impl Iterator for Balance<'_> {
    type Item = Move;

    fn next(&mut self) -> Option<Move> {
        let (from, to) = self.spread_system_group().or_else(|| self.next_load_move())?;
        Some(self.make_move(from, to))
    }
}

impl<'a> Balance<'a> {
    /// `groups` has one row for each member, as returned by [`crate::forecast::groups_after_moves`].
    pub(crate) fn new(view: &'a PlacementView<'a>, mut groups: Groups) -> Self {
        groups.values_mut().for_each(|rows| rows.retain(|row| !row.retired));
        let mut balance = Self {
            view,
            groups,
            groups_by_shelf: BTreeMap::new(),
            nodes: BTreeMap::new(),
            sources: BTreeSet::new(),
            targets: BTreeSet::new(),
            stuck_shelves: BTreeSet::new(),
            is_system_group_spread: false,
        };
        for location in view
            .locations
            .iter()
            .filter(|location| !view.use_of(location.shelf).is_drained())
        {
            let node = balance.nodes.entry(location.node).or_default();
            node.shelves.push(location.shelf);
            node.weight += u64::from(location.weight);
            balance.groups_by_shelf.insert(location.shelf, BTreeSet::new());
        }
        for group in Vec::from_iter(balance.groups.keys().copied()) {
            balance.update_loads(group, true);
        }
        balance.index_all_shelves();
        balance
    }

    /// Only the moves that spread the system group.
    pub(crate) fn system_group_moves(mut self) -> Vec<Move> {
        let next_move = || self.spread_system_group().map(|(from, to)| self.make_move(from, to));
        std::iter::from_fn(next_move).collect()
    }

    fn make_move(&mut self, from: Assignment, to: &ShelfLocation) -> Move {
        self.apply_move(&from, to.place());
        Move {
            from,
            to: to.shelf,
            reason: MoveReason::Spread,
        }
    }

    /// If a node has two replicas of the system group, moves one of them to a node that has none.
    fn spread_system_group(&mut self) -> Option<(Assignment, &'a ShelfLocation)> {
        let rows = self
            .groups
            .get(&GroupId::SYSTEM)
            .filter(|_| !self.is_system_group_spread)?;
        let replicas_on = |node| rows.iter().filter(|row| row.place.node == node).count();
        let next_move = rows
            .iter()
            .filter(|row| replicas_on(row.place.node) > 1)
            .find_map(|from| {
                let (source_location, neighbours) =
                    (self.view.location(from.place.shelf)?, self.view.neighbours(rows, from));
                let mut target_locations = self
                    .targets
                    .iter()
                    .filter_map(|target| self.view.location(target.shelf));
                let to = target_locations
                    .find(|to| replicas_on(to.node) == 0 && is_as_safe(&neighbours, source_location, to))?;
                Some((*from, to))
            });
        self.is_system_group_spread = next_move.is_none();
        next_move
    }

    fn next_load_move(&mut self) -> Option<(Assignment, &'a ShelfLocation)> {
        let has_skipped = !self.stuck_shelves.is_empty();
        let next_move = self.move_from_most_loaded();
        if next_move.is_some() || !has_skipped {
            return next_move;
        }
        self.stuck_shelves.clear();
        self.index_all_shelves();
        self.move_from_most_loaded()
    }

    fn move_from_most_loaded(&mut self) -> Option<(Assignment, &'a ShelfLocation)> {
        loop {
            let cheapest = self.targets.first()?;
            let source = *self
                .sources
                .last()
                .filter(|source| source.is_worth_moving_to(cheapest))?;
            if let Some(next_move) = self.best_move_from(&source) {
                return Some(next_move);
            }
            self.sources.remove(&source);
            self.stuck_shelves.insert(source.shelf);
        }
    }

    /// The best move from one shelf.
    fn best_move_from(&self, source: &PricedShelf) -> Option<(Assignment, &'a ShelfLocation)> {
        let source_location = self.view.location(source.shelf)?;
        let replicas = self.groups_by_shelf[&source.shelf].iter().filter_map(|group| {
            let rows = &self.groups[group];
            let row = rows.iter().find(|row| row.place.shelf == source.shelf)?;
            Some((row, self.view.neighbours(rows, row)))
        });
        let replicas: Vec<_> = replicas.collect();
        let mut safe_by_kind: BTreeMap<usize, Vec<&Assignment>> = BTreeMap::new();
        let mut candidate_targets = self
            .targets
            .iter()
            .take_while(|target| source.is_worth_moving_to(target));
        candidate_targets.find_map(|target| {
            let (to, kind) = self.view.location_and_kind(target.shelf)?;
            let safe_replicas = safe_by_kind.entry(kind).or_insert_with(|| {
                let safe_replicas = replicas.iter().filter(|(row, row_neighbours)| {
                    (row.group != GroupId::SYSTEM || to.node == source_location.node)
                        && is_as_safe(row_neighbours, source_location, to)
                });
                safe_replicas.map(|(row, _)| *row).collect()
            });
            let movable_replicas = safe_replicas
                .iter()
                .filter(|row| !self.groups_by_shelf[&to.shelf].contains(&row.group))
                .filter(|row| self.view.capacity.keeps_class(row.group, source.shelf, to.shelf));
            // Choosing by group number would make all shelves pick the same group, so their moves could not run in parallel.
            let tie_breaker = |group| BuildHasherDefault::<DefaultHasher>::new().hash_one((group, to.shelf));
            let best = movable_replicas.min_by_key(|row| (self.leader_cost(row, to), tie_breaker(row.group)))?;
            Some((**best, to))
        })
    }

    fn leading_node(&self, rows: &[Assignment]) -> Option<NodeId> {
        leading_node(rows, |place| {
            let site = self
                .view
                .location(place.shelf)
                .and_then(|location| location.site.as_ref());
            site.is_none_or(|site| site.is_serving())
        })
    }

    /// How much a move worsens the balance of leaders across nodes. A negative value is an improvement.
    fn leader_cost(&self, from: &Assignment, to: &ShelfLocation) -> i128 {
        let rows = &self.groups[&from.group];
        let mut moved = rows.clone();
        relocate(&mut moved, from, to.place());
        let (old_leader, new_leader) = (self.leading_node(rows), self.leading_node(&moved));
        let price_on = |node: Option<NodeId>, extra_leaders| {
            let load = node.and_then(|node| self.nodes.get(&node));
            load.map_or(0, |load| i128::from(price(load.leaders + extra_leaders, load.weight)))
        };
        price_on(new_leader, u64::from(new_leader != old_leader)) - price_on(old_leader, 0)
    }

    fn apply_move(&mut self, from: &Assignment, to: ReplicaPlace) {
        let nodes = [from.place.node, to.node];
        nodes.iter().for_each(|node| self.index_shelves(*node, false));
        self.update_loads(from.group, false);
        relocate(self.groups.entry(from.group).or_default(), from, to);
        self.update_loads(from.group, true);
        nodes.iter().for_each(|node| self.index_shelves(*node, true));
    }

    /// Adds a group's replicas and leader to the loads, or subtracts them.
    fn update_loads(&mut self, group: GroupId, is_added: bool) {
        let rows = &self.groups[&group];
        let adjust = |number: &mut u64| *number = if is_added { *number + 1 } else { *number - 1 };
        for ReplicaPlace { node, shelf } in rows.iter().map(|row| row.place) {
            if let (Some(shelf_groups), Some(node)) = (self.groups_by_shelf.get_mut(&shelf), self.nodes.get_mut(&node))
            {
                set_member(shelf_groups, group, is_added);
                adjust(&mut node.replicas);
            }
        }
        if let Some(node) = self.leading_node(rows).and_then(|node| self.nodes.get_mut(&node)) {
            adjust(&mut node.leaders);
        }
    }

    fn index_all_shelves(&mut self) {
        for node in Vec::from_iter(self.nodes.keys().copied()) {
            self.index_shelves(node, true);
        }
    }

    /// Adds a node's shelves to `sources` and `targets` at their current prices, or removes them.
    fn index_shelves(&mut self, node: NodeId, is_added: bool) {
        let Some(node) = self.nodes.get(&node) else { return };
        for &ShelfLocation { shelf, weight, .. } in node.shelves.iter().filter_map(|shelf| self.view.location(*shelf)) {
            let replicas = self.groups_by_shelf[&shelf].len() as u64;
            let priced_with = |extra_replicas| PricedShelf {
                shelf_price: price(replicas + extra_replicas, weight.into()),
                node_price: price(node.replicas + extra_replicas, node.weight),
                shelf,
            };
            set_member(
                &mut self.sources,
                priced_with(0),
                is_added && !self.stuck_shelves.contains(&shelf),
            );
            // Probation expires automatically, and the move waits until then.
            let is_open = matches!(self.view.use_of(shelf), ShelfUse::Open | ShelfUse::OnProbation);
            set_member(&mut self.targets, priced_with(1), is_added && is_open);
        }
    }
}

/// A move that makes voters safer is not a balancing move. It is [`MoveReason::Crowded`] and never waits.
pub(crate) fn is_as_safe(neighbours: &Neighbours<'_>, source: &ShelfLocation, target: &ShelfLocation) -> bool {
    if source.role() != target.role() || !neighbours.sites_allow(target) {
        return false;
    }
    let (source, target) = (neighbours.risk(source), neighbours.risk(target));
    target.voters == source.voters && target <= source
}

/// Moves the replica `from` to another location.
pub fn relocate(rows: &mut [Assignment], from: &Assignment, to: ReplicaPlace) {
    for row in rows.iter_mut().filter(|row| row.replica == from.replica) {
        (row.place, row.retired) = (to, false);
    }
}

/// The node that should lead a group, given which of its replicas are serving.
pub fn leading_node(rows: &[Assignment], is_serving: impl Fn(ReplicaPlace) -> bool) -> Option<NodeId> {
    let voters = rows.iter().filter(|row| row.votes && !row.retired);
    let voters = voters.map(|row| (row.place, row.place.node)).collect();
    leader_of(rows.first()?.group, voters, |_| false, is_serving)
}

fn set_member<T: Ord>(set: &mut BTreeSet<T>, value: T, is_member: bool) {
    if is_member {
        set.insert(value);
    } else {
        set.remove(&value);
    }
}
