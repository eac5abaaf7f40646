//! Runs the body of the fuzz target on seeded mutations of valid hashes.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::legacy_hash::any_text::check;
use crate::legacy_hash::vectors;

#[test]
fn mutated_hashes_cause_no_panic() {
    let mut random = StdRng::seed_from_u64(45);
    for (_, text) in vectors::all().repeat(300) {
        let mut bytes = text.as_bytes().to_vec();
        for _ in 0..random.random_range(1..4) {
            let at = random.random_range(0..bytes.len());
            match random.random_range(0..4) {
                0 => bytes[at] = random.random(),
                1 => bytes.insert(at, bytes[random.random_range(0..bytes.len())]),
                2 => bytes.truncate(at + 1),
                _ => bytes[at] = b'$',
            }
        }
        check(&bytes);
    }
}
