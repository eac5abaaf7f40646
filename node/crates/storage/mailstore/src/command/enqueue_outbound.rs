//! EnqueueOutbound: queues a message for all its recipients at other sites, in one entry (DESIGN D28).
//!
//! A recipient for whom the same message was already accepted is skipped, until the client is known to have received that reply
//! (DESIGN M14).

use std::collections::HashMap;

use mail_model::{DOMAIN_BYTES_MAX, Host, InternalDate, Level, Mailbox, NodeId, RecipientDsn};
use minicbor::{Decode, Encode};

use crate::command::{GroupCommand, RecipientSelection};
use crate::id::{DeliveryId, DeliveryKey};
use crate::key;
use crate::limits::{
    DEDUP_WINDOW_MS, OUTBOUND_PREFIX_BYTES_MAX, OUTBOUND_RECIPIENTS_MAX, OUTBOUND_ROW_RECIPIENTS_MAX, PATH_BYTES_MAX,
};
use crate::record::path::mailbox;
use crate::record::{
    Due, Forwarded, Hold, Originator, OutboundDedupRow, OutboundEnvelope, OutboundMessage, OutboundRecipient,
    OutboundRow, OutboundRowId, Progress, StoredSender,
};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{
    Allowance, BodySource, OutboundTxn, adopt_body, charge_allowance, discard_upload, due_row, store_sender,
    undeliverable_of,
};

/// Adds a message to the outbound queue.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EnqueueOutbound {
    /// The message without its prefix.
    #[n(0)]
    pub source: BodySource,
    /// The mail transaction.
    #[n(1)]
    pub delivery: DeliveryId,
    /// When the message was received.
    #[n(2)]
    pub date: InternalDate,
    /// When the transaction began, in milliseconds since 1970 by the clock of the receiving node.
    #[n(3)]
    pub received_ms: u64,
    /// The Message-ID without brackets.
    #[n(4)]
    pub message_id: Option<String>,
    /// What all recipients have in common.
    #[n(5)]
    pub envelope: OutboundEnvelope,
    /// The recipients, each with its key for duplicate detection.
    #[n(6)]
    pub recipients: Vec<(RemoteRecipient, DeliveryKey)>,
    /// The charge against the originator's rate limit, if any.
    #[n(7)]
    pub allowance: Option<Allowance>,
    /// From level 11 on: the sender behind the reverse path, if that is a short SRS address.
    #[n(8)]
    pub stored_sender: Option<StoredSender>,
    /// From level 11 on: the message is the bounce for these recipients. Their original message would be lost if the bounce fails
    /// too.
    #[n(9)]
    pub bounce_for: Option<RecipientSelection>,
}

/// One recipient at another site.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoteRecipient {
    /// The forward path.
    #[cbor(n(0), with = "mailbox")]
    pub mailbox: Mailbox,
    /// The DSN parameters of RCPT.
    #[n(1)]
    pub dsn: RecipientDsn,
    /// The node that sends to the recipient's host; `None` allows any sending node.
    #[n(2)]
    pub node: Option<NodeId>,
    /// From level 11 on: set if a local address forwards to this recipient.
    #[n(3)]
    pub forwarded: Option<Forwarded>,
}

