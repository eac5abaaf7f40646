//! Adds messages to the outbound queue (DESIGN D28). The module `outbound` processes the queue.

use std::time::Duration;

use mail_model::{AccountId, GroupId, InternalDate, LogIndex};

use super::deliver::{GroupAttempt, message_hasher};
use super::queued::key_of;
use super::{Accepted, Body, Delivery, GeneratedMessage, Mailstore, OpenDeliveries, StoreError};
use crate::command::{CloseScope, ClosedDelivery, EnqueueOutbound, Enqueued, RecipientSelection, RemoteRecipient};
use crate::id::{DeliveryId, DeliveryKey};
use crate::limits::{DIRECT_DELIVERY_TIMEOUT, ENQUEUE_TIMEOUT, PATH_BYTES_MAX};
use crate::record::{LocalCopy, OutboundEnvelope, StoredSender};
use crate::state::Allowance;

/// The placeholder account for closing deliveries to recipients at other sites.
const NO_ACCOUNT: AccountId = AccountId(0);

/// The part of a transaction that is for other sites.
#[derive(Clone, Debug)]
pub struct Outgoing {
    /// The group that queues the message and counts it against the rate limit. It is always the same group for one originator.
    /// The body is written for this group.
    pub group: GroupId,
    /// What all recipients have in common.
    pub envelope: OutboundEnvelope,
    /// At least one, at most [`crate::limits::OUTBOUND_RECIPIENTS_MAX`]. A recipient that is listed twice gets the message once.
    pub recipients: Vec<RemoteRecipient>,
    /// The charge against the originator's rate limit, if any.
    pub allowance: Option<Allowance>,
    /// The sender behind the reverse path, if that is a short SRS address.
    pub stored_sender: Option<StoredSender>,
    /// Whether some of the recipients are members of an alias that also has accounts. The message is then queued for full
    /// accounts even if no other account has free quota.
    pub has_alias_members: bool,
    /// Whether another group may queue the message if `group` does not answer. That group cannot detect a retry.
    pub may_fail_over: bool,
}

/// The remote recipients of a message that the cluster generates.
#[derive(Clone, Debug)]
pub struct GeneratedOutgoing {
    /// What all recipients have in common.
    pub envelope: OutboundEnvelope,
    /// At least one.
    pub recipients: Vec<RemoteRecipient>,
    /// See [`EnqueueOutbound::bounce_for`].
    pub bounce_for: Option<RecipientSelection>,
    /// The charge against the originator's rate limit, if any.
    pub allowance: Option<Allowance>,
}

impl Outgoing {
    /// Returns a clone in which no forwarded recipient relies on a copy in a mailbox.
    fn without_copies(&self) -> Self {
        let mut outgoing = self.clone();
        for forwarded in outgoing.recipients.iter_mut().filter_map(|to| to.forwarded.as_mut()) {
            forwarded.copy = LocalCopy::Missing;
        }
        outgoing
    }

    fn needs_forwarding_level(&self) -> bool {
        self.stored_sender.is_some() || self.recipients.iter().any(|to| to.forwarded.is_some())
    }

    /// Derives each recipient's key for duplicate detection (DESIGN M14).
    fn keys(&self, body: &Body, delivery: &Delivery) -> Vec<DeliveryKey> {
        let base_hasher = message_hasher(body, delivery.sender.as_deref().unwrap_or_default());
        let key = |to: &RemoteRecipient| {
            let (mut key, mut hasher) = ([0; 16], base_hasher.clone());
            let path = format!("elsewhere <{}>", to.mailbox);
            hasher.update(path.as_bytes()).finalize_xof().fill(&mut key);
            DeliveryKey(key)
        };
        self.recipients.iter().map(key).collect()
    }
}

