//! Copies mail that waits in the queues of another state of a group into the queues of a live group.
//!
//! Invariants
//! - Each copy keeps its key for duplicate detection, or gets one from its row, so a repetition within five days adds nothing. A
//!   submission keeps its id instead, which the account remembers for three days after its end.
//! - Outbound mail and submissions are held for an administrator, because they may have been sent already.

use bytes::Bytes;
use mail_message::Received;
use mail_model::{AccountId, GroupId, SubmissionId};

use super::OutboundKeys;
use crate::command::{Enqueue, EnqueueOutbound, Enqueued, QueuedRecipient, RemoteRecipient, RestoreSubmission};
use crate::front::queued::{copy_body, key_of};
use crate::front::{
    Account, BatchError, Body, BodyReader, Freshness, GroupQueue, Mailstore, OutboundQueue, QueuedDelivery, StoreError,
};
use crate::id::DeliveryId;
use crate::limits::COMMAND_TIMEOUT;
use crate::query::OutboundEntry;
use crate::record::{Hold, Originator, OutboundRecipient, SubmissionRow};
use crate::state::Allowance;

impl Account {
    /// Adds an unfinished submission of `past`, on hold. Returns whether the account lacked it. Needs
    /// [`Mailstore::supports_restored_submissions`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_submission(
        &self,
        past: &Self,
        id: SubmissionId,
        row: &SubmissionRow,
    ) -> Result<bool, StoreError> {
        let Some(past_body) = row.body() else { return Ok(false) };
        // This starts the change log, if the account's first use of JMAP is lost too.
        self.states(Freshness::Latest).await?;
        let reader = past.read_by_id(past_body).await?;
        let body = self.store().copy_into(self.group(), reader, false).await?;
        let (source, blob) = body.source_for_account()?;
        let command = RestoreSubmission {
            account: self.id(),
            id,
            row: Box::new(row.clone()),
            source,
        };
        self.run_with(command, blob, &[&body], COMMAND_TIMEOUT).await
    }
}

impl Mailstore {
    /// Queues a delivery of `source` in `group`, for an account in its present group. Returns whether that queue lacked it.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_queued(
        &self,
        group: GroupId,
        (source, delivery): (&GroupQueue, &QueuedDelivery),
        (account, account_group): (AccountId, GroupId),
    ) -> Result<bool, StoreError> {
        let row = delivery.row();
        let is_utf8 = Received::protocol_in(&row.prefix).is_some_and(Received::is_utf8);
        let body = self.copy_into(group, source.read(delivery).await?, is_utf8).await?;
        let (body_source, blob) = body.source(group)?;
        let command = Enqueue {
            source: body_source,
            date: row.date,
            delivery: delivery.id.delivery,
            sender: row.sender.clone(),
            message_id: row.message_id.clone(),
            recipients: vec![QueuedRecipient {
                account,
                group: account_group,
                prefix: row.prefix.clone(),
                key: delivery.id.key,
                recipient: row.recipient.clone(),
                enforces_quota: row.enforces_quota,
                requested_dsn: row.requested_dsn.clone(),
                is_junk: row.is_junk,
                calendar_author: row.calendar_author,
            }],
            received_ms: row.received_ms,
        };
        Ok(self.run(group, command, blob, COMMAND_TIMEOUT).await?.0.is_some())
    }

    /// Queues an outbound row of `source` in `group`, held, for its pending recipients. There must be one at least. Returns
    /// whether that queue lacked it.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_outbound(
        &self,
        group: GroupId,
        (source, entry): (&OutboundQueue, &OutboundEntry),
        keys: &OutboundKeys,
    ) -> Result<bool, StoreError> {
        let (id, mut envelope) = (entry.id, entry.message.envelope.clone());
        let row_key = key_of(&[
            b"restored",
            &id.queued_ms.to_be_bytes(),
            &id.delivery.0,
            &id.number.to_be_bytes(),
        ]);
        let is_of_list = matches!(envelope.originator, Originator::List(_));
        if is_of_list {
            // Only a list itself can queue its mail. The envelope still leads bounces to the list.
            envelope.originator = Originator::Cluster;
        }
        let keyed = |(_, to): (u16, &OutboundRecipient)| {
            let recipient = RemoteRecipient {
                mailbox: to.mailbox.clone(),
                dsn: to.dsn.clone(),
                node: None,
                forwarded: to.forwarded,
            };
            let derived = key_of(&[&row_key.0, to.mailbox.to_string().as_bytes()]);
            (recipient, keys.open_key(entry, &to.mailbox).unwrap_or(derived))
        };
        let recipients = Vec::from_iter(entry.row.pending_recipients().map(keyed));
        let reader = source.read(Bytes::new(), entry.message.body).await?;
        let body = self.copy_into(group, reader, envelope.is_utf8).await?;
        let (body_source, blob) = body.source(group)?;
        // Each row becomes a message, and two messages that are queued in one millisecond need different ids.
        let keeps_id = id.number == 0 && !is_of_list;
        let command = EnqueueOutbound {
            source: body_source,
            delivery: if keeps_id { id.delivery } else { DeliveryId(row_key.0) },
            date: entry.message.date,
            received_ms: id.queued_ms,
            message_id: entry.message.message_id.clone(),
            envelope,
            recipients,
            allowance: Some(Allowance {
                cost: 0,
                per_hour: u32::MAX,
                per_day: u32::MAX,
                hold: Some(entry.row.hold.unwrap_or(Hold::Restored)),
            }),
            stored_sender: None,
            bounce_for: None,
        };
        let (enqueued, _) = self.run(group, command, blob, COMMAND_TIMEOUT).await?;
        Ok(!matches!(enqueued, Enqueued::Duplicate(_)))
    }

    async fn copy_into(&self, group: GroupId, mut reader: BodyReader, is_utf8: bool) -> Result<Body, StoreError> {
        let copied = copy_body(&mut reader, self.body_writer([group]).with_utf8(is_utf8)).await;
        copied.map_err(|(BatchError::Source(error) | BatchError::Target(error))| error)
    }
}
