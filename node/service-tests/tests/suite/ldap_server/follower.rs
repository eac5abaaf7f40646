//! How the follower notices that it has missed changes.

use cluster_directory::PeopleChange;
use cluster_directory::limits::PEOPLE_CHANGES_MAX;
use ldap_server::follower::has_overflowed;

#[test]
fn only_more_changes_than_the_list_holds_extend_the_pause() {
    let change = |index: u64| PeopleChange {
        index,
        time_ms: 0,
        account: None,
    };
    let full = Vec::from_iter((10..).take(PEOPLE_CHANGES_MAX).map(change));
    assert!(has_overflowed(&full, Some(change(9))));
    assert!(!has_overflowed(&full, Some(change(10))));
    // After a recovery, and at a level without the list.
    assert!(!has_overflowed(&full[..1], Some(change(9))));
    assert!(!has_overflowed(&[], None));
}
