//! Each declared call has exactly one handler.

use std::collections::BTreeSet;

use admin::internals::handlers::{all, status};
use admin_api::{CALLS, SUPERSEDED_TRANSFER_PATH};

#[test]
fn every_call_has_one_handler() {
    let binary_paths = [mail_transfer::protocol::PATH, SUPERSEDED_TRANSFER_PATH];
    let declared = BTreeSet::from_iter(CALLS.iter().map(|call| call.path).chain(binary_paths));
    assert_eq!(
        declared.len(),
        CALLS.len() + binary_paths.len(),
        "two calls share a path"
    );
    let handled = BTreeSet::from_iter(all().paths().map(|(path, _)| path));
    let unmatched = Vec::from_iter(declared.symmetric_difference(&handled));
    assert!(unmatched.is_empty(), "{unmatched:?}");
}

#[test]
#[should_panic(expected = "/v1/node has two handlers")]
fn second_handler_for_a_call_is_refused() {
    drop(all().call(status));
}
