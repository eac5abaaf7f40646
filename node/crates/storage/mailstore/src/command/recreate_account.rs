//! RecreateAccount: gives empty mailboxes to an account that its group has lost in a recovery. From level 30 on.
//!
//! Nodes and open sessions may still have the lost message lists in memory. The counters therefore begin above all that the account
//! can have used, so that those lists are replaced, and no UID gets a second meaning in a session (DESIGN P2).

use mail_model::Level;
use minicbor::{Decode, Encode};

use super::resume_after_recovery::{SkipVisibility, advance_account_counters};
use crate::command::{EnsureAccount, GroupCommand};
use crate::rows::{Failure, WriteBuffer};

/// Creates an account if it is missing. Replies whether it is new.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecreateAccount {
    /// The account and its quota.
    #[n(0)]
    pub ensure: EnsureAccount,
    /// How many UIDs, modseqs, mailbox ids and UIDVALIDITYs to skip.
    #[n(1)]
    pub skip_count: u32,
}

impl GroupCommand for RecreateAccount {
    type Reply = bool;

    fn level(&self) -> Level {
        Level::ONE_ZERO
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let is_new = self.ensure.apply(buffer)?;
        if is_new {
            advance_account_counters(buffer, self.ensure.account, self.skip_count, SkipVisibility::Now)?;
        }
        Ok(is_new)
    }
}
