//! The pending DSNs of an outbound queue row (RFC 3461, RFC 3464): their recipients and their content.
//!
//! | the sender | gets DSNs for | if the sender cannot be notified |
//! |---|---|---|
//! | has logged in, may relay, or is of a domain that SPF or DKIM confirms | everything requested | the postmaster gets failures, one a day |
//! | is any other unauthenticated client, and may be forged | failures, one a day, and only in a local account | the same |
//! | is `<>` | nothing | |
//!
//! Forwarded mail that has failed, is not bounced to its sender, and has no copy in a mailbox is retained as undeliverable before
//! its DSN counts as sent.

use std::collections::BTreeSet;

use bytes::Bytes;
use cluster_directory::{Read, ResolveError};
use delivery::undeliverable::Retention;
use delivery::{BouncedMessage, DsnRecipients, DsnRemark, DsnWording, NotifyError, QueueFailure};
use mail_message::{Dsn, DsnAction, ReportedRecipient};
use mail_model::{InternalDate, ReversePath, StatusCode};
use mailstore::StoreError;
use mailstore::command::RecipientSelection;
use mailstore::front::GeneratedMessage;
use mailstore::limits::QUEUE_LIFETIME_MS;
use mailstore::query::OutboundEntry;
use mailstore::record::{DsnTarget, LocalCopy, Originator, OutboundRecipient, Progress};

use super::env::OutboundEnv;
use super::send_task::SendTask;

/// The kind of a DSN. Recipients of the same kind share one DSN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum DsnKind {
    Failed,
    Delayed,
    Relayed,
}

/// The target of a DSN.
struct Addressee {
    recipients: DsnRecipients,
    /// The address for the To field; empty for the postmaster.
    name: String,
    /// Whether a single DSN covers everything that the originator queued on one day. Without this limit, unauthenticated clients
    /// could flood a mailbox.
    is_daily: bool,
}

/// One pending DSN of a row.
#[derive(Clone, Copy)]
struct PendingDsn {
    number: u32,
    kind: DsnKind,
}

impl PendingDsn {
    fn applies_to(self, recipient: &OutboundRecipient) -> bool {
        recipient.pending_dsn == Some(self.number) && DsnKind::from_progress(recipient.progress) == self.kind
    }

    /// Whether the DSN lists this recipient. A failure DSN is also pending when the sender wants no bounce but the message must
    /// be retained; such a recipient is not listed.
    fn lists(self, recipient: &OutboundRecipient) -> bool {
        self.applies_to(recipient) && (self.kind != DsnKind::Failed || recipient.dsn.effective_notify().failure)
    }
}

impl DsnKind {
    fn from_progress(progress: Progress) -> Self {
        match progress {
            Progress::Waiting | Progress::Delayed => Self::Delayed,
            Progress::Sent => Self::Relayed,
            Progress::Refused | Progress::Expired | Progress::Bounced => Self::Failed,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Delayed => "delayed",
            Self::Relayed => "relayed",
        }
    }
}

impl<P: OutboundEnv> SendTask<P> {
    /// Sends the row's pending DSNs. Returns the numbers of the DSNs that need no retry.
    pub(super) async fn send_dsns(&self) -> Vec<u32> {
        let _permit = self.context.dsn_permits.acquire().await;
        let recipients = self.entry.row.recipients.iter();
        let pending: BTreeSet<_> = recipients
            .filter_map(|recipient| Some((recipient.pending_dsn?, DsnKind::from_progress(recipient.progress))))
            .collect();
        let mut sent: BTreeSet<_> = pending.iter().map(|(number, _)| *number).collect();
        for (number, kind) in pending {
            if let Err(error) = self.send_dsn(PendingDsn { number, kind }).await {
                tracing::warn!(id = %self.entry.id.delivery, %error, "failed to queue the DSN, will retry");
                sent.remove(&number);
            } else if let Some(message) = self.bounced_message(PendingDsn { number, kind }) {
                self.context.bounce_listener.bounced(message).await;
            }
        }
        sent.into_iter().collect()
    }

    /// `None` unless the DSN is a bounce, and an account has submitted the message.
    fn bounced_message(&self, pending: PendingDsn) -> Option<BouncedMessage> {
        let (message, row) = (&self.entry.message, &self.entry.row);
        let (DsnKind::Failed, Originator::Account(submitter), ReversePath::Mailbox(sender)) =
            (pending.kind, &message.envelope.originator, &message.envelope.sender)
        else {
            return None;
        };
        let failed = row.recipients.iter().filter(|to| pending.applies_to(to));
        Some(BouncedMessage {
            submitter: *submitter,
            sender: sender.address()?,
            message_id: message.message_id.clone().unwrap_or_default(),
            recipients: failed.filter_map(|to| to.mailbox.address()).collect(),
        })
    }

    async fn send_dsn(&self, pending: PendingDsn) -> Result<(), NotifyError> {
        let PendingDsn { number, kind } = pending;
        let addressee = if self.entry.row.recipients.iter().any(|to| pending.lists(to)) {
            self.addressee(kind).await?
        } else {
            None
        };
        // The daily DSN does not count as a bounce of this message.
        let is_bounced =
            |to: &OutboundRecipient| pending.lists(to) && addressee.as_ref().is_some_and(|to| !to.is_daily);
        let is_retained = self
            .retain_undeliverable(self.recipients_at_risk(|to| pending.applies_to(to) && !is_bounced(to)))
            .await?;
        let bounced = self.recipients_at_risk(is_bounced);
        let Some(addressee) = addressee else {
            return Ok(());
        };
        let id_suffix = format!("{}.{number}.{}", self.entry.id.number, kind.name());
        let date = self.context.zone.now();
        let bytes = &self
            .compose_dsn(pending, is_retained, &id_suffix, &addressee, date)
            .await?;
        let key = if addressee.is_daily {
            self.entry.daily_key()
        } else {
            self.entry.dsn_key(&id_suffix)
        };
        let dsn_message = GeneratedMessage { bytes, date, key };
        self.context
            .notifier
            .send_bounce(&addressee.recipients, &dsn_message, self.queue.group(), bounced)
            .await
    }

