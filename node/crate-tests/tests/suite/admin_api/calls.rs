//! Tests of the module `admin_api::calls`.

use std::collections::BTreeSet;

use admin_api::{
    CALLS, Call, CheckConfig, GetInventory, GetNode, GetUpgrade, ListAccountSessions, ListFloatingConnections,
    NodeCall, Permission, Place, RaiseLevel, RestartNode, SUPERSEDED_TRANSFER_PATH, TrainFilters,
};

#[test]
fn call_paths_are_unique() {
    let mut paths = BTreeSet::from([
        SUPERSEDED_TRANSFER_PATH,
        ListFloatingConnections::PATH,
        ListAccountSessions::PATH,
        TrainFilters::PATH,
    ]);
    for call in CALLS {
        assert!(paths.insert(call.path), "{}", call.path);
    }
}

#[test]
fn what_needs_a_certificate_is_never_passed_on_by_a_node() {
    for call in CALLS.iter().filter(|call| call.permission == Permission::Certificate) {
        assert_eq!(call.place, Place::AnyNode, "{}", call.path);
    }
}

#[test]
fn calls_of_an_upgrade_need_no_level() {
    let levels = [
        GetNode::LEVEL,
        GetUpgrade::LEVEL,
        RaiseLevel::LEVEL,
        RestartNode::LEVEL,
        CheckConfig::LEVEL,
        GetInventory::LEVEL,
    ];
    assert!(levels.iter().all(|level| level.is_first()), "{levels:?}");
}

#[test]
fn nodes_and_administrators_get_the_status_at_the_same_path() {
    assert_eq!(<GetNode as NodeCall>::PATH, <GetNode as Call>::PATH);
}
