//! Delivery of one message to accounts in any number of groups (DESIGN M13). Each recipient has its own result. Recipients whose
//! groups are unreachable may be queued in another group. `docs/developer/delivery.md` has the states.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;
use mail_model::{AccountId, EmailId, GroupId, InternalDate, LogIndex, MailboxId, Uid, UidValidity};

use super::{Body, Mailstore, OpenDeliveries, Outgoing, StoreError};
use crate::command::{
    CloseScope, ClosedDelivery, CrossGroupDelivery, Deliver, DeliverTo, Enqueued, FilterReport, Filtering,
    RecipientOutcome,
};
use crate::id::{DeliveryId, DeliveryKey, IdSeed};
use crate::limits::{
    COMMAND_TIMEOUT, DIRECT_DELIVERY_TIMEOUT, FILTER_ACTIONS_BYTES_PER_COMMAND, RECIPIENTS_PER_COMMAND,
};
use crate::record::{AuthorProof, RequestedDsn};
use crate::rejection::Rejection;
use crate::state::BodySource;

/// One recipient, as the directory resolved it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeliverRecipient {
    /// The account.
    pub account: AccountId,
    /// Its group, one of those that the body was written for.
    pub group: GroupId,
    /// Trace headers of this delivery: whole lines with CRLF.
    pub prefix: Vec<u8>,
    /// The forward path without brackets, as the client gave it.
    pub path: String,
    /// Whether the account has free quota, as far as is known. If not, the message is queued for this account, provided that
    /// another recipient receives the message.
    pub has_free_quota: bool,
    /// The DSNs that the sender requested. They are stored with a queued delivery.
    pub requested_dsn: Option<RequestedDsn>,
    /// The message goes to Junk, and to INBOX only if that fails. Needs [`mail_model::Level::SCREENING`].
    pub is_junk: bool,
    /// The result of the account's scripts. If it turns out to be outdated, the message is queued, and the scripts run again.
    pub filtering: Option<Filtering>,
}

/// The location of a delivered message, which is durable on a majority of its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoredDelivery {
    /// The mailbox.
    pub mailbox: MailboxId,
    /// Its UIDVALIDITY.
    pub uid_validity: UidValidity,
    /// The message's UID.
    pub uid: Uid,
    /// Its EMAILID.
    pub email: EmailId,
    /// The transaction that stored it: this one, or an earlier one whose client may have missed the reply (DESIGN M14).
    pub delivery: DeliveryId,
    /// What became of the actions of the account's scripts, if this transaction has carried any out.
    pub report: Option<FilterReport>,
}

/// A queued delivery. It is durable on a majority of the queue's group, and is delivered as soon as possible.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Queued {
    /// The group that holds it.
    pub source: GroupId,
    /// The queued transaction.
    pub delivery: DeliveryId,
}

/// An accepted recipient: the client need not send the message again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accepted {
    /// The message is stored in the mailbox.
    Stored(StoredDelivery),
    /// The message is queued.
    Queued(Queued),
}

impl Accepted {
    /// The transaction that the message came with: this one, or an earlier one that it repeats.
    #[must_use]
    pub fn delivery(&self) -> DeliveryId {
        match self {
            Self::Stored(placed) => placed.delivery,
            Self::Queued(queued) => queued.delivery,
        }
    }
}

/// One mail transaction.
#[derive(Clone, Debug)]
pub struct Delivery {
    /// The id in its trace header and its reply.
    pub id: DeliveryId,
    /// When the message was received.
    pub date: InternalDate,
    /// When the transaction began, in milliseconds since 1970.
    pub received_ms: u64,
    /// The reverse path, empty for `<>`; `None` if no client can retry.
    pub sender: Option<String>,
    /// The Message-ID without brackets.
    pub message_id: Option<String>,
    /// Whether recipients in unreachable groups may be queued. Set when one reply covers all recipients. Requires a sender.
    pub may_queue: bool,
    /// Its recipients at other sites.
    pub outgoing: Option<Outgoing>,
    /// What is known about its author. With `None`, a calendar part in it is not applied to the recipients' calendars.
    pub author: Option<AuthorProof>,
}

