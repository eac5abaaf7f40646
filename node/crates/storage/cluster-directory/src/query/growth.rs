//! How fast shelves and domains grow, by the daily measurements.

use std::collections::BTreeMap;

use mail_model::ShelfId;
use minicbor::{Decode, Encode};
use placement::Usage;
use replication::{KeyRange, ShelfError};

use crate::key;
use crate::limits::{GROWTH_DAYS_MIN, GROWTH_INTERVAL_MS_MIN};
use crate::rows::{self, Rows};

/// The median of the daily changes, in bytes. Unlike the mean, it ignores the few days on which a replica moved or mail was
/// imported. What has too short a history is missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Growth {
    /// The used bytes of each shelf's file system.
    #[n(0)]
    pub shelves: BTreeMap<ShelfId, i64>,
    /// The mail of each domain.
    #[n(1)]
    pub domains: BTreeMap<String, i64>,
}

pub(super) fn growth(rows: &dyn Rows) -> Result<Growth, ShelfError> {
    let days = rows::list::<Usage>(rows, &KeyRange::prefix(key::USAGE_HISTORY), usize::MAX)?;
    let days = || days.iter().map(|(_, usage)| usage);
    let shelves =
        days().flat_map(|day| (day.shelves.iter()).map(|(id, shelf)| (*id, day.measured_ms, shelf.used_bytes)));
    let domains =
        days().flat_map(|day| (day.domains.iter()).map(|(name, bytes)| (name.clone(), day.measured_ms, *bytes)));
    Ok(Growth {
        shelves: median_changes(shelves),
        domains: median_changes(domains),
    })
}

/// `samples` has the subject, time in milliseconds and bytes of each sample, the oldest first.
fn median_changes<K: Ord>(samples: impl Iterator<Item = (K, u64, u64)>) -> BTreeMap<K, i64> {
    let mut series: BTreeMap<K, Vec<(u64, f64)>> = BTreeMap::new();
    for (subject, time_ms, bytes) in samples {
        series.entry(subject).or_default().push((time_ms, bytes as f64));
    }
    let medians = series.into_iter().filter_map(|(subject, samples)| {
        let changes = samples.windows(2).filter_map(|pair| {
            let interval_ms = pair[1].0.saturating_sub(pair[0].0);
            (interval_ms >= GROWTH_INTERVAL_MS_MIN).then(|| (pair[1].1 - pair[0].1) * 86_400_000.0 / interval_ms as f64)
        });
        let mut changes = Vec::from_iter(changes.map(|change| change.round() as i64));
        changes.sort_unstable();
        (changes.len() >= GROWTH_DAYS_MIN).then(|| (subject, changes[(changes.len() - 1) / 2]))
    });
    medians.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each change has its hours and its bytes.
    fn growth_of(changes: &[&[(u64, i64)]]) -> Option<i64> {
        let mut samples = vec![((), 0, 1_000_u64)];
        for (hours, change) in changes.concat() {
            let (_, time_ms, bytes) = samples[samples.len() - 1];
            samples.push(((), time_ms + hours * 3_600_000, bytes.saturating_add_signed(change)));
        }
        median_changes(samples.into_iter()).remove(&())
    }

    #[test]
    fn growth_ignores_an_import_spans_gaps_and_needs_seven_days() {
        assert_eq!(growth_of(&[&[(24, 9_000); 3], &[(72, 30); 4]]), Some(10));
        assert_eq!(growth_of(&[&[(24, -5); 7]]), Some(-5));
        assert_eq!(growth_of(&[&[(24, 10); 6]]), None);
    }

    #[test]
    fn a_change_over_less_than_half_a_day_does_not_count() {
        assert_eq!(growth_of(&[&[(11, 5)], &[(24, 10); 6]]), None);
        assert_eq!(growth_of(&[&[(12, 5)], &[(24, 10); 6]]), Some(10));
    }
}
