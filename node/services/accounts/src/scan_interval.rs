//! Spaces the scans of all accounts, so that their share of an idle node's time does not grow with the accounts.

use std::time::Duration;

use crate::limits::{ACCOUNT_SCAN_INTERVAL_MAX, SCANNED_ACCOUNTS_PER_INTERVAL};

/// The time until the next scan of this many accounts. `shortest` applies to small clusters.
pub(crate) fn scan_interval(shortest: Duration, accounts: usize) -> Duration {
    let intervals = u32::try_from(1 + accounts / SCANNED_ACCOUNTS_PER_INTERVAL).unwrap_or(u32::MAX);
    shortest.saturating_mul(intervals).min(ACCOUNT_SCAN_INTERVAL_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interval_grows_with_the_accounts_up_to_a_limit() {
        let intervals = [0, 99_999, 1_000_000, 50_000_000].map(|count| scan_interval(Duration::from_hours(1), count));
        assert_eq!(intervals, [1, 1, 11, 12].map(Duration::from_hours));
    }
}