impl Mailstore {
    /// Queues the remote recipients, after the `attempts` for the local ones. Returns the group that queued them.
    pub(super) async fn queue_outgoing(
        &self,
        body: &Body,
        delivery: &Delivery,
        outgoing: &Outgoing,
        attempts: &[GroupAttempt<'_>],
        open: &mut OpenDeliveries,
    ) -> Result<(GroupId, Enqueued), StoreError> {
        let all_accepted = attempts.iter().flat_map(|attempt| &attempt.results).all(Result::is_ok);
        // With one reply for all recipients, the client gets a failure. It may never retry, or may send a different message.
        if delivery.may_queue && !all_accepted {
            return Err(StoreError::Unavailable(
                "not queued for remote recipients because a local delivery failed".to_owned(),
            ));
        }
        // A copy that is queued for a mailbox may never arrive.
        let mut answers = attempts.iter().flat_map(|attempt| &attempt.results);
        let are_all_stored = answers.all(|answer| matches!(answer, Ok(Accepted::Stored(_))));
        let without_copies = (!are_all_stored).then(|| outgoing.without_copies());
        let outgoing = without_copies.as_ref().unwrap_or(outgoing);
        let keys = outgoing.keys(body, delivery);
        let enqueue = |group, timeout| {
            let attempt = attempts.iter().find(|attempt| attempt.group == group);
            let stored = attempt.and_then(|attempt| attempt.stored_body);
            self.enqueue_outbound(group, (body, stored), delivery, (outgoing, &keys), timeout)
        };
        let (group, enqueued) = match enqueue(outgoing.group, DIRECT_DELIVERY_TIMEOUT).await {
            Ok(enqueued) => (outgoing.group, enqueued),
            Err(error @ (StoreError::Unavailable(_) | StoreError::Uncertain(_) | StoreError::NoSpace(_))) => {
                let failover = self
                    .failover_group(outgoing, body, attempts)
                    .filter(|_| outgoing.may_fail_over)
                    .ok_or_else(|| error.clone())?;
                (failover, enqueue(failover, ENQUEUE_TIMEOUT).await.map_err(|_| error)?)
            }
            Err(error) => return Err(error),
        };
        // A client that gets any failure retries, perhaps to an alias that also has remote members.
        for key in keys.into_iter().filter(|_| all_accepted) {
            let closed = ClosedDelivery {
                account: NO_ACCOUNT,
                key,
                delivery: delivery.id,
                scope: CloseScope::Outbound,
                acknowledged_ms: delivery.received_ms,
            };
            open.add(group, closed);
        }
        Ok((group, enqueued))
    }

    /// Picks a failover group that can get the body and probably has a quorum: it has just answered, or this node leads it.
    fn failover_group(&self, outgoing: &Outgoing, body: &Body, attempts: &[GroupAttempt<'_>]) -> Option<GroupId> {
        let answered = attempts.iter().filter(|attempt| attempt.has_answered);
        let likely_available = answered.map(|attempt| attempt.group).chain(self.led_groups());
        let mut groups = likely_available.chain(self.client().mail_groups());
        let has_level = |group| !outgoing.needs_forwarding_level() || self.outbound(group).supports_forwarding();
        groups.find(|group| *group != outgoing.group && has_level(*group) && body.source(*group).is_ok())
    }

    async fn enqueue_outbound(
        &self,
        group: GroupId,
        (body, stored): (&Body, Option<LogIndex>),
        delivery: &Delivery,
        (outgoing, keys): (&Outgoing, &[DeliveryKey]),
        timeout: Duration,
    ) -> Result<Enqueued, StoreError> {
        let recipient_keys: Vec<_> = keys.iter().map(|key| (NO_ACCOUNT, *key)).collect();
        self.flush_matching_closes(group, &recipient_keys, timeout).await?;
        let (source, blob) = body.source_or(stored, group)?;
        let command = EnqueueOutbound {
            source,
            delivery: delivery.id,
            date: delivery.date,
            received_ms: delivery.received_ms,
            message_id: delivery.message_id.clone().filter(|id| id.len() <= PATH_BYTES_MAX),
            envelope: outgoing.envelope.clone(),
            recipients: outgoing.recipients.iter().cloned().zip(keys.iter().copied()).collect(),
            allowance: outgoing.allowance,
            stored_sender: outgoing.stored_sender.clone(),
            bounce_for: None,
        };
        Ok(self.run(group, command, blob, timeout).await?.0)
    }

    /// Queues a generated message for remote recipients. Repeated calls with the same group and key send it once.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn send_generated(
        &self,
        group: GroupId,
        message: &GeneratedMessage<'_>,
        outgoing: GeneratedOutgoing,
    ) -> Result<(), StoreError> {
        let mut writer = self.body_writer([group]);
        writer.push(message.bytes).await?;
        let body = writer.finish().await?;
        self.send_generated_body(group, &body, message.date, message.key, outgoing)
            .await
    }

    /// Like [`Self::send_generated`], for a body that was written for `group`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn send_generated_body(
        &self,
        group: GroupId,
        body: &Body,
        date: InternalDate,
        key: DeliveryKey,
        outgoing: GeneratedOutgoing,
    ) -> Result<(), StoreError> {
        let (source, blob) = body.source(group)?;
        let keyed = |to: RemoteRecipient| {
            let key = key_of(&[&key.0, to.mailbox.to_string().as_bytes()]);
            (to, key)
        };
        let command = EnqueueOutbound {
            source,
            delivery: DeliveryId(key.0),
            date,
            received_ms: 0,
            message_id: None,
            envelope: outgoing.envelope,
            recipients: outgoing.recipients.into_iter().map(keyed).collect(),
            allowance: outgoing.allowance,
            stored_sender: None,
            bounce_for: outgoing.bounce_for,
        };
        self.run(group, command, blob, DIRECT_DELIVERY_TIMEOUT).await.map(drop)
    }
}
