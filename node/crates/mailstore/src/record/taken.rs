//! A message was queued for one recipient elsewhere, and whoever handed it over may not know that (DESIGN M14, D17).
//!
//! Invariant: exactly one due row names it; both go together.

use minicbor::{Decode, Encode};

use crate::id::DeliveryId;

/// See the module.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TakenRow {
    /// The transaction that queued it.
    #[n(0)]
    pub delivery: DeliveryId,
    /// When that began, in milliseconds since 1970 by the clock of its front node.
    #[n(1)]
    pub received_ms: u64,
    /// When it is forgotten, in log time.
    #[n(2)]
    pub due_ms: u64,
}
