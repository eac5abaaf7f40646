//! MoveMessages: MOVE (RFC 6851): each message is in one of the two mailboxes at every instant. Counts against no quota,
//! since nothing is added.

use mail_model::{AccountId, MailboxId};
use minicbor::{Decode, Encode};

use crate::command::{Copied, GroupCommand};
use crate::limits::MESSAGES_PER_COMMAND;
use crate::record::ExpungeReason;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, hot_rows};
use crate::uid_set::UidSet;

/// Moves messages atomically.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MoveMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The source mailbox.
    #[n(1)]
    pub from: MailboxId,
    /// The messages, at most [`MESSAGES_PER_COMMAND`]. Those that no longer exist are skipped.
    #[n(2)]
    pub uids: UidSet,
    /// The target mailbox.
    #[n(3)]
    pub to: MailboxId,
}

impl GroupCommand for MoveMessages {
    type Reply = Copied;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Copied, Failure> {
        let messages = hot_rows(buffer, self.account, self.from, &self.uids, MESSAGES_PER_COMMAND)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.selectable_mailbox(self.from)?;
        if self.from != self.to {
            account.check_move(self.to, messages.len() as u64)?;
        }
        let moved = super::copy::copy_all(&mut account, self.from, &messages, self.to)?;
        account.expunge(self.from, &messages, ExpungeReason::Moved)?;
        if moved.target.is_some() {
            account.finish();
        }
        Ok(moved)
    }
}
