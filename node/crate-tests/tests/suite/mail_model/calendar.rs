//! Tests of the module `mail_model::calendar`.

use mail_model::{CalendarDate, InternalDate};

const SECONDS_PER_DAY: i64 = 86_400;

fn day(utc_seconds: i64, offset_minutes: i16) -> CalendarDate {
    CalendarDate::of(InternalDate {
        utc_seconds,
        offset_minutes,
    })
}

#[test]
fn calendar_date_uses_the_time_zone_of_the_message() {
    assert_eq!(Some(day(0, -60)), CalendarDate::new(1969, 12, 31));
    assert_eq!(Some(day(0, 0)), CalendarDate::new(1970, 1, 1));
}

#[test]
fn days_round_trip_over_the_whole_range() {
    for days in (-719_528..=2_932_896).step_by(97) {
        assert_eq!(day(days * SECONDS_PER_DAY + 1, 0).epoch_days(), days);
    }
}

#[test]
fn dates_outside_the_range_are_clamped() {
    assert_eq!(Some(day(i64::MIN, -1)), CalendarDate::new(0, 1, 1));
    assert_eq!(Some(day(i64::MAX, 1)), CalendarDate::new(9999, 12, 31));
}
