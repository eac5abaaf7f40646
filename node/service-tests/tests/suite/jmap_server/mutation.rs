//! Runs the body of the fuzz target on its seeds, and on each of them with one byte dropped or replaced.

use crate::jmap_server::any_request::check;

const SEEDS: [&[u8]; 2] = [
    include_bytes!("../../../../../chaos-tests/fuzz/seeds/jmap/query"),
    include_bytes!("../../../../../chaos-tests/fuzz/seeds/jmap/set"),
];

#[test]
fn no_damaged_request_breaks_an_invariant() {
    assert_eq!(SEEDS.map(check), [0, 2]);
    for seed in SEEDS {
        for index in 0..seed.len() {
            for replacement in [&b""[..], b"/", b"\\n"] {
                check(&[&seed[..index], replacement, &seed[index + 1..]].concat());
            }
        }
    }
}
