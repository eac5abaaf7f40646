//! Reads the [notifications](ShareNotification) of a person. From level 25 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::query::GroupQuery;
use crate::record::{ObjectKind, ShareNotification, ShareNotificationIds};
use crate::rows::{Failure, Rows, missing};
use crate::state::{account_row, object_value};

/// Reads all notifications of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListShareNotifications {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for ListShareNotifications {
    /// The ids, and a notification for each, the oldest first.
    type Reply = (ShareNotificationIds, Vec<ShareNotification>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let ids = account_row(rows, self.account)?.share_notifications.unwrap_or_default();
        let mut notifications = Vec::new();
        for id in ids.ascending() {
            let value = object_value(rows, self.account, ObjectKind::ShareNotification, &id.to_string())?;
            let value = value.ok_or_else(|| missing("share notification"))?;
            notifications.push(codec::decode("share notification", &value.0)?);
        }
        Ok((ids, notifications))
    }
}
