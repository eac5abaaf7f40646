//! Pop3Quit: the UPDATE state of POP3 (RFC 1939, section 6) as one command (DESIGN M9). It carries UIDVALIDITY and UIDs, so it
//! deletes the messages that the session listed even if the lock was lost.

use mail_model::{AccountId, MailboxId, UidValidity};
use minicbor::{Decode, Encode};

use crate::command::{DeleteCommand, GroupCommand};
use crate::id::LockId;
use crate::limits::MESSAGES_PER_COPY;
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, DeletedMailFate, hot_rows};
use crate::uid_set::UidSet;

/// Deletes the marked messages and replies with their count. A message that another session has expunged is not counted and is no
/// error.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Pop3Quit {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The UIDVALIDITY under which the session listed them.
    #[n(2)]
    pub uid_validity: UidValidity,
    /// The messages marked by DELE, at most [`MESSAGES_PER_COPY`].
    #[n(3)]
    pub uids: UidSet,
    /// The session's lock, released if it is still held.
    #[n(4)]
    pub holder: LockId,
}

impl GroupCommand for Pop3Quit {
    type Reply = u32;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<u32, Failure> {
        self.delete(buffer, DeletedMailFate::Discarded)
    }
}

impl DeleteCommand for Pop3Quit {
    fn delete(&self, buffer: &mut WriteBuffer<'_, '_>, fate: DeletedMailFate) -> Result<u32, Failure> {
        let messages = hot_rows(buffer, self.account, self.mailbox, &self.uids, MESSAGES_PER_COPY)?;
        super::maildrop_lock::unlock(buffer, self.account, self.holder)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        if account.selectable_mailbox(self.mailbox)?.uid_validity != self.uid_validity {
            return Err(Rejection::UidValidityChanged.into());
        }
        account.delete(self.mailbox, &messages, fate)?;
        if !messages.is_empty() {
            account.finish();
        }
        Ok(u32::try_from(messages.len()).unwrap_or(u32::MAX))
    }
}
