//! Measures the free space of a shelf, and restricts the shelf as it fills up (DESIGN D12).
//!
//! Invariant: the watermarks have hysteresis. A restriction is lifted a little below the watermark at which it began.

use std::path::Path;

use replication::FreeSpaceClass;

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
        let bytes = |blocks| widen(found.fragment_size()).saturating_mul(blocks);
        let (blocks, unused) = (widen(found.blocks()), widen(found.blocks_free()));
        Some(Self {
            total: bytes(blocks),
            used: bytes(blocks.saturating_sub(unused)),
            free: bytes(widen(found.blocks_available())),
        })
    }

    fn is_past(self, permille: u32) -> bool {
        let (used, all) = (u128::from(self.used), u128::from(self.used) + u128::from(self.free));
        all > 0 && used * 1_000 >= all * u128::from(permille)
    }
}

/// Returns the free bytes of the file system of `dir`, if its usage is below `watermark`. Blocks if the file system hangs.
pub fn free_bytes(dir: &Path, full_percent: u32, mark: FreeSpaceClass) -> Option<u64> {
    let space = Space::of(dir)?;
    (Watermarks::of(full_percent).space_level(space, FreeSpaceClass::Enough) < mark).then_some(space.free)
}

/// Returns how many bytes a shelf can take before it passes the watermark at which groups purge deleted mail. A node reports only
/// the free and total sizes, so blocks that are reserved for the administrator count as used. That errs on the safe side.
pub fn bytes_before_drops(free: u64, total: u64, full_percent: u32) -> u64 {
    let above_mark = 1_000 - u64::from(Watermarks::of(full_percent).tight_permille);
    free.saturating_sub(total.div_ceil(1_000).saturating_mul(above_mark))
}

/// Widens a count whose integer type depends on the platform.
fn widen(number: impl Into<u64>) -> u64 {
    number.into()
}

/// The watermarks, in thousandths of the space that this process may use.
#[derive(Clone, Copy, Debug)]
pub(super) struct Watermarks {
    marks: [(FreeSpaceClass, u32); 4],
    /// The second watermark. Above it, garbage is collected without delay, and groups purge deleted mail until usage is below
    /// this watermark again.
    pub(super) tight_permille: u32,
    /// The hysteresis: usage must fall this far below a watermark to lift its restriction.
    hysteresis: u32,
}

impl Watermarks {
    /// Derives all watermarks from the operator's fill limit, in percent.
    pub(super) fn of(full_percent: u32) -> Self {
        let full = 10 * full_percent;
        let rest = 1_000_u32.saturating_sub(full);
        let step = rest.min(full / 10);
        Self {
            marks: [
                (FreeSpaceClass::Nothing, full + rest * 2 / 5),
                (FreeSpaceClass::NoGrowth, full),
                (FreeSpaceClass::NoLeaders, full - step),
                (FreeSpaceClass::NoReplicas, full - 2 * step),
            ],
            tight_permille: full - step,
            hysteresis: rest / 5,
        }
    }

    /// Returns the free space level. `previous` is the previous level, for hysteresis.
    pub(super) fn space_level(self, space: Space, before: FreeSpaceClass) -> FreeSpaceClass {
        // On a large disk, a few percent are enough to keep working.
        let is_tight = |room| {
            room < FreeSpaceClass::Nothing
                || space.free < WORKING_BYTES + if before >= room { WORKING_BYTES / 4 } else { 0 }
        };
        let is_reached = |(room, mark): &&(FreeSpaceClass, u32)| {
            let mark = if before >= *room {
                *mark - self.hysteresis
            } else {
                *mark
            };
            space.is_past(mark) && is_tight(*room)
        };
        self.marks
            .iter()
            .find(is_reached)
            .map_or(FreeSpaceClass::Enough, |(room, _)| *room)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a file system of 2,000 bytes, half of which this process may use, with a usage of `permille` thousandths.
    fn used(permille: u64) -> Space {
        Space {
            total: 2_000,
            used: permille,
            free: 1_000 - permille,
        }
    }

    #[test]
    fn restrictions_tighten_in_steps_and_lift_with_hysteresis() {
        let marks = Watermarks::of(95);
        let room = |permille, before| marks.space_level(used(permille), before);
        let filling = [849, 850, 900, 950, 970].map(|permille| room(permille, FreeSpaceClass::Enough));
        let steps = [
            FreeSpaceClass::Enough,
            FreeSpaceClass::NoReplicas,
            FreeSpaceClass::NoLeaders,
            FreeSpaceClass::NoGrowth,
            FreeSpaceClass::Nothing,
        ];
        assert_eq!(filling, steps);
        assert_eq!(room(940, FreeSpaceClass::NoGrowth), FreeSpaceClass::NoGrowth);
        assert_eq!(room(939, FreeSpaceClass::NoGrowth), FreeSpaceClass::NoLeaders);
        assert_eq!(room(960, FreeSpaceClass::Nothing), FreeSpaceClass::Nothing);
        assert_eq!(room(959, FreeSpaceClass::Nothing), FreeSpaceClass::NoGrowth);
        // A file system that reports no sizes causes no restriction.
        let (total, used, free) = (0, 0, 0);
        assert_eq!(
            marks.space_level(Space { total, used, free }, FreeSpaceClass::Enough),
            FreeSpaceClass::Enough
        );
    }

    #[test]
    fn the_bytes_before_drops_end_at_the_second_mark() {
        let room = [170, 101, 100, 0].map(|free| bytes_before_drops(free, 1_000, 95));
        assert_eq!(room, [70, 1, 0, 0]);
        assert_eq!(
            Watermarks::of(95).space_level(used(830 + 69), FreeSpaceClass::Enough),
            FreeSpaceClass::NoReplicas
        );
    }

    #[test]
    fn large_disk_stops_by_free_bytes_not_by_percentage() {
        let marks = Watermarks::of(95);
        let free = |free| Space {
            total: 4 << 40,
            used: (4 << 40) - free,
            free,
        };
        assert_eq!(
            marks.space_level(free(100 << 30), FreeSpaceClass::Enough),
            FreeSpaceClass::NoGrowth
        );
        assert_eq!(
            marks.space_level(free(WORKING_BYTES - 1), FreeSpaceClass::NoGrowth),
            FreeSpaceClass::Nothing
        );
        assert_eq!(
            marks.space_level(free(WORKING_BYTES), FreeSpaceClass::Nothing),
            FreeSpaceClass::Nothing
        );
        assert_eq!(
            marks.space_level(free(2 * WORKING_BYTES), FreeSpaceClass::Nothing),
            FreeSpaceClass::NoGrowth
        );
    }

    #[test]
    fn watermarks_are_ordered_for_any_fill_limit() {
        use cluster_config::limits::{SHELF_FULL_PERCENT_HIGH, SHELF_FULL_PERCENT_LOW};
        for percent in SHELF_FULL_PERCENT_LOW..=SHELF_FULL_PERCENT_HIGH {
            let marks = Watermarks::of(percent);
            let all: Vec<u32> = marks.marks.iter().map(|(_, mark)| *mark).collect();
            assert!(all[0] < 1_000 && all.is_sorted_by(|one, next| one > next), "{marks:?}");
            assert!(marks.hysteresis > 0 && all[3] > marks.hysteresis, "{marks:?}");
        }
    }
}
