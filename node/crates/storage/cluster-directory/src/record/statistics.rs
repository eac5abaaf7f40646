//! The history of mail traffic and used space. From [`mail_model::Level::STATISTICS`] on.

use minicbor::{Decode, Encode};

/// Numbers of recipients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Traffic {
    /// Accepted for an account here.
    #[n(0)]
    pub received: u64,
    /// Accepted by another site.
    #[n(1)]
    pub sent: u64,
    /// Filed as junk, or refused by the checks of incoming mail.
    #[n(2)]
    pub spam: u64,
}

impl Traffic {
    /// The sum of both.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self {
            received: self.received.saturating_add(other.received),
            sent: self.sent.saturating_add(other.sent),
            spam: self.spam.saturating_add(other.spam),
        }
    }
}

/// One hour of the whole cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct HourStatistics {
    /// The traffic of all nodes.
    #[n(0)]
    pub traffic: Traffic,
    /// The largest length of all queues together.
    #[n(1)]
    pub queued_max: u64,
    /// The used bytes of all shelves, by the latest measurement.
    #[n(2)]
    pub used_bytes: u64,
    /// Their size; zero before the first measurement.
    #[n(3)]
    pub total_bytes: u64,
}
