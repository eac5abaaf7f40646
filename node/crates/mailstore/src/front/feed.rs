//! The change feed of one account: what IDLE waits for.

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

/// A subscription. After an event, a read with [`super::Freshness::Seen`] reflects its change.
pub struct AccountFeed {
    account: Account,
    feed: Feed,
}

impl Account {
    /// Subscribes to the account's future changes.
    #[must_use]
    pub fn subscribe_changes(&self) -> AccountFeed {
        let feed = self.store().client().subscribe(self.group(), self.id().0);
        AccountFeed {
            account: self.clone(),
            feed,
        }
    }
}

impl AccountFeed {
    /// Waits for the next notification; `None` once the node shuts down. Cancel safe.
    pub async fn next(&mut self) -> Option<FeedNotification> {
        let event = self.feed.next().await?;
        Some(self.decode_notification(event))
    }

    /// Returns a pending notification without waiting.
    pub fn try_next(&mut self) -> Option<FeedNotification> {
        let event = self.feed.try_next()?;
        Some(self.decode_notification(event))
    }

    fn decode_notification(&self, event: FeedEvent) -> FeedNotification {
        match event {
            FeedEvent::Lagged => FeedNotification::Lagged,
            FeedEvent::Event { token, event } => {
                self.account.observe_token(token);
                // An undecodable event from a newer release still signals a change.
                AccountEvent::from_bytes(&event).map_or(FeedNotification::Lagged, FeedNotification::Changed)
            }
        }
    }
}
