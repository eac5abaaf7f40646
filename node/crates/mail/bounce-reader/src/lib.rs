//! Decides what a message means that came to the bounce address of a mailing list. The address already names the member.
//!
//! Invariants
//! - Any bytes have a verdict, in linear time and without a panic.
//! - The returned message is not read, because a post may quote a bounce.
//! - A message that is not recognised is [`Bounce::Other`]: a missed bounce costs less than a lost member.
//!
//! This crate knows nothing of lists, members or scores, and does no I/O.

mod cause;
mod delivery_status;
mod free_text;
pub mod limits;
mod notice;
mod phrases;

use notice::Notice;

/// The meaning of a message to a bounce address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Bounce {
    /// The address failed permanently. Counts against the member.
    Failed {
        /// One line of at most [`limits::REASON_BYTES_MAX`] bytes without control characters: `550 5.1.1 no such user`.
        reason: String,
    },
    /// Delivery failed because of the message or of us: policy, spam, DMARC, a block list, content or size. Never counts.
    Rejected {
        /// As in [`Bounce::Failed`].
        reason: String,
    },
    /// A delay warning or a success report.
    Delayed,
    /// A feedback report (RFC 5965) of type `abuse`.
    Complaint,
    /// A vacation reply, or anything else that is no bounce.
    Other,
}

/// Classifies a message by its start. `head` may be cut anywhere. Bytes after [`limits::HEAD_BYTES`] are ignored.
#[must_use]
pub fn classify(head: &[u8]) -> Bounce {
    let notice = Notice::read(head.get(..limits::HEAD_BYTES).unwrap_or(head));
    // A comment may follow the type.
    match notice
        .feedback_type
        .as_deref()
        .and_then(|text| text.split([' ', '(']).next())
    {
        Some("abuse") => Bounce::Complaint,
        Some(_) => Bounce::Other,
        // A person may attach a delivery-status part to an ordinary message.
        None if notice.is_report() || notice.is_from_server() => {
            delivery_status::classify(&notice.status, &notice.text).unwrap_or_else(|| free_text::classify(&notice))
        }
        None => free_text::classify(&notice),
    }
}
