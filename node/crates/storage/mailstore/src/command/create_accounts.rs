//! CreateAccounts: many [`EnsureAccount`] in one log entry, for imports. From level 27 on.
//!
//! Invariant: an account that the group has, has erased, or has passed to another group stays as it is.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::{EnsureAccount, GroupCommand};
use crate::key;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::check_writable;

/// Creates the accounts that are new to the group. Replies for each whether it was created.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CreateAccounts {
    /// The accounts.
    #[n(0)]
    pub accounts: Vec<EnsureAccount>,
}

impl GroupCommand for CreateAccounts {
    type Reply = Vec<bool>;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Vec<bool>, Failure> {
        let mut created = Vec::with_capacity(self.accounts.len());
        for command in &self.accounts {
            let is_here = match check_writable(buffer, command.account) {
                Ok(()) => true,
                Err(Failure::Rejected(_)) => false,
                Err(error) => return Err(error),
            };
            let is_erased = buffer.bytes(&key::erased(command.account))?.is_some();
            created.push(is_here && !is_erased && command.apply(buffer)?);
        }
        Ok(created)
    }

    fn level(&self) -> Level {
        Level::ACCOUNT_BATCHES
    }
}
