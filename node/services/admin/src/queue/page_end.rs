//! The cursors of the lists of queued and scheduled mail. A client sends one back to get the next page. Pure.

use std::fmt;

use mail_model::{AccountId, SubmissionId};
use mailstore::DeliveryId;
use mailstore::record::OutboundRowId;

/// The prefix of a cursor into the undeliverable mail.
const UNDELIVERABLE: &str = "undeliverable";

/// Where a page of a group's queue ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum QueuePageEnd {
    /// After this many local deliveries.
    Local(usize),
    Outbound(OutboundRowId),
    /// `None` is before the first row.
    Undeliverable(Option<OutboundRowId>),
}

impl QueuePageEnd {
    /// The inverse of `Display`.
    pub(super) fn parse(cursor: &str) -> Option<Self> {
        let row = |queued_ms: &str, delivery, number: &str| {
            Some(OutboundRowId {
                queued_ms: queued_ms.parse().ok()?,
                delivery: DeliveryId(u128::from_str_radix(delivery, 16).ok()?.to_be_bytes()),
                number: number.parse().ok()?,
            })
        };
        Some(match cursor.split(' ').collect::<Vec<_>>()[..] {
            [UNDELIVERABLE] => Self::Undeliverable(None),
            [UNDELIVERABLE, ms, delivery, number] => Self::Undeliverable(Some(row(ms, delivery, number)?)),
            [read] => Self::Local(read.parse().ok()?),
            [ms, delivery, number] => Self::Outbound(row(ms, delivery, number)?),
            _ => return None,
        })
    }
}

impl fmt::Display for QueuePageEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Local(read) => write!(f, "{read}"),
            Self::Outbound(row) => write!(f, "{} {} {}", row.queued_ms, row.delivery, row.number),
            Self::Undeliverable(None) => f.write_str(UNDELIVERABLE),
            Self::Undeliverable(Some(row)) => write!(f, "{UNDELIVERABLE} {}", Self::Outbound(*row)),
        }
    }
}

/// The cursor of a page of scheduled mail that ends with this message.
pub(super) fn scheduled_cursor((account, id): (AccountId, SubmissionId)) -> String {
    format!("{} {id}", account.0)
}

/// The inverse of [`scheduled_cursor`].
pub(super) fn parse_scheduled_cursor(cursor: &str) -> Option<(AccountId, SubmissionId)> {
    let (account, id) = cursor.split_once(' ')?;
    Some((AccountId(account.parse().ok()?), SubmissionId::parse(id)?))
}
