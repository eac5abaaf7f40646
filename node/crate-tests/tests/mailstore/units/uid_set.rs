//! Tests of the module `mailstore::uid_set`.

use mail_model::Uid;
use mailstore::{UidRange, UidSet};

/// Only a set that was decoded can be invalid.
fn decoded(ranges: &[UidRange]) -> UidSet {
    minicbor::decode(&minicbor::to_vec(ranges).unwrap()).unwrap()
}

fn uid(uid: u32) -> Uid {
    Uid::new(uid).unwrap()
}

#[test]
fn ranges_are_sorted_normalized_and_merged() {
    let set = UidSet::from_ranges([(uid(9), uid(7)), (uid(1), uid(2)), (uid(3), uid(4)), (uid(8), uid(12))]);
    let ranges: Vec<_> = set.ranges().iter().map(|r| (r.first.get(), r.last.get())).collect();
    assert_eq!(ranges, [(1, 4), (7, 12)]);
    assert!(set.is_valid() && set.contains(uid(4)) && !set.contains(uid(5)) && set.contains(uid(12)));
    assert!(!UidSet::default().contains(uid(1)));
}

#[test]
fn invalid_set_is_detected() {
    let range = |first, last| UidRange {
        first: uid(first),
        last: uid(last),
    };
    assert!(!decoded(&[range(3, 2)]).is_valid());
    assert!(!decoded(&[range(3, 4), range(4, 5)]).is_valid());
}
