//! Turns the hours that the directory has recorded into the points of a chart.

use std::collections::BTreeMap;

use admin_api::{GetStatistics, Statistics, StatisticsPeriod, StatisticsPoint};
use cluster_directory::{HourStatistics, Read, Traffic};
use node_base::clock::now_ms;

use super::CallContext;
use super::failure::ApiError;

/// The seconds of an hour.
pub const HOUR_S: u64 = 3_600;

pub(super) async fn get(node: CallContext, call: GetStatistics) -> Result<Statistics, ApiError> {
    // A local read also works without a quorum.
    let hours = node.directory.statistics(Read::Local).await?;
    let time_ms = now_ms();
    let (hour, local_hour) = (
        time_ms / 1_000 / HOUR_S,
        node.delivery.zone.zoned_datetime(time_ms).hour(),
    );
    Ok(match call.period {
        StatisticsPeriod::Day => series(&hours, hour, 1, 24),
        StatisticsPeriod::Month => series(&hours, hour.saturating_sub(local_hour.unsigned_abs().into()), 24, 30),
    })
}

/// `count` points of `step` hours each, of which the last begins with the hour `last`.
pub fn series(hours: &BTreeMap<u64, HourStatistics>, last: u64, step: u64, count: u64) -> Statistics {
    let point = |first: u64| {
        let covered = || hours.range(first..first + step).map(|(_, hour)| hour);
        let traffic = covered().fold(Traffic::default(), |sum, hour| sum.plus(hour.traffic));
        let latest = hours.range(..first + step).next_back().map(|(_, hour)| *hour);
        let latest = latest.unwrap_or_default();
        StatisticsPoint {
            at_s: first * HOUR_S,
            received: traffic.received,
            sent: traffic.sent,
            spam: traffic.spam,
            queued: covered().map(|hour| hour.queued_max).max().unwrap_or(0),
            used_bytes: latest.used_bytes,
            total_bytes: latest.total_bytes,
        }
    };
    let starts = (0..count).rev().filter_map(|back| last.checked_sub(back * step));
    Statistics {
        step_s: step * HOUR_S,
        points: starts.map(point).collect(),
    }
}
