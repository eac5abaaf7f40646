//! The sending node is killed before and after the remote server's reply.

use chaos_tests::scenarios::sending::assert_repeats_only_in_flight_mail;
use chaos_tests::sending::SenderFault;

/// Short form: `sending::kill_before_remote_250_loses_nothing_and_repeats_only_in_flight_mail`.
#[test]
fn kill_around_remote_250_loses_nothing_and_repeats_only_in_flight_mail() {
    assert_repeats_only_in_flight_mail(&[SenderFault::KillBefore, SenderFault::KillAfter]);
}
