//! Finds the moves that fill shelves evenly when replicas differ in size.
//!
//! The fullest shelf gives a replica to the emptiest shelf that can take one. It chooses the replica whose size is closest to what
//! brings one of the two to an even fill, so that few bytes move twice. When no such move is left, the most uneven
//! shelf may swap a replica (`swap.rs`).
//!
//! Invariants
//! - No move changes the failure domains that a group's voters share, takes a replica out of its class, or overfills a shelf.
//! - Each move or swap lowers the sum of bytes² / weight over all shelves, so balancing terminates.
//! - A move or swap reverses at most half of the gap between two shelves. A replica therefore returns only after much growth.
//!
//! Must not know: time, and which moves are in progress. The module sees the groups as they will be after those moves.

use std::collections::BTreeSet;
use std::{iter, mem};

use crate::assignment::{Assignment, Groups};
use crate::balance::{Balance, relocate};
use crate::fills::{ShelfFill, counted_bytes, shelf_fills, sort_key};
use crate::limits::{AUTOMATIC_GAP_PERCENT, EVEN_GAP_PERCENT, MOVED_REPLICA_PERMILLE_MIN};
use crate::required_moves::{Move, MoveReason, PlacementView};
use crate::swap::{Relocation, SwapSearch, needs_swap};

/// Which moves are worth their bytes.
#[derive(Clone, Copy)]
pub(crate) struct Threshold {
    /// The target must be this much emptier than the source.
    gap_percent: u32,
    /// The largest replica, as a multiple of the bytes that make source and target equal.
    size_factor: f64,
    allows_swaps: bool,
}

impl Threshold {
    /// For a rebalance that runs.
    pub(crate) const RUNNING: Self = Self {
        gap_percent: EVEN_GAP_PERCENT,
        size_factor: 1.5,
        allows_swaps: true,
    };
    /// For the move that starts an automatic rebalance. It is stricter in every way, so a little growth starts none.
    pub(crate) const STARTING: Self = Self {
        gap_percent: AUTOMATIC_GAP_PERCENT,
        size_factor: 1.0,
        allows_swaps: false,
    };
}

/// Yields the balancing moves, the most useful first. The moves of one item must start together. `groups` is as for [`Balance::new`].
pub(crate) fn balancing_moves<'a>(
    view: &'a PlacementView<'a>,
    groups: Groups,
    threshold: Threshold,
) -> Box<dyn Iterator<Item = Vec<Move>> + 'a> {
    let alone = |single_move| vec![single_move];
    if !view.capacity.has_unequal_loads() {
        return Box::new(Balance::new(view, groups).map(alone));
    }
    match Balance::new(view, groups.clone()).system_group_moves() {
        moves if moves.is_empty() => Box::new(ByteBalance::new(view, groups, threshold)),
        moves => Box::new(moves.into_iter().map(alone)),
    }
}

struct ByteBalance<'a> {
    view: &'a PlacementView<'a>,
    groups: Groups,
    threshold: Threshold,
    shelves: Vec<ShelfFill<'a>>,
    /// Indexes of shelves by their fill. A shelf that finds no move is left out until all others have been tried.
    sources: BTreeSet<(u64, usize)>,
    /// Indexes of open shelves by their fill.
    targets: BTreeSet<(u64, usize)>,
    /// Indexes of the shelves that need a swap, by their deviation. A shelf that finds none is left out until all others have been tried.
    uneven: BTreeSet<(u64, usize)>,
    /// Whether a shelf that found no move may have got one since.
    has_moved: bool,
    /// Whether a shelf that found no swap may have got one since.
    has_swapped: bool,
}

impl Iterator for ByteBalance<'_> {
    type Item = Vec<Move>;

    fn next(&mut self) -> Option<Vec<Move>> {
        loop {
            if let Some(relocation) = self.move_from_fullest() {
                self.has_moved = true;
                return Some(vec![self.apply(relocation)]);
            }
            if mem::take(&mut self.has_moved) {
                self.index_all_shelves();
            } else if let Some(swap) = self.swap_of_most_uneven() {
                self.has_swapped = true;
                return Some(swap.map(|relocation| self.apply(relocation)).into());
            } else if mem::take(&mut self.has_swapped) {
                self.index_all_shelves();
            } else {
                return None;
            }
        }
    }
}

impl<'a> ByteBalance<'a> {
    fn new(view: &'a PlacementView<'a>, mut groups: Groups, threshold: Threshold) -> Self {
        groups.values_mut().for_each(|rows| rows.retain(|row| !row.retired));
        let mut balance = Self {
            view,
            shelves: shelf_fills(view, &groups),
            groups,
            threshold,
            has_moved: false,
            has_swapped: false,
            uneven: BTreeSet::new(),
            sources: BTreeSet::new(),
            targets: BTreeSet::new(),
        };
        balance.index_all_shelves();
        balance
    }

