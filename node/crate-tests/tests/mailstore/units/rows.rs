//! Tests of the module `mailstore::rows`.

use mailstore::rows::Rows;
use mailstore::testing::{ONE, Replica};

#[test]
fn get_adjacent_matches_point_lookups() {
    let mut replica = Replica::new(ONE);
    replica.applied = 1;
    let key = |number: u8| vec![0xEE, number];
    for number in (0..200).filter(|number| number % 16 != 3) {
        replica.damage(key(number), Some(vec![number; 3]));
    }
    let view = replica.view();
    let adjacent_keys: Vec<_> = (0..20).map(key).collect();
    let out_of_order = [7, 5, 6, 5, 3, 9, 8].map(key).to_vec();
    let far_apart = [0, 1, 2, 90, 19, 150, 199, 240].map(key).to_vec();
    for keys in [adjacent_keys, out_of_order, far_apart, vec![key(3)], Vec::new()] {
        let found = view.get_adjacent(&keys).unwrap();
        assert_eq!(found, view.multi_get_bytes(&keys).unwrap(), "{keys:?}");
        assert!(keys.len() < 2 || found.iter().any(Option::is_some));
    }
}
