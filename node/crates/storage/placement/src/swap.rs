//! Finds two replicas of different size that should swap their shelves.
//!
//! On a shelf with few replicas each of them is too large to move alone. A swap shifts only the difference of two sizes, but copies
//! both replicas. So it is tried only for such a shelf, and only when no single move helps.
//!
//! Invariants
//! - Both moves keep the rules of a single move for safety, class and space. Each shelf also has space for both replicas at once.
//! - The two moves together lower the sum of bytes² / weight over all shelves. One alone may raise it, so they start together.

use mail_model::GroupId;

use crate::assignment::{Assignment, Groups};
use crate::fills::{ShelfFill, balance_gain, counted_bytes};
use crate::limits::{SWAP_GAIN_PERCENT_MIN, SWAP_SHELF_REPLICAS_MAX};
use crate::required_moves::PlacementView;

/// A replica that moves, with the indexes of its two shelves.
#[derive(Clone, Copy)]
pub(crate) struct Relocation {
    pub(crate) from: Assignment,
    pub(crate) source: usize,
    pub(crate) target: usize,
}

#[derive(Clone, Copy)]
struct Replica {
    group: GroupId,
    bytes: u64,
    /// An index into [`SwapSearch::shelves`].
    shelf: usize,
}

/// Searches one placement.
pub(crate) struct SwapSearch<'a> {
    view: &'a PlacementView<'a>,
    groups: &'a Groups,
    shelves: &'a [ShelfFill<'a>],
    /// The replicas on open shelves.
    replicas: Vec<Replica>,
}

/// Whether a swap is worth searching for this shelf.
pub(crate) fn needs_swap(shelf: &ShelfFill<'_>) -> bool {
    shelf.is_open && shelf.is_uneven() && shelf.groups.len() <= SWAP_SHELF_REPLICAS_MAX
}

impl<'a> SwapSearch<'a> {
    pub(crate) fn new(view: &'a PlacementView<'a>, groups: &'a Groups, shelves: &'a [ShelfFill<'a>]) -> Self {
        let open_shelves = shelves.iter().enumerate().filter(|(_, shelf)| shelf.is_open);
        let replicas = open_shelves.flat_map(|(index, shelf)| {
            shelf.groups.iter().map(move |&group| Replica {
                group,
                bytes: counted_bytes(view.capacity.group_bytes(group)),
                shelf: index,
            })
        });
        Self {
            view,
            groups,
            shelves,
            replicas: replicas.collect(),
        }
    }

    /// The most useful swap of a replica on the shelf with this index. It shifts at most `size_factor` times the bytes that make
    /// the two shelves equal.
    pub(crate) fn best_swap(&self, index: usize, size_factor: f64) -> Option<[Relocation; 2]> {
        let shelf = &self.shelves[index];
        // The part of the sum that would vanish if this shelf became even.
        let gain_max = shelf.excess_bytes().powi(2) / shelf.weight();
        let (mut best_gain, mut best) = (gain_max * f64::from(SWAP_GAIN_PERCENT_MIN) / 100.0, None);
        for own in self.replicas.iter().filter(|replica| replica.shelf == index) {
            for other in &self.replicas {
                let partner = &self.shelves[other.shelf];
                let shifted_bytes = own.bytes as f64 - other.bytes as f64;
                let gap_per_byte = 1.0 / shelf.weight() + 1.0 / partner.weight();
                let gap = shelf.fill() - partner.fill();
                let gain = balance_gain(shifted_bytes, gap, gap_per_byte);
                if gain > best_gain
                    && shifted_bytes.abs() * gap_per_byte <= size_factor * gap.abs()
                    && let Some((first, second)) = self.replace(other, own).zip(self.replace(own, other))
                {
                    (best_gain, best) = (gain, Some([first, second]));
                }
            }
        }
        best
    }

    /// The move of `arriving` to the shelf of `leaving`, if it is allowed.
    fn replace(&self, leaving: &Replica, arriving: &Replica) -> Option<Relocation> {
        let (source, target) = (&self.shelves[arriving.shelf], &self.shelves[leaving.shelf]);
        let (capacity, rows) = (self.view.capacity, &self.groups[&arriving.group]);
        let from = rows.iter().find(|row| row.place.shelf == source.location.shelf)?;
        let (peak_bytes, used_part) = (
            target.bytes + arriving.bytes,
            capacity.used_part(source.location.shelf, source.bytes),
        );
        let is_allowed = capacity.can_hold(target.location.shelf, peak_bytes)
            && (arriving.bytes < leaving.bytes
                || capacity.may_balance_up_to(target.location.shelf, peak_bytes - leaving.bytes, used_part))
            && target.may_receive(
                capacity,
                arriving.group,
                &self.view.neighbours(rows, from),
                source.location,
            );
        is_allowed.then_some(Relocation {
            from: *from,
            source: arriving.shelf,
            target: leaving.shelf,
        })
    }
}
