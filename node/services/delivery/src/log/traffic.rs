//! Counts this node's recipients until they are reported to the directory.

use cluster_directory::Traffic;
use parking_lot::Mutex;
use screening::Disposition;

use super::{AttemptResult, LoggedOutcome};

/// The traffic since the last report.
#[derive(Default)]
pub(crate) struct TrafficCounter(Mutex<Traffic>);

impl TrafficCounter {
    /// Counts the outcome for one recipient of an incoming message. A repeated or deferred message does not count.
    pub(crate) fn count_incoming(&self, outcome: &LoggedOutcome, disposition: Option<Disposition>) {
        let is_received = matches!(outcome, LoggedOutcome::Accepted { first: None, .. });
        let is_final = is_received || matches!(outcome, LoggedOutcome::Refused { .. });
        let is_spam = is_final && matches!(disposition, Some(Disposition::Junk | Disposition::Refused(_)));
        self.add(Traffic {
            received: is_received.into(),
            sent: 0,
            spam: is_spam.into(),
        });
    }

    /// Counts `outcome` if it is a delivery to another site.
    pub(super) fn count_outgoing(&self, outcome: &LoggedOutcome) {
        if matches!(
            outcome,
            LoggedOutcome::Attempted {
                result: AttemptResult::Sent,
                ..
            }
        ) {
            self.add(Traffic {
                sent: 1,
                ..Traffic::default()
            });
        }
    }

    pub(crate) fn add(&self, traffic: Traffic) {
        let mut total = self.0.lock();
        *total = total.plus(traffic);
    }

    /// Returns the counts, and resets them.
    pub(crate) fn take(&self) -> Traffic {
        std::mem::take(&mut self.0.lock())
    }
}
