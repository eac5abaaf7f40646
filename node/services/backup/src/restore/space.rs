//! Keeps a restore below the disk usage threshold at which groups drop the deleted mail of all their accounts (DESIGN M15).
//!
//! Invariants
//! - Measurements lag behind writes, so the job subtracts what it reserves, and a new measurement can only lower the budget.
//! - The budget rises only after a pause in writing, when a measurement includes all writes.
//! - Bytes count twice while the write-ahead log of a shelf can hold them.

use std::collections::BTreeMap;

use inspect::amounts::bytes as shown;
use mail_model::GroupId;
use mailstore::front::RestoreSpace;
use shelf::limits::WAL_BYTES_MAX;
use tokio::time::{Instant, sleep};

use crate::limits::{RESTORE_SPACE_DELAY, RESTORE_SPACE_INTERVAL};

/// Measures the shelves of a group.
pub(super) trait SpaceGauge: Send + Sync {
    /// Omits shelves whose state is unknown.
    fn read(&self, group: GroupId) -> impl Future<Output = Vec<SpaceReading>> + Send;
}

/// How many bytes a shelf can take before it passes the threshold.
pub(super) struct SpaceReading {
    /// As `node/shelf`.
    pub(super) shelf: String,
    pub(super) headroom_bytes: u64,
}

/// The space that a write needs on the group's shelf with the least headroom.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Estimate {
    pub(super) needed_bytes: u64,
    /// That shelf's name and remaining bytes, or `None` if no shelf could be measured.
    pub(super) tightest: Option<(String, u64)>,
}

/// The space that one job may still use, on all shelves that it has measured.
pub(super) struct SpaceGuard<G> {
    gauge: G,
    shelves: BTreeMap<String, Budget>,
    /// The latest measurement: its group, time and shelf names.
    latest: Option<(GroupId, Instant, Vec<String>)>,
    /// Whether the job has written since its last pause.
    has_written: bool,
}

/// The budget of one shelf, in bytes.
#[derive(Clone, Copy)]
struct Budget {
    remaining_bytes: u64,
    /// How much write-ahead log space the job has already been charged for.
    wal_bytes: u64,
}

impl Budget {
    const UNUSED: Self = Self {
        remaining_bytes: u64::MAX,
        wal_bytes: 0,
    };

    fn cost(self, bytes: u64) -> u64 {
        bytes.saturating_add(bytes.min(WAL_BYTES_MAX - self.wal_bytes))
    }
}

impl Estimate {
    /// The error says which shelf is too full, and what to do.
    pub(super) fn check(&self) -> Result<(), String> {
        let Some((shelf, remaining_bytes)) = self
            .tightest
            .as_ref()
            .filter(|(_, remaining_bytes)| *remaining_bytes < self.needed_bytes)
        else {
            return Ok(());
        };
        Err(format!(
            "this mail needs up to {} on shelf {shelf}, which has room for {} before the deleted mail of other accounts is \
             dropped early. Select less, free space there, or add a shelf with holdfast shelf add",
            shown(self.needed_bytes),
            shown(*remaining_bytes)
        ))
    }
}

impl<G: SpaceGauge> SpaceGuard<G> {
    pub(super) fn new(gauge: G) -> Self {
        Self {
            gauge,
            shelves: BTreeMap::new(),
            latest: None,
            has_written: false,
        }
    }

    /// Estimates the space needed for `bytes` more in a group. If they seem not to fit, first waits for an exact measurement.
    pub(super) async fn estimate(&mut self, group: GroupId, bytes: u64) -> Estimate {
        let is_fresh = |(measured_group, measured_at, _): &(GroupId, Instant, _)| {
            *measured_group == group && measured_at.elapsed() < RESTORE_SPACE_INTERVAL
        };
        if !self.latest.as_ref().is_some_and(is_fresh) {
            self.measure(group).await;
        }
        if self.tightest(bytes).check().is_err() && std::mem::take(&mut self.has_written) {
            sleep(RESTORE_SPACE_DELAY).await;
            self.shelves
                .values_mut()
                .for_each(|budget| budget.remaining_bytes = u64::MAX);
            self.measure(group).await;
        }
        self.tightest(bytes)
    }

    /// Subtracts `bytes` from the budgets of the last measured shelves. A dry run also calls this, so that the sizes of its
    /// accounts accumulate.
    pub(super) fn subtract(&mut self, bytes: u64) {
        for shelf in self.latest.iter().flat_map(|(.., shelves)| shelves) {
            if let Some(budget) = self.shelves.get_mut(shelf) {
                let cost = budget.cost(bytes);
                budget.remaining_bytes = budget.remaining_bytes.saturating_sub(cost);
                budget.wal_bytes += cost - bytes;
            }
        }
    }

