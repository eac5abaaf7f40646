//! SetQuota: how many bytes an account may hold. A quota below the current usage deletes nothing.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::rows::{Failure, WriteBuffer};
use crate::state::AccountTxn;

/// Sets an account's quota.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetQuota {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Bytes; `None` for no limit.
    #[n(1)]
    pub quota_bytes: Option<u64>,
}

impl GroupCommand for SetQuota {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.row.quota_bytes = self.quota_bytes;
        account.finish_quietly();
        Ok(())
    }
}
