//! The log files, one per day: their size limit and expiry.
//!
//! Invariants
//! - Only files that are named as days of the log are ever removed, the oldest first.
//! - Refusals, which anybody can cause, may use only a small share of the space each day.
//! - A wrong clock removes one file early when it jumps, and one more for each day that it stays wrong.

use std::path::{Path, PathBuf};
use std::time::Instant;
use std::{fs, io};

use jiff::civil::Date;
use nix::sys::statvfs::statvfs;

use super::limits::{DISK_SHARE_DIVISOR, EXPIRY_INTERVAL, FIRST_EXPIRY_DELAY, FREE_BYTES_MIN, REFUSAL_SHARE_DIVISOR};

/// The suffix after the date in a file name.
const SUFFIX: &str = ".jsonl";

/// The log files and their space accounting.
pub(super) struct Files {
    pub(super) dir: PathBuf,
    days: u32,
    bytes: u64,
    bytes_max: u64,
    /// The bytes of refusals that this process has written on one day.
    refusals: (Date, u64),
    /// The earliest time at which the next file may be removed for its age alone.
    next_expiry: Instant,
}

impl Files {
    pub(super) fn open(dir: &Path, days: u32) -> Self {
        let mut files = Self {
            dir: dir.to_owned(),
            days: days.max(1),
            bytes: 0,
            bytes_max: u64::MAX,
            refusals: (Date::MIN, 0),
            next_expiry: Instant::now() + FIRST_EXPIRY_DELAY,
        };
        files.measure();
        files
    }

    pub(super) fn path(&self, day: Date) -> PathBuf {
        self.dir.join(format!("{day}{SUFFIX}"))
    }

    /// Removes expired files and measures the available space.
    pub(super) fn maintain(&mut self, today: Date, now: Instant) {
        self.expire(today, now);
        self.measure();
    }

    fn measure(&mut self) {
        let days = days_in(&self.dir).unwrap_or_default();
        self.bytes = days.iter().map(|(_, path)| size(path)).sum();
        if let Ok(disk) = statvfs(&self.dir) {
            let [total, free] = [disk.blocks(), disk.blocks_available()].map(|blocks| blocks * disk.fragment_size());
            self.bytes_max = size_limit(total, free, self.bytes);
        }
    }

    /// Reserves space for a line, removing older days if necessary. Returns false if there is none.
    pub(super) fn reserve(&mut self, day: Date, bytes: u64, is_refusal: bool) -> bool {
        if is_refusal {
            let used_bytes = if self.refusals.0 == day { self.refusals.1 } else { 0 };
            self.refusals = (day, used_bytes + bytes);
            if used_bytes + bytes > self.bytes_max / REFUSAL_SHARE_DIVISOR {
                return false;
            }
        }
        while self.bytes + bytes > self.bytes_max {
            let older = self.days_before(day);
            if !older.first().is_some_and(|(_, path)| self.remove(path)) {
                return false;
            }
        }
        self.bytes += bytes;
        true
    }

    /// Removes all but the last `days` days, including `today`. The file count does not depend on the clock. A file's age does,
    /// so expiry by age removes only one file at a time.
    pub(super) fn expire(&mut self, today: Date, now: Instant) {
        let older = self.days_before(today);
        let (surplus, retained) = older.split_at(older.len().saturating_sub(self.days as usize - 1));
        for (_, path) in surplus {
            self.remove(path);
        }
        if let Some((day, path)) = retained.first()
            && (today - *day).get_days().unsigned_abs() >= self.days
            && now >= self.next_expiry
        {
            self.remove(path);
            self.next_expiry = now + EXPIRY_INTERVAL;
        }
    }

    fn days_before(&self, today: Date) -> Vec<(Date, PathBuf)> {
        let days = days_in(&self.dir).unwrap_or_default();
        days.into_iter().filter(|(day, _)| *day < today).collect()
    }

