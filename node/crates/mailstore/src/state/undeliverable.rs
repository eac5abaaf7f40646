//! Adds and removes undeliverable mail, and keeps the total and the body references consistent.
//!
//! Invariant: the total counts all undeliverable rows, and is stored only while at least one exists.

use crate::command::RecipientSelection;
use crate::key;
use crate::record::{Amount, OutboundRowId, Undeliverable, UndeliverableTo};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{outbound_message, outbound_row, reference, release};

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
    let Some(row) = outbound_row(rows, failed.name)? else {
        return Ok(None);
    };
    let lost = (0..)
        .zip(row.recipients)
        .filter(|(place, to)| failed.indexes.contains(place) && to.would_be_lost());
    let recipients = Vec::from_iter(lost.map(|(place, to)| UndeliverableTo {
        index: place,
        mailbox: to.mailbox,
        original: to.dsn.original,
        account: to.forwarded.and_then(|forwarded| forwarded.account),
        last_outcome: to.last_outcome,
    }));
    if recipients.is_empty() {
        return Ok(None);
    }
    let message = outbound_message(rows, failed.name)?;
    Ok(Some(Undeliverable {
        queued_as: failed.name,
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
pub(crate) fn retain_undeliverable(work: &mut WriteBuffer<'_, '_>, mut message: Undeliverable) -> Result<(), Failure> {
    let key = key::undeliverable(OutboundRowId {
        queued_ms: work.now_ms(),
        ..message.queued_as
    });
    // Other recipients of the same row may have been stored in the same millisecond.
    if let Some(before) = work.row::<Undeliverable>("undeliverable message", &key)? {
        let is_new = |to: &UndeliverableTo| before.recipients.iter().all(|known| known.index != to.index);
        message.recipients.retain(is_new);
        message.recipients.extend(before.recipients);
    } else {
        reference(work, message.body)?;
        let total = undeliverable_total(work)?.plus(message.amount());
        work.put(key::undeliverable_total(), &total);
    }
    work.put(key, &message);
    Ok(())
}

/// Removes the selected recipients, and the message when no recipient is left. Returns whether any recipient was removed.
pub(crate) fn remove_undeliverable(
    work: &mut WriteBuffer<'_, '_>,
    selected: &RecipientSelection,
) -> Result<bool, Failure> {
    let key = key::undeliverable(selected.name);
    let Some(mut message) = work.row::<Undeliverable>("undeliverable message", &key)? else {
        return Ok(false);
    };
    let before = message.recipients.len();
    message.recipients.retain(|to| !selected.indexes.contains(&to.index));
    if !message.recipients.is_empty() {
        work.put(key, &message);
        return Ok(message.recipients.len() < before);
    }
    work.delete(key);
    match undeliverable_total(work)?.minus(message.amount()) {
        Amount { messages: 0, .. } => work.delete(key::undeliverable_total()),
        total => work.put(key::undeliverable_total(), &total),
    }
    release(work, message.body).map(|_| true)
}
