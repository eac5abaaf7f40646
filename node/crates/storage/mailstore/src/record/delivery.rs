//! The duplicate detection state in a recipient's group. It distinguishes a retry from a new message with identical content
//! (DESIGN M14, D17). `state/redelivery.rs` has the logic. Times are milliseconds since 1970.
//!
//! Invariants
//! - Exactly one due row refers to the row. Both are removed together.
//! - If `is_open` is true, `placement` is set.

use mail_model::{EmailId, MailboxId, Uid, UidValidity};
use minicbor::{Decode, Encode};

use crate::id::DeliveryId;

/// Where a delivery was stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Placement {
    /// The transaction that delivered it.
    #[n(0)]
    pub delivery: DeliveryId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The UIDVALIDITY of that mailbox.
    #[n(2)]
    pub uid_validity: UidValidity,
    /// The message's UID in that mailbox.
    #[n(3)]
    pub uid: Uid,
    /// Its EMAILID.
    #[n(4)]
    pub email: EmailId,
    /// When the transaction began, by the clock of the receiving node.
    #[n(5)]
    pub received_ms: u64,
}

/// The duplicate detection state for one recipient and one delivery key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DeliveryRow {
    /// The last stored delivery.
    #[n(0)]
    pub placement: Option<Placement>,
    /// Whether the client of the last delivery may have missed the reply. A retry gets the result of that delivery.
    #[n(1)]
    pub is_open: bool,
    /// Stored messages whose reply the client received, as the start times of the first and the last attempt. Newest last.
    #[n(2)]
    pub acknowledged_spans: Vec<(u64, u64)>,
    /// Start times of the attempts whose reply the client received, ascending. A later attempt is a new message.
    #[n(3)]
    pub acknowledged_attempts: Vec<u64>,
    /// Until when `acknowledged_spans` and `acknowledged_attempts` are retained, in log time; zero if no queue can hold an
    /// attempt.
    #[n(4)]
    pub keep_until_ms: u64,
    /// When the row is next due for a sweep, in log time.
    #[n(5)]
    pub due_ms: u64,
}
