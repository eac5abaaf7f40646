//! A shelf on a link that returns wrong data, with more seeds.

use chaos_tests::scenarios::lying_links::{
    check_damage, check_false_syncs, check_openings, check_transient_faults, check_verdicts, with_seeds,
};

/// The last seed of `make test-long`, unless `LYING_LINKS_SEEDS` names another.
const LAST_SEED: u64 = 3;

/// Short form: `lying_links::*`.
#[test]
fn all_checks_pass_with_other_seeds() {
    let last_seed = std::env::var("LYING_LINKS_SEEDS").map_or(LAST_SEED, |count| count.parse().expect("a number"));
    with_seeds(2..=last_seed, |seed| {
        check_openings(seed);
        check_verdicts(seed);
        check_transient_faults(seed);
        check_damage(seed);
        check_false_syncs(seed);
    });
}
