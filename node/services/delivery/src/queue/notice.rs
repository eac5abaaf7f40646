//! DSNs for queued deliveries that have ended: their recipients and content.

use mail_message::{Notice, NoticeAction, ReportedRecipient, was_authenticated};
use mail_model::{Mailbox, StatusCode};
use mailstore::front::{GroupQueue, OwnMessage, QueuedDelivery};
use mailstore::record::{DsnTarget, QueuedRow, RequestedDsn};
use mailstore::{DeliveryKey, StoreError};

use super::{QueueWorker, Settled, Undeliverable};
use crate::NotifyError;
use crate::notifier::NoticeRecipients;
use crate::success::SUCCESS;

/// The enhanced status code (RFC 3463), and the reason in words.
pub(super) fn status(why: Undeliverable) -> (StatusCode, &'static str) {
    match why {
        Undeliverable::NoSuchAccount => (StatusCode(5, 1, 1), "the account has been removed"),
        Undeliverable::Expired => (StatusCode(4, 4, 7), "its mailbox could not be reached for five days"),
        Undeliverable::Full => (StatusCode(5, 2, 2), "its mailbox has been full for five days"),
        Undeliverable::Removed => (StatusCode(5, 0, 0), "an administrator removed it from the queue"),
    }
}

impl QueueWorker {
    /// Sends the DSN for a delivery with this result, if one is due. Idempotent.
    pub(super) async fn notify(
        &self,
        queue: &GroupQueue,
        delivery: &QueuedDelivery,
        how: Settled,
    ) -> Result<(), NotifyError> {
        let Some((readers, key)) = self.readers(delivery, how).await? else {
            return Ok(());
        };
        let (row, date) = (delivery.row(), self.zone.now());
        let RequestedDsn { message, recipient } = row.asked.clone().unwrap_or_default();
        let (action, status, words) = match how {
            Settled::Placed(_) => (NoticeAction::Delivered, SUCCESS, String::new()),
            Settled::Undeliverable(why) => {
                let (status, reason) = status(why);
                // An alias has several accounts.
                (
                    NoticeAction::Failed,
                    status,
                    format!("{reason} (account {})", row.account),
                )
            }
        };
        let notice = Notice {
            host: self.settings.host.as_str(),
            id: &delivery.id_text(),
            mark: &row.account.to_string(),
            to: &row.sender,
            dsn: &message,
            arrived: row.date,
            date,
            action,
            recipients: &[ReportedRecipient {
                address: &row.recipient,
                original: recipient.original.as_deref(),
                has_copy: false,
                status,
                words: &words,
                is_reply: false,
                remote: None,
            }],
            remark: remark(how, key == delivery.daily_key()),
        };
        let beginning = match queue.beginning_of(delivery, notice.wanted_bytes()).await {
            // Every copy is damaged, which is why the message was not delivered.
            Err(StoreError::Damaged(_)) => Vec::new(),
            beginning => beginning?,
        };
        let bytes = &notice.message(&beginning);
        self.notifier
            .send(&readers, &OwnMessage { bytes, date, key }, queue.group())
            .await
    }

    /// Returns the recipients and the key of the DSN. It goes to the sender, or for a failure to the postmaster if the sender
    /// cannot be notified.
    async fn readers(
        &self,
        delivery: &QueuedDelivery,
        how: Settled,
    ) -> Result<Option<(NoticeRecipients, DeliveryKey)>, NotifyError> {
        let row = delivery.row();
        let wanted = row.asked.clone().unwrap_or_default().recipient.wanted();
        let is_owed = match how {
            Settled::Placed(_) => wanted.success,
            Settled::Undeliverable(Undeliverable::Full | Undeliverable::Removed) => wanted.failure,
            // A failed DSN causes no further DSN, except to the postmaster for a mailbox that stays full or for a removal.
            Settled::Undeliverable(_) => wanted.failure && !row.sender.is_empty(),
        };
        if !is_owed {
            return Ok(None);
        }
        let sender = sender_of(row);
        let mut readers = self.notifier.sender(&sender).await?;
        if row.is_restored {
            // Another site may already have received this DSN from the former cluster.
            readers = readers.and_then(NoticeRecipients::here);
        }
        Ok(Some(match (readers, how) {
            (Some(readers), _) if matches!(sender, DsnTarget::Known(_)) => (readers, delivery.notice_key()),
            // Anybody can forge a sender, and DSNs bypass the quota.
            (Some(readers), _) => (readers, delivery.daily_key()),
            (None, Settled::Placed(_)) => return Ok(None),
            // The postmaster gets one DSN per mailbox, not per message.
            (None, Settled::Undeliverable(Undeliverable::Full)) => {
                (self.notifier.postmaster().await?, delivery.full_key())
            }
            (None, Settled::Undeliverable(_)) => (self.notifier.postmaster().await?, delivery.notice_key()),
        }))
    }
}

fn sender_of(row: &QueuedRow) -> DsnTarget {
    match Mailbox::parse(&row.sender) {
        Some(sender) if row.asked.is_some() || was_authenticated(&row.prefix) => DsnTarget::Known(sender),
        Some(sender) => DsnTarget::Unproven(sender),
        None => DsnTarget::Nobody,
    }
}

fn remark(how: Settled, is_daily: bool) -> Option<&'static str> {
    match how {
        _ if is_daily => {
            Some("The sender had not logged in. You get one such notice a day: other messages may have failed too.")
        }
        Settled::Undeliverable(Undeliverable::Full) => {
            Some("The postmaster hears of a full mailbox once in some days, not for each message.")
        }
        Settled::Undeliverable(Undeliverable::Removed) => {
            Some("An attempt that had already begun may still have delivered it.")
        }
        Settled::Undeliverable(_) | Settled::Placed(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mailbox_out_of_reach_is_a_temporary_fault_that_lasted_too_long() {
        assert_eq!(status(Undeliverable::Expired).0, StatusCode(4, 4, 7));
    }
}
