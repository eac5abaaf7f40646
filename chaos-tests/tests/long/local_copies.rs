//! mbsync and fetchmail keep correct local copies across eight rounds of faults.

use chaos_tests::scenarios::local_copies::Fault;
use chaos_tests::scenarios::local_copies::maildir::assert_stays_in_sync;
use chaos_tests::scenarios::local_copies::maildrop::assert_gets_each_message_once;

const ROUNDS: [Fault; 8] = [
    Fault::Nothing,
    Fault::OwnIsKilled,
    Fault::OtherIsDown,
    Fault::OtherIsKilled,
    Fault::AllAreKilled,
    Fault::OwnIsKilled,
    Fault::OtherIsKilled,
    Fault::Nothing,
];

/// Short form: `local_copies::mbsync_stays_in_sync_across_two_node_kills`.
#[test]
fn mbsync_stays_in_sync_across_node_kills() {
    let messages = assert_stays_in_sync(&ROUNDS);
    assert!(messages > 60, "{messages}");
}

/// Short form: `local_copies::fetchmail_gets_each_message_once_across_two_node_kills`.
#[test]
fn fetchmail_gets_each_message_once_across_node_kills() {
    assert_gets_each_message_once(&ROUNDS);
}
