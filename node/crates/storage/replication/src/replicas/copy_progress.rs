//! Estimates the rest of an incoming snapshot. No row has the stored size of a blob, so this counts the blobs that the transfer has
//! yet to pass, and assumes that they take as many bytes and as much time as those before them.

use std::ops::Range;
use std::time::Duration;

/// What is left of an incoming snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CopyEstimate {
    /// The bytes of bodies that remain to be fetched or verified.
    pub bytes_left: u64,
    /// The time that this takes at the rate so far.
    pub time_left: Duration,
}

/// The progress of one transfer of blobs. Times count from its start.
pub(super) struct CopyProgress {
    /// The number of blobs that the receiver has not applied, for consecutive ranges of log indexes.
    counts: Vec<(Range<u64>, u64)>,
    /// The time, and the blobs that were left, at the last position before any bytes were staged. Blobs that an earlier attempt has
    /// staged are passed without any, and say nothing about the rate.
    baseline: Option<(Duration, u64)>,
    /// The bytes that were staged since then.
    bytes: u64,
}

impl CopyProgress {
    pub(super) fn new(counts: Vec<(Range<u64>, u64)>) -> Self {
        let (baseline, bytes) = (None, 0);
        Self {
            counts,
            baseline,
            bytes,
        }
    }

    pub(super) fn add_bytes(&mut self, bytes: u64) {
        self.bytes += bytes;
    }

    /// Records that the transfer has reached `index`. `None` while too little is known.
    pub(super) fn advance(&mut self, index: u64, now: Duration) -> Option<CopyEstimate> {
        let left_in = |(range, count): &(Range<u64>, u64)| {
            scale(
                *count,
                range.end - index.clamp(range.start, range.end),
                range.end - range.start,
            )
        };
        let left = self.counts.iter().map(left_in).sum();
        let is_before_first = self.counts.first().is_none_or(|(range, _)| index <= range.start);
        let Some((since, left_before)) = self.baseline.filter(|_| self.bytes > 0 && !is_before_first) else {
            (self.baseline, self.bytes) = (Some((now, left)), 0);
            return None;
        };
        let passed = left_before.checked_sub(left).filter(|passed| *passed > 0)?;
        let elapsed_ms = u64::try_from(now.saturating_sub(since).as_millis()).ok()?;
        Some(CopyEstimate {
            bytes_left: scale(self.bytes, left, passed),
            time_left: Duration::from_millis(scale(elapsed_ms, left, passed)),
        })
    }
}

/// `value` × `numerator` ÷ `denominator`, without overflow.
fn scale(value: u64, numerator: u64, denominator: u64) -> u64 {
    u64::try_from(u128::from(value) * u128::from(numerator) / u128::from(denominator.max(1))).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn estimate(bytes_left: u64, seconds: u64) -> Option<CopyEstimate> {
        let time_left = Duration::from_secs(seconds);
        Some(CopyEstimate { bytes_left, time_left })
    }

    #[test]
    fn estimate_follows_the_number_of_blobs_and_not_the_log_index() {
        let mut progress = CopyProgress::new(vec![(0..1_000, 100), (1_000..2_000, 900)]);
        assert_eq!(progress.advance(0, Duration::ZERO), None);
        progress.add_bytes(5_000);
        assert_eq!(progress.advance(1_000, Duration::from_secs(10)), estimate(45_000, 90));
        progress.add_bytes(22_500);
        assert_eq!(progress.advance(1_500, Duration::from_secs(55)), estimate(22_500, 45));
    }

    #[test]
    fn blobs_that_the_receiver_already_has_do_not_count_for_the_rate() {
        let mut progress = CopyProgress::new(vec![(500..1_500, 1_000)]);
        for (index, bytes) in [(0, 7_000), (500, 0), (1_000, 100)] {
            assert_eq!(progress.advance(index, Duration::from_secs(index / 500)), None);
            progress.add_bytes(bytes);
        }
        assert_eq!(progress.advance(1_100, Duration::from_secs(12)), estimate(400, 40));
    }
}
