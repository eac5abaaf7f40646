//! The mailbox of a delivery that no script directs elsewhere: Junk for spam (from level 8 on), Archive for a
//! [muted thread](super::mutes) (from level 26 on), and otherwise INBOX.
//!
//! Invariants
//! - An account without such a mailbox gets one, and is subscribed to it (incident i19).
//! - Nothing here rejects a delivery: on any obstacle the message goes to INBOX (incident i24).

use mail_model::{MailboxId, SpecialUse, ThreadId};

use super::special::special_use_holders;
use super::{AccountTxn, INBOX, TOP, all_mailboxes, child, has_room};
use crate::rows::Failure;

impl AccountTxn<'_, '_, '_> {
    /// The mailbox for a new message of `thread`.
    pub(crate) fn default_mailbox(&mut self, is_junk: bool, thread: ThreadId) -> Result<MailboxId, Failure> {
        let special = if is_junk {
            self.special_mailbox(SpecialUse::Junk)?
        } else if self.is_muted(thread)? {
            self.special_mailbox(SpecialUse::Archive)?
        } else {
            None
        };
        Ok(special.unwrap_or(INBOX))
    }

    /// Returns the account's mailbox with a use, if it can accept one more message.
    fn special_mailbox(&mut self, special: SpecialUse) -> Result<Option<MailboxId>, Failure> {
        let mailboxes = all_mailboxes(self.buffer, self.account)?;
        let holder = special_use_holders(&mailboxes).remove(&special);
        let Some(row) = holder.and_then(|id| mailboxes.get(&id)) else {
            return self.create_special_mailbox(special);
        };
        Ok(has_room(self.buffer.level(), row).then_some(row.id))
    }

    fn create_special_mailbox(&mut self, special: SpecialUse) -> Result<Option<MailboxId>, Failure> {
        let (name, special) = (special.mailbox(), Some(special));
        let id = match child(self.buffer, self.account, TOP, name)? {
            None => match self.create(TOP, name, special) {
                Err(Failure::Rejected(_)) => return Ok(None),
                created => created?,
            },
            // The mailbox was deleted while it had children.
            Some(id) if self.mailbox(id)?.no_select && !self.is_restored(id)? => {
                let row = self.touch(id)?;
                (row.no_select, row.special_use) = (false, special);
                id
            }
            // The user has given the mailbox of this name the Trash use.
            Some(_) => return Ok(None),
        };
        // Some mail clients show only subscribed mailboxes.
        self.try_subscribe(name)?;
        Ok(Some(id))
    }
}
