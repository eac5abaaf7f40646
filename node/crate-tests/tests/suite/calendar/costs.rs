//! The estimate of what an object costs later queries.

use calendar::limits::STEPS_PER_REQUEST;
use calendar::{CalendarError, Cost};

use super::{event, expander, window};

fn cost(lines: &str) -> Cost {
    expander().cost(&event(lines)).unwrap()
}

#[test]
fn ordinary_events_are_cheap() {
    for rule in [
        "",
        "RRULE:FREQ=DAILY",
        "RRULE:FREQ=WEEKLY;BYDAY=MO,WE;COUNT=200",
        "RRULE:FREQ=MONTHLY;BYDAY=MO,TU,WE,TH,FR;BYSETPOS=-1",
        "RRULE:FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=29",
    ] {
        let cost = cost(&format!("DTSTART:20260302T090000Z DURATION:PT1H {rule}"));
        assert!(Cost::total(&[cost]) < STEPS_PER_REQUEST / 200, "{rule}: {cost:?}");
    }
}

#[test]
fn object_that_passes_the_check_and_fails_queries_exceeds_the_estimate() {
    let hours = Vec::from_iter((0..24).map(|hour| hour.to_string())).join(",");
    let sixty = Vec::from_iter((0..60).map(|number| number.to_string())).join(",");
    for lines in [
        "DTSTART:19000101T000000Z DURATION:P70000D RRULE:FREQ=HOURLY".to_owned(),
        // Only its last second is in the first year.
        format!(
            "DTSTART:20240229T235959Z RRULE:FREQ=YEARLY;INTERVAL=2;BYMONTH=2;\
             BYMONTHDAY=20,21,22,23,24,25,26,27,28,29;BYHOUR={hours};BYMINUTE={sixty};BYSECOND={sixty}"
        ),
    ] {
        let calendar = event(&lines);
        assert!(expander().check(&calendar).is_ok(), "{lines}");
        let found = expander().instances(&calendar, window("20260201", "20260301"));
        assert_eq!(found.err(), Some(CalendarError::TooManySteps), "{lines}");
        let total = expander().cost(&calendar).map(|cost| Cost::total(&[cost]));
        assert!(!total.is_ok_and(|total| total < STEPS_PER_REQUEST), "{lines}");
    }
}

#[test]
fn only_objects_of_the_same_months_add_up() {
    let in_year = |year: u32| {
        cost(&format!(
            "DTSTART:{year}0101T090000Z RRULE:FREQ=DAILY;UNTIL={year}0601T000000Z"
        ))
    };
    let one = Cost::total(&[in_year(2026)]);
    assert_eq!(Cost::total(&[in_year(2026); 10]), 10 * one);
    assert!(Cost::total(&Vec::from_iter((2020..2030).map(in_year))) < 2 * one);
}
