//! Combining hourly statistics into the points of a chart.

use std::collections::BTreeMap;

use admin::internals::statistics::{HOUR_S, series};
use admin_api::StatisticsPoint;
use cluster_directory::{HourStatistics, Traffic};

#[test]
fn point_sums_traffic_takes_the_longest_queue_and_carries_space_over_gaps() {
    let hour = |received, queued_max, used_bytes| HourStatistics {
        traffic: Traffic {
            received,
            ..Traffic::default()
        },
        queued_max,
        used_bytes,
        total_bytes: 100,
    };
    let hours = BTreeMap::from([(24, hour(1, 9, 10)), (47, hour(2, 3, 20)), (72, hour(4, 0, 30))]);
    let points = series(&hours, 72, 24, 4).points;
    let values = |point: &StatisticsPoint| (point.at_s / HOUR_S, point.received, point.queued, point.used_bytes);
    assert_eq!(
        Vec::from_iter(points.iter().map(values)),
        [(0, 0, 0, 0), (24, 3, 9, 20), (48, 0, 0, 20), (72, 4, 0, 30)]
    );
}
