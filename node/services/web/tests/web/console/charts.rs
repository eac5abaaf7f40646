//! The scale and the lines of a chart.

use web::console::charts::{Chart, path};

#[test]
fn line_spans_the_width_and_its_scale_is_a_round_number() {
    let chart = Chart::new("Spam", vec![("25 refused".to_owned(), vec![0, 15, 10])], None);
    assert_eq!(
        (chart.top.as_str(), chart.description.as_str()),
        ("20", "Spam: 25 refused")
    );
    assert_eq!(chart.series[0].line, "M0 100.0L500 25.0L1000 50.0");
    assert_eq!(path(&[0, 0], 0), "M0 100.0L1000 100.0");
}
