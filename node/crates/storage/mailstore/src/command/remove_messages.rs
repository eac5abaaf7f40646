//! RemoveMessages: the second half of a MOVE to another account. It deletes messages whether or not they have `\Deleted`.

use mail_model::{AccountId, Level, MailboxId};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::MESSAGES_PER_COMMAND;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, DeletedMailFate, hot_rows};
use crate::uid_set::UidSet;

/// Deletes messages.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The messages, at most [`MESSAGES_PER_COMMAND`]. Those that no longer exist are skipped.
    #[n(2)]
    pub uids: UidSet,
    /// Whether they are retained for undelete.
    #[n(3)]
    pub retains_deleted: bool,
}

impl GroupCommand for RemoveMessages {
    type Reply = ();

    fn level(&self) -> Level {
        Level::SHARING
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let messages = hot_rows(buffer, self.account, self.mailbox, &self.uids, MESSAGES_PER_COMMAND)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.selectable_mailbox(self.mailbox)?;
        let fate = if self.retains_deleted {
            DeletedMailFate::Retained
        } else {
            DeletedMailFate::Discarded
        };
        if !messages.is_empty() {
            account.delete(self.mailbox, &messages, fate)?;
            account.finish();
        }
        Ok(())
    }
}
