//! The share notifications of a person. Each call needs [`Account::supports_sharing`].

use std::collections::BTreeSet;

use super::{Account, Freshness, StoreError};
use crate::command::ChangeShareNotifications;
use crate::limits::COLLECTION_NAME_BYTES_MAX;
use crate::query::ListShareNotifications;
use crate::record::{ShareNotification, ShareNotificationIds};

impl Account {
    /// The ids, and a notification for each, the oldest first.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn share_notifications(&self) -> Result<(ShareNotificationIds, Vec<ShareNotification>), StoreError> {
        let account = self.id();
        self.query(Freshness::Seen, ListShareNotifications { account }).await
    }

    /// Adds a notification. A long name is cut off.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn add_share_notification(&self, mut notification: ShareNotification) -> Result<(), StoreError> {
        while notification.name.len() > COLLECTION_NAME_BYTES_MAX {
            notification.name.pop();
        }
        let command = ChangeShareNotifications {
            account: self.id(),
            condition: None,
            removed: BTreeSet::new(),
            added: Some(notification),
        };
        self.run(command, None).await.map(drop)
    }

    /// Removes notifications, and returns the ids before and after that.
    ///
    /// # Errors
    /// `StateMismatch` if the ids are not those of `condition`; see [`StoreError`].
    pub async fn remove_share_notifications(
        &self,
        condition: Option<ShareNotificationIds>,
        removed: BTreeSet<u64>,
    ) -> Result<(ShareNotificationIds, ShareNotificationIds), StoreError> {
        let command = ChangeShareNotifications {
            account: self.id(),
            condition,
            removed,
            added: None,
        };
        self.run(command, None).await
    }
}
