//! The sizes of shelves and groups, and their classes. These types are stored and sent, so their CBOR indices never change.

use std::collections::BTreeMap;

use mail_model::{GroupId, ShelfId};
use minicbor::{Decode, Encode};

use crate::assignment::{Groups, Stage};
use crate::domains::ShelfLocation;
use crate::limits::{BALANCE_MARGIN_PERCENT, MOVE_FILL_PERCENT_MAX, OVERFILL_PERCENT_MAX, REPLICA_BYTES_MIN};
use crate::measurement::compression_ratio;

/// What the directory knows about space. The default value makes all shelves alike, and all replicas the same size.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Capacity {
    /// The class of each shelf that has one.
    #[n(0)]
    pub shelf_classes: BTreeMap<ShelfId, String>,
    /// The class to which each bound group belongs. Other groups may be on any shelf.
    #[n(1)]
    pub group_classes: BTreeMap<GroupId, String>,
    /// The latest measurement.
    #[n(2)]
    pub usage: Usage,
    /// Whether balancing counts bytes. An upgraded cluster counts replicas until an administrator starts a rebalance.
    #[n(3)]
    pub counts_bytes: bool,
}

/// One measurement of the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Usage {
    /// When it was taken, in milliseconds since 1970; 0 if there is no measurement yet.
    #[n(0)]
    pub measured_ms: u64,
    /// The shelves that have ever answered.
    #[n(1)]
    pub shelves: BTreeMap<ShelfId, ShelfUsage>,
    /// The open mail groups that have ever answered.
    #[n(2)]
    pub groups: BTreeMap<GroupId, GroupUsage>,
    /// The bytes of mail of the largest domains.
    #[n(3)]
    pub domains: BTreeMap<String, u64>,
}

/// The space of one shelf.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ShelfUsage {
    /// The bytes of its file system that the node may use.
    #[n(0)]
    pub size_bytes: u64,
    /// The bytes in use there, by anybody.
    #[n(1)]
    pub used_bytes: u64,
    /// The uncompressed bytes of mail that it can hold before it stops accepting replicas, including those that it has.
    #[n(2)]
    pub mail_bytes_max: u64,
    /// Whether the cluster file gives it a weight. Otherwise its share follows its size.
    #[n(3)]
    pub has_weight: bool,
    /// The usual change of `used_bytes` in a day, once the history is long enough.
    #[n(4)]
    pub growth_bytes: Option<i64>,
}

/// The size of one mail group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct GroupUsage {
    /// The bytes of its mail, before compression.
    #[n(0)]
    pub bytes: u64,
    /// How much of its fullest shelf is free for mail, in tenths, rounded up. The steps are coarse so that small differences do
    /// not decide where new accounts go.
    #[n(1)]
    pub free_tenths: u8,
}

impl Capacity {
    /// Whether nothing is known.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// The measured bytes of a group's mail; 0 for the system group.
    #[must_use]
    pub fn group_bytes(&self, group: GroupId) -> u64 {
        self.usage.groups.get(&group).map_or(0, |usage| usage.bytes)
    }

    /// The bytes of mail that the complete replicas of `groups` put on each shelf.
    #[must_use]
    pub fn mail_bytes_by_shelf(&self, locations: &[ShelfLocation], groups: &Groups) -> BTreeMap<ShelfId, u64> {
        let mut bytes: BTreeMap<_, _> = locations.iter().map(|location| (location.shelf, 0)).collect();
        let rows = groups.values().flatten();
        for row in rows.filter(|row| !row.retired && row.stage == Stage::Member) {
            *bytes.entry(row.place.shelf).or_default() += self.group_bytes(row.group);
        }
        bytes
    }

    /// Gives the shelves the weights that the planner uses. A written weight keeps its share of the sum of all weights. The other
    /// shelves divide the rest by their sizes.
    #[must_use]
    pub fn weigh(&self, mut locations: Vec<ShelfLocation>) -> Vec<ShelfLocation> {
        if !self.counts_bytes {
            return locations;
        }
        let size_of = |location: &ShelfLocation| {
            let usage = self.usage.shelves.get(&location.shelf)?;
            (!usage.has_weight && usage.size_bytes > 0).then_some(usage.size_bytes as f64)
        };
        let sizes = Vec::from_iter(locations.iter().filter_map(size_of));
        let mean_size = sizes.iter().sum::<f64>() / sizes.len() as f64;
        for location in &mut locations {
            // Tenfold weights are precise enough for small shelves, and equal for sizes that differ by a few blocks.
            let factor = 10.0 * size_of(location).map_or(1.0, |size| size / mean_size);
            location.weight = ((f64::from(location.weight) * factor).round() as u32).max(1);
        }
        locations
    }

    /// Whether a group's class allows a shelf.
    pub fn allows(&self, group: GroupId, shelf: ShelfId) -> bool {
        let class = self.group_classes.get(&group);
        class.is_none() || class == self.shelf_classes.get(&shelf)
    }

    /// Whether a move does not take a replica out of its class.
    pub(crate) fn keeps_class(&self, group: GroupId, from: ShelfId, to: ShelfId) -> bool {
        self.allows(group, to) || !self.allows(group, from)
    }

