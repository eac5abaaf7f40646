//! Reads and processes the delivery queue of a group (DESIGN M13, D17).
//!
//! Invariant: any node may repeat any step. `docs/developer/delivery.md` explains why that loses and duplicates nothing.
//!
//! Must not know: whether a delivery is retried or abandoned, and who is notified.

use std::collections::BTreeMap;

use bytes::Bytes;
use mail_message::Received;
use mail_model::{AccountId, GroupId, InternalDate, LogIndex};
use replication::Token;

use super::deliver::{command_chunks, delivery_result};
use super::{Body, BodyReader, BodyWriter, Mailstore, OutboundQueue, StoreError, StoredDelivery};
use crate::command::{
    CompleteQueued, CrossGroupDelivery, Deliver, DeliverTo, Filtering, QueueEntryId, Retry, RetryQueued,
};
use crate::id::{DeliveryId, DeliveryKey, IdSeed};
use crate::limits::{COMMAND_TIMEOUT, DIRECT_DELIVERY_TIMEOUT, READ_TIMEOUT, RECIPIENTS_PER_COMMAND};
use crate::query::{GetBody, GetQueue};
use crate::record::{QueuedRow, Undeliverable};

/// A delivery that waits in the queue of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueuedDelivery {
    pub(super) id: QueueEntryId,
    row: QueuedRow,
}

impl QueuedDelivery {
    /// The id of the delivery's transaction, as shown in trace headers and replies: 32 hexadecimal digits.
    #[must_use]
    pub fn id_text(&self) -> String {
        self.id.delivery.to_string()
    }

    /// The delivery's transaction.
    #[must_use]
    pub fn transaction(&self) -> DeliveryId {
        self.id.delivery
    }

    /// The stored row, with the envelope, the number of attempts and the timestamps.
    #[must_use]
    pub fn row(&self) -> &QueuedRow {
        &self.row
    }

    /// The delivery key of its final DSN.
    #[must_use]
    pub fn dsn_key(&self) -> DeliveryKey {
        key_of(&[b"notice", &self.id.key.0, &self.id.delivery.0])
    }

    /// The delivery key of a single notification about all deliveries that were queued on the same day.
    #[must_use]
    pub fn daily_key(&self) -> DeliveryKey {
        key_of(&[b"daily", &(self.row.queued_ms / 86_400_000).to_be_bytes()])
    }

    /// The delivery key of the notification that its account is full. It is the same for all deliveries to that account.
    #[must_use]
    pub fn mailbox_full_key(&self) -> DeliveryKey {
        key_of(&[b"full", &self.row.account.0.to_be_bytes()])
    }
}

pub(super) fn key_of(parts: &[&[u8]]) -> DeliveryKey {
    let mut hasher = blake3::Hasher::new();
    for part in parts {
        hasher.update(part);
    }
    let mut key = [0; 16];
    hasher.finalize_xof().fill(&mut key);
    DeliveryKey(key)
}

/// Deliveries of one message that a single command can carry out.
pub struct QueueBatch<'q> {
    key: BatchKey,
    /// All for accounts of [`Self::target`].
    pub deliveries: Vec<&'q QueuedDelivery>,
    /// The result of the scripts for each of the deliveries. Empty if they bypass scripts.
    pub filtering: Vec<Option<Filtering>>,
}

/// What the deliveries of a batch have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct BatchKey {
    target: GroupId,
    body: LogIndex,
    delivery: DeliveryId,
    acknowledged_ms: Option<u64>,
    enforces_quota: bool,
}

impl<'q> QueueBatch<'q> {
    /// Splits a page of a queue into batches.
    #[must_use]
    pub fn split_page(page: &'q [QueuedDelivery]) -> Vec<Self> {
        let mut batches: BTreeMap<BatchKey, Vec<&QueuedDelivery>> = BTreeMap::new();
        for delivery in page {
            let batch_key = BatchKey {
                target: delivery.row.group,
                body: delivery.row.body,
                delivery: delivery.id.delivery,
                acknowledged_ms: delivery.row.acknowledged_ms,
                enforces_quota: delivery.row.enforces_quota,
            };
            batches.entry(batch_key).or_default().push(delivery);
        }
        let chunks = batches.into_iter().flat_map(|(batch_key, deliveries)| {
            let chunks = deliveries.chunks(RECIPIENTS_PER_COMMAND).map(<[_]>::to_vec);
            let batches = chunks.map(|deliveries| Self {
                key: batch_key,
                deliveries,
                filtering: Vec::new(),
            });
            batches.collect::<Vec<_>>()
        });
        chunks.collect()
    }

