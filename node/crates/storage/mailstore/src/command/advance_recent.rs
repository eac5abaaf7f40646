//! AdvanceRecent: a session claims `\Recent` for all messages that no session has claimed yet (RFC 3501, section 2.3.2; DESIGN
//! M8). The claim goes through the log, so no two sessions in the cluster get the same message.

use mail_model::{AccountId, MailboxId};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::rows::{Failure, WriteBuffer};
use crate::state::AccountTxn;

/// Claims the unclaimed `\Recent` messages of a mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceRecent {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
}

/// The UIDs that are recent in the session: `from <= uid < to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ClaimedRecent {
    /// The first UID.
    #[n(0)]
    pub from: u64,
    /// The end of the range, exclusive.
    #[n(1)]
    pub to: u64,
}

impl GroupCommand for AdvanceRecent {
    type Reply = ClaimedRecent;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<ClaimedRecent, Failure> {
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let row = account.selectable_mailbox(self.mailbox)?;
        let claimed = ClaimedRecent {
            from: row.first_recent,
            to: row.uid_next,
        };
        row.first_recent = row.uid_next;
        account.finish_quietly();
        Ok(claimed)
    }
}
