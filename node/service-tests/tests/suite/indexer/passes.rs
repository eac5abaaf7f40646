//! When passes run, and over which groups.

use std::collections::BTreeSet;

use indexer::Depth;
use indexer::limits::PASS_INTERVAL;
use indexer::passes::{Passes, Scope};
use mail_model::{GroupId, ShelfId};
use tokio::time::Instant;

fn ids(groups: &[u32]) -> BTreeSet<GroupId> {
    groups.iter().copied().map(GroupId).collect()
}

#[test]
fn only_a_change_of_shelves_concerns_all_groups() {
    let shelf = |id: u8, grows: bool, groups: &[u32]| (ShelfId([id; 16]), grows, ids(groups));
    let old = vec![shelf(1, true, &[1, 2]), shelf(2, true, &[3])];
    let moved_and_added = vec![shelf(1, true, &[1]), shelf(2, true, &[2, 3, 4])];
    assert_eq!(Scope::between(&old, &moved_and_added), Scope::Groups(ids(&[2, 4])));
    let filled = vec![shelf(1, true, &[1, 2]), shelf(2, false, &[3])];
    let lost = vec![shelf(1, true, &[1, 2])];
    for new in [filled, lost] {
        assert_eq!(Scope::between(&old, &new), Scope::All);
    }
}

#[test]
fn passes_over_some_groups_add_up_and_do_not_postpone_the_regular_pass() {
    let (mut passes, start) = (Passes::default(), Instant::now());
    assert_eq!(passes.take_due(start), None);
    let later = start + PASS_INTERVAL / 2;
    for group in [1, 2] {
        passes.request(later, Depth::Purge, Scope::Groups(ids(&[group])));
    }
    assert_eq!(passes.take_due(start), None);
    assert_eq!(
        passes.take_due(later),
        Some((Depth::Purge, Scope::Groups(ids(&[1, 2]))))
    );
    assert_eq!(passes.take_due(start + PASS_INTERVAL), Some((Depth::Purge, Scope::All)));
}
