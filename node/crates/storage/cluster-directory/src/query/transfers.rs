//! Pages of the accounts that are being imported or migrated.

use mail_model::{AccountId, Address, GroupId};
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::record::Transfer;
use crate::rows::{self, Rows};

/// An account with its import or migration.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TransferSummary {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mail group that holds it.
    #[n(1)]
    pub group: GroupId,
    /// Its primary address.
    #[n(2)]
    pub address: Address,
    /// Whether it has a password of its own.
    #[n(3)]
    pub has_password: bool,
    /// The import or migration.
    #[n(4)]
    pub transfer: Transfer,
}

pub(super) fn list(rows: &dyn Rows, after: Option<AccountId>, limit: u32) -> Result<Page<TransferSummary>, ShelfError> {
    let with_id = |row: &[u8], transfer: Transfer| Some((AccountId(key::last_u64(row)?), transfer));
    let transfers = page(rows, key::TRANSFERS, after.map(key::transfer), limit, with_id)?;
    let mut summaries = Vec::with_capacity(transfers.rows.len());
    for (id, transfer) in transfers.rows {
        summaries.extend(rows::account(rows, id)?.and_then(|account| {
            Some(TransferSummary {
                account: id,
                group: account.group,
                address: account.primary()?.clone(),
                has_password: !account.credentials.is_empty(),
                transfer,
            })
        }));
    }
    Ok(Page {
        rows: summaries,
        has_more: transfers.has_more,
    })
}
