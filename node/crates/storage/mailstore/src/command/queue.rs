//! The queue (DESIGN M13): deliveries that this group holds for recipients in other groups, until those groups can be reached.
//! `docs/developer/delivery.md` has the protocol.

use mail_model::{AccountId, GroupId, InternalDate, Level, LogIndex};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::id::{DeliveryId, DeliveryKey};
use crate::key;
use crate::limits::{
    PATH_BYTES_MAX, PREFIX_BYTES_MAX, QUEUE_RETRY_MS_MAX, QUEUE_RETRY_MS_MIN, QUEUED_PER_COMMAND,
    RECIPIENTS_PER_COMMAND,
};
use crate::record::{AuthorProof, QueuedRow, RequestedDsn};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{BodySource, StoredBody, add_body_reference, adopt_body, release};

/// Queues a message for recipients whose groups are unreachable, or who are over quota.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Enqueue {
    /// The message without its prefixes.
    #[n(0)]
    pub source: BodySource,
    /// When it was received.
    #[n(1)]
    pub date: InternalDate,
    /// The mail transaction.
    #[n(2)]
    pub delivery: DeliveryId,
    /// The reverse path without brackets; empty for `<>`.
    #[n(3)]
    pub sender: String,
    /// The Message-ID without brackets.
    #[n(4)]
    pub message_id: Option<String>,
    /// The recipients.
    #[n(5)]
    pub recipients: Vec<QueuedRecipient>,
    /// When the transaction began, in milliseconds since 1970 by the clock of the receiving node.
    #[n(6)]
    pub received_ms: u64,
}

/// One recipient.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct QueuedRecipient {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The group that holds the account.
    #[n(1)]
    pub group: GroupId,
    /// Trace headers of this delivery.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// The key for duplicate detection.
    #[n(3)]
    pub key: DeliveryKey,
    /// The forward path without brackets, as the client gave it.
    #[n(4)]
    pub recipient: String,
    /// The account is over quota. It gets the message once it has free quota.
    #[n(5)]
    #[cbor(default)]
    pub enforces_quota: bool,
    /// The DSNs that the sender requested.
    #[n(6)]
    pub requested_dsn: Option<RequestedDsn>,
    /// From level 8: the message goes to Junk.
    #[cbor(n(7), skip_if = "std::ops::Not::not")]
    pub is_junk: bool,
    /// From level 28: set if the message has a calendar part, which is to be applied to the account's calendars.
    #[n(8)]
    pub calendar_author: Option<AuthorProof>,
}

impl GroupCommand for Enqueue {
    /// The stored body, if any recipient was newly queued. Further commands may refer to it.
    type Reply = Option<LogIndex>;

    fn level(&self) -> Level {
        let level = |recipient: &QueuedRecipient| match recipient {
            QueuedRecipient {
                calendar_author: Some(_),
                ..
            } => Level::CALENDARS,
            QueuedRecipient { is_junk: true, .. } => Level::SCREENING,
            QueuedRecipient {
                requested_dsn: Some(_), ..
            } => Level::OUTBOUND_MAIL,
            _ => Level::FIRST,
        };
        self.recipients.iter().map(level).max().unwrap_or(Level::FIRST)
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Option<LogIndex>, Failure> {
        self.check()?;
        let mut new_recipients = Vec::with_capacity(self.recipients.len());
        for recipient in &self.recipients {
            if buffer.bytes(&key::queued(recipient.key, self.delivery))?.is_none() {
                new_recipients.push(recipient);
            }
        }
        if new_recipients.is_empty() {
            return Ok(None);
        }
        let body = adopt_body(buffer, &self.source)?;
        for recipient in new_recipients {
            self.put(buffer, recipient, body)?;
        }
        Ok(Some(body.id))
    }
}

impl Enqueue {
    fn check(&self) -> Result<(), Rejection> {
        let fits_path_limit = |path: &str| path.len() <= PATH_BYTES_MAX;
        let dsn_requests = self.recipients.iter().flat_map(|to| &to.requested_dsn);
        let mut parameters = dsn_requests.flat_map(|dsn_requests| {
            dsn_requests
                .message
                .envelope_id
                .iter()
                .chain(&dsn_requests.recipient.original)
        });
        let paths_fit = fits_path_limit(&self.sender)
            && parameters.all(|text| fits_path_limit(text))
            && self.message_id.as_deref().is_none_or(fits_path_limit)
            && self.recipients.iter().all(|to| fits_path_limit(&to.recipient));
        if self.recipients.is_empty() || self.recipients.len() > RECIPIENTS_PER_COMMAND || !paths_fit {
            return Err(Rejection::Malformed);
        }
        if self.recipients.iter().any(|to| to.prefix.len() > PREFIX_BYTES_MAX) {
            return Err(Rejection::Limit(LimitKind::Size));
        }
        Ok(())
    }

