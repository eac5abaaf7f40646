//! Rebalances of a hundred nodes with many seeds. The quick tests use one seed.

#[allow(dead_code, reason = "the quick tests use the rest")]
#[path = "../suite/placement/cluster.rs"]
mod cluster;
#[path = "../suite/placement/sizes.rs"]
mod sizes;

use sizes::{LARGE_LAYOUTS, add_groups_to_uneven_shelves, balance_hundred_nodes};

/// Prints the figures of `docs/developer/shelves.md`. The limits of swaps were chosen with the seeds below 10.
#[test]
fn a_hundred_nodes_fill_evenly_with_other_seeds() {
    for seed in 10..30 {
        for (groups, replicas, copied_max) in LARGE_LAYOUTS {
            let (worst, copied) = balance_hundred_nodes(groups, replicas, seed);
            assert!(worst <= 5.0 && copied <= copied_max);
        }
        add_groups_to_uneven_shelves(seed);
    }
}
