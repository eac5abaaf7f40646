//! Trains the spam filters with the messages that a user marks as `$Junk` or `$NotJunk`.

use mail_model::{FlagSet, Uid};
use mailstore::front::MailboxView;
use screening::learning::junk_keyword;

use crate::MailLayer;
use crate::limits::MESSAGES_PER_YIELD;

impl MailLayer {
    /// Records that the messages `uids`, ascending, have got `flags`. `before` must not show that change yet.
    pub fn record_added_flags(
        &self,
        before: &MailboxView,
        flags: &FlagSet,
        uids: impl DoubleEndedIterator<Item = Uid>,
    ) {
        let Some((keyword, is_spam)) = junk_keyword(flags) else {
            return;
        };
        // The store has dropped the keyword of a reader who may not set it.
        if !before.selected().info.rights().contains(mail_model::Rights::WRITE) {
            return;
        }
        let number = before.keywords().iter().position(|known| known == keyword);
        let lacked_keyword = |uid: &Uid| {
            let entry = before.seq_of(*uid).and_then(|seq| before.entry(seq));
            entry.is_some_and(|entry| entry.keywords.iter().all(|other| Some(other) != number))
        };
        let marked = uids.rev().take(MESSAGES_PER_YIELD).filter(lacked_keyword);
        self.screening
            .record_keyword(before.account(), before.mailbox(), is_spam, marked);
    }
}
