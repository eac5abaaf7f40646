//! What a group has of an account, as a move sees it.

use mail_model::{AccountId, LogIndex};
use minicbor::{Decode, Encode};

use super::moves::move_row;
use crate::key;
use crate::record::{MoveRow, MoveState};
use crate::rows::{Failure, Rows};

/// What one group has of an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Holding {
    /// `None` if the account has never taken part in a move here.
    #[n(0)]
    pub marker: Option<MoveRow>,
    /// Whether the group has an account row.
    #[n(1)]
    pub has_account_row: bool,
    /// Whether the group has begun to erase the account.
    #[n(2)]
    pub is_erased: bool,
}

impl Holding {
    pub(crate) fn read(rows: &impl Rows, account: AccountId) -> Result<Self, Failure> {
        Ok(Self {
            marker: move_row(rows, account)?,
            has_account_row: rows.bytes(&key::account(account))?.is_some(),
            is_erased: rows.bytes(&key::erased(account))?.is_some(),
        })
    }

    /// Whether the group serves the account.
    #[must_use]
    pub fn is_live(&self) -> bool {
        self.has_account_row && self.marker.as_ref().and_then(MoveRow::redirect).is_none()
    }

    /// The state in the marker.
    #[must_use]
    pub fn state(&self) -> Option<&MoveState> {
        self.marker.as_ref().map(|marker| &marker.state)
    }

    /// Changes whenever [`Self::state`] becomes another variant.
    #[must_use]
    pub fn version(&self) -> LogIndex {
        self.marker.as_ref().map_or(LogIndex(0), |marker| marker.changed)
    }
}