    /// A batch with some of these deliveries, for the group that their accounts have moved to.
    #[must_use]
    pub fn redirected(&self, target: GroupId, deliveries: Vec<&'q QueuedDelivery>) -> Self {
        Self {
            key: BatchKey { target, ..self.key },
            deliveries,
            filtering: Vec::new(),
        }
    }

    /// The group that holds the accounts, as far as the queue knows.
    #[must_use]
    pub fn target(&self) -> GroupId {
        self.key.target
    }

    /// Whether it waits for free quota, and not for an unreachable group.
    #[must_use]
    pub fn enforces_quota(&self) -> bool {
        self.key.enforces_quota
    }
}

/// Why nothing of a batch was delivered.
#[derive(Debug, thiserror::Error)]
pub enum BatchError {
    /// The queued message cannot be read.
    #[error(transparent)]
    Source(StoreError),
    /// The target group does not accept it.
    #[error(transparent)]
    Target(StoreError),
}

/// Handle to one group's queue. Each page reflects the handle's earlier writes.
pub struct GroupQueue {
    store: Mailstore,
    group: GroupId,
    latest_token: Token,
}

impl GroupQueue {
    /// The group that holds it.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Returns the first page of deliveries that are due by `due_by_ms`, in milliseconds since 1970.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn due(&self, due_by_ms: u64) -> Result<Vec<QueuedDelivery>, StoreError> {
        let query = GetQueue { due_by_ms, after: None };
        self.store.queue_page(self.group, self.latest_token, query).await
    }

    /// Returns a page of the whole queue, starting after `after` if given. The last page is empty.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn page(&self, after: Option<&QueuedDelivery>) -> Result<Vec<QueuedDelivery>, StoreError> {
        let after = after.map(|last| (last.row.next_attempt_ms, last.id));
        let query = GetQueue {
            due_by_ms: u64::MAX,
            after,
        };
        self.store.queue_page(self.group, self.latest_token, query).await
    }

    /// Makes later reads reflect everything that the group has committed so far. Needed on a node that does not lead the group.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn catch_up(&mut self) -> Result<(), StoreError> {
        let latest = self.store.client().read_index(self.group, READ_TIMEOUT).await?;
        self.latest_token = self.latest_token.max(latest);
        Ok(())
    }

    /// Delivers a non-empty batch and returns a result for each delivery, in order. Completed deliveries are not repeated.
    ///
    /// # Errors
    /// If no delivery is known to have succeeded.
    pub async fn deliver(&self, batch: &QueueBatch<'_>) -> Result<Vec<Result<StoredDelivery, StoreError>>, BatchError> {
        let filtering = batch.filtering.iter().cloned().chain(std::iter::repeat(None));
        let (deliveries, mut answers) = (
            Vec::from_iter(batch.deliveries.iter().copied().zip(filtering)),
            Vec::new(),
        );
        for chunk in command_chunks(&deliveries, |(_, filtering)| filtering) {
            answers.append(&mut self.deliver_chunk(batch, chunk).await?);
        }
        Ok(answers)
    }

    async fn deliver_chunk(
        &self,
        batch: &QueueBatch<'_>,
        deliveries: &[(&QueuedDelivery, Option<Filtering>)],
    ) -> Result<Vec<Result<StoredDelivery, StoreError>>, BatchError> {
        let (first, _) = deliveries[0];
        let BatchKey { target, body, .. } = batch.key;
        let mut reader = self.body(body).await.map_err(BatchError::Source)?;
        let is_utf8 = Received::protocol_in(&first.row.prefix).is_some_and(Received::is_utf8);
        let body = copy_body(&mut reader, self.store.body_writer([target]).with_utf8(is_utf8)).await?;
        let to_recipient = |(delivery, filtering): &(&QueuedDelivery, Option<Filtering>)| DeliverTo {
            account: delivery.row.account,
            prefix: delivery.row.prefix.clone(),
            key: Some(delivery.id.key),
            downgraded_size: body.downgraded_size(&delivery.row.prefix),
            is_junk: delivery.row.is_junk,
            filtering: filtering.clone(),
            calendar_author: body.calendar_author(delivery.row.calendar_author, target),
        };
        let recipients: Vec<_> = deliveries.iter().map(to_recipient).collect();
        let transaction = QueuedTransaction {
            delivery: batch.key.delivery,
            acknowledged_ms: batch.key.acknowledged_ms,
            enforces_quota: batch.key.enforces_quota,
            date: first.row.date,
            received_ms: first.row.received_ms,
            recipients: &recipients,
        };
        let delivered = self.store.deliver_from_queue(target, &body, &transaction).await;
        delivered.map_err(BatchError::Target)
    }

    /// Reads a message, without its prefix.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn read(&self, delivery: &QueuedDelivery) -> Result<BodyReader, StoreError> {
        self.body(delivery.row.body).await
    }

    /// Reads up to `bytes_max` bytes from the start of a message.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn read_head(&self, delivery: &QueuedDelivery, bytes_max: usize) -> Result<Vec<u8>, StoreError> {
        self.body(delivery.row.body).await?.read_head(bytes_max).await
    }

    /// Defers deliveries, and updates each with its account's current group.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn defer(&mut self, deliveries: &[(&QueuedDelivery, GroupId)]) -> Result<(), StoreError> {
        if deliveries.is_empty() {
            return Ok(());
        }
        let retry = |(delivery, group): &(&QueuedDelivery, GroupId)| Retry {
            id: delivery.id,
            attempts: delivery.row.attempts,
            group: *group,
        };
        let retries = deliveries.iter().map(retry).collect();
        let command = RetryQueued { retries };
        let (_, token) = self.store.run(self.group, command, None, COMMAND_TIMEOUT).await?;
        self.latest_token = self.latest_token.max(token);
        Ok(())
    }

    /// Takes deliveries out of the queue.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn complete(&mut self, deliveries: &[&QueuedDelivery]) -> Result<(), StoreError> {
        if deliveries.is_empty() {
            return Ok(());
        }
        let ids = deliveries.iter().map(|delivery| delivery.id).collect();
        let command = CompleteQueued { ids };
        let (_, token) = self.store.run(self.group, command, None, COMMAND_TIMEOUT).await?;
        self.latest_token = self.latest_token.max(token);
        Ok(())
    }

    /// The bytes of a queued message, without a prefix.
    async fn body(&self, body: LogIndex) -> Result<BodyReader, StoreError> {
        let (row, _) = self
            .store
            .query(self.group, self.latest_token, GetBody { body })
            .await?;
        Ok(self.store.read_body(self.group, Bytes::new(), &row, None, 0..u64::MAX))
    }
}

