//! Adds and removes undeliverable mail, and keeps the total and the body references consistent.
//!
//! Invariant: the total counts all undeliverable rows, and is stored only while at least one exists.

use crate::command::RecipientSelection;
use crate::key;
use crate::record::{Amount, OutboundRowId, Undeliverable, UndeliverableRecipient};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{add_body_reference, outbound_message, outbound_row, release};

pub(crate) fn undeliverable_total(rows: &impl Rows) -> Result<Amount, Failure> {
    Ok(rows
        .row("undeliverable total", &key::undeliverable_total())?
        .unwrap_or_default())
}

/// Builds the undeliverable record for these recipients of an outbound row. `None` if the message is not lost for any of them.
pub(crate) fn undeliverable_of(
    rows: &impl Rows,
    failed: &RecipientSelection,
) -> Result<Option<Undeliverable>, Failure> {
    let Some(row) = outbound_row(rows, failed.id)? else {
        return Ok(None);
    };
    let lost_recipients = (0..)
        .zip(row.recipients)
        .filter(|(position, to)| failed.indexes.contains(position) && to.would_be_lost());
    let recipients = Vec::from_iter(lost_recipients.map(|(position, to)| UndeliverableRecipient {
        index: position,
        mailbox: to.mailbox,
        original: to.dsn.original,
        account: to.forwarded.and_then(|forwarded| forwarded.account),
        last_outcome: to.last_outcome,
    }));
    if recipients.is_empty() {
        return Ok(None);
    }
    let message = outbound_message(rows, failed.id)?;
    Ok(Some(Undeliverable {
        queued_as: failed.id,
        envelope: message.envelope,
        body: message.body,
        bytes: message.bytes,
        date: message.date,
        message_id: message.message_id,
        attempts: row.attempts,
        recipients,
    }))
}

/// Stores a message as undeliverable.
pub(crate) fn retain_undeliverable(
    buffer: &mut WriteBuffer<'_, '_>,
    mut message: Undeliverable,
) -> Result<(), Failure> {
    let key = key::undeliverable(OutboundRowId {
        queued_ms: buffer.now_ms(),
        ..message.queued_as
    });
    // Other recipients of the same row may have been stored in the same millisecond.
    if let Some(existing) = buffer.row::<Undeliverable>("undeliverable message", &key)? {
        let is_new = |to: &UndeliverableRecipient| {
            existing
                .recipients
                .iter()
                .all(|stored_recipient| stored_recipient.index != to.index)
        };
        message.recipients.retain(is_new);
        message.recipients.extend(existing.recipients);
    } else {
        add_body_reference(buffer, message.body)?;
        let total = undeliverable_total(buffer)?.plus(message.amount());
        buffer.put(key::undeliverable_total(), &total);
    }
    buffer.put(key, &message);
    Ok(())
}

/// Removes the selected recipients, and the message when no recipient is left. Returns whether any recipient was removed.
pub(crate) fn remove_undeliverable(
    buffer: &mut WriteBuffer<'_, '_>,
    selected: &RecipientSelection,
) -> Result<bool, Failure> {
    let key = key::undeliverable(selected.id);
    let Some(mut message) = buffer.row::<Undeliverable>("undeliverable message", &key)? else {
        return Ok(false);
    };
    let previous_count = message.recipients.len();
    message.recipients.retain(|to| !selected.indexes.contains(&to.index));
    if !message.recipients.is_empty() {
        buffer.put(key, &message);
        return Ok(message.recipients.len() < previous_count);
    }
    buffer.delete(key);
    match undeliverable_total(buffer)?.minus(message.amount()) {
        Amount { messages: 0, .. } => buffer.delete(key::undeliverable_total()),
        total => buffer.put(key::undeliverable_total(), &total),
    }
    release(buffer, message.body).map(|_| true)
}
