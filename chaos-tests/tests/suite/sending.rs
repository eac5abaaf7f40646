//! Outbound mail arrives although the sending node is killed. `chaos sending` has the faults that take minutes.

use chaos_tests::sending::{self, Harm};

#[test]
fn a_kill_around_the_250_of_the_far_side_loses_nothing_and_doubles_only_what_was_in_flight() {
    let report = sending::run(&[Harm::KillBefore, Harm::KillAfter]).unwrap();
    assert!(report.doubled > 0, "the first kill met no message in flight: {report}");
}