    /// Whether a shelf can hold this much mail. An unmeasured shelf can.
    pub(crate) fn can_hold(&self, shelf: ShelfId, mail_bytes: u64) -> bool {
        let usage = self.usage.shelves.get(&shelf);
        usage.is_none_or(|usage| mail_bytes <= usage.mail_bytes_max)
    }

    /// The bytes of mail that required moves may still bring to a shelf. It has `mail_bytes`, of which `incoming_bytes` are being
    /// copied. An unmeasured shelf has no limit.
    ///
    /// A low estimate would keep a group from being repaired, so this takes the higher of two. The shelf's own is too low if it is
    /// empty, or shares its file system. The other uses the `compression` ratio of the whole cluster.
    pub(crate) fn room(&self, shelf: ShelfId, mail_bytes: u64, incoming_bytes: u64, compression: f64) -> u64 {
        let Some(usage) = self.usage.shelves.get(&shelf) else {
            return u64::MAX;
        };
        let own_limit = (usage.mail_bytes_max).saturating_add(usage.size_bytes / 100 * OVERFILL_PERCENT_MAX);
        let as_mail = |disk_bytes: u64| (disk_bytes as f64 * compression) as u64;
        let taken_bytes = mail_bytes.max(as_mail(usage.used_bytes).saturating_add(incoming_bytes));
        let by_disk = as_mail(usage.size_bytes / 100 * MOVE_FILL_PERCENT_MAX).saturating_sub(taken_bytes);
        own_limit.saturating_sub(mail_bytes).max(by_disk)
    }

    /// The bytes of mail in a used byte of the shelves that have mail.
    pub(crate) fn compression(&self, groups: &Groups) -> f64 {
        let by_shelf = self
            .mail_bytes_by_shelf(&[], groups)
            .into_iter()
            .filter(|(_, bytes)| *bytes > 0);
        let measured = by_shelf.filter_map(|(shelf, bytes)| Some((bytes, self.usage.shelves.get(&shelf)?.used_bytes)));
        let add = |sum: (u64, u64), next: (u64, u64)| (sum.0.saturating_add(next.0), sum.1.saturating_add(next.1));
        let (mail_bytes, used_bytes) = measured.fold((0, 0), add);
        compression_ratio(mail_bytes, used_bytes)
    }

    /// The part of a shelf's space for mail that this much mail takes; 0 for an unmeasured shelf.
    pub(crate) fn used_part(&self, shelf: ShelfId, mail_bytes: u64) -> f64 {
        let usage = self.usage.shelves.get(&shelf);
        usage.map_or(0.0, |usage| mail_bytes as f64 / usage.mail_bytes_max.max(1) as f64)
    }

    /// Whether balancing may bring a shelf to this much mail. It leaves a margin for growth, except to relieve a source whose
    /// [`Self::used_part`] is still higher. So a nearly full cluster can even out.
    pub(crate) fn may_balance_up_to(&self, shelf: ShelfId, mail_bytes: u64, source_used_part: f64) -> bool {
        // A shelf that shares its file system may have only a small part of the size.
        let margin =
            |usage: &ShelfUsage| (usage.size_bytes / 100 * BALANCE_MARGIN_PERCENT).min(usage.mail_bytes_max / 2);
        self.can_hold(shelf, mail_bytes + self.usage.shelves.get(&shelf).map_or(0, margin))
            || self.can_hold(shelf, mail_bytes) && self.used_part(shelf, mail_bytes) < source_used_part
    }

    /// The load of a replica, in multiples of the smallest load.
    pub(crate) fn replica_load(&self, group: GroupId) -> u64 {
        if self.counts_bytes {
            self.group_bytes(group).div_ceil(REPLICA_BYTES_MIN).max(1)
        } else {
            1
        }
    }

    /// Whether replicas differ in load. If not, counting them gives the most even result.
    pub(crate) fn has_unequal_loads(&self) -> bool {
        self.usage.groups.keys().any(|group| self.replica_load(*group) > 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;

    fn weights(counts_bytes: bool, shelves: [(u32, bool, u64); 4]) -> Vec<u32> {
        let mut sites = World::with_shelves(&[4]).sites;
        let mut capacity = Capacity {
            counts_bytes,
            ..Capacity::default()
        };
        for (site, (weight, has_weight, size_bytes)) in sites.iter_mut().zip(shelves) {
            site.weight = weight;
            let usage = ShelfUsage {
                size_bytes,
                has_weight,
                ..ShelfUsage::default()
            };
            capacity.usage.shelves.insert(site.shelf, usage);
        }
        capacity.weigh(sites).iter().map(|site| site.weight).collect()
    }

    #[test]
    fn a_written_weight_keeps_its_share_and_other_shelves_follow_their_size() {
        let shelves = [(200, true, 1), (100, true, 9), (100, false, 1), (100, false, 3)];
        assert_eq!(weights(true, shelves), [2_000, 1_000, 500, 1_500]);
        assert_eq!(weights(false, shelves), [200, 100, 100, 100]);
    }

    #[test]
    fn a_shelf_of_unknown_size_has_the_default_share() {
        assert_eq!(weights(true, [(100, false, 0); 4]), [1_000; 4]);
    }
}
