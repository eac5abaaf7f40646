//! Combines what nodes and groups report into a [`Usage`], and decides whether that is worth recording.

use std::collections::BTreeMap;

use mail_model::{GroupId, ShelfId};

use crate::assignment::{Assignment, Stage};
use crate::capacity::{GroupUsage, ShelfUsage, Usage};
use crate::limits::{COMPRESSION_RATIO_MAX, UNRECORDED_CHANGE_PERCENT_MAX};
use crate::situation::PlannerInput;

/// The space of a shelf, as its node reports it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShelfSpace {
    /// See [`ShelfUsage::size_bytes`]; 0 if the file system reports no size.
    pub size_bytes: u64,
    /// See [`ShelfUsage::used_bytes`].
    pub used_bytes: u64,
    /// The bytes on disk that can be added before the shelf stops accepting replicas.
    pub spare_bytes: u64,
    /// See [`ShelfUsage::has_weight`].
    pub has_weight: bool,
    /// See [`ShelfUsage::growth_bytes`].
    pub growth_bytes: Option<i64>,
}

impl PlannerInput<'_> {
    /// The latest measurement, updated with the shelves and open mail groups that have answered. The others keep their values.
    #[must_use]
    pub fn updated_usage(&self, spaces: &BTreeMap<ShelfId, ShelfSpace>, group_bytes: &BTreeMap<GroupId, u64>) -> Usage {
        let mut capacity = self.capacity.clone();
        capacity.usage.groups.retain(|group, _| self.groups.contains_key(group));
        for (group, bytes) in group_bytes {
            capacity.usage.groups.entry(*group).or_default().bytes = *bytes;
        }
        let mail_bytes = capacity.mail_bytes_by_shelf(self.sites, self.groups);
        let mut usage = capacity.usage;
        let shelves = self.sites.iter().filter_map(|site| {
            let measured = spaces.get(&site.shelf).map(|space| ShelfUsage {
                size_bytes: space.size_bytes,
                used_bytes: space.used_bytes,
                mail_bytes_max: match space.size_bytes {
                    0 => u64::MAX,
                    _ => {
                        let ratio = compression_ratio(mail_bytes[&site.shelf], space.used_bytes);
                        mail_bytes[&site.shelf].saturating_add((space.spare_bytes as f64 * ratio) as u64)
                    }
                },
                has_weight: space.has_weight,
                growth_bytes: space.growth_bytes,
            });
            Some((site.shelf, measured.or(usage.shelves.get(&site.shelf).copied())?))
        });
        usage.shelves = shelves.collect();
        let free_tenths_on = |row: &Assignment| {
            let shelf = usage
                .shelves
                .get(&row.place.shelf)
                .filter(|shelf| shelf.size_bytes > 0)?;
            let stored_bytes = mail_bytes[&row.place.shelf];
            let spare_bytes = match spaces.get(&row.place.shelf) {
                Some(space) => space.spare_bytes,
                None => {
                    let ratio = compression_ratio(stored_bytes, shelf.used_bytes);
                    (shelf.mail_bytes_max.saturating_sub(stored_bytes) as f64 / ratio) as u64
                }
            };
            u8::try_from((10 * u128::from(spare_bytes)).div_ceil(shelf.size_bytes.into())).ok()
        };
        for (group, GroupUsage { free_tenths, .. }) in &mut usage.groups {
            let rows = self.groups.get(group).into_iter().flatten();
            let members = rows.filter(|row| !row.retired && row.stage == Stage::Member);
            *free_tenths = members.filter_map(free_tenths_on).fold(10, u8::min);
        }
        usage
    }
}

/// The bytes of mail that a byte on a shelf holds. Other data on the file system lowers the estimate.
pub(crate) fn compression_ratio(mail_bytes: u64, used_bytes: u64) -> f64 {
    match used_bytes {
        0 => 1.0,
        _ => (mail_bytes as f64 / used_bytes as f64).clamp(1.0, COMPRESSION_RATIO_MAX.into()),
    }
}