    /// Returns the selected recipients for whom the message would be lost when its row is removed, or `None` if there are none.
    fn recipients_at_risk(&self, is_selected: impl Fn(&OutboundRecipient) -> bool) -> Option<RecipientSelection> {
        let indexed = (0..).zip(&self.entry.row.recipients);
        let lost = indexed.filter(|(_, recipient)| recipient.would_be_lost() && is_selected(recipient));
        let (name, indexes) = (self.entry.id, Vec::from_iter(lost.map(|(index, _)| index)));
        (!indexes.is_empty()).then_some(RecipientSelection { id: name, indexes })
    }

    /// Retains the message for these recipients, unless the policy disables retention. Returns whether it is retained.
    async fn retain_undeliverable(&self, lost: Option<RecipientSelection>) -> Result<bool, NotifyError> {
        let Some(lost) = lost else { return Ok(false) };
        if Retention::from_policy(&self.context.notifier.directory.policy(Read::Fresh).await?).days == 0 {
            return Ok(false);
        }
        if self.queue.retain_undeliverable(lost).await? {
            metrics::counter!("holdfast_undeliverable_kept_total").increment(1);
        }
        Ok(true)
    }

    async fn addressee(&self, kind: DsnKind) -> Result<Option<Addressee>, NotifyError> {
        let (notifier, target) = (&self.context.notifier, &self.entry.message.envelope.dsn_target);
        let (sender, is_daily) = match target {
            DsnTarget::Trusted(sender) => (sender, false),
            DsnTarget::Unverified(sender) if kind == DsnKind::Failed => (sender, true),
            DsnTarget::Unverified(_) | DsnTarget::Nobody => return Ok(None),
        };
        let (recipients, name, is_daily) = match notifier.resolve_sender(target).await? {
            Some(recipients) => (recipients, sender.to_string(), is_daily),
            None if kind != DsnKind::Failed => return Ok(None),
            None => match notifier.resolve_postmaster().await {
                Err(NotifyError::Unresolved(ResolveError::NoPostmaster)) => return Ok(None),
                recipients => (recipients?, String::new(), true),
            },
        };
        Ok(Some(Addressee {
            recipients,
            name,
            is_daily,
        }))
    }

    async fn compose_dsn(
        &self,
        pending: PendingDsn,
        is_retained: bool,
        id_suffix: &str,
        to: &Addressee,
        date: InternalDate,
    ) -> Result<Vec<u8>, StoreError> {
        let languages = self.context.notifier.dsn_languages(&to.recipients).await;
        let OutboundEntry { id: name, message, row } = &self.entry;
        let listed: Vec<_> = row
            .recipients
            .iter()
            .filter(|to| pending.lists(to))
            .map(|to| (to, to.mailbox.to_string()))
            .collect();
        let any_has_progress = |progress| listed.iter().any(|(to, _)| to.progress == progress);
        let until = InternalDate {
            utc_seconds: i64::try_from(row.lifetime_start_ms.saturating_add(QUEUE_LIFETIME_MS) / 1_000)
                .unwrap_or(i64::MAX),
            ..date
        };
        let report = Dsn {
            host: self.context.settings.host.as_str(),
            id: &name.delivery.to_string(),
            id_suffix,
            to: &to.name,
            dsn: &message.envelope.dsn,
            arrived: message.date,
            date,
            action: match pending.kind {
                DsnKind::Failed => DsnAction::Failed,
                DsnKind::Delayed => DsnAction::Delayed { until },
                DsnKind::Relayed => DsnAction::Relayed,
            },
            recipients: &Vec::from_iter(listed.iter().map(|(to, address)| to_reported_recipient(to, address))),
        };
        let wording = DsnWording {
            languages,
            zone: &self.context.zone,
            failure: Some(QueueFailure::Removed(None)),
            remark: match () {
                () if is_retained && to.name.is_empty() => Some(DsnRemark::Retained),
                () if to.is_daily => Some(DsnRemark::Daily),
                () if any_has_progress(Progress::Expired) => Some(DsnRemark::Expired),
                () if any_has_progress(Progress::Bounced) => Some(DsnRemark::MayBeDelivered),
                () => None,
            },
        };
        let read = async {
            self.queue
                .read(Bytes::new(), message.body)
                .await?
                .read_head(report.original_bytes_needed())
                .await
        };
        match read.await {
            Ok(head) => Ok(wording.message(&report, &head)),
            // Every copy is damaged, which is why the message was not sent.
            Err(StoreError::Damaged(_)) => Ok(wording.message(&report, &[])),
            Err(error) => Err(error),
        }
    }
}

fn to_reported_recipient<'a>(recipient: &'a OutboundRecipient, address: &'a str) -> ReportedRecipient<'a> {
    let last_outcome = recipient
        .last_outcome
        .as_ref()
        .filter(|_| recipient.progress != Progress::Bounced);
    ReportedRecipient {
        address,
        original: recipient.dsn.original.as_deref(),
        has_copy: recipient.copy() == Some(LocalCopy::InMailbox),
        status: last_outcome.map_or(StatusCode(5, 0, 0), |last_outcome| last_outcome.status),
        reason: last_outcome.map_or("", |last_outcome| &last_outcome.text),
        is_reply: last_outcome.is_some_and(|last_outcome| last_outcome.is_reply),
        remote: last_outcome.and_then(|last_outcome| last_outcome.remote.as_deref()),
    }
}