    async fn measure(&mut self, group: GroupId) {
        let readings = self.gauge.read(group).await;
        for reading in &readings {
            let budget = self.shelves.entry(reading.shelf.clone()).or_insert(Budget::UNUSED);
            // Data that is only in the write-ahead log will be written once more.
            budget.remaining_bytes = budget
                .remaining_bytes
                .min(reading.headroom_bytes.saturating_sub(budget.wal_bytes));
        }
        let shelves = readings.into_iter().map(|reading| reading.shelf).collect();
        self.latest = Some((group, Instant::now(), shelves));
    }

    fn tightest(&self, bytes: u64) -> Estimate {
        let shelves = self.latest.iter().flat_map(|(.., shelves)| shelves);
        let budgets = shelves.filter_map(|shelf| self.shelves.get_key_value(shelf));
        let tightest =
            budgets.min_by_key(|(_, budget)| i128::from(budget.remaining_bytes) - i128::from(budget.cost(bytes)));
        Estimate {
            needed_bytes: tightest.map_or(Budget::UNUSED, |(_, budget)| *budget).cost(bytes),
            tightest: tightest.map(|(shelf, budget)| (shelf.clone(), budget.remaining_bytes)),
        }
    }
}

impl<G: SpaceGauge> RestoreSpace for SpaceGuard<G> {
    async fn reserve(&mut self, group: GroupId, bytes: u64) -> Result<(), String> {
        let checked = self.estimate(group, bytes).await.check();
        checked.map_err(|refusal| format!("stopped: the next part of {refusal}"))?;
        self.subtract(bytes);
        self.has_written = true;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use super::*;

    const GROUP: GroupId = GroupId(1);

    /// One shelf with ample space, and one with this many bytes.
    impl SpaceGauge for AtomicU64 {
        async fn read(&self, _: GroupId) -> Vec<SpaceReading> {
            let reading = |(shelf, available_bytes): (&str, u64)| SpaceReading {
                shelf: shelf.to_owned(),
                headroom_bytes: available_bytes,
            };
            [("n1/a", 1 << 50), ("n2/b", self.load(Ordering::Relaxed))]
                .map(reading)
                .into()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_fullest_shelf_decides_and_the_accounts_of_a_dry_run_add_up() {
        let mut guard = SpaceGuard::new(AtomicU64::new(1_000));
        assert_eq!(guard.estimate(GROUP, 500).await.check(), Ok(()));
        let refusal = guard.estimate(GROUP, 501).await.check().unwrap_err();
        assert!(refusal.contains("shelf n2/b"), "{refusal}");
        let large = guard.estimate(GROUP, 9 * WAL_BYTES_MAX).await;
        assert_eq!(large.needed_bytes, 10 * WAL_BYTES_MAX);
        guard.subtract(300);
        let next = guard.estimate(GroupId(2), 300).await;
        assert_eq!(
            (next.needed_bytes, next.tightest),
            (600, Some(("n2/b".to_owned(), 400)))
        );
    }

    #[tokio::test(start_paused = true)]
    async fn restore_stops_at_the_threshold_although_the_measurement_lags() {
        let mut guard = SpaceGuard::new(AtomicU64::new(1_000));
        let start = Instant::now();
        for _ in 0..5 {
            guard.reserve(GROUP, 100).await.unwrap();
        }
        // The measurement reflects the writes only now.
        guard.gauge.store(500, Ordering::Relaxed);
        assert!(guard.reserve(GROUP, 1).await.unwrap_err().starts_with("stopped: "));
        assert_eq!(start.elapsed(), RESTORE_SPACE_DELAY);
        assert_eq!(guard.estimate(GROUP, 0).await.check(), Ok(()));
    }

    #[tokio::test(start_paused = true)]
    async fn restore_continues_if_space_remains_and_stops_if_others_fill_the_shelf() {
        let mut guard = SpaceGuard::new(AtomicU64::new(1_000));
        guard.reserve(GROUP, 400).await.unwrap();
        guard.gauge.store(900, Ordering::Relaxed);
        guard.reserve(GROUP, 200).await.unwrap();
        guard.gauge.store(0, Ordering::Relaxed);
        sleep(RESTORE_SPACE_INTERVAL).await;
        assert!(guard.reserve(GROUP, 1).await.is_err());
    }
}
