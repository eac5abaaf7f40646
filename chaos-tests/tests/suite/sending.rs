//! Outbound mail arrives although the sending node is killed. `chaos sending` covers the faults that take minutes.

use chaos_tests::sending::{self, SenderFault};

#[test]
fn kill_around_remote_250_loses_nothing_and_repeats_only_in_flight_mail() {
    let report = sending::run(&[SenderFault::KillBefore, SenderFault::KillAfter]).unwrap();
    assert!(
        report.duplicated > 0,
        "the first kill met no message in flight: {report}"
    );
}