    fn remove(&mut self, path: &Path) -> bool {
        let bytes = size(path);
        if let Err(error) = fs::remove_file(path) {
            tracing::warn!(path = %path.display(), %error, "failed to remove an old delivery log file");
            return false;
        }
        self.bytes = self.bytes.saturating_sub(bytes);
        true
    }
}

/// The number of bytes that the log may use on a file system. If other data fills the file system, the log stops growing, but
/// does not shrink.
fn size_limit(total: u64, free: u64, used: u64) -> u64 {
    let share = total / DISK_SHARE_DIVISOR;
    share.min(used + free.saturating_sub(FREE_BYTES_MIN.min(share)))
}

fn size(path: &Path) -> u64 {
    fs::metadata(path).map_or(0, |file| file.len())
}

/// The days that have a file, oldest first.
pub(super) fn days_in(dir: &Path) -> io::Result<Vec<(Date, PathBuf)>> {
    let mut days = Vec::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        let name = path.file_name().and_then(|name| name.to_str());
        let day = name.and_then(|name| name.strip_suffix(SUFFIX)).and_then(parse_day);
        days.extend(day.map(|day| (day, path)));
    }
    days.sort_unstable();
    Ok(days)
}

/// A day exactly as it is written in names of files.
fn parse_day(text: &str) -> Option<Date> {
    let day: Date = text.parse().ok()?;
    (day.to_string() == text).then_some(day)
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    /// The first five days of March, with 1,000 bytes each.
    fn five_days(dir: &Path) -> Files {
        for day in 1..=5 {
            fs::write(dir.join(format!("2026-03-0{day}.jsonl")), [b'x'; 1_000]).unwrap();
        }
        Files::open(dir, 30)
    }

    fn remaining_days(dir: &Path) -> Vec<i8> {
        days_in(dir).unwrap().iter().map(|(day, _)| day.day()).collect()
    }

    #[test]
    fn clock_jump_expires_only_one_file_per_day() {
        let dir = tempfile::tempdir().unwrap();
        let (mut files, start, wrong) = (five_days(dir.path()), Instant::now(), date(2038, 1, 1));
        let later = start + FIRST_EXPIRY_DELAY;
        files.maintain(wrong, start);
        files.maintain(date(2026, 3, 30), later);
        assert_eq!(remaining_days(dir.path()), [1, 2, 3, 4, 5]);
        files.maintain(date(2026, 3, 31), later);
        (0..5).for_each(|_| files.maintain(wrong, later));
        assert_eq!(remaining_days(dir.path()), [2, 3, 4, 5]);
        files.maintain(wrong, later + EXPIRY_INTERVAL);
        assert_eq!(remaining_days(dir.path()), [3, 4, 5]);
    }

    #[test]
    fn full_log_evicts_oldest_days_but_not_for_a_flood_of_refusals() {
        let dir = tempfile::tempdir().unwrap();
        let (mut files, today) = (five_days(dir.path()), date(2026, 3, 5));
        files.bytes_max = 100 * REFUSAL_SHARE_DIVISOR;
        assert_eq!((0..10_000).filter(|_| files.reserve(today, 10, true)).count(), 10);
        assert_eq!(remaining_days(dir.path()), [1, 2, 3, 4, 5]);
        assert!(files.reserve(today, 2_000, false));
        assert_eq!(remaining_days(dir.path()), [2, 3, 4, 5]);
        assert_eq!((0..10).filter(|_| files.reserve(today, 1_000, false)).count(), 3);
        assert_eq!(remaining_days(dir.path()), [5]);
        assert!(files.reserve(date(2026, 3, 6), 10, true));
    }

    #[test]
    fn log_is_limited_to_a_tenth_of_the_disk_and_leaves_free_space() {
        assert_eq!(size_limit(100 << 30, 50 << 30, 7), 10 << 30);
        assert_eq!(size_limit(100 << 30, FREE_BYTES_MIN + 1, 7), 8);
        assert_eq!(size_limit(100 << 30, 0, 7), 7);
    }
}