/// The result of queueing a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Enqueued {
    /// The message will be sent as soon as possible.
    #[n(0)]
    Queued,
    /// The message is held for an administrator.
    #[n(1)]
    Held(#[n(0)] Hold),
    /// Earlier transactions queued the message for all these recipients. Contains the id of one of those transactions.
    #[n(2)]
    Duplicate(#[n(0)] DeliveryId),
}

impl GroupCommand for EnqueueOutbound {
    type Reply = Enqueued;

    fn level(&self) -> Level {
        let hold = self.allowance.and_then(|allowance| allowance.hold);
        if self.envelope.originator == Originator::Journal || hold == Some(Hold::Refused) {
            return Level::HOLDS;
        }
        if hold.is_some() {
            return Level::THEFT_DETECTION;
        }
        let is_forwarded = self.recipients.iter().any(|(to, _)| to.forwarded.is_some());
        if is_forwarded || self.stored_sender.is_some() || self.bounce_for.is_some() {
            Level::FORWARDING
        } else {
            Level::OUTBOUND_MAIL
        }
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Enqueued, Failure> {
        self.check()?;
        let (mut new_recipients, mut original_delivery) = (Vec::new(), self.delivery);
        for (to, key) in &self.recipients {
            match self.record_recipient(buffer, *key)? {
                Some(earlier) => original_delivery = earlier,
                None => new_recipients.push(to),
            }
        }
        if new_recipients.is_empty() {
            if let BodySource::Upload { upload, .. } = self.source {
                discard_upload(buffer, upload)?;
            }
            return Ok(Enqueued::Duplicate(original_delivery));
        }
        let row_id = OutboundRowId {
            queued_ms: buffer.now_ms(),
            delivery: self.delivery,
            number: 0,
        };
        if buffer.bytes(&key::outbound_message(row_id))?.is_some() {
            return Err(Rejection::Malformed.into());
        }
        let hold = match self.allowance {
            Some(allowance) => charge_allowance(buffer, &self.envelope.originator, allowance)?,
            None => None,
        };
        let rows = rows_for(&new_recipients, hold, row_id.queued_ms);
        let body = adopt_body(buffer, &self.source)?;
        if let Some(stored) = &self.stored_sender {
            store_sender(buffer, stored)?;
        }
        let bounced = match &self.bounce_for {
            Some(failed) => undeliverable_of(buffer, failed)?.map(Box::new),
            None => None,
        };
        let message = OutboundMessage {
            envelope: self.envelope.clone(),
            body: body.id,
            bytes: body.facts.size + self.envelope.prefix.len() as u64,
            date: self.date,
            message_id: self.message_id.clone(),
            rows: u16::try_from(rows.len()).map_err(|_| Rejection::Malformed)?,
            bounced,
        };
        let mut queue = OutboundTxn::begin(buffer)?;
        queue.add(row_id, &message, &rows)?;
        queue.finish()?;
        Ok(hold.map_or(Enqueued::Queued, Enqueued::Held))
    }
}

impl EnqueueOutbound {
    fn check(&self) -> Result<(), Rejection> {
        let forwarder = match &self.envelope.originator {
            Originator::Forwarding(name) => Some(name),
            Originator::Account(_) | Originator::Host(_) | Originator::Cluster | Originator::Journal => None,
            // A list queues its mail by `ChangeList`.
            Originator::List(_) => return Err(Rejection::Malformed),
        };
        let message_texts = [
            self.message_id.as_ref(),
            self.envelope.dsn.envelope_id.as_ref(),
            forwarder,
        ];
        let originals = self.recipients.iter().map(|(to, _)| to.dsn.original.as_ref());
        let mut texts = originals.chain(message_texts).flatten();
        let is_valid_host = |to: &RemoteRecipient| match to.mailbox.host() {
            Host::Domain(domain) => domain.as_str().len() <= DOMAIN_BYTES_MAX,
            Host::Literal(_) => true,
        };
        let are_recipients_valid = self.recipients.iter().all(|(to, _)| is_valid_host(to))
            && self.bounce_for.iter().all(RecipientSelection::is_valid);
        if self.recipients.is_empty() || !are_recipients_valid || texts.any(|text| text.len() > PATH_BYTES_MAX) {
            return Err(Rejection::Malformed);
        }
        if self.recipients.len() > OUTBOUND_RECIPIENTS_MAX || self.envelope.prefix.len() > OUTBOUND_PREFIX_BYTES_MAX {
            return Err(Rejection::Limit(LimitKind::Size));
        }
        Ok(())
    }

    /// Records a recipient for duplicate detection. Returns the earlier transaction that queued the message for it, if any.
    fn record_recipient(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        key: DeliveryKey,
    ) -> Result<Option<DeliveryId>, Failure> {
        if let Some(row) = buffer.row::<OutboundDedupRow>("taken row", &key::outbound_dedup(key))? {
            return Ok(Some(row.delivery));
        }
        let row = OutboundDedupRow {
            delivery: self.delivery,
            received_ms: self.received_ms,
            due_ms: buffer.now_ms().saturating_add(DEDUP_WINDOW_MS),
        };
        buffer.put(key::outbound_dedup(key), &row);
        buffer.put_bytes(due_row(row.due_ms, &Due::OutboundDedup(key)), Vec::new());
        Ok(None)
    }
}

/// Builds one row for each host, in the order in which the hosts first appear. A host with many recipients gets several rows.
pub(super) fn rows_for(recipients: &[&RemoteRecipient], hold: Option<Hold>, now_ms: u64) -> Vec<OutboundRow> {
    let mut rows: Vec<OutboundRow> = Vec::new();
    let mut open_rows = HashMap::new();
    for recipient in recipients {
        let row_index = *open_rows.entry(recipient.mailbox.host()).or_insert(rows.len());
        if row_index == rows.len() {
            rows.push(OutboundRow {
                recipients: Vec::new(),
                node: recipient.node,
                claim: None,
                hold,
                attempts: 0,
                next_attempt_ms: now_ms,
                dsn_due_ms: 0,
                dsn_count: 0,
                lifetime_start_ms: now_ms,
                envelope: None,
            });
        }
        rows[row_index].recipients.push(OutboundRecipient {
            mailbox: recipient.mailbox.clone(),
            dsn: recipient.dsn.clone(),
            progress: Progress::Waiting,
            last_outcome: None,
            pending_dsn: None,
            forwarded: recipient.forwarded,
        });
        if rows[row_index].recipients.len() == OUTBOUND_ROW_RECIPIENTS_MAX {
            open_rows.remove(recipient.mailbox.host());
        }
    }
    rows
}
