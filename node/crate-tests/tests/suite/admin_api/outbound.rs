//! Tests of the module `admin_api::outbound`.

use admin_api::Allowance;

#[test]
fn hourly_limit_may_equal_but_not_exceed_the_daily_limit() {
    let is_valid = |per_hour| Allowance { per_hour, per_day: 10 }.check().is_ok();
    assert_eq!([0, 10, 11].map(is_valid), [true, true, false]);
}
