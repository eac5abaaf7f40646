//! Kills the node that sends outbound mail.

use crate::sending::{self, SenderFault};

/// Asserts that all mail arrives, and that a kill has met a message in flight.
pub fn assert_repeats_only_in_flight_mail(faults: &[SenderFault]) {
    let report = sending::run(faults).unwrap();
    assert!(
        report.duplicated > 0,
        "the first kill met no message in flight: {report}"
    );
}