/// A message that the cluster generates.
pub struct GeneratedMessage<'m> {
    /// The whole message except its trace headers.
    pub bytes: &'m [u8],
    /// When it was written.
    pub date: InternalDate,
    /// The key for duplicate detection: repeats with the same key are stored once.
    pub key: DeliveryKey,
}

/// An account that receives a generated message.
pub struct GeneratedRecipient {
    /// The account.
    pub account: AccountId,
    /// Its group.
    pub group: GroupId,
    /// Trace headers: whole lines with CRLF.
    pub prefix: Vec<u8>,
    /// The result of the account's scripts; `None` bypasses them.
    pub filtering: Option<Filtering>,
}

/// What a transaction from the queue delivers.
struct QueuedTransaction<'q> {
    delivery: DeliveryId,
    acknowledged_ms: Option<u64>,
    enforces_quota: bool,
    date: InternalDate,
    received_ms: u64,
    recipients: &'q [DeliverTo],
}

impl Mailstore {
    /// Returns a handle to a group's queue.
    #[must_use]
    pub fn queue(&self, group: GroupId) -> GroupQueue {
        let (store, latest_token) = (self.clone(), Token::default());
        GroupQueue {
            store,
            group,
            latest_token,
        }
    }

    /// Returns a page of a group's deliveries that are due by `by_ms`, in milliseconds since 1970, starting after `after` if
    /// given. `u64::MAX` lists the whole queue.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn queued(
        &self,
        group: GroupId,
        by_ms: u64,
        after: Option<&QueuedDelivery>,
    ) -> Result<Vec<QueuedDelivery>, StoreError> {
        let after = after.map(|last| (last.row.next_attempt_ms, last.id));
        self.queue_page(
            group,
            Token::default(),
            GetQueue {
                due_by_ms: by_ms,
                after,
            },
        )
        .await
    }

    /// Returns a page that reflects the log at least up to `min_token`.
    async fn queue_page(
        &self,
        group: GroupId,
        min_token: Token,
        query: GetQueue,
    ) -> Result<Vec<QueuedDelivery>, StoreError> {
        let (page, _) = self.query(group, min_token, query).await?;
        let deliveries = page.deliveries.into_iter();
        Ok(deliveries.map(|(name, row)| QueuedDelivery { id: name, row }).collect())
    }

    /// Delivers a generated message to the INBOX of each recipient, ignoring quotas.
    ///
    /// # Errors
    /// The first error. Other recipients may have the message.
    pub async fn deliver_generated(
        &self,
        message: &GeneratedMessage<'_>,
        recipients: impl IntoIterator<Item = GeneratedRecipient>,
    ) -> Result<(), StoreError> {
        let mut groups: BTreeMap<GroupId, Vec<DeliverTo>> = BTreeMap::new();
        for GeneratedRecipient {
            account,
            group,
            prefix,
            filtering,
        } in recipients
        {
            let key = Some(message.key);
            groups.entry(group).or_default().push(DeliverTo {
                account,
                prefix,
                key,
                downgraded_size: None,
                is_junk: false,
                filtering,
                calendar_author: None,
            });
        }
        for (group, recipients) in groups {
            for recipients in command_chunks(&recipients, |recipient| &recipient.filtering) {
                let mut writer = self.body_writer([group]);
                writer.push(message.bytes).await?;
                // Every repeat counts as a duplicate, however late it comes.
                let transaction = QueuedTransaction {
                    delivery: DeliveryId(message.key.0),
                    acknowledged_ms: Some(u64::MAX),
                    enforces_quota: false,
                    date: message.date,
                    received_ms: 0,
                    recipients,
                };
                let body = writer.finish().await?;
                for answer in self.deliver_from_queue(group, &body, &transaction).await? {
                    answer?;
                }
            }
        }
        Ok(())
    }

    /// Delivers an undeliverable message of `source` to one account's INBOX, ignoring its quota. Repeats with the same key are
    /// stored once.
    pub(super) async fn deliver_undeliverable(
        &self,
        source: &OutboundQueue,
        message: &Undeliverable,
        key: DeliveryKey,
        target: GeneratedRecipient,
    ) -> Result<StoredDelivery, StoreError> {
        let prefix = Bytes::copy_from_slice(&message.envelope.prefix);
        let mut reader = source.read(prefix, message.body).await?;
        let writer = self.body_writer([target.group]).with_utf8(message.envelope.is_utf8);
        let copied = copy_body(&mut reader, writer).await;
        let body = copied.map_err(|(BatchError::Source(error) | BatchError::Target(error))| error)?;
        self.deliver_once(&body, message.date, key, target).await
    }

    /// Delivers a body that was written for the group of `target`, ignoring the quota. Repeats with the same key are stored once.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn deliver_once(
        &self,
        body: &Body,
        date: InternalDate,
        key: DeliveryKey,
        target: GeneratedRecipient,
    ) -> Result<StoredDelivery, StoreError> {
        let recipient = DeliverTo {
            account: target.account,
            downgraded_size: body.downgraded_size(&target.prefix),
            prefix: target.prefix,
            key: Some(key),
            is_junk: false,
            filtering: target.filtering,
            calendar_author: None,
        };
        let transaction = QueuedTransaction {
            delivery: DeliveryId(key.0),
            acknowledged_ms: Some(u64::MAX),
            enforces_quota: false,
            date,
            received_ms: 0,
            recipients: &[recipient],
        };
        let answer = self.deliver_from_queue(target.group, body, &transaction).await?.pop();
        answer.unwrap_or_else(|| {
            Err(StoreError::Inconsistent(
                "missing delivery result for a recipient".to_owned(),
            ))
        })
    }

    /// Delivers to at most [`RECIPIENTS_PER_COMMAND`] accounts of `group`. Returns a result for each, in order.
    async fn deliver_from_queue(
        &self,
        group: GroupId,
        body: &Body,
        transaction: &QueuedTransaction<'_>,
    ) -> Result<Vec<Result<StoredDelivery, StoreError>>, StoreError> {
        let (source, blob) = body.source(group)?;
        let command = Deliver {
            seed: IdSeed::random(),
            source,
            thread_keys: body.thread_keys.clone(),
            date: transaction.date,
            recipients: transaction.recipients.to_vec(),
            delivery: transaction.delivery,
            cross_group: Some(CrossGroupDelivery::Queued {
                acknowledged_ms: transaction.acknowledged_ms,
                enforces_quota: transaction.enforces_quota,
            }),
            received_ms: transaction.received_ms,
        };
        let (delivered, _) = self.run(group, command, blob, DIRECT_DELIVERY_TIMEOUT).await?;
        let outcomes = delivered.outcomes.into_iter();
        Ok(outcomes
            .map(|outcome| delivery_result(transaction.delivery, outcome))
            .collect())
    }
}

pub(super) async fn copy_body(reader: &mut BodyReader, mut writer: BodyWriter) -> Result<Body, BatchError> {
    loop {
        let copied = match reader.next().await {
            Ok(Some(bytes)) => writer.push(&bytes).await.map_err(BatchError::Target),
            Ok(None) => return writer.finish().await.map_err(BatchError::Target),
            Err(error) => Err(BatchError::Source(error)),
        };
        if let Err(error) = copied {
            writer.abort().await;
            return Err(error);
        }
    }
}