    fn index_all_shelves(&mut self) {
        (0..self.shelves.len()).for_each(|index| self.update(index, |_| {}));
    }

    fn apply(&mut self, Relocation { from, source, target }: Relocation) -> Move {
        let bytes = counted_bytes(self.view.capacity.group_bytes(from.group));
        self.update(source, |shelf| {
            shelf.groups.remove(&from.group);
            shelf.bytes -= bytes;
        });
        self.update(target, |shelf| {
            shelf.groups.insert(from.group);
            shelf.bytes += bytes;
        });
        let to = self.shelves[target].location;
        relocate(self.groups.entry(from.group).or_default(), &from, to.place());
        Move {
            from,
            to: to.shelf,
            reason: MoveReason::Spread,
        }
    }

    /// Changes a shelf, and enters it under its new fill.
    fn update(&mut self, index: usize, change: impl FnOnce(&mut ShelfFill<'a>)) {
        let shelf = &mut self.shelves[index];
        let old_key = (sort_key(shelf.fill()), index);
        self.sources.remove(&old_key);
        self.targets.remove(&old_key);
        self.uneven.remove(&(sort_key(shelf.deviation()), index));
        change(shelf);
        let key = (sort_key(shelf.fill()), index);
        self.sources.insert(key);
        self.targets.extend(shelf.is_open.then_some(key));
        if self.threshold.allows_swaps && needs_swap(shelf) {
            self.uneven.insert((sort_key(shelf.deviation()), index));
        }
    }

    fn swap_of_most_uneven(&mut self) -> Option<[Relocation; 2]> {
        self.uneven.last()?;
        let search = SwapSearch::new(self.view, &self.groups, &self.shelves);
        let mut uneven = iter::from_fn(|| self.uneven.pop_last());
        uneven.find_map(|(_, index)| search.best_swap(index, self.threshold.size_factor))
    }

    fn move_from_fullest(&mut self) -> Option<Relocation> {
        loop {
            let (_, source) = self.sources.pop_last()?;
            if let Some((from, target)) = self.best_move_from(&self.shelves[source]) {
                return Some(Relocation { from, source, target });
            }
        }
    }

    fn best_move_from(&self, source: &ShelfFill<'_>) -> Option<(Assignment, usize)> {
        let capacity = self.view.capacity;
        let replicas = source.groups.iter().filter_map(|group| {
            let (rows, bytes) = (&self.groups[group], counted_bytes(capacity.group_bytes(*group)));
            let row = rows.iter().find(|row| row.place.shelf == source.location.shelf)?;
            // Nearly empty groups would change no fill, and would all gather on the emptiest shelf.
            let is_worth_moving = bytes >= source.bytes / 1_000 * MOVED_REPLICA_PERMILLE_MIN;
            is_worth_moving.then(|| (bytes, row, self.view.neighbours(rows, row)))
        });
        let mut replicas = Vec::from_iter(replicas);
        replicas.sort_by_key(|(bytes, ..)| *bytes);
        let smallest_bytes = replicas.first()?.0 as f64;
        let (fill, weight) = (source.fill(), source.weight());
        let used_part = capacity.used_part(source.location.shelf, source.bytes);
        let Threshold {
            gap_percent,
            size_factor,
            ..
        } = self.threshold;
        // Above this fill, even a target of unlimited size leaves too small a gap for the smallest replica.
        let target_fill_max = fill - (fill * f64::from(gap_percent) / 100.0).max(smallest_bytes / weight / size_factor);
        let mut targets = self.targets.range(..(sort_key(target_fill_max.max(0.0)), 0));
        targets.find_map(|&(_, index)| {
            let target = &self.shelves[index];
            let equalising_bytes = (fill - target.fill()) / (1.0 / weight + 1.0 / target.weight());
            let bytes_max = (size_factor * equalising_bytes) as u64;
            let ideal_bytes = match source.excess_bytes().min(-target.excess_bytes()) {
                bytes if bytes > 0.0 => bytes,
                _ => equalising_bytes,
            };
            let small_enough = replicas.iter().take_while(|(bytes, ..)| *bytes <= bytes_max);
            let movable = small_enough.filter(|(bytes, row, neighbours)| {
                capacity.may_balance_up_to(target.location.shelf, target.bytes + bytes, used_part)
                    && target.may_receive(capacity, row.group, neighbours, source.location)
            });
            let (_, best, _) = movable.min_by_key(|(bytes, ..)| bytes.abs_diff(ideal_bytes as u64))?;
            Some((**best, index))
        })
    }
}
