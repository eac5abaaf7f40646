//! Tests of the module `mailstore::front::outbound`.

use std::sync::atomic::AtomicU64;

use mailstore::front::outbound::follow_commit;

#[test]
fn token_goes_back_only_after_a_recovery() {
    for (current, earlier, committed, expected) in [(5, 5, 7, 7), (9, 5, 7, 9), (6, 5, 7, 7), (90, 90, 7, 7)] {
        let token = AtomicU64::new(current);
        follow_commit(&token, earlier, committed);
        assert_eq!(token.into_inner(), expected);
    }
}
