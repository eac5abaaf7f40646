//! Muted threads (RFC 9979), from level 26 on. New mail of such a thread [skips INBOX](super::default_mailbox).
//!
//! A message *mutes* its thread from when it gets `$muted`, or is added with it, until it loses that keyword, gets `\Deleted` or is
//! removed. A thread is muted while one of its messages mutes it.
//!
//! Invariants
//! - A message that mutes has one row in each of the two tables. Those of a deleted mailbox count for nothing, and are swept with it.
//! - Nothing mutes that is in a restored mailbox.
//! - Only somebody who may read INBOX and remove mail from it can add the keyword. A copy keeps it, whoever makes that.
//! - An account that has never used the keyword reads and writes no row here.
//!
//! [Threads](super::threads) rest on ids that senders choose. Somebody who knows an id in a muted thread can send a message into it
//! under the id of another message. Replies to that message are then muted too. They are unread in Archive.

use mail_model::{AccountId, FlagSet, Keyword, Level, MailboxId, Rights, SystemFlags, ThreadId, Uid};

use crate::key;
use crate::record::{HotRow, KeywordBits, MailboxRow};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{AccountTxn, INBOX, MessagePlace, Visitor, allow_if, cold_row};
use crate::tables::AccountTable;

const MUTED: &str = "$muted";

fn is_mute_keyword(keyword: &Keyword) -> bool {
    keyword.as_str().eq_ignore_ascii_case(MUTED)
}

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
        let is_muted = |number: &usize| keywords.get(*number).is_some_and(is_mute_keyword);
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
        } else if has_flags && !had_flags && !self.is_restored(mailbox)? {
            let thread = cold_row(self.buffer, account, mailbox, uid)?.thread;
            let member = key::threads::member(AccountTable::MutedThread, account, thread, place);
            self.buffer.put_bytes(member, Vec::new());
            self.buffer.put(key::threads::muted_message(account, place), &thread);
            self.row.has_muted = true;
        }
        Ok(())
    }

    /// Returns `wanted`, but without `$muted` if `old` lacks that and the sender of the command may not add it.
    pub(crate) fn without_forbidden_mute(
        &mut self,
        mailbox: MailboxId,
        old: &KeywordBits,
        mut wanted: KeywordBits,
    ) -> Result<KeywordBits, Failure> {
        if self.buffer.actor().is_some()
            && let Some(number) = self.mailbox(mailbox)?.muted_keyword.map(usize::from)
            && wanted.contains(number)
            && !old.contains(number)
            && !self.may_mute()?
        {
            wanted.remove(number);
        }
        Ok(wanted)
    }

    /// Rejects a change of an email's flags that adds `$muted`, if the sender of the command may not add it.
    pub(crate) fn check_mute(&self, old: &FlagSet, new: &FlagSet) -> Result<(), Failure> {
        let [had_keyword, has_keyword] = [old, new].map(|flags| flags.keywords.iter().any(is_mute_keyword));
        allow_if(had_keyword || !has_keyword || self.may_mute()?)?;
        Ok(())
    }

    /// Otherwise, whoever may write to one mailbox could keep any conversation out of the owner's INBOX, and a reader of Archive
    /// could read it there.
    fn may_mute(&self) -> Result<bool, Failure> {
        let Some(actor) = self.buffer.actor().filter(|_| self.buffer.level() >= Level::SNOOZE) else {
            return Ok(true);
        };
        let rights = Visitor::new(&*self.buffer, self.account, &actor).rights(INBOX)?;
        Ok(rights.contains(Rights::PRESET_READ | Rights::REMOVE))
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
