//! Reserving ports for clusters.

use chaos_tests::process::ports::{PORTS_PER_NODE, Ports};

#[test]
fn two_clusters_get_different_ports() {
    let (one, other) = (Ports::reserve(3), Ports::reserve(3));
    assert!(one.base.abs_diff(other.base) >= 3 * PORTS_PER_NODE);
    assert!(Ports::try_reserve(one.base + PORTS_PER_NODE, 3, 0).is_none());
}
