//! RetainUndeliverable and RemoveUndeliverable: forwarded mail that no recipient received is retained after its outbound row is
//! gone, until an administrator or the policy removes it. Both commands are safe to retry.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::{OUTBOUND_ROW_RECIPIENTS_MAX, OUTBOUND_ROWS_PER_COMMAND};
use crate::record::{LocalCopy, Originator, OutboundRowId};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{
    OutboundTxn, outbound_message, release, remove_undeliverable, retain_undeliverable, undeliverable_of,
};

/// Recipients of one outbound row, or of one undeliverable message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecipientSelection {
    /// The row or the message.
    #[n(0)]
    pub id: OutboundRowId,
    /// Their indexes in the outbound row; at most [`OUTBOUND_ROW_RECIPIENTS_MAX`].
    #[n(1)]
    pub indexes: Vec<u16>,
}

impl RecipientSelection {
    pub(super) fn is_valid(&self) -> bool {
        self.indexes.len() <= OUTBOUND_ROW_RECIPIENTS_MAX
    }
}

/// Retains the message for the selected recipients who would otherwise lose it. For a bounce, retains the bounced message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RetainUndeliverable(#[n(0)] pub RecipientSelection);

impl GroupCommand for RetainUndeliverable {
    /// Whether this entry retained anything.
    type Reply = bool;

    fn level(&self) -> Level {
        Level::FORWARDING
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let failed = &self.0;
        if !failed.is_valid() {
            return Err(Rejection::Malformed.into());
        }
        let Some(undeliverable) = undeliverable_of(buffer, failed)? else {
            return Ok(false);
        };
        let mut queue = OutboundTxn::begin(buffer)?;
        queue.change(failed.id, |row| {
            let is_lost = |index: &u16| undeliverable.recipients.iter().any(|to| to.index == *index);
            for (_, to) in (0..).zip(&mut row.recipients).filter(|(index, _)| is_lost(index)) {
                to.forwarded
                    .iter_mut()
                    .for_each(|forwarded| forwarded.copy = LocalCopy::Kept);
            }
        })?;
        queue.finish()?;
        match undeliverable.envelope.originator {
            Originator::Cluster => retain_bounced(buffer, failed.id),
            _ => retain_undeliverable(buffer, undeliverable).map(|()| true),
        }
    }
}

/// Retains the original message of a bounce, if the bounce holds its last copy. Only the first call for a bounce has an effect.
pub(super) fn retain_bounced(buffer: &mut WriteBuffer<'_, '_>, bounce: OutboundRowId) -> Result<bool, Failure> {
    let mut message = outbound_message(buffer, bounce)?;
    let Some(bounced) = message.bounced.take() else {
        return Ok(false);
    };
    buffer.put(key::outbound_message(bounce), &message);
    let body = bounced.body;
    retain_undeliverable(buffer, *bounced)?;
    release(buffer, body).map(|_| true)
}

/// Removes undeliverable mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveUndeliverable {
    /// At most [`OUTBOUND_ROWS_PER_COMMAND`].
    #[n(0)]
    pub messages: Vec<RecipientSelection>,
    /// Minimum age of the mail to remove, in milliseconds of log time. Independent of the proposer's clock.
    #[n(1)]
    pub retention_ms: u64,
}

impl GroupCommand for RemoveUndeliverable {
    /// For each message, whether this entry has removed any recipient.
    type Reply = Vec<bool>;

    fn level(&self) -> Level {
        Level::FORWARDING
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Vec<bool>, Failure> {
        if self.messages.len() > OUTBOUND_ROWS_PER_COMMAND || !self.messages.iter().all(RecipientSelection::is_valid) {
            return Err(Rejection::Malformed.into());
        }
        let remove = |message: &RecipientSelection| {
            let is_due = buffer.now_ms().saturating_sub(message.id.queued_ms) >= self.retention_ms;
            Ok(is_due && remove_undeliverable(buffer, message)?)
        };
        self.messages.iter().map(remove).collect()
    }
}
