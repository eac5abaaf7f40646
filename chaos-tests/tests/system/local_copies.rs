//! mbsync and fetchmail keep correct local copies while nodes are killed.

use chaos_tests::scenarios::local_copies::Fault;
use chaos_tests::scenarios::local_copies::maildir::assert_stays_in_sync;
use chaos_tests::scenarios::local_copies::maildrop::assert_gets_each_message_once;

/// The rounds of the short tests. Each kill of fetchmail's node costs the 15 seconds of the maildrop's lock.
const SHORT_ROUNDS: [Fault; 2] = [Fault::OtherIsKilled, Fault::OwnIsKilled];

#[test]
fn mbsync_stays_in_sync_across_two_node_kills() {
    assert_stays_in_sync(&SHORT_ROUNDS);
}

#[test]
fn fetchmail_gets_each_message_once_across_two_node_kills() {
    assert_gets_each_message_once(&SHORT_ROUNDS);
}