    fn put(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        recipient: &QueuedRecipient,
        body: StoredBody,
    ) -> Result<(), Failure> {
        let next_ms = buffer.now_ms().saturating_add(QUEUE_RETRY_MS_MIN);
        let row = QueuedRow {
            account: recipient.account,
            group: recipient.group,
            body: body.id,
            prefix: recipient.prefix.clone(),
            date: self.date,
            sender: self.sender.clone(),
            recipient: recipient.recipient.clone(),
            message_id: self.message_id.clone(),
            queued_ms: buffer.now_ms(),
            attempts: 0,
            next_attempt_ms: next_ms,
            acknowledged_ms: None,
            received_ms: self.received_ms,
            enforces_quota: recipient.enforces_quota,
            requested_dsn: recipient.requested_dsn.clone(),
            is_junk: recipient.is_junk,
            is_restored: false,
            calendar_author: recipient.calendar_author,
        };
        add_body_reference(buffer, body.id)?;
        buffer.put(key::queued(recipient.key, self.delivery), &row);
        buffer.put_bytes(key::queue_due(next_ms, recipient.key, self.delivery), Vec::new());
        Ok(())
    }
}

/// Identifies one queued delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct QueueEntryId {
    /// The key for duplicate detection.
    #[n(0)]
    pub key: DeliveryKey,
    /// The transaction.
    #[n(1)]
    pub delivery: DeliveryId,
}

/// Defers failed deliveries.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RetryQueued {
    /// At most [`QUEUED_PER_COMMAND`]. Rows that are gone or already deferred by another node are skipped.
    #[n(0)]
    pub retries: Vec<Retry>,
}

/// One failed delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Retry {
    /// The queued delivery.
    #[n(0)]
    pub id: QueueEntryId,
    /// The number of attempts before this one.
    #[n(1)]
    pub attempts: u32,
    /// The group that holds its account now.
    #[n(2)]
    pub group: GroupId,
}

impl GroupCommand for RetryQueued {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.retries.len() > QUEUED_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        for Retry {
            id: name,
            attempts,
            group,
        } in &self.retries
        {
            let key = key::queued(name.key, name.delivery);
            let row: Option<QueuedRow> = buffer.row("queue row", &key)?;
            let Some(mut row) = row.filter(|row| row.attempts == *attempts) else {
                continue;
            };
            buffer.delete(key::queue_due(row.next_attempt_ms, name.key, name.delivery));
            row.attempts = row.attempts.saturating_add(1);
            row.group = *group;
            row.next_attempt_ms = buffer.now_ms().saturating_add(retry_delay_ms(row.attempts));
            buffer.put_bytes(key::queue_due(row.next_attempt_ms, name.key, name.delivery), Vec::new());
            buffer.put(key, &row);
        }
        Ok(())
    }
}

/// The retry delay after this many attempts, in milliseconds.
pub fn retry_delay_ms(attempts: u32) -> u64 {
    let doubled = QUEUE_RETRY_MS_MIN.checked_mul(1_u64.checked_shl(attempts).unwrap_or(u64::MAX));
    doubled.unwrap_or(u64::MAX).min(QUEUE_RETRY_MS_MAX)
}

/// Removes deliveries from the queue after they were delivered or bounced.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CompleteQueued {
    /// At most [`QUEUED_PER_COMMAND`]. Rows that are already gone are skipped.
    #[n(0)]
    pub ids: Vec<QueueEntryId>,
}

impl GroupCommand for CompleteQueued {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.ids.len() > QUEUED_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        for id in &self.ids {
            let key = key::queued(id.key, id.delivery);
            let row: Option<QueuedRow> = buffer.row("queue row", &key)?;
            if let Some(row) = row {
                buffer.delete(key);
                buffer.delete(key::queue_due(row.next_attempt_ms, id.key, id.delivery));
                release(buffer, row.body)?;
            }
        }
        Ok(())
    }
}
