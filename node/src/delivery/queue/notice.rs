//! Notices about queued mail that cannot be delivered: who is told, and what.

use directory::{Recipient, Route, Unresolved};
use mail_message::{Notice, NoticeAction, Reported, delivered_to_field, return_path_field, was_authenticated};
use mail_model::{Address, InternalDate, MessageDsn, ReversePath, StatusCode};
use mailstore::StoreError;
use mailstore::front::{GroupQueue, OwnMessage, OwnRecipient, QueuedDelivery};

use super::{QueueWorker, Undeliverable};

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
    /// Tells the sender, or the postmaster where the sender has no account here. A notice that is sent again under its key is there
    /// once.
    pub(super) async fn notify(
        &self,
        queue: &GroupQueue,
        delivery: &QueuedDelivery,
        why: Undeliverable,
    ) -> Result<(), String> {
        // Nobody is told of a notice, but the postmaster of a mailbox that stays full, and of a removal.
        let sender = &delivery.row().sender;
        if sender.is_empty() && !matches!(why, Undeliverable::Full | Undeliverable::Removed) {
            return Ok(());
        }
        let sender = self.sender_here(sender).await;
        let (to, key) = match sender.map_err(|error| error.to_string())? {
            Some(sender) if was_authenticated(&delivery.row().prefix) => (Ok(sender), delivery.notice_key()),
            // Anybody can name a sender, and notices pass the quota.
            Some(sender) => (Ok(sender), delivery.daily_key()),
            // The postmaster hears of a mailbox, and not of each message.
            None if why == Undeliverable::Full => (self.directory.resolve_postmaster().await, delivery.full_key()),
            None => (self.directory.resolve_postmaster().await, delivery.notice_key()),
        };
        let to = to.map_err(|error| error.to_string())?;
        let date = self.zone.now();
        let is_daily = key == delivery.daily_key();
        let bytes = &self.notice(queue, delivery, why, date, is_daily).await?;
        let message = OwnMessage { bytes, date, key };
        let sent = self.store.place_own(&message, to.accounts.iter().map(addressed)).await;
        sent.map_err(|error| error.to_string())
    }

    /// The sender's accounts, if there are any.
    async fn sender_here(&self, sender: &str) -> Result<Option<Route>, Unresolved> {
        let Ok(address) = Address::new(sender) else {
            return Ok(None);
        };
        match self.directory.resolve(&address).await {
            Err(error) if error.is_permanent() => Ok(None),
            settled => settled.map(Some),
        }
    }

    async fn notice(
        &self,
        queue: &GroupQueue,
        delivery: &QueuedDelivery,
        why: Undeliverable,
        date: InternalDate,
        is_daily: bool,
    ) -> Result<Vec<u8>, String> {
        let row = delivery.row();
        let (status, reason) = status(why);
        let notice = Notice {
            host: self.settings.host.as_str(),
            id: &delivery.id_text(),
            mark: &row.account.to_string(),
            to: &row.sender,
            dsn: &MessageDsn::default(),
            arrived: row.date,
            date,
            action: NoticeAction::Failed,
            recipients: &[Reported {
                address: &row.recipient,
                original: None,
                status,
                // An alias has several accounts.
                words: &format!("{reason} (account {})", row.account),
                is_reply: false,
                remote: None,
            }],
            remark: match why {
                _ if is_daily => Some(
                    "The sender had not logged in. You get one such notice a day: other messages may have failed too.",
                ),
                Undeliverable::Full => {
                    Some("The postmaster hears of a full mailbox once in some days, not for each message.")
                }
                Undeliverable::Removed => Some("An attempt that had already begun may still have delivered it."),
                Undeliverable::NoSuchAccount | Undeliverable::Expired => None,
            },
        };
        match queue.beginning_of(delivery, notice.wanted_bytes()).await {
            Ok(beginning) => Ok(notice.message(&beginning)),
            // No copy of it is whole: that is why it was not delivered.
            Err(StoreError::Damaged(_)) => Ok(notice.message(&[])),
            Err(error) => Err(error.to_string()),
        }
    }
}

/// A notice comes from `<>`, so that nothing answers it.
fn addressed(to: &Recipient) -> OwnRecipient {
    let mut prefix = return_path_field(&ReversePath::Null);
    prefix.push_str(&delivered_to_field(&to.address));
    OwnRecipient {
        account: to.account,
        group: to.group,
        prefix: prefix.into_bytes(),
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
