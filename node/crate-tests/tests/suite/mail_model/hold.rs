//! Tests of the module `mail_model::hold`.

use mail_model::HoldTerms;

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

#[test]
fn the_stricter_hold_decides() {
    let week = HoldTerms::for_days(1).union(HoldTerms::for_days(7));
    assert_eq!(week.union(HoldTerms::NONE), HoldTerms::for_days(7));
    assert!(week.covers(5, 4 + 7 * DAY_MS) && !week.covers(5, 5 + 7 * DAY_MS));
    assert!(week.union(HoldTerms::INDEFINITE).covers(0, u64::MAX));
    assert!(!HoldTerms::NONE.covers(9, 0) && !HoldTerms::NONE.is_active());
}