/// Hashes what identifies a retried message for all its recipients (DESIGN M14): its bytes and its sender. The client's network
/// and the other recipients are not hashed, because they may change between attempts.
pub(super) fn message_hasher(body: &Body, sender: &str) -> blake3::Hasher {
    let mut hasher = blake3::Hasher::new();
    // Length-prefixed, so that the boundary to the next field is unambiguous.
    hasher
        .update(&(sender.len() as u64).to_be_bytes())
        .update(sender.as_bytes());
    hasher.update(&body.sent_hash);
    hasher
}

/// Derives the delivery key for one recipient.
fn key_of(base_hasher: &blake3::Hasher, account: AccountId) -> DeliveryKey {
    let mut key = [0; 16];
    let mut hasher = base_hasher.clone();
    hasher.update(&account.0.to_be_bytes()).finalize_xof().fill(&mut key);
    DeliveryKey(key)
}

/// The results of a transaction.
pub struct Deliveries {
    /// One result per recipient, in their order.
    pub results: Vec<Result<Accepted, StoreError>>,
    /// One answer for all recipients at other sites, if any. `OverQuota` means that the originator has too much mail on hold.
    pub outgoing: Option<Result<Enqueued, StoreError>>,
    /// Close this when the client continues after our reply; otherwise drop it.
    pub open: OpenDeliveries,
}

/// A recipient with its delivery key, which is set if the client can retry.
pub(super) struct KeyedRecipient<'r> {
    pub(super) recipient: &'r DeliverRecipient,
    pub(super) key: Option<DeliveryKey>,
    /// The group that was asked last. It differs from that of `recipient` if the account has moved.
    pub(super) group: GroupId,
}

impl KeyedRecipient<'_> {
    pub(super) fn recipient_key(&self) -> Option<(AccountId, DeliveryKey)> {
        Some((self.recipient.account, self.key?))
    }
}

/// The result of the direct delivery attempt at one group.
pub(super) struct GroupAttempt<'r> {
    pub(super) group: GroupId,
    pub(super) recipients: Vec<KeyedRecipient<'r>>,
    /// One per recipient.
    pub(super) results: Vec<Result<Accepted, StoreError>>,
    /// The stored body, if any recipient got the message.
    pub(super) stored_body: Option<LogIndex>,
    /// Whether the upload still exists in the group, unless it was stored as a body. A group that got no command sweeps the
    /// upload after an hour.
    pub(super) keeps_upload: bool,
    /// The group has answered.
    pub(super) has_answered: bool,
    /// The group has applied all pending closes for these recipients, so it can tell whether a queued message is a duplicate.
    pub(super) is_up_to_date: bool,
}