impl Usage {
    /// Whether this measurement should replace the `recorded` one. Each record makes the backup write a segment, so an idle cluster
    /// records only what the daily history needs. `wall_ms` is the time in milliseconds since 1970.
    #[must_use]
    pub fn is_worth_recording(&self, recorded: &Self, wall_ms: u64) -> bool {
        let differs = |new: u64, old: u64| new.abs_diff(old) > old / 100 * UNRECORDED_CHANGE_PERCENT_MAX;
        let mut shelves = self.shelves.values().zip(recorded.shelves.values());
        let mut groups = self.groups.values().zip(recorded.groups.values());
        // The log's time stays ahead after a clock ran fast. A record would then add no day to the history.
        wall_ms / 86_400_000 > recorded.measured_ms / 86_400_000
            || self.shelves.keys().ne(recorded.shelves.keys())
            || self.groups.keys().ne(recorded.groups.keys())
            || shelves.any(|(new, old)| {
                (new.has_weight, new.growth_bytes) != (old.has_weight, old.growth_bytes)
                    || differs(new.size_bytes, old.size_bytes)
                    || differs(new.used_bytes, old.used_bytes)
            })
            || groups.any(|(new, old)| new.free_tenths != old.free_tenths || differs(new.bytes, old.bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{World, shelf_id};

    #[test]
    fn what_does_not_answer_keeps_its_values_and_the_fullest_shelf_decides_a_groups_space() {
        let mut world = World::with_shelves(&[1, 1, 1]);
        let space = |node, spare_bytes| {
            let space = ShelfSpace {
                size_bytes: 1_000,
                spare_bytes,
                ..ShelfSpace::default()
            };
            (shelf_id(node, 0), space)
        };
        let (spaces, sizes) = ([space(0, 800), space(1, 201)], [(GroupId(1), 30), (GroupId(2), 40)]);
        world.capacity.usage = world.planner_input(&[]).updated_usage(&spaces.into(), &sizes.into());
        assert_eq!(world.capacity.usage.groups[&GroupId(1)].free_tenths, 3);

        let (spaces, sizes) = ([space(0, 790), space(9, 0)], [(GroupId(1), 35)]);
        let usage = world.planner_input(&[]).updated_usage(&spaces.into(), &sizes.into());
        let limits = Vec::from_iter(usage.shelves.values().map(|shelf| shelf.mail_bytes_max));
        assert_eq!(limits, [75 + 790, 70 + 201]);
        let groups = Vec::from_iter(usage.groups.values().map(|group| (group.bytes, group.free_tenths)));
        assert_eq!(groups, [(35, 2), (40, 2)]);
    }

    #[test]
    fn spare_bytes_hold_as_much_mail_as_used_bytes_but_the_free_part_is_that_of_the_disk() {
        for (used_bytes, spare_mail_bytes) in [(600, 200), (150, 400), (10, 600)] {
            let mut world = World::with_shelves(&[1, 1, 1]);
            let space = ShelfSpace {
                size_bytes: 1_000,
                used_bytes,
                spare_bytes: 200,
                ..ShelfSpace::default()
            };
            // The second time, the shelf does not answer.
            for spaces in [[(shelf_id(0, 0), space)].into(), BTreeMap::new()] {
                let usage = world
                    .planner_input(&[])
                    .updated_usage(&spaces, &[(GroupId(1), 300)].into());
                assert_eq!(usage.shelves[&shelf_id(0, 0)].mail_bytes_max, 300 + spare_mail_bytes);
                assert_eq!(usage.groups[&GroupId(1)].free_tenths, 2);
                world.capacity.usage = usage;
            }
        }
    }

    #[test]
    fn only_a_new_day_or_a_change_that_matters_is_recorded() {
        const DAY_MS: u64 = 86_400_000;
        let shelf = ShelfUsage {
            size_bytes: 9_000,
            used_bytes: 1_000,
            ..ShelfUsage::default()
        };
        let group = GroupUsage {
            bytes: 500,
            free_tenths: 7,
        };
        let usage = |shelf, group| Usage {
            measured_ms: 5 * DAY_MS,
            shelves: [(shelf_id(0, 0), shelf)].into(),
            groups: [(GroupId(1), group)].into(),
            ..Usage::default()
        };
        let recorded = usage(shelf, group);
        let times = [DAY_MS, 6 * DAY_MS - 1, 6 * DAY_MS];
        assert_eq!(
            times.map(|ms| recorded.is_worth_recording(&recorded, ms)),
            [false, false, true]
        );

        let is_recorded = |change: fn(&mut ShelfUsage, &mut GroupUsage)| {
            let (mut shelf, mut group) = (shelf, group);
            change(&mut shelf, &mut group);
            usage(shelf, group).is_worth_recording(&recorded, 5 * DAY_MS)
        };
        assert!(!is_recorded(
            |shelf, group| (shelf.used_bytes, group.bytes) = (1_010, 495)
        ));
        assert!(is_recorded(|shelf, _| shelf.used_bytes = 1_011));
        assert!(is_recorded(|shelf, _| shelf.size_bytes = 9_091));
        assert!(is_recorded(|shelf, _| shelf.has_weight = true));
        assert!(is_recorded(|shelf, _| shelf.growth_bytes = Some(0)));
        assert!(is_recorded(|_, group| group.bytes = 494));
        assert!(is_recorded(|_, group| group.free_tenths = 6));
        let (mut more_shelves, mut more_groups) = (recorded.clone(), recorded.clone());
        more_shelves.shelves.insert(shelf_id(1, 0), shelf);
        more_groups.groups.insert(GroupId(2), group);
        assert!(more_shelves.is_worth_recording(&recorded, 0) && more_groups.is_worth_recording(&recorded, 0));
    }
}
