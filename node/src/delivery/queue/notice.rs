//! Notices about queued mail that cannot be delivered: who is told, and what.

use directory::{Recipient, Unresolved};
use mail_message::{FailureReport, delivered_to_field, return_path_field, was_authenticated};
use mail_model::{Address, InternalDate, ReversePath};
use mailstore::StoreError;
use mailstore::front::{GroupQueue, OwnMessage, OwnRecipient, QueuedDelivery};

use super::{QueueWorker, Undeliverable};
use crate::delivery::limits::NOTICE_HEADER_BYTES;

/// The enhanced status code (RFC 3463), and the reason in words.
pub(super) fn status(why: Undeliverable) -> (&'static str, &'static str) {
    match why {
        Undeliverable::NoSuchAccount => ("5.1.1", "the account has been removed"),
        Undeliverable::Expired => ("4.4.7", "its mailbox could not be reached for five days"),
        Undeliverable::Full => ("5.2.2", "its mailbox has been full for five days"),
        Undeliverable::Removed => ("5.0.0", "an administrator removed it from the queue"),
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
        let header = match queue.beginning_of(delivery, NOTICE_HEADER_BYTES).await {
            // No copy of it is whole: that is why it was not delivered.
            Err(StoreError::Damaged(_)) => Vec::new(),
            header => header.map_err(|error| error.to_string())?,
        };
        let date = self.zone.now();
        let bytes = &self.notice(delivery, &header, why, date, key == delivery.daily_key());
        let message = OwnMessage { bytes, date, key };
        let sent = self.store.place_own(&message, to.iter().map(addressed)).await;
        sent.map_err(|error| error.to_string())
    }

    /// The sender's accounts, if there are any.
    async fn sender_here(&self, sender: &str) -> Result<Option<Vec<Recipient>>, Unresolved> {
        let Ok(address) = Address::new(sender) else {
            return Ok(None);
        };
        match self.directory.resolve(&address).await {
            Err(error) if error.is_permanent() => Ok(None),
            settled => settled.map(Some),
        }
    }

    fn notice(
        &self,
        delivery: &QueuedDelivery,
        header: &[u8],
        why: Undeliverable,
        date: InternalDate,
        is_daily: bool,
    ) -> Vec<u8> {
        let row = delivery.row();
        let (status, reason) = status(why);
        let report = FailureReport {
            host: self.settings.host.as_str(),
            id: &delivery.id_text(),
            sender: &row.sender,
            recipient: &row.recipient,
            account: row.account,
            arrived: row.date,
            date,
            status,
            reason,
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
        report.message(header)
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
        assert_eq!(status(Undeliverable::Expired).0, "4.4.7");
    }
}