impl Mailstore {
    /// Delivers the message and returns a result for each recipient, in order. An account that is named twice gets the message
    /// once, and both names get its result. Recipients at other sites are queued last. If one reply covers all recipients, they
    /// are queued only if every local recipient was accepted.
    pub async fn deliver(&self, body: Body, delivery: &Delivery, recipients: &[DeliverRecipient]) -> Deliveries {
        let groups = by_group(&body, delivery, recipients);
        let may_be_queued =
            delivery.may_queue && groups.len() > 1 || recipients.iter().any(|recipient| !recipient.has_free_quota);
        let attempts = groups
            .into_iter()
            .map(|(group, group_recipients)| self.attempt(&body, delivery, group, group_recipients, may_be_queued));
        let mut attempts = join_all(attempts).await;
        if let Some(sender) = &delivery.sender {
            self.queue_failed_recipients(&body, delivery, sender, &mut attempts)
                .await;
        }
        let has_unused_upload = |attempt: &&GroupAttempt<'_>| attempt.keeps_upload && attempt.stored_body.is_none();
        let mut groups_with_unused_upload: Vec<_> = attempts
            .iter()
            .filter(has_unused_upload)
            .map(|attempt| attempt.group)
            .collect();
        let mut open = self.open_deliveries(delivery, &attempts);
        let mut outgoing = None;
        if let Some(to_send) = &delivery.outgoing {
            // Boxed, so that it does not enlarge the future of other deliveries.
            let queued = Box::pin(self.queue_outgoing(&body, delivery, to_send, &attempts, &mut open)).await;
            groups_with_unused_upload.retain(|group| !queued.as_ref().is_ok_and(|(used, _)| used == group));
            outgoing = Some(queued.map(|(_, enqueued)| enqueued));
        }
        body.abort_uploads(groups_with_unused_upload).await;
        let results_by_account = |attempt: GroupAttempt<'_>| {
            let recipient: Vec<_> = attempt.recipients.iter().map(|keyed| keyed.recipient.account).collect();
            recipient.into_iter().zip(attempt.results)
        };
        let answers: BTreeMap<_, _> = attempts.into_iter().flat_map(results_by_account).collect();
        let answer = |recipient: &DeliverRecipient| {
            let unknown = || {
                Err(StoreError::Inconsistent(
                    "missing delivery result for a recipient".to_owned(),
                ))
            };
            answers.get(&recipient.account).cloned().unwrap_or_else(unknown)
        };
        let answers = recipients.iter().map(answer).collect();
        Deliveries {
            results: answers,
            outgoing,
            open,
        }
    }

    async fn attempt<'r>(
        &self,
        body: &Body,
        delivery: &Delivery,
        group: GroupId,
        mut recipients: Vec<KeyedRecipient<'r>>,
        may_be_queued: bool,
    ) -> GroupAttempt<'r> {
        recipients.sort_by_key(|keyed| !keyed.recipient.has_free_quota);
        let free_quota_count = recipients.partition_point(|keyed| keyed.recipient.has_free_quota);
        let mut attempt = GroupAttempt {
            group,
            results: Vec::with_capacity(recipients.len()),
            recipients,
            stored_body: None,
            keeps_upload: false,
            has_answered: false,
            is_up_to_date: true,
        };
        let timeout = if may_be_queued {
            DIRECT_DELIVERY_TIMEOUT
        } else {
            COMMAND_TIMEOUT
        };
        let recipient_keys: Vec<_> = attempt
            .recipients
            .iter()
            .filter_map(KeyedRecipient::recipient_key)
            .collect();
        if let Err(error) = self.flush_closes_of_accounts(group, &recipient_keys, timeout).await {
            attempt.is_up_to_date = false;
            attempt.results = vec![Err(error); attempt.recipients.len()];
            return attempt;
        }
        // A command that stores nothing for its recipients would free the upload, which the next command needs.
        let chunks = command_chunks(&attempt.recipients[..free_quota_count], |keyed| {
            &keyed.recipient.filtering
        });
        let keeps_upload = may_be_queued || chunks.len() > 1 || delivery.outgoing.is_some();
        let cross_group = keeps_upload.then_some(CrossGroupDelivery::Direct);
        for chunk in chunks {
            let stored = attempt.stored_body;
            let command = async {
                let (source, blob) = body.source_or(stored, group)?;
                let command = deliver_command(body, source, delivery, chunk, cross_group);
                Ok::<_, StoreError>(self.run(group, command, blob, timeout).await?.0)
            };
            match command.await {
                Ok(delivered) => {
                    attempt.has_answered = true;
                    let needs_retry = |outcome: &RecipientOutcome| matches!(outcome, RecipientOutcome::Rejected(rejection) if rejection.needs_redelivery());
                    attempt.keeps_upload = keeps_upload || delivered.outcomes.iter().any(needs_retry);
                    attempt.stored_body = stored.or(delivered.body);
                    let outcomes = delivered.outcomes.into_iter();
                    let answers = outcomes.map(|outcome| Ok(Accepted::Stored(delivery_result(delivery.id, outcome)?)));
                    attempt.results.extend(answers);
                }
                Err(error) => attempt.results.extend(chunk.iter().map(|_| Err(error.clone()))),
            }
        }
        let over_quota_count = attempt.recipients.len() - free_quota_count;
        attempt
            .results
            .extend(std::iter::repeat_n(Err(Rejection::OverQuota.into()), over_quota_count));
        if attempt
            .results
            .iter()
            .any(|result| result.as_ref().is_err_and(StoreError::is_redirect))
        {
            Box::pin(self.redeliver(body, delivery, &mut attempt)).await;
        }
        attempt
    }

    /// Collects the deliveries to close once the client continues.
    fn open_deliveries(&self, delivery: &Delivery, attempts: &[GroupAttempt<'_>]) -> OpenDeliveries {
        let mut open = OpenDeliveries::new(self.clone());
        let is_new = |answer: &Result<Accepted, StoreError>| match answer {
            Ok(Accepted::Stored(placed)) => placed.delivery == delivery.id,
            Ok(Accepted::Queued(_)) | Err(_) => false,
        };
        // If the transaction is a retry, or a group did not answer, an attempt may be in a queue.
        let mut answers = attempts.iter().flat_map(|attempt| &attempt.results);
        let may_be_queued = !answers.all(is_new);
        let scope = if may_be_queued {
            CloseScope::Target
        } else {
            CloseScope::TargetOnly
        };
        for attempt in attempts {
            for (keyed, answer) in attempt.recipients.iter().zip(&attempt.results) {
                let (Some((account, key)), Ok(accepted)) = (keyed.recipient_key(), answer) else {
                    continue;
                };
                let closed = ClosedDelivery {
                    account,
                    key,
                    delivery: accepted.delivery(),
                    scope,
                    acknowledged_ms: delivery.received_ms,
                };
                open.add(keyed.group, closed);
                // A delivery to a full account may be queued in that account's own group.
                for source in attempts.iter().filter(|_| may_be_queued) {
                    let scope = CloseScope::Source;
                    open.add(source.group, ClosedDelivery { scope, ..closed });
                }
            }
        }
        open
    }
}

