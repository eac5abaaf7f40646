//! The state of a message in the budgets of the node.

use net::budget::{ReachedLimit, Upload};
use smtp_wire::{Reply, replies};

/// The budget state of the current transaction's message.
#[derive(Default)]
pub(super) enum Charge {
    /// No message has begun.
    #[default]
    None,
    /// The message is being received.
    Open(Box<Upload>),
    /// The transaction is aborted. All its further steps get the reply for this limit.
    Deferred(ReachedLimit),
}

impl Charge {
    pub(super) fn deadline(&self) -> Option<std::time::Instant> {
        let Self::Open(upload) = self else { return None };
        Some(upload.deadline().into_std())
    }

    pub(super) fn refusal(&self) -> Option<Reply> {
        let Self::Deferred(limit) = self else { return None };
        Some(reply(*limit))
    }
}

/// Returns the reply that defers a message because of `limit`.
pub(super) fn reply(limit: ReachedLimit) -> Reply {
    match limit {
        ReachedLimit::Messages | ReachedLimit::MessageBytes => replies::too_much_mail(),
        _ => replies::too_many_concurrent_messages(),
    }
}
