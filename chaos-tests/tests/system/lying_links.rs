//! A shelf on a link that returns wrong data loses nothing, and its fault is diagnosed correctly.

use chaos_tests::scenarios::lying_links::{
    check_damage, check_false_syncs, check_openings, check_transient_faults, check_verdicts, with_seeds,
};

#[test]
fn openings_lose_nothing() {
    with_seeds([1], check_openings);
}

/// A fault that persists during the examination is diagnosed correctly, and the shelf is used again once it ends.
#[test]
fn verdicts_name_the_fault() {
    with_seeds([1], check_verdicts);
}

/// Slowness is not a fault of a shelf, and intermittent faults never cause a shelf to be given up.
#[test]
fn transient_faults_never_cause_a_shelf_to_be_given_up() {
    with_seeds([1], check_transient_faults);
}

/// A shelf with persistent damage loses its contents. Such damage comes from the medium, or was written while the link was
/// faulty. All kinds of files are tested concurrently, since most of the time is spent waiting for high-water marks.
#[test]
fn damage_is_distinguished_from_a_faulty_link() {
    with_seeds([1], check_damage);
}

/// A disk that falsely reported syncs has lost acknowledged data, and reading the disk cannot reveal the loss.
#[test]
fn falsely_reported_syncs_are_detected() {
    with_seeds([1], check_false_syncs);
}
