//! ChangeShareNotifications: adds a [notification](ShareNotification) to a person's account, or removes some.

use std::collections::BTreeSet;

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::limits::COLLECTION_NAME_BYTES_MAX;
use crate::record::{ObjectKind, ObjectValue, ShareNotification, ShareNotificationIds};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::AccountTxn;

/// Removes notifications, and then adds one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeShareNotifications {
    /// The grantee's account.
    #[n(0)]
    pub account: AccountId,
    /// The ids that the account has to have.
    #[n(1)]
    pub condition: Option<ShareNotificationIds>,
    /// Ids without a notification are ignored.
    #[n(2)]
    pub removed: BTreeSet<u64>,
    /// Its name has at most [`COLLECTION_NAME_BYTES_MAX`] bytes.
    #[n(3)]
    pub added: Option<ShareNotification>,
}

impl GroupCommand for ChangeShareNotifications {
    /// The ids before and after the command.
    type Reply = (ShareNotificationIds, ShareNotificationIds);

    fn level(&self) -> Level {
        (self.added.as_ref()).map_or(Level::SHARING, |added| added.collection.level())
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Self::Reply, Failure> {
        if (self.added.as_ref()).is_some_and(|added| added.name.len() > COLLECTION_NAME_BYTES_MAX) {
            return Err(Rejection::Malformed.into());
        }
        let mut txn = AccountTxn::begin(buffer, self.account)?;
        let before = txn.row.share_notifications.unwrap_or_default();
        if self.condition.is_some_and(|expected| expected != before) {
            return Err(Rejection::StateMismatch.into());
        }
        let mut after = self.removed.iter().copied().fold(before, ShareNotificationIds::without);
        if let Some(added) = &self.added {
            after = after.with_next();
            let value = ObjectValue(codec::encode(added));
            txn.set_object(ObjectKind::ShareNotification, &after.last.to_string(), Some(&value));
        }
        for id in before.ascending().filter(|id| !after.contains(*id)) {
            txn.set_object(ObjectKind::ShareNotification, &id.to_string(), None);
        }
        if after != before {
            txn.row.share_notifications = Some(after);
            txn.finish_quietly();
        }
        Ok((before, after))
    }
}
