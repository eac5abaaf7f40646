//! GetHold and ListHolds: the holds of accounts, and how much they keep (DESIGN D49). From level 29 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::limits::PAGE_ROWS;
use crate::query::GroupQuery;
use crate::record::{AccountHold, AccountRow, Amount};
use crate::rows::{Failure, Rows, missing};
use crate::state::{account_row, held_total, move_row};
use crate::{codec, key};

/// The hold of an account, and what only that hold keeps. The default is an account that never had one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct HoldStatus {
    /// The hold.
    #[n(0)]
    pub hold: AccountHold,
    /// Deleted messages that undelete no longer has, and sent copies.
    #[n(1)]
    pub messages: Amount,
    /// Such cards and events, and their earlier versions.
    #[n(2)]
    pub items: Amount,
}

impl HoldStatus {
    /// `None` if the account never had a hold.
    pub(super) fn read(rows: &impl Rows, account: AccountId, row: &AccountRow) -> Result<Option<Self>, Failure> {
        let Some(hold) = row.hold else { return Ok(None) };
        let total = held_total(rows, account)?;
        Ok(Some(Self {
            hold,
            messages: total.messages,
            items: total.items,
        }))
    }
}

/// Reads the hold of one account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetHold {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for GetHold {
    type Reply = HoldStatus;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<HoldStatus, Failure> {
        let row = account_row(rows, self.account)?;
        Ok(HoldStatus::read(rows, self.account, &row)?.unwrap_or_default())
    }
}

/// Reads the holds among [`PAGE_ROWS`] accounts, as far as those are live in the group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListHolds {
    /// The last account of the previous page.
    #[n(0)]
    pub after: Option<AccountId>,
}

impl GroupQuery for ListHolds {
    /// The holds, and the last account of the page if there may be more.
    type Reply = (Vec<(AccountId, HoldStatus)>, Option<AccountId>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let page = rows.rows(&key::after(key::accounts(), self.after.map(key::account)), PAGE_ROWS)?;
        let mut holds = Vec::new();
        for (row_key, bytes) in &page {
            let account = key::account_of(row_key).ok_or_else(|| missing("id of an account"))?;
            let row: AccountRow = codec::decode("account row", bytes)?;
            if let Some(status) = HoldStatus::read(rows, account, &row)?
                && move_row(rows, account)?.is_none_or(|marker| marker.redirect().is_none())
            {
                holds.push((account, status));
            }
        }
        let last = page.get(PAGE_ROWS - 1);
        Ok((holds, last.and_then(|(row_key, _)| key::account_of(row_key))))
    }
}
