//! The order of sorted messages.

use std::cmp::Reverse;

use mailbox::sort::Sorter;
use proptest::prelude::*;

proptest! {
    #[test]
    fn the_order_is_that_of_a_stable_sort(texts in prop::collection::vec(("a{0,18}[ab]{0,2}", "a{0,9}b?"), 0..60)) {
        let mut sorter = Sorter::default();
        for (position, (first, second)) in texts.iter().enumerate() {
            let keys = [format!("{first}\0"), format!("{second}\0")];
            sorter.add(position, [true, false].into_iter().zip(keys.iter().map(String::as_bytes))).unwrap();
        }
        let mut expected = Vec::from_iter(0..texts.len());
        expected.sort_by_key(|position| (Reverse(&texts[*position].0), &texts[*position].1));
        prop_assert_eq!(sorter.into_order(), expected);
    }
}
