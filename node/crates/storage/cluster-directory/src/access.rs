//! A feed of accounts that may have lost access. `apply` emits an event when an account is disabled or removed, or its
//! credentials, login restrictions or [stage](crate::Stage) change.
//!
//! An event only names the account. The subscriber must read the account, which may have been enabled again since.
//!
//! Must not know: sessions.

use mail_model::{AccountId, GroupId, Level};
use minicbor::{Decode, Encode};
use replication::{Feed, FeedEvent, StateTxn};

use super::front::Directory;
use super::record;

/// The only topic of the system group. Topic numbers are never reused.
const ACCESS_TOPIC: u64 = 0;

/// The event that the sessions of an account may have to be closed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
struct AccessEvent {
    /// The account.
    #[n(0)]
    account: AccountId,
}

/// Emits an event that the sessions of `account` may have to be closed.
pub(super) fn emit_access_event(txn: &mut StateTxn<'_>, account: AccountId) {
    txn.emit(ACCESS_TOPIC, record::encode(&AccessEvent { account }));
}

/// Emits that event for a changed account. From level 27 on, an account that is being created gets none: it has no sessions, and a
/// batch would overflow every feed.
pub(super) fn emit_change(txn: &mut StateTxn<'_>, level: Level, id: AccountId, account: &record::Account) {
    if level < Level::ACCOUNT_BATCHES || account.state != record::AccountState::Creating {
        emit_access_event(txn, id);
    }
}

/// An item of the [`AccessFeed`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccessUpdate {
    /// This account was disabled or removed, or its credentials or login restrictions changed.
    Account(AccountId),
    /// Events may have been missed: recheck every account.
    RecheckAll,
}

/// A subscription, see [`Directory::subscribe_access`].
pub struct AccessFeed {
    feed: Feed,
}

impl Directory {
    /// Subscribes to future events about accounts that are disabled, are removed or get new credentials.
    #[must_use]
    pub fn subscribe_access(&self) -> AccessFeed {
        let feed = self.client().subscribe(GroupId::SYSTEM, ACCESS_TOPIC);
        AccessFeed { feed }
    }
}

impl AccessFeed {
    /// Returns the next update; `None` once the node shuts down. Cancel safe.
    pub async fn next(&mut self) -> Option<AccessUpdate> {
        Some(match self.feed.next().await? {
            FeedEvent::Lagged => AccessUpdate::RecheckAll,
            // An unreadable event from a newer release still means that something changed.
            FeedEvent::Event { event, .. } => record::decode::<AccessEvent>(&event)
                .map_or(AccessUpdate::RecheckAll, |event| AccessUpdate::Account(event.account)),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::golden;

    #[test]
    fn events_of_version_1_stay_readable() {
        let account = AccountId(24);
        golden::check(&AccessEvent { account }, "01811818");
    }
}
