//! Retains, lists, releases and removes the undeliverable mail of a group. `docs/developer/outbound.md` has the states.
//!
//! Invariant: every step is safe to retry. A message that is released twice to the same recipient arrives once.
//!
//! Must not know: the policy, and who gets a message that is released.

use mail_model::AccountId;

use super::queued::key_of;
use super::{GeneratedRecipient, Mailstore, OutboundQueue, StoreError, StoredDelivery};
use crate::command::{EnqueueOutbound, RecipientSelection, RemoteRecipient, RemoveUndeliverable, RetainUndeliverable};
use crate::id::{DeliveryId, DeliveryKey};
use crate::limits::QUEUE_PAGE;
use crate::query::{GetUndeliverableTotal, ListUndeliverable, UndeliverableEntry};
use crate::record::{Amount, OutboundEnvelope, OutboundRowId, StoredSender, Undeliverable};
use crate::state::BodySource;

impl OutboundQueue {
    /// See [`RetainUndeliverable`]. Returns whether this call retained anything.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn retain_undeliverable(&self, failed: RecipientSelection) -> Result<bool, StoreError> {
        Ok(self.run(RetainUndeliverable(failed)).await?.0)
    }

    /// Returns the amount of undeliverable mail in the group, from the nearest replica.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn undeliverable_total(&self) -> Result<Amount, StoreError> {
        if self.supports_forwarding() {
            Ok(self.query(GetUndeliverableTotal).await?.0)
        } else {
            Ok(Amount::default())
        }
    }

    /// Returns a page of undeliverable mail, oldest first, starting after `after` if given. The last page is empty.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn undeliverable(&self, after: Option<OutboundRowId>) -> Result<Vec<UndeliverableEntry>, StoreError> {
        if self.supports_forwarding() {
            Ok(self.query(ListUndeliverable { after }).await?.0)
        } else {
            Ok(Vec::new())
        }
    }

    /// See [`RemoveUndeliverable`]. Returns for each message whether this call removed any recipient.
    ///
    /// # Errors
    /// See [`StoreError`]. Earlier messages may be removed.
    pub async fn remove_undeliverable(
        &self,
        selections: &[RecipientSelection],
        retention_ms: u64,
    ) -> Result<Vec<bool>, StoreError> {
        let mut removed = Vec::with_capacity(selections.len());
        for messages in selections.chunks(QUEUE_PAGE).map(<[_]>::to_vec) {
            removed.extend(self.run(RemoveUndeliverable { messages, retention_ms }).await?.0);
        }
        Ok(removed)
    }

    /// Delivers an undeliverable message to an account's INBOX, ignoring its quota.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn release_to_account(
        &self,
        message: &Undeliverable,
        to: GeneratedRecipient,
    ) -> Result<StoredDelivery, StoreError> {
        let key = release_key(message, "");
        self.store.deliver_undeliverable(self, message, key, to).await
    }

    /// Queues an undeliverable message again, under a new id. It does not count against a rate limit.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn release_to_remote(
        &self,
        message: &Undeliverable,
        (envelope, stored_sender): (OutboundEnvelope, Option<StoredSender>),
        recipients: Vec<RemoteRecipient>,
    ) -> Result<(), StoreError> {
        let keyed = |to: RemoteRecipient| {
            let key = release_key(message, &to.mailbox.to_string());
            (to, key)
        };
        let command = EnqueueOutbound {
            source: BodySource::Stored { body: message.body },
            delivery: DeliveryId::random(),
            date: message.date,
            received_ms: 0,
            message_id: message.message_id.clone(),
            envelope,
            recipients: recipients.into_iter().map(keyed).collect(),
            allowance: None,
            stored_sender,
            bounce_for: None,
        };
        self.run(command).await.map(drop)
    }
}

fn release_key(message: &Undeliverable, recipient: &str) -> DeliveryKey {
    key_of(&[b"released", &message.queued_as.delivery.0, recipient.as_bytes()])
}

impl Mailstore {
    /// Removes the undeliverable mail that an account has forwarded, from all groups.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn erase_undeliverable(&self, account: AccountId) -> Result<(), StoreError> {
        let queues = self.outbound_groups().into_iter().map(|group| self.outbound(group));
        for queue in Vec::from_iter(queues.filter(OutboundQueue::supports_forwarding)) {
            queue.catch_up().await?;
            let mut page = queue.undeliverable(None).await?;
            while let Some(last) = page.last().map(|entry| entry.id) {
                let mut account_selections =
                    Vec::from_iter(page.iter().map(|entry| entry.select(|to| to.account == Some(account))));
                account_selections.retain(|selected| !selected.indexes.is_empty());
                queue.remove_undeliverable(&account_selections, 0).await?;
                page = queue.undeliverable(Some(last)).await?;
            }
        }
        Ok(())
    }
}
