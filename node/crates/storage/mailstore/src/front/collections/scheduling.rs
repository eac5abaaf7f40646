//! What the leader's workers need: the accounts with outbox rows or incoming rows, those rows, and the subscriptions. An idle group
//! costs them nothing.

use mail_model::{AccountId, CollectionId, GroupId};

use crate::event::{FETCH_TOPIC, SCHEDULE_TOPIC};
use crate::front::group_topic::GroupTopic;
use crate::front::{Account, Freshness, Mailstore, StoreError};
use crate::query::{
    GetOutboxChange, GetSchedulingWork, ListSchedulingAccounts, ListSubscribedCalendars, OutboxChange, SchedulingWork,
};

impl Account {
    /// The oldest outbox rows and incoming rows. Asks the leader. Only for the owner's handle, like the next.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn scheduling_work(&self) -> Result<SchedulingWork, StoreError> {
        let account = self.id();
        (self.calendars().query(Freshness::Latest, GetSchedulingWork { account })).await
    }

    /// An outbox row with its texts. `None` if it is gone.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn outbox_change(&self, number: u64) -> Result<Option<OutboxChange>, StoreError> {
        let account = self.id();
        (self
            .calendars()
            .query(Freshness::Seen, GetOutboxChange { account, number }))
        .await
    }
}

/// Names all accounts of a group that have outbox rows or incoming rows, and from then on each one that gets a row, or that
/// arrives or leaves with rows.
pub struct SchedulingFeed(GroupTopic);

/// Names all subscriptions of a group, and from then on each one that is added, removed or gets a new state, or whose account
/// arrives or leaves.
pub struct SubscriptionFeed(GroupTopic);

impl Mailstore {
    /// Follows the scheduling work of a group. Needs [`Self::supports_calendars`].
    #[must_use]
    pub fn scheduling_feed(&self, group: GroupId) -> SchedulingFeed {
        SchedulingFeed(GroupTopic::follow(self, group, SCHEDULE_TOPIC))
    }

    /// Follows the subscriptions of a group to outside calendars. Needs [`Self::supports_calendars`].
    #[must_use]
    pub fn subscription_feed(&self, group: GroupId) -> SubscriptionFeed {
        SubscriptionFeed(GroupTopic::follow(self, group, FETCH_TOPIC))
    }
}

impl SchedulingFeed {
    /// Waits for accounts whose [work](Account::scheduling_work) has to be read. Returns `None` once the node shuts down. Cancel
    /// safe.
    ///
    /// # Errors
    /// See [`StoreError`]. The next call tries again.
    pub async fn next(&mut self) -> Result<Option<Vec<AccountId>>, StoreError> {
        let page_after = |after: Option<AccountId>| ListSchedulingAccounts { after };
        self.0.next(page_after).await
    }
}

impl SubscriptionFeed {
    /// Waits for subscriptions whose state has to be read. Returns `None` once the node shuts down. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]. The next call tries again.
    pub async fn next(&mut self) -> Result<Option<Vec<(AccountId, CollectionId)>>, StoreError> {
        let page_after = |after: Option<(AccountId, CollectionId)>| ListSubscribedCalendars { after };
        self.0.next(page_after).await
    }
}
