//! Queries on push subscriptions. From level 24 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::key;
use crate::limits::PAGE_ROWS;
use crate::query::GroupQuery;
use crate::record::{PushId, PushSubscription};
use crate::rows::{Failure, Rows, missing};
use crate::state::{live_rows, push_subscription, push_subscriptions};
use crate::tables::AccountTable;

/// Reads the subscriptions of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetPushSubscriptions {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The one to read; `None` for all.
    #[n(1)]
    pub id: Option<PushId>,
}

impl GroupQuery for GetPushSubscriptions {
    type Reply = Vec<(PushId, PushSubscription)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let Some(id) = self.id else {
            return push_subscriptions(rows, self.account);
        };
        let found = push_subscription(rows, self.account, id)?;
        Ok(Vec::from_iter(found.map(|subscription| (id, subscription))))
    }
}

/// Reads a page of the ids of all subscriptions in a group. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListPushIds {
    /// The last subscription of the previous page.
    #[n(0)]
    pub after: Option<(AccountId, PushId)>,
}

impl GroupQuery for ListPushIds {
    type Reply = Vec<(AccountId, PushId)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let last_key = self.after.map(|(account, id)| key::push::subscription(account, id));
        let range = key::after(key::whole_table(AccountTable::PushSubscription), last_key);
        let mut page = Vec::new();
        for (row_key, _) in live_rows(rows, range, PAGE_ROWS)? {
            let ids = key::account_of(&row_key).zip(key::id_of(&row_key).map(PushId));
            page.push(ids.ok_or_else(|| missing("id of a push subscription"))?);
        }
        Ok(page)
    }
}
