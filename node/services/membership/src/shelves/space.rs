//! Measures the free space of a shelf, and restricts the shelf as it fills up (DESIGN D12).
//!
//! Invariant: the watermarks have hysteresis. A restriction is lifted a little below the mark at which it began.

use std::path::Path;

use replication::Room;

use crate::limits::WORKING_BYTES;

/// The size and usage of a shelf's file system, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Space {
    pub total: u64,
    used: u64,
    /// The bytes available to this process. Some file systems reserve blocks for the administrator.
    pub free: u64,
}

impl Space {
    /// Queries the file system, and blocks if that hangs. Returns `None` on error.
    pub fn of(path: &Path) -> Option<Self> {
        let found = nix::sys::statvfs::statvfs(path).ok()?;
        let bytes = |blocks| wide(found.fragment_size()).saturating_mul(blocks);
        let (blocks, unused) = (wide(found.blocks()), wide(found.blocks_free()));
        Some(Self {
            total: bytes(blocks),
            used: bytes(blocks.saturating_sub(unused)),
            free: bytes(wide(found.blocks_available())),
        })
    }

    fn is_past(self, permille: u32) -> bool {
        let (used, all) = (u128::from(self.used), u128::from(self.used) + u128::from(self.free));
        all > 0 && used * 1_000 >= all * u128::from(permille)
    }
}

/// Returns the free bytes of the file system of `dir`, if its usage is below `mark`. Blocks if the file system hangs.
pub fn free_bytes(dir: &Path, full_percent: u32, mark: Room) -> Option<u64> {
    let space = Space::of(dir)?;
    (Marks::of(full_percent).room(space, Room::Enough) < mark).then_some(space.free)
}

/// How many bytes a shelf can take before it passes the mark at which groups drop deleted mail. A node reports only these two
/// sizes, so blocks that are reserved for the administrator count as used. That errs on the safe side.
pub fn bytes_before_drops(free: u64, total: u64, full_percent: u32) -> u64 {
    let above_mark = 1_000 - u64::from(Marks::of(full_percent).tight_permille);
    free.saturating_sub(total.div_ceil(1_000).saturating_mul(above_mark))
}

/// Widens a count whose integer type depends on the platform.
fn wide(number: impl Into<u64>) -> u64 {
    number.into()
}

/// The watermarks, in thousandths of the space that this process may use.
#[derive(Clone, Copy, Debug)]
pub(super) struct Marks {
    marks: [(Room, u32); 4],
    /// From the second mark on, garbage must not wait: groups drop deleted mail until the shelf is below it again.
    pub(super) tight_permille: u32,
    /// The hysteresis: usage must fall this far below a mark to clear it.
    slack: u32,
}

impl Marks {
    /// Derives all marks from the operator's fill limit, in percent.
    pub(super) fn of(full_percent: u32) -> Self {
        let full = 10 * full_percent;
        let rest = 1_000_u32.saturating_sub(full);
        let step = rest.min(full / 10);
        Self {
            marks: [
                (Room::Nothing, full + rest * 2 / 5),
                (Room::NoGrowth, full),
                (Room::NoLeaders, full - step),
                (Room::NoReplicas, full - 2 * step),
            ],
            tight_permille: full - step,
            slack: rest / 5,
        }
    }

    /// Returns the free space level. `before` is the previous level, for hysteresis.
    pub(super) fn room(self, space: Space, before: Room) -> Room {
        // On a large disk, a few percent are enough to keep working.
        let is_tight = |room| {
            room < Room::Nothing || space.free < WORKING_BYTES + if before >= room { WORKING_BYTES / 4 } else { 0 }
        };
        let is_so = |(room, mark): &&(Room, u32)| {
            let mark = if before >= *room { *mark - self.slack } else { *mark };
            space.is_past(mark) && is_tight(*room)
        };
        self.marks.iter().find(is_so).map_or(Room::Enough, |(room, _)| *room)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Thousandths of two thousand bytes, a half of them for this process.
    fn used(permille: u64) -> Space {
        Space {
            total: 2_000,
            used: permille,
            free: 1_000 - permille,
        }
    }

    #[test]
    fn room_goes_step_by_step_and_comes_back_a_little_later() {
        let marks = Marks::of(95);
        let room = |permille, before| marks.room(used(permille), before);
        let filling = [849, 850, 900, 950, 970].map(|permille| room(permille, Room::Enough));
        let steps = [
            Room::Enough,
            Room::NoReplicas,
            Room::NoLeaders,
            Room::NoGrowth,
            Room::Nothing,
        ];
        assert_eq!(filling, steps);
        assert_eq!(room(940, Room::NoGrowth), Room::NoGrowth);
        assert_eq!(room(939, Room::NoGrowth), Room::NoLeaders);
        assert_eq!(room(960, Room::Nothing), Room::Nothing);
        assert_eq!(room(959, Room::Nothing), Room::NoGrowth);
        // A file system that reports no sizes causes no restriction.
        let (total, used, free) = (0, 0, 0);
        assert_eq!(marks.room(Space { total, used, free }, Room::Enough), Room::Enough);
    }

    #[test]
    fn the_bytes_before_drops_end_at_the_second_mark() {
        let room = [170, 101, 100, 0].map(|free| bytes_before_drops(free, 1_000, 95));
        assert_eq!(room, [70, 1, 0, 0]);
        assert_eq!(Marks::of(95).room(used(830 + 69), Room::Enough), Room::NoReplicas);
    }

    #[test]
    fn a_large_disk_stops_for_want_of_room_and_not_by_its_share() {
        let marks = Marks::of(95);
        let free = |free| Space {
            total: 4 << 40,
            used: (4 << 40) - free,
            free,
        };
        assert_eq!(marks.room(free(100 << 30), Room::Enough), Room::NoGrowth);
        assert_eq!(marks.room(free(WORKING_BYTES - 1), Room::NoGrowth), Room::Nothing);
        assert_eq!(marks.room(free(WORKING_BYTES), Room::Nothing), Room::Nothing);
        assert_eq!(marks.room(free(2 * WORKING_BYTES), Room::Nothing), Room::NoGrowth);
    }

    #[test]
    fn whatever_the_operator_sets_the_marks_come_in_their_order() {
        use cluster_config::limits::{SHELF_FULL_PERCENT_HIGH, SHELF_FULL_PERCENT_LOW};
        for percent in SHELF_FULL_PERCENT_LOW..=SHELF_FULL_PERCENT_HIGH {
            let marks = Marks::of(percent);
            let all: Vec<u32> = marks.marks.iter().map(|(_, mark)| *mark).collect();
            assert!(all[0] < 1_000 && all.is_sorted_by(|one, next| one > next), "{marks:?}");
            assert!(marks.slack > 0 && all[3] > marks.slack, "{marks:?}");
        }
    }
}
