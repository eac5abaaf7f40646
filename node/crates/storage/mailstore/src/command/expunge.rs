//! Expunge: EXPUNGE, CLOSE and UID EXPUNGE (RFC 3501, sections 6.4.2 and 6.4.3; RFC 4315, section 2.1).

use mail_model::{AccountId, MailboxId, ModSeq, SystemFlags};
use minicbor::{Decode, Encode};

use crate::command::{DeleteCommand, GroupCommand};
use crate::limits::MESSAGES_PER_COMMAND;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, DeletedMailFate, hot_rows};
use crate::uid_set::UidSet;

/// Expunges messages that have `\Deleted`.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Expunge {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The candidate messages, at most [`MESSAGES_PER_COMMAND`]. Only those that have `\Deleted` when the command is applied are
    /// expunged.
    #[n(2)]
    pub uids: UidSet,
}

/// What was expunged.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Expunged {
    /// The messages.
    #[n(0)]
    pub uids: UidSet,
    /// The modseq of the expunge.
    #[n(1)]
    pub modseq: ModSeq,
}

impl GroupCommand for Expunge {
    type Reply = Expunged;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Expunged, Failure> {
        self.delete(buffer, DeletedMailFate::Discarded)
    }
}

impl DeleteCommand for Expunge {
    fn delete(&self, buffer: &mut WriteBuffer<'_, '_>, fate: DeletedMailFate) -> Result<Expunged, Failure> {
        let mut messages = hot_rows(buffer, self.account, self.mailbox, &self.uids, MESSAGES_PER_COMMAND)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.selectable_mailbox(self.mailbox)?;
        let modseq = account.modseq;
        messages.retain(|(_, hot)| hot.flags.contains(SystemFlags::DELETED));
        account.delete(self.mailbox, &messages, fate)?;
        if !messages.is_empty() {
            account.finish();
        }
        Ok(Expunged {
            uids: messages.iter().map(|(uid, _)| *uid).collect(),
            modseq,
        })
    }
}
