//! Tests of the module `mail_model::ranges`.

use mail_model::NumberRanges;

#[test]
fn intersection_contains_the_common_numbers() {
    let one = NumberRanges::from_iter([20..=u32::MAX, 1..=3, 5..=9]);
    let other = NumberRanges::from_iter([3..=5, 7..=7, 9..=19, 30..=31]);
    let both = NumberRanges::from_iter([3..=3, 5..=5, 7..=7, 9..=9, 30..=31]);
    assert_eq!(
        (one.intersection(&other), other.intersection(&one)),
        (both.clone(), both)
    );
}
