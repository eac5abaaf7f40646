//! RecordLogins: stores the time of the last login of some accounts.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::ChangeReply;
use crate::limits::LOGINS_BATCH_MAX;
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Sets the last login of accounts to the log timestamp. Skips accounts that no longer exist.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordLogins {
    /// The accounts.
    #[n(0)]
    pub accounts: Vec<AccountId>,
}

impl RecordLogins {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        if self.accounts.len() > LOGINS_BATCH_MAX {
            return Err(Rejection::too_many("logins in one command", LOGINS_BATCH_MAX).into());
        }
        for &id in &self.accounts {
            if let Some(mut account) = rows::account(txn, id)? {
                account.last_login_ms = Some(applied.log_time_ms);
                rows::write(txn, key::account(id), &account);
            }
        }
        Ok(ChangeReply::Done)
    }
}
