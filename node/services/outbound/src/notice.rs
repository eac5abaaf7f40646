//! The pending DSNs of an outbound queue row (RFC 3461, RFC 3464): their recipients and their content.
//!
//! | the sender | gets DSNs for | if the sender cannot be notified |
//! |---|---|---|
//! | has logged in, may relay, or is of a domain that SPF or DKIM confirms | everything requested | the postmaster gets failures, one a day |
//! | is any other unauthenticated client, and may be forged | failures, one a day, and only in a local account | the same |
//! | is `<>` | nothing | |
//!
//! Failed forwarded mail that is not bounced to its sender and has no copy in a mailbox is retained as undeliverable before its
//! DSN counts as sent.

use std::collections::BTreeSet;

use bytes::Bytes;
use cluster_directory::{Read, Unresolved};
use delivery::undeliverable::Retention;
use delivery::{NoticeRecipients, NotifyError};
use mail_message::{Notice, NoticeAction, ReportedRecipient};
use mail_model::{InternalDate, StatusCode};
use mailstore::StoreError;
use mailstore::command::SomeRecipients;
use mailstore::front::OwnMessage;
use mailstore::limits::QUEUED_MS;
use mailstore::query::OutboundEntry;
use mailstore::record::{DsnTarget, LocalCopy, OutboundRecipient, Progress};

use super::errand::SendTask;
use super::post::OutboundEnv;

/// The kind of a DSN. Recipients of the same kind share one DSN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Failed,
    Delayed,
    Relayed,
}

/// The target of a DSN.
struct Addressee {
    readers: NoticeRecipients,
    /// As the To field has it; empty for the postmaster.
    name: String,
    /// Whether one DSN covers everything that the originator queued on one day. Otherwise unauthenticated clients could flood a
    /// mailbox.
    is_daily: bool,
}

/// One pending DSN of a row.
#[derive(Clone, Copy)]
struct Owed {
    number: u32,
    kind: Kind,
}

impl Owed {
    fn concerns(self, to: &OutboundRecipient) -> bool {
        to.owed == Some(self.number) && Kind::of(to.progress) == self.kind
    }

    /// A failure is also pending when the sender wants no bounce, if the message must be retained.
    fn reports(self, to: &OutboundRecipient) -> bool {
        self.concerns(to) && (self.kind != Kind::Failed || to.dsn.wanted().failure)
    }
}

