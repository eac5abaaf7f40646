//! The bytes on each shelf relative to its weight: its *fill*. Shelves are even when their fills are equal.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::GroupId;

use crate::assignment::Groups;
use crate::balance::is_as_safe;
use crate::capacity::Capacity;
use crate::domains::ShelfLocation;
use crate::limits::{EVEN_GAP_PERCENT, REPLICA_BYTES_MIN};
use crate::neighbours::Neighbours;
use crate::required_moves::{PlacementView, ShelfUse};

/// One shelf with its mail groups.
pub(crate) struct ShelfFill<'a> {
    pub(crate) location: &'a ShelfLocation,
    pub(crate) groups: BTreeSet<GroupId>,
    pub(crate) bytes: u64,
    /// Whether balancing may add bytes.
    pub(crate) is_open: bool,
    /// The fill of all shelves of its site, or of those of its class there if groups are bound to classes. Sites differ, because a
    /// small one may have to hold every group.
    pub(crate) even_fill: f64,
}

impl ShelfFill<'_> {
    pub(crate) fn weight(&self) -> f64 {
        self.location.weight.max(1).into()
    }

    pub(crate) fn fill(&self) -> f64 {
        self.bytes as f64 / self.weight()
    }

    /// The bytes above an even fill; negative below it.
    pub(crate) fn excess_bytes(&self) -> f64 {
        self.bytes as f64 - self.even_fill * self.weight()
    }

    /// The distance from an even fill, as a fraction of that.
    pub(crate) fn deviation(&self) -> f64 {
        (self.fill() - self.even_fill).abs() / self.even_fill.max(f64::MIN_POSITIVE)
    }

    pub(crate) fn is_uneven(&self) -> bool {
        self.deviation() * 100.0 > f64::from(EVEN_GAP_PERCENT)
    }

    /// Whether the replica of `group` on `source` may move here without harming its safety or class. Space is not checked.
    pub(crate) fn may_receive(
        &self,
        capacity: &Capacity,
        group: GroupId,
        neighbours: &Neighbours<'_>,
        source: &ShelfLocation,
    ) -> bool {
        !self.groups.contains(&group)
            && capacity.keeps_class(group, source.shelf, self.location.shelf)
            && is_as_safe(neighbours, source, self.location)
    }
}

/// How much the sum of bytes² / weight falls when `bytes` move across a gap in fill, which each byte narrows by `gap_per_byte`.
pub(crate) fn balance_gain(bytes: f64, gap: f64, gap_per_byte: f64) -> f64 {
    bytes * (2.0 * gap - bytes * gap_per_byte)
}

/// The bytes that a replica of a group with this much mail counts as.
pub(crate) fn counted_bytes(mail_bytes: u64) -> u64 {
    mail_bytes.max(REPLICA_BYTES_MIN)
}

/// A sort key for a number that is not negative.
pub(crate) fn sort_key(number: f64) -> u64 {
    number.to_bits()
}

/// The shelves that take part in balancing: not those that are drained, or closed and empty. The system group is small, and is
/// left out.
pub(crate) fn shelf_fills<'a>(view: &PlacementView<'a>, groups: &Groups) -> Vec<ShelfFill<'a>> {
    let mut by_shelf: BTreeMap<_, BTreeSet<GroupId>> = BTreeMap::new();
    let rows = groups.values().flatten();
    for row in rows.filter(|row| !row.retired && row.group != GroupId::SYSTEM) {
        by_shelf.entry(row.place.shelf).or_default().insert(row.group);
    }
    let capacity = view.capacity;
    let shelves = view.locations.iter().filter_map(|location| {
        let (groups, shelf_use) = (
            by_shelf.remove(&location.shelf).unwrap_or_default(),
            view.use_of(location.shelf),
        );
        // Probation expires automatically, and the move waits until then.
        let is_open = matches!(shelf_use, ShelfUse::Open | ShelfUse::OnProbation);
        let sizes = groups.iter().map(|group| counted_bytes(capacity.group_bytes(*group)));
        let bytes = sizes.sum();
        (is_open || bytes > 0 && !shelf_use.is_drained()).then_some(ShelfFill {
            location,
            groups,
            bytes,
            is_open,
            even_fill: 0.0,
        })
    });
    let mut shelves = Vec::from_iter(shelves);
    let pool_of = |shelf: &ShelfFill<'a>| {
        let class = capacity.shelf_classes.get(&shelf.location.shelf);
        let location: &'a ShelfLocation = shelf.location;
        (
            location.site_name(),
            class.filter(|_| !capacity.group_classes.is_empty()),
        )
    };
    let mut totals: BTreeMap<_, (f64, f64)> = BTreeMap::new();
    for shelf in &shelves {
        let (bytes, weight) = totals.entry(pool_of(shelf)).or_default();
        (*bytes, *weight) = (*bytes + shelf.bytes as f64, *weight + shelf.weight());
    }
    for shelf in &mut shelves {
        let (bytes, weight) = totals[&pool_of(shelf)];
        shelf.even_fill = bytes / weight;
    }
    shelves
}
