//! The change feed of one account: what IDLE waits for.

use mail_model::GroupId;
use replication::{Feed, FeedEvent};

use super::Account;
use crate::event::AccountEvent;

/// A change notification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FeedNotification {
    /// A command changed these mailboxes.
    Changed(AccountEvent),
    /// Events may have been missed: read everything again.
    Lagged,
}

/// A subscription. After an event, a read with [`super::Freshness::Seen`] reflects its change. If the account moves,
/// the feed reports `Lagged`, and follows once a read has found the new group.
pub struct AccountFeed {
    account: Account,
    group: GroupId,
    feed: Feed,
}

impl Account {
    /// Subscribes to the account's future changes.
    #[must_use]
    pub fn subscribe_changes(&self) -> AccountFeed {
        let group = self.shared().group();
        let feed = self.store().client().subscribe(group, self.id().0);
        AccountFeed {
            account: self.clone(),
            group,
            feed,
        }
    }
}

impl AccountFeed {
    /// Waits for the next notification; `None` once the node shuts down. Cancel safe.
    pub async fn next(&mut self) -> Option<FeedNotification> {
        loop {
            let relocated = self.account.shared().relocated.notified();
            if self.account.shared().group() != self.group {
                break;
            }
            tokio::select! {
                event = self.feed.next() => return Some(self.decode_notification(event?)),
                () = relocated => {}
            }
        }
        self.try_next().or(Some(FeedNotification::Lagged))
    }

    /// Returns a pending notification without waiting.
    pub fn try_next(&mut self) -> Option<FeedNotification> {
        if self.account.shared().group() != self.group {
            *self = self.account.subscribe_changes();
            return Some(FeedNotification::Lagged);
        }
        let event = self.feed.try_next()?;
        Some(self.decode_notification(event))
    }

    fn decode_notification(&self, event: FeedEvent) -> FeedNotification {
        match event {
            FeedEvent::Lagged => FeedNotification::Lagged,
            FeedEvent::Event { token, event } => {
                self.account.shared().observe_token(self.group, token);
                // The event of a move, or one from a newer release, still signals a change.
                AccountEvent::from_bytes(&event).map_or(FeedNotification::Lagged, FeedNotification::Changed)
            }
        }
    }
}
