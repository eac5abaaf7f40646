//! The notices that a row of the outbound queue owes (RFC 3461, RFC 3464): who gets which, and what it says.
//!
//! | the sender | hears of | else |
//! |---|---|---|
//! | has logged in, may relay, or is of a domain that SPF or DKIM confirms | all that was asked for | the postmaster hears of failures, one a day |
//! | is any other stranger, and may be forged | failures, one a day, and only in an account here | the same |
//! | is `<>` | nothing | |
//!
//! Without a postmaster, the delivery log is the only record.

use std::collections::BTreeSet;

use bytes::Bytes;
use directory::Unresolved;
use mail_message::{Notice, NoticeAction, Reported};
use mail_model::{InternalDate, StatusCode};
use mailstore::StoreError;
use mailstore::front::OwnMessage;
use mailstore::limits::QUEUED_MS;
use mailstore::query::OutboundEntry;
use mailstore::record::{NoticesTo, OutboundRecipient, Progress};

use super::errand::Errand;
use super::post::Post;
use crate::delivery::{Readers, Untold};

/// Recipients of whom one notice tells the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Failed,
    Delayed,
    Relayed,
}

/// Who gets a notice.
struct Addressee {
    readers: Readers,
    /// As the To field has it; empty for the postmaster.
    name: String,
    /// Whether one notice stands for all that the originator has queued on a day. Strangers could flood a mailbox otherwise.
    is_daily: bool,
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

impl<P: Post> Errand<P> {
    /// Places the notices that the row owes. Returns the numbers of those that need no further try.
    pub(super) async fn tell(&self) -> Vec<u32> {
        let _desk = self.office.desks.acquire().await;
        let recipients = self.entry.row.recipients.iter();
        let owed: BTreeSet<_> = recipients
            .filter_map(|to| Some((to.owed?, Kind::of(to.progress))))
            .collect();
        let mut told: BTreeSet<_> = owed.iter().map(|(number, _)| *number).collect();
        for (number, kind) in owed {
            if let Err(error) = self.tell_one(number, kind).await {
                tracing::warn!(id = %self.entry.name.delivery, %error, "a sender cannot be told yet");
                told.remove(&number);
            }
        }
        told.into_iter().collect()
    }

    async fn tell_one(&self, number: u32, kind: Kind) -> Result<(), Untold> {
        let Some(addressee) = self.addressee(kind).await? else {
            return Ok(());
        };
        let mark = format!("{}.{number}.{}", self.entry.name.number, kind.name());
        let date = self.office.zone.now();
        let bytes = &self.write(number, kind, &mark, &addressee, date).await?;
        let key = match addressee.is_daily {
            true => self.entry.daily_key(),
            false => self.entry.notice_key(&mark),
        };
        let notice = OwnMessage { bytes, date, key };
        self.office
            .notifier
            .send(&addressee.readers, &notice, self.queue.group())
            .await
    }

    async fn addressee(&self, kind: Kind) -> Result<Option<Addressee>, Untold> {
        let (notifier, to) = (&self.office.notifier, &self.entry.message.envelope.notices_to);
        let (sender, is_daily) = match to {
            NoticesTo::Known(sender) => (sender, false),
            NoticesTo::Unproven(sender) if kind == Kind::Failed => (sender, true),
            NoticesTo::Unproven(_) | NoticesTo::Nobody => return Ok(None),
        };
        let (readers, name, is_daily) = match notifier.sender(to).await? {
            Some(readers) => (readers, sender.to_string(), is_daily),
            None if kind != Kind::Failed => return Ok(None),
            None => match notifier.postmaster().await {
                Err(Untold::Unresolved(Unresolved::NoPostmaster)) => return Ok(None),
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
        number: u32,
        kind: Kind,
        mark: &str,
        to: &Addressee,
        date: InternalDate,
    ) -> Result<Vec<u8>, StoreError> {
        let OutboundEntry { name, message, row } = &self.entry;
        let is_told = |to: &&OutboundRecipient| to.owed == Some(number) && Kind::of(to.progress) == kind;
        let told: Vec<_> = row
            .recipients
            .iter()
            .filter(is_told)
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
            action: match kind {
                Kind::Failed => NoticeAction::Failed,
                Kind::Delayed => NoticeAction::Delayed { until },
                Kind::Relayed => NoticeAction::Relayed,
            },
            recipients: &Vec::from_iter(told.iter().map(|(to, address)| reported(to, address))),
            remark: match () {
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
            // No copy of it is whole: that is why it was not sent.
            Err(StoreError::Damaged(_)) => Ok(notice.message(&[])),
            Err(error) => Err(error),
        }
    }
}

fn reported<'a>(to: &'a OutboundRecipient, address: &'a str) -> Reported<'a> {
    let last = to.last.as_ref().filter(|_| to.progress != Progress::Bounced);
    Reported {
        address,
        original: to.dsn.original.as_deref(),
        status: last.map_or(StatusCode(5, 0, 0), |last| last.status),
        words: last.map_or("an administrator removed it from the queue", |last| &last.text),
        is_reply: last.is_some_and(|last| last.is_reply),
        remote: last.and_then(|last| last.remote.as_deref()),
    }
}
