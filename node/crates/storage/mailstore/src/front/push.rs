//! The push subscriptions of an account, and of a whole group.

use mail_model::{AccountId, GroupId, Level};

use super::group_topic::GroupTopic;
use super::{Account, Freshness, Mailstore, StoreError};
use crate::command::{ChangePush, PushChange};
use crate::event::PUSH_TOPIC;
use crate::query::{GetPushSubscriptions, ListPushIds};
use crate::record::{PushId, PushSubscription};

impl Account {
    /// The latest state of all stored subscriptions, by id, including those that have ended. Empty below their level.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn push_subscriptions(&self) -> Result<Vec<(PushId, PushSubscription)>, StoreError> {
        if !self.store().supports_push(self.group()) {
            return Ok(Vec::new());
        }
        let (account, id) = (self.id(), None);
        self.query(Freshness::Latest, GetPushSubscriptions { account, id })
            .await
    }

    /// The latest state of one subscription. Needs [`Mailstore::supports_push`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn push_subscription(&self, id: PushId) -> Result<Option<PushSubscription>, StoreError> {
        let (account, id) = (self.id(), Some(id));
        let mut found = self
            .query(Freshness::Latest, GetPushSubscriptions { account, id })
            .await?;
        Ok(found.pop().map(|(_, subscription)| subscription))
    }

    /// Changes a subscription, and returns when it expires, unless it is removed. Needs [`Mailstore::supports_push`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn change_push(&self, id: PushId, change: PushChange) -> Result<Option<u64>, StoreError> {
        let account = self.id();
        self.run(ChangePush { account, id, change }, None).await
    }
}

/// Names all subscriptions of a group, and from then on each one that changes, arrives or leaves.
pub struct PushFeed(GroupTopic);

impl Mailstore {
    /// Whether a group is known to have the level of push subscriptions.
    #[must_use]
    pub fn supports_push(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::PUSH_SUBSCRIPTIONS
    }

    /// Follows the subscriptions of a group. Needs [`Self::supports_push`].
    #[must_use]
    pub fn push_feed(&self, group: GroupId) -> PushFeed {
        PushFeed(GroupTopic::follow(self, group, PUSH_TOPIC))
    }
}

impl PushFeed {
    /// Waits for subscriptions that have to be read. Returns `None` once the node shuts down. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]. The next call tries again.
    pub async fn next(&mut self) -> Result<Option<Vec<(AccountId, PushId)>>, StoreError> {
        let page_after = |after: Option<(AccountId, PushId)>| ListPushIds { after };
        self.0.next(page_after).await
    }
}