impl Kind {
    fn of(progress: Progress) -> Self {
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
    /// Sends the row's pending DSNs. Returns the numbers of those that need no retry.
    pub(super) async fn send_notices(&self) -> Vec<u32> {
        let _desk = self.office.desks.acquire().await;
        let recipients = self.entry.row.recipients.iter();
        let owed: BTreeSet<_> = recipients
            .filter_map(|to| Some((to.owed?, Kind::of(to.progress))))
            .collect();
        let mut told: BTreeSet<_> = owed.iter().map(|(number, _)| *number).collect();
        for (number, kind) in owed {
            if let Err(error) = self.send_notice(Owed { number, kind }).await {
                tracing::warn!(id = %self.entry.name.delivery, %error, "failed to queue the DSN, will retry");
                told.remove(&number);
            }
        }
        told.into_iter().collect()
    }

    async fn send_notice(&self, owed: Owed) -> Result<(), NotifyError> {
        let Owed { number, kind } = owed;
        let addressee = match self.entry.row.recipients.iter().any(|to| owed.reports(to)) {
            true => self.addressee(kind).await?,
            false => None,
        };
        // The daily DSN does not count as a bounce of this message.
        let is_bounced = |to: &OutboundRecipient| owed.reports(to) && addressee.as_ref().is_some_and(|to| !to.is_daily);
        let is_kept = self.keep(self.lost(|to| owed.concerns(to) && !is_bounced(to))).await?;
        let bounced = self.lost(is_bounced);
        let Some(addressee) = addressee else {
            return Ok(());
        };
        let mark = format!("{}.{number}.{}", self.entry.name.number, kind.name());
        let date = self.office.zone.now();
        let bytes = &self.write(owed, is_kept, &mark, &addressee, date).await?;
        let key = match addressee.is_daily {
            true => self.entry.daily_key(),
            false => self.entry.notice_key(&mark),
        };
        let notice = OwnMessage { bytes, date, key };
        self.office
            .notifier
            .send_bounce(&addressee.readers, &notice, self.queue.group(), bounced)
            .await
    }

    /// Those of the selected recipients for whom the message would be lost with its row, if there are any.
    fn lost(&self, is_selected: impl Fn(&OutboundRecipient) -> bool) -> Option<SomeRecipients> {
        let all = (0..).zip(&self.entry.row.recipients);
        let lost = all.filter(|(_, to)| to.would_be_lost() && is_selected(to));
        let (name, places) = (self.entry.name, Vec::from_iter(lost.map(|(place, _)| place)));
        (!places.is_empty()).then_some(SomeRecipients { name, places })
    }

    /// Retains the message for these recipients, unless the policy disables retention. Returns whether it is retained.
    async fn keep(&self, lost: Option<SomeRecipients>) -> Result<bool, NotifyError> {
        let Some(lost) = lost else { return Ok(false) };
        if Retention::of(&self.office.notifier.directory.policy(Read::Fresh).await?).days == 0 {
            return Ok(false);
        }
        if self.queue.keep_undeliverable(lost).await? {
            metrics::counter!("holdfast_undeliverable_kept_total").increment(1);
        }
        Ok(true)
    }

    async fn addressee(&self, kind: Kind) -> Result<Option<Addressee>, NotifyError> {
        let (notifier, to) = (&self.office.notifier, &self.entry.message.envelope.notices_to);
        let (sender, is_daily) = match to {
            DsnTarget::Known(sender) => (sender, false),
            DsnTarget::Unproven(sender) if kind == Kind::Failed => (sender, true),
            DsnTarget::Unproven(_) | DsnTarget::Nobody => return Ok(None),
        };
        let (readers, name, is_daily) = match notifier.sender(to).await? {
            Some(readers) => (readers, sender.to_string(), is_daily),
            None if kind != Kind::Failed => return Ok(None),
            None => match notifier.postmaster().await {
                Err(NotifyError::Unresolved(Unresolved::NoPostmaster)) => return Ok(None),
                readers => (readers?, String::new(), true),
            },
        };
        Ok(Some(Addressee {
            readers,
            name,
            is_daily,
        }))
    }

    async fn write(
        &self,
        owed: Owed,
        is_kept: bool,
        mark: &str,
        to: &Addressee,
        date: InternalDate,
    ) -> Result<Vec<u8>, StoreError> {
        let OutboundEntry { name, message, row } = &self.entry;
        let told: Vec<_> = row
            .recipients
            .iter()
            .filter(|to| owed.reports(to))
            .map(|to| (to, to.mailbox.to_string()))
            .collect();
        let has = |progress| told.iter().any(|(to, _)| to.progress == progress);
        let until = InternalDate {
            utc_seconds: i64::try_from(row.since_ms.saturating_add(QUEUED_MS) / 1_000).unwrap_or(i64::MAX),
            ..date
        };
        let notice = Notice {
            host: self.office.settings.host.as_str(),
            id: &name.delivery.to_string(),
            mark,
            to: &to.name,
            dsn: &message.envelope.dsn,
            arrived: message.date,
            date,
            action: match owed.kind {
                Kind::Failed => NoticeAction::Failed,
                Kind::Delayed => NoticeAction::Delayed { until },
                Kind::Relayed => NoticeAction::Relayed,
            },
            recipients: &Vec::from_iter(told.iter().map(|(to, address)| reported(to, address))),
            remark: match () {
                () if is_kept && to.name.is_empty() => Some(
                    "You get one such notice a day: other messages may have failed too. The command \"holdfast queue list \
                     --reason undeliverable\" shows this one and all others that are kept.",
                ),
                () if to.is_daily => Some("You get one such notice a day: other messages may have failed too."),
                () if has(Progress::Expired) => Some("Delivery was tried for five days."),
                () if has(Progress::Bounced) => Some("An attempt that had already begun may still have delivered it."),
                () => None,
            },
        };
        let read = async {
            self.queue
                .read(Bytes::new(), message.body)
                .await?
                .beginning(notice.wanted_bytes())
                .await
        };
        match read.await {
            Ok(beginning) => Ok(notice.message(&beginning)),
            // Every copy is damaged, which is why the message was not sent.
            Err(StoreError::Damaged(_)) => Ok(notice.message(&[])),
            Err(error) => Err(error),
        }
    }
}

fn reported<'a>(to: &'a OutboundRecipient, address: &'a str) -> ReportedRecipient<'a> {
    let last = to.last.as_ref().filter(|_| to.progress != Progress::Bounced);
    ReportedRecipient {
        address,
        original: to.dsn.original.as_deref(),
        has_copy: to.copy() == Some(LocalCopy::InMailbox),
        status: last.map_or(StatusCode(5, 0, 0), |last| last.status),
        words: last.map_or("an administrator removed it from the queue", |last| &last.text),
        is_reply: last.is_some_and(|last| last.is_reply),
        remote: last.and_then(|last| last.remote.as_deref()),
    }
}
