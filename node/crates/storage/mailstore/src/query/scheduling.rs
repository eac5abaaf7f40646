//! Queries by which the leader's workers find outbox rows, incoming rows and subscriptions. From level 28 on.

use std::collections::BTreeSet;

use mail_model::{AccountId, CollectionId, Level};
use minicbor::{Decode, Encode};

use crate::limits::{PAGE_ROWS, SCHEDULE_WORK_PAGE_ROWS};
use crate::query::GroupQuery;
use crate::record::{IncomingRow, OutboxRow};
use crate::rows::{Failure, Rows, missing};
use crate::state::{account_row, live_rows, outbox_row, outbox_texts};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Reads a page of the live accounts that have outbox rows or incoming rows. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListSchedulingAccounts {
    /// The last account of the previous page.
    #[n(0)]
    pub after: Option<AccountId>,
}

impl GroupQuery for ListSchedulingAccounts {
    type Reply = Vec<AccountId>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<AccountId>, Failure> {
        let mut accounts = BTreeSet::new();
        for table in [AccountTable::ScheduleOutbox, AccountTable::ScheduleIncoming] {
            let mut last = self.after;
            for _ in 0..PAGE_ROWS {
                let mut range = key::whole_table(table);
                if let Some(end) = last.and_then(|last| key::table_of_account(table, last).to) {
                    range.from = end;
                }
                let Some((row_key, _)) = live_rows(rows, range, 1)?.pop() else {
                    break;
                };
                let account = key::account_of(&row_key).ok_or_else(|| missing("account of a waiting row"))?;
                accounts.insert(account);
                last = Some(account);
            }
        }
        Ok(accounts.into_iter().take(PAGE_ROWS).collect())
    }
}

/// Reads the oldest outbox rows and incoming rows of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetSchedulingWork {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// Up to [`SCHEDULE_WORK_PAGE_ROWS`] rows of each kind, the oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SchedulingWork {
    /// The changes whose messages have to be sent.
    #[n(0)]
    pub outbox: Vec<OutboxRow>,
    /// The messages that have to be applied.
    #[n(1)]
    pub incoming: Vec<IncomingRow>,
}

impl GroupQuery for GetSchedulingWork {
    type Reply = SchedulingWork;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<SchedulingWork, Failure> {
        account_row(rows, self.account)?;
        let oldest = |table| rows.rows(&key::table_of_account(table, self.account), SCHEDULE_WORK_PAGE_ROWS);
        let mut work = SchedulingWork::default();
        for (_, bytes) in oldest(AccountTable::ScheduleOutbox)? {
            work.outbox.push(codec::decode("outbox row", &bytes)?);
        }
        for (_, bytes) in oldest(AccountTable::ScheduleIncoming)? {
            work.incoming.push(codec::decode("incoming row", &bytes)?);
        }
        Ok(work)
    }
}

/// Reads an outbox row with its texts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetOutboxChange {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The number of the row.
    #[n(1)]
    pub number: u64,
}

/// An outbox row with its texts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboxChange {
    /// The row, with its current cursor.
    #[n(0)]
    pub row: OutboxRow,
    /// The event before the change; `None` if it was created.
    #[n(1)]
    pub before: Option<String>,
    /// The event after it; `None` if it was deleted.
    #[n(2)]
    pub after: Option<String>,
}

impl GroupQuery for GetOutboxChange {
    /// `None` if the row is gone.
    type Reply = Option<OutboxChange>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        account_row(rows, self.account)?;
        let [before, after] = outbox_texts(rows, self.account, self.number)?;
        let row = outbox_row(rows, self.account, self.number)?;
        Ok(row.map(|row| OutboxChange { row, before, after }))
    }
}

/// Reads a page of the subscriptions of all live accounts. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListSubscribedCalendars {
    /// The last subscription of the previous page.
    #[n(0)]
    pub after: Option<(AccountId, CollectionId)>,
}

impl GroupQuery for ListSubscribedCalendars {
    type Reply = Vec<(AccountId, CollectionId)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let last_key = self.after.map(|(account, id)| key::calendars::fetch_state(account, id));
        let range = key::after(key::whole_table(AccountTable::CalendarFetch), last_key);
        let mut page = Vec::new();
        for (row_key, _) in live_rows(rows, range, PAGE_ROWS)? {
            let ids = key::account_of(&row_key).zip(key::id_of(&row_key).map(CollectionId));
            page.push(ids.ok_or_else(|| missing("id of a subscription"))?);
        }
        Ok(page)
    }
}
