//! The moves of accounts between groups, and where the directory has an account.

use mail_model::{AccountId, GroupId};
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::record::AccountMove;
use crate::rows::{self, Rows};

/// What the directory knows about the mail of an account, even of a removed one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AccountPlace {
    /// Its group; `None` if the account is unknown, or erased completely.
    #[n(0)]
    pub group: Option<GroupId>,
    /// Whether its erasure has begun.
    #[n(1)]
    pub is_erased: bool,
    /// Its effective quota in bytes; `None` for no limit.
    #[n(2)]
    pub quota_bytes: Option<u64>,
    /// Its move, if it has one.
    #[n(3)]
    pub current_move: Option<AccountMove>,
}

pub(super) fn list(rows: &dyn Rows, after: Option<AccountId>) -> Result<Page<(AccountId, AccountMove)>, ShelfError> {
    let with_id = |row: &[u8], record: AccountMove| Some((AccountId(key::last_u64(row)?), record));
    page(
        rows,
        key::ACCOUNT_MOVES,
        after.map(key::account_move),
        u32::MAX,
        with_id,
    )
}

pub(super) fn place(rows: &dyn Rows, id: AccountId) -> Result<AccountPlace, ShelfError> {
    let (group, is_erased, own_quota_bytes) = match (rows::account(rows, id)?, rows::removed(rows, id)?) {
        (Some(account), _) => (Some(account.group), false, account.quota_bytes),
        (None, Some(removed)) => (Some(removed.group), removed.is_erased, removed.quota_bytes),
        (None, None) => (None, rows::is_erased(rows, id)?, None),
    };
    let quota_bytes = own_quota_bytes.or(rows::policy(rows)?.default_quota_bytes);
    Ok(AccountPlace {
        group,
        is_erased,
        quota_bytes: quota_bytes.filter(|bytes| *bytes > 0),
        current_move: rows::account_move(rows, id)?,
    })
}
