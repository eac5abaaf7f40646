//! Duplicate detection for a remote recipient: the message was queued, but its client may have missed the reply (DESIGN M14,
//! D17).
//!
//! Invariant: exactly one due row refers to each [`OutboundDedupRow`]. Both are removed together.

use minicbor::{Decode, Encode};

use crate::id::DeliveryId;

/// Records that a message was queued for one remote recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboundDedupRow {
    /// The transaction that queued it.
    #[n(0)]
    pub delivery: DeliveryId,
    /// When the transaction began, in milliseconds since 1970 by the clock of the receiving node.
    #[n(1)]
    pub received_ms: u64,
    /// When it expires, in log time.
    #[n(2)]
    pub due_ms: u64,
}
