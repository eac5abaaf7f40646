//! ChangeOutbound: administrator actions on rows of the outbound queue.
//!
//! No action ends a claim: an attempt in progress may still deliver the message.

use mail_model::Level;
use minicbor::{Decode, Encode};

use super::undeliverable::retain_bounced;
use crate::command::GroupCommand;
use crate::limits::OUTBOUND_ROWS_PER_COMMAND;
use crate::record::{Hold, OutboundRow, OutboundRowId, Progress};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{OutboundTxn, outbound_message, outbound_row, reset_allowance};

/// Applies one administrator action to outbound rows.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeOutbound {
    /// The action.
    #[n(0)]
    pub change: OutboundChange,
    /// The ids of the rows; at most [`OUTBOUND_ROWS_PER_COMMAND`].
    #[n(1)]
    pub ids: Vec<OutboundRowId>,
}

/// An administrator action on a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum OutboundChange {
    /// Makes the next attempt due now, unless the row is held.
    #[n(0)]
    Retry,
    /// Stops delivery attempts. A held row never expires.
    #[n(1)]
    Hold,
    /// Ends a hold and restarts the row's queue lifetime. If a rate limit caused the hold, resets the originator's hourly and
    /// daily counters.
    #[n(2)]
    Release,
    /// Fails the pending recipients and sends a bounce.
    #[n(3)]
    Bounce,
    /// Removes the row without a bounce.
    #[n(4)]
    Remove,
    /// Like `Hold`, because the account is suspected of being stolen. From level 23 on.
    #[n(350)]
    HoldSuspected,
}

impl GroupCommand for ChangeOutbound {
    /// For each row, whether it existed and the action applied to it.
    type Reply = Vec<bool>;

    fn level(&self) -> Level {
        match self.change {
            OutboundChange::HoldSuspected => Level::THEFT_DETECTION,
            _ => Level::OUTBOUND_MAIL,
        }
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Vec<bool>, Failure> {
        if self.ids.len() > OUTBOUND_ROWS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let now_ms = buffer.now_ms();
        let mut queue = OutboundTxn::begin(buffer)?;
        let mut applied = Vec::with_capacity(self.ids.len());
        for row_id in &self.ids {
            if self.change == OutboundChange::Release {
                reset_allowance_if_held(queue.buffer, *row_id)?;
            }
            if self.change.abandons_delivery(queue.buffer, *row_id)? {
                retain_bounced(queue.buffer, *row_id)?;
            }
            applied.push(queue.change(*row_id, |row| self.change.apply_to_row(row, now_ms))? == Some(true));
        }
        queue.finish()?;
        Ok(applied)
    }
}

/// Resets the originator's rate limit if that limit caused the hold: by releasing the row, the administrator vouches for the
/// originator.
fn reset_allowance_if_held(buffer: &mut WriteBuffer<'_, '_>, row_id: OutboundRowId) -> Result<(), Failure> {
    match outbound_row(buffer, row_id)?.and_then(|row| row.hold) {
        Some(Hold::HourlyAllowance | Hold::DailyAllowance) => {
            let originator = outbound_message(buffer, row_id)?.envelope.originator;
            reset_allowance(buffer, &originator)
        }
        Some(Hold::Administrator | Hold::Restored | Hold::Suspected | Hold::Refused) | None => Ok(()),
    }
}

impl OutboundChange {
    /// Whether the action ends delivery attempts for a recipient of the row. The action targets only the row: if the row is a
    /// bounce, the bounced message must be retained.
    fn abandons_delivery(self, rows: &impl Rows, row_id: OutboundRowId) -> Result<bool, Failure> {
        Ok(match self {
            Self::Bounce => outbound_row(rows, row_id)?.is_some_and(|row| row.pending_recipients().next().is_some()),
            Self::Remove => outbound_row(rows, row_id)?.is_some(),
            Self::Retry | Self::Hold | Self::HoldSuspected | Self::Release => false,
        })
    }

    /// Applies the action. Returns `false` if it is not applicable to the row.
    fn apply_to_row(self, row: &mut OutboundRow, now_ms: u64) -> bool {
        match self {
            Self::Retry if row.is_active() => row.next_attempt_ms = row.next_attempt_ms.min(now_ms),
            Self::Hold if row.is_active() => row.hold = Some(Hold::Administrator),
            Self::HoldSuspected if row.is_active() => row.hold = Some(Hold::Suspected),
            Self::Release if row.hold.is_some() => {
                (row.hold, row.next_attempt_ms, row.lifetime_start_ms) = (None, now_ms, now_ms)
            }
            Self::Bounce if row.pending_recipients().next().is_some() => {
                for recipient in row
                    .recipients
                    .iter_mut()
                    .filter(|recipient| recipient.progress.is_pending())
                {
                    (recipient.progress, recipient.pending_dsn) = (
                        Progress::Bounced,
                        recipient.dsn.effective_notify().failure.then_some(row.dsn_count),
                    );
                }
                (row.hold, row.dsn_count, row.dsn_due_ms) = (None, row.dsn_count.saturating_add(1), now_ms);
            }
            Self::Remove => row.recipients.clear(),
            Self::Retry | Self::Hold | Self::HoldSuspected | Self::Release | Self::Bounce => return false,
        }
        true
    }
}
