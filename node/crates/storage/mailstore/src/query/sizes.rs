//! ListAccountSizes: the bytes that each account of the group stores. From level 20 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::limits::ACCOUNT_SIZES_PER_PAGE;
use crate::query::{GroupQuery, HoldStatus};
use crate::record::AccountRow;
use crate::rows::{Failure, Rows};
use crate::state::deleted_total;
use crate::{codec, key};

/// Reads the sizes of up to [`ACCOUNT_SIZES_PER_PAGE`] accounts: their mail, deleted mail, cards, events and held data, before
/// compression.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListAccountSizes {
    /// The lowest account of the page.
    #[n(0)]
    pub from: AccountId,
}

impl GroupQuery for ListAccountSizes {
    type Reply = Vec<(AccountId, u64)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let mut range = key::accounts();
        range.from = key::account(self.from);
        let mut sizes = Vec::new();
        for (key, row) in rows.rows(&range, ACCOUNT_SIZES_PER_PAGE)? {
            let Some(account) = key::account_of(&key) else { continue };
            let row: AccountRow = codec::decode("account", &row)?;
            let held = HoldStatus::read(rows, account, &row)?.unwrap_or_default();
            let removed_bytes = deleted_total(rows, account)?.mail.bytes + held.messages.bytes + held.items.bytes;
            sizes.push((account, row.used_bytes + row.item_bytes() + removed_bytes));
        }
        Ok(sizes)
    }
}
