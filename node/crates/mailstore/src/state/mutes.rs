//! Muted threads (RFC 9979), from level 26 on. New mail of such a thread [skips INBOX](super::default_mailbox).
//!
//! A message *mutes* its thread from when it gets `$muted`, or is added with it, until it loses that keyword, gets `\Deleted` or is
//! removed. A thread is muted while one of its messages mutes it.
//!
//! Invariants
//! - A message that mutes has one row in each of the two tables. Those of a deleted mailbox count for nothing, and are swept with it.
//! - Nothing mutes that is in a restored mailbox, or that got the keyword from somebody who may not remove mail from INBOX.
//! - An account that has never used the keyword reads and writes no row here.

use mail_model::{AccountId, Keyword, Level, MailboxId, Rights, SystemFlags, ThreadId, Uid};

use crate::key;
use crate::record::{HotRow, KeywordBits, MailboxRow};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{AccountTxn, INBOX, MessagePlace, cold_row};
use crate::tables::AccountTable;

const MUTED: &str = "$muted";

/// Whether a message of this mailbox has the flags of one that mutes.
pub(crate) fn has_muting_flags(mailbox: &MailboxRow, hot: &HotRow) -> bool {
    let has_keyword = |number: u16| hot.keywords.contains(usize::from(number));
    mailbox.muted_keyword.is_some_and(has_keyword) && !hot.flags.contains(SystemFlags::DELETED)
}

/// Removes the rows of a message that mutes, if it has any.
pub(super) fn remove_mute(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    place: MessagePlace,
) -> Result<(), Failure> {
    let row_key = key::threads::muted_message(account, place);
    if let Some(thread) = buffer.row("muted message", &row_key)? {
        buffer.delete(row_key);
        buffer.delete(key::threads::member(AccountTable::MutedThread, account, thread, place));
    }
    Ok(())
}

impl AccountTxn<'_, '_, '_> {
    /// Notes the number of `$muted` if it is among the `used` ones of a mailbox's `keywords`. So a change of a message need not
    /// read those.
    pub(super) fn note_muted_keyword(
        &mut self,
        mailbox: MailboxId,
        keywords: &[Keyword],
        used: &KeywordBits,
    ) -> Result<(), Failure> {
        let is_muted = |number: &usize| {
            keywords
                .get(*number)
                .is_some_and(|it| it.as_str().eq_ignore_ascii_case(MUTED))
        };
        if let Some(number) = used.iter().find(is_muted)
            && self.buffer.level() >= Level::SNOOZE
        {
            self.mailbox(mailbox)?.muted_keyword = u16::try_from(number).ok();
        }
        Ok(())
    }

    /// Follows a change of a message. `None` stands for a message that does not exist. The cold row of a new one has to be written.
    pub(super) fn update_mute(
        &mut self,
        place: MessagePlace,
        before: Option<&HotRow>,
        after: Option<&HotRow>,
    ) -> Result<(), Failure> {
        let (account, (mailbox, uid)) = (self.account, place);
        let row = &*self.mailbox(mailbox)?;
        let [had_flags, has_flags] = [before, after].map(|hot| hot.is_some_and(|hot| has_muting_flags(row, hot)));
        if had_flags && !has_flags {
            remove_mute(self.buffer, account, place)?;
        } else if has_flags && !had_flags && self.may_mute()? && !self.is_restored(mailbox)? {
            let thread = cold_row(self.buffer, account, mailbox, uid)?.thread;
            let member = key::threads::member(AccountTable::MutedThread, account, thread, place);
            self.buffer.put_bytes(member, Vec::new());
            self.buffer.put(key::threads::muted_message(account, place), &thread);
            self.row.has_muted = true;
        }
        Ok(())
    }

    /// Otherwise, whoever may write to one mailbox could keep any conversation out of the owner's INBOX.
    fn may_mute(&mut self) -> Result<bool, Failure> {
        let Some(actor) = self.buffer.actor() else {
            return Ok(true);
        };
        let rights = actor.rights_with(self.mailbox(INBOX)?.grants.as_ref());
        Ok(rights.contains(Rights::REMOVE))
    }

    pub(super) fn is_muted(&self, thread: ThreadId) -> Result<bool, Failure> {
        if !self.row.has_muted {
            return Ok(false);
        }
        let (table, account) = (AccountTable::MutedThread, self.account);
        let mut range = key::threads::members(table, account, thread);
        loop {
            let Some((row_key, _)) = self.buffer.rows(&range, 1)?.pop() else {
                return Ok(false);
            };
            let (_, (mailbox, _)) =
                key::threads::member_of(&row_key).ok_or_else(|| missing("id of a muted message"))?;
            if self.buffer.bytes(&key::mailbox(account, mailbox))?.is_some() {
                return Ok(true);
            }
            let last_of_mailbox = key::threads::member(table, account, thread, (mailbox, Uid::MAX));
            range = key::after(range, Some(last_of_mailbox));
        }
    }
}
