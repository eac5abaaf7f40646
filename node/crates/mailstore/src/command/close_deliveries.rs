//! CloseDeliveries: records that the clients of these deliveries received our `250`, because they sent another command. From now
//! on an identical message counts as new and not as a retry (DESIGN M14).

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::id::{DeliveryId, DeliveryKey};
use crate::key;
use crate::limits::{CLOSES_PER_COMMAND, QUEUED_PER_COMMAND};
use crate::record::{Due, QueuedRow, TakenRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, Work};
use crate::state::{Redelivery, due_row};

/// Ends duplicate detection for deliveries.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CloseDeliveries {
    /// At most [`CLOSES_PER_COMMAND`]. Deliveries that are already closed or expired are skipped.
    #[n(0)]
    pub deliveries: Vec<ClosedDelivery>,
}

/// One delivery to one recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ClosedDelivery {
    /// The recipient.
    #[n(0)]
    pub account: AccountId,
    /// The key for duplicate detection.
    #[n(1)]
    pub key: DeliveryKey,
    /// The transaction that delivered it.
    #[n(2)]
    pub delivery: DeliveryId,
    /// Where other attempts at this delivery may be queued.
    #[n(3)]
    pub reach: Reach,
    /// Start of the attempt whose reply the client received, in milliseconds since 1970.
    #[n(4)]
    pub heard_ms: u64,
}

/// The group's role in the delivery, and whether the message may still be queued anywhere.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Reach {
    /// The recipient's group. The transaction left nothing in any queue.
    #[n(0)]
    Alone,
    /// The recipient's group. This attempt or an earlier one may be in another group's queue.
    #[n(1)]
    Target,
    /// Another group, whose queue may hold an attempt.
    #[n(2)]
    Source,
    /// From level 7: the recipient is at another site, and this group has queued the message. The account is ignored.
    #[n(3)]
    Elsewhere,
}

impl GroupCommand for CloseDeliveries {
    type Reply = ();

    fn level(&self) -> Level {
        match self.deliveries.iter().any(|closed| closed.reach == Reach::Elsewhere) {
            true => Level::MAIL_OUT,
            false => Level::FIRST,
        }
    }

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<(), Failure> {
        if self.deliveries.len() > CLOSES_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        for closed in &self.deliveries {
            if closed.reach == Reach::Source {
                close_queued(work, closed)?;
                continue;
            }
            if closed.reach == Reach::Elsewhere {
                close_taken(work, closed)?;
                continue;
            }
            // Only `Target` can create a row, so only it must check for an erased account.
            if closed.reach == Reach::Target && work.bytes(&key::erased(closed.account))?.is_some() {
                continue;
            }
            let mut redelivery = Redelivery::read(work, closed.account, closed.key)?;
            if closed.reach == Reach::Target {
                redelivery.close(work.now_ms(), closed.heard_ms);
            } else {
                redelivery.close_own(closed.delivery);
            }
            redelivery.write(work);
        }
        Ok(())
    }
}

/// Marks the queued attempts at this message as acknowledged by the client.
fn close_queued(work: &mut Work<'_, '_>, closed: &ClosedDelivery) -> Result<(), Failure> {
    for (row_key, bytes) in work.rows(&key::queued_like(closed.key), QUEUED_PER_COMMAND)? {
        let row: QueuedRow = codec::open("queue row", &bytes)?;
        if row.heard_ms.is_none() && row.received_ms <= closed.heard_ms {
            let heard_ms = Some(closed.heard_ms);
            work.put(row_key, &QueuedRow { heard_ms, ..row });
        }
    }
    Ok(())
}

/// Ends duplicate detection for a remote recipient. An identical message that the client sent later stays open.
fn close_taken(work: &mut Work<'_, '_>, closed: &ClosedDelivery) -> Result<(), Failure> {
    let row: Option<TakenRow> = work.row("taken row", &key::taken(closed.key))?;
    if let Some(row) = row.filter(|row| row.received_ms <= closed.heard_ms) {
        work.delete(key::taken(closed.key));
        work.delete(due_row(row.due_ms, &Due::Taken(closed.key)));
    }
    Ok(())
}
