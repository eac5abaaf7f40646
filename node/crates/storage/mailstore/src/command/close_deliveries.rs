//! CloseDeliveries: records that the clients of these deliveries received our `250`, because they sent another command. From now
//! on an identical message counts as new and not as a retry (DESIGN M14).

use std::collections::BTreeMap;

use mail_model::{AccountId, GroupId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::id::{DeliveryId, DeliveryKey};
use crate::key;
use crate::limits::{CLOSES_PER_COMMAND, QUEUED_PER_COMMAND};
use crate::record::{Due, OutboundDedupRow, QueuedRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{DeliveryDedup, due_row, move_row};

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
    pub scope: CloseScope,
    /// Start of the attempt whose reply the client received, in milliseconds since 1970.
    #[n(4)]
    pub acknowledged_ms: u64,
}

/// The group's role in the delivery, and whether the message may still be queued anywhere.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum CloseScope {
    /// The recipient's group. The transaction left nothing in any queue.
    #[n(0)]
    TargetOnly,
    /// The recipient's group. This attempt or an earlier one may be in another group's queue.
    #[n(1)]
    Target,
    /// Another group, whose queue may hold an attempt.
    #[n(2)]
    Source,
    /// From level 7: the recipient is at another site, and this group has queued the message. The account is ignored.
    #[n(3)]
    Outbound,
}

impl CloseScope {
    /// Whether the close changes a row of the recipient's account.
    pub(crate) fn is_for_account(self) -> bool {
        matches!(self, Self::TargetOnly | Self::Target)
    }
}

impl GroupCommand for CloseDeliveries {
    /// The accounts that have moved, each with the group at which to close its deliveries instead.
    type Reply = Vec<(AccountId, GroupId)>;

    fn level(&self) -> Level {
        if self
            .deliveries
            .iter()
            .any(|closed| closed.scope == CloseScope::Outbound)
        {
            Level::OUTBOUND_MAIL
        } else {
            Level::FIRST
        }
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Self::Reply, Failure> {
        if self.deliveries.len() > CLOSES_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let mut moved = BTreeMap::new();
        for closed in &self.deliveries {
            if closed.scope == CloseScope::Source {
                close_queued(buffer, closed)?;
                continue;
            }
            if closed.scope == CloseScope::Outbound {
                close_outbound(buffer, closed)?;
                continue;
            }
            if let Some(group) = move_row(buffer, closed.account)?.and_then(|marker| marker.redirect()) {
                moved.insert(closed.account, group);
                continue;
            }
            // Only `Target` can create a row, so only that scope must check for an erased account.
            if closed.scope == CloseScope::Target && buffer.bytes(&key::erased(closed.account))?.is_some() {
                continue;
            }
            let mut dedup_state = DeliveryDedup::read(buffer, closed.account, closed.key)?;
            if closed.scope == CloseScope::Target {
                dedup_state.close(buffer.now_ms(), closed.acknowledged_ms);
            } else {
                dedup_state.close_unqueued(closed.delivery);
            }
            dedup_state.write(buffer);
        }
        Ok(moved.into_iter().collect())
    }
}

/// Marks the queued attempts at this message as acknowledged by the client.
fn close_queued(buffer: &mut WriteBuffer<'_, '_>, closed: &ClosedDelivery) -> Result<(), Failure> {
    for (row_key, bytes) in buffer.rows(&key::queued_with_key(closed.key), QUEUED_PER_COMMAND)? {
        let row: QueuedRow = codec::decode("queue row", &bytes)?;
        if row.acknowledged_ms.is_none() && row.received_ms <= closed.acknowledged_ms {
            let acknowledged_ms = Some(closed.acknowledged_ms);
            buffer.put(row_key, &QueuedRow { acknowledged_ms, ..row });
        }
    }
    Ok(())
}

/// Ends duplicate detection for a remote recipient. An identical message that the client sent later stays open.
fn close_outbound(buffer: &mut WriteBuffer<'_, '_>, closed: &ClosedDelivery) -> Result<(), Failure> {
    let row: Option<OutboundDedupRow> = buffer.row("taken row", &key::outbound_dedup(closed.key))?;
    if let Some(row) = row.filter(|row| row.received_ms <= closed.acknowledged_ms) {
        buffer.delete(key::outbound_dedup(closed.key));
        buffer.delete(due_row(row.due_ms, &Due::OutboundDedup(closed.key)));
    }
    Ok(())
}
