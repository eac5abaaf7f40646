//! The bars of the capacity page.

use admin_api::SpaceRow;
use web::admin::capacity::bars;

#[test]
fn bars_share_one_scale_and_growth_ends_at_the_size() {
    let row = |size_bytes, growth_bytes| {
        let space = SpaceRow {
            size_bytes,
            used_bytes: 400,
            growth_bytes: Some(growth_bytes),
            ..SpaceRow::default()
        };
        (String::new(), space)
    };
    let bars = bars(vec![row(2_000, 10), row(500, 10), row(1_000, -10)]);
    let lengths = Vec::from_iter(bars.iter().map(|bar| [bar.used, bar.projected, bar.size]));
    assert_eq!(lengths, [[200, 350, 1_000], [200, 250, 250], [200, 200, 500]]);
}
