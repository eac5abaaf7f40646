//! The report of measured outages.

use std::time::Duration;

use chaos_tests::outage::Report;

#[test]
fn a_report_has_percentiles_and_a_row_for_each_tenth_of_a_second() {
    let report = Report {
        outages: [20, 90, 110, 450].map(Duration::from_millis).to_vec(),
        ..Report::default()
    };
    let text = report.to_string();
    assert!(text.contains("p50 90 ms, p99 450 ms, max 450 ms"), "{text}");
    assert!(
        text.ends_with("| 0 to 100 | 2 |\n| 100 to 200 | 1 |\n| 400 to 500 | 1 |\n"),
        "{text}"
    );
}