pub(super) fn deliver_command(
    body: &Body,
    source: BodySource,
    delivery: &Delivery,
    recipients: &[KeyedRecipient<'_>],
    cross_group: Option<CrossGroupDelivery>,
) -> Deliver {
    let to_command_recipient = |keyed: &KeyedRecipient<'_>| DeliverTo {
        account: keyed.recipient.account,
        prefix: keyed.recipient.prefix.clone(),
        key: keyed.key,
        downgraded_size: body.downgraded_size(&keyed.recipient.prefix),
        is_junk: keyed.recipient.is_junk,
        filtering: keyed.recipient.filtering.clone(),
        calendar_author: body.calendar_author(delivery.author, keyed.group),
    };
    Deliver {
        seed: IdSeed::random(),
        source,
        thread_keys: body.thread_keys.clone(),
        date: delivery.date,
        recipients: recipients.iter().map(to_command_recipient).collect(),
        delivery: delivery.id,
        cross_group,
        received_ms: delivery.received_ms,
    }
}

/// Splits recipients so that each part fits into one command.
pub(super) fn command_chunks<T>(mut recipients: &[T], filtering: impl Fn(&T) -> &Option<Filtering>) -> Vec<&[T]> {
    let mut chunks = Vec::new();
    while recipients.len() > 1 {
        let mut bytes = 0;
        let fitting = recipients.iter().take(RECIPIENTS_PER_COMMAND).take_while(|recipient| {
            bytes += filtering(recipient).as_ref().map_or(0, Filtering::action_bytes);
            bytes <= FILTER_ACTIONS_BYTES_PER_COMMAND
        });
        chunks.extend(recipients.split_off(..fitting.count().max(1)));
    }
    chunks.extend((!recipients.is_empty()).then_some(recipients));
    chunks
}

/// The recipients of each group, each account once.
fn by_group<'r>(
    body: &Body,
    delivery: &Delivery,
    recipients: &'r [DeliverRecipient],
) -> BTreeMap<GroupId, Vec<KeyedRecipient<'r>>> {
    let base_hasher = delivery.sender.as_ref().map(|sender| message_hasher(body, sender));
    let mut groups: BTreeMap<GroupId, Vec<KeyedRecipient<'r>>> = BTreeMap::new();
    let mut accounts = BTreeSet::new();
    for recipient in recipients.iter().filter(|recipient| accounts.insert(recipient.account)) {
        let key = base_hasher
            .as_ref()
            .map(|base_hasher| key_of(base_hasher, recipient.account));
        groups.entry(recipient.group).or_default().push(KeyedRecipient {
            recipient,
            key,
            group: recipient.group,
        });
    }
    groups
}

pub(super) fn delivery_result(delivery: DeliveryId, outcome: RecipientOutcome) -> Result<StoredDelivery, StoreError> {
    match outcome {
        RecipientOutcome::Stored {
            mailbox,
            uid_validity,
            uid,
            email,
            report,
        } => Ok(StoredDelivery {
            mailbox,
            uid_validity,
            uid,
            email,
            delivery,
            report,
        }),
        RecipientOutcome::Duplicate(row) => Ok(StoredDelivery {
            mailbox: row.mailbox,
            uid_validity: row.uid_validity,
            uid: row.uid,
            email: row.email,
            delivery: row.delivery,
            report: None,
        }),
        RecipientOutcome::Rejected(rejection) => Err(rejection.into()),
    }
}
