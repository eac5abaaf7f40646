//! Snoozed messages (draft-ietf-extra-email-snooze, RFC 9979), from level 26 on.
//!
//! | state of a message | rows | next |
//! |---|---|---|
//! | waiting | its cold row has a pending [`Snooze`]; a [`SnoozeRow`]; a due row | woken, or ordinary if it is moved |
//! | woken | its cold row says when and where it has returned. Copies keep that, so that lists can sort by it | waiting, ordinary |
//!
//! A message wakes when a sweep finds it due, when a reply arrives, and when its mailbox is deleted or moved into Trash. The same
//! entry moves it, clears `\Seen` and sets `$new`. Undelete and a restore in place make a message that was waiting wait again.
//!
//! Invariants
//! - A live message has a [`SnoozeRow`] and a due row exactly while it is waiting. The account row counts them.
//! - A cold row changes only in the step that adds its message. So a message gets a new UID with a new snooze.
//! - Waking is never rejected, and depends on no quota, special use or right. It is the owner's mail that would stay hidden.
//! - A message with `\Deleted` does not wake, because some clients move and delete without EXPUNGE. It is tried again later.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, EmailId, FlagSet, Keyword, MailboxId, SpecialUse, SystemFlags, ThreadId, Uid};
use replication::KeyRange;

use super::special::mailboxes_in_trash;
use crate::limits::{KEYWORDS_PER_MESSAGE, MESSAGES_PER_COMMAND, SNOOZE_RETRY_MS, SNOOZED_PER_ACCOUNT};
use crate::record::{ColdRow, Due, ExpungeReason, HotRow, Snooze, SnoozeRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{AccountTxn, INBOX, all_mailboxes, cold_row, due_row, has_room, hot_row, keywords_row};
use crate::tables::AccountTable;
use crate::{codec, key};

/// The keyword of a message that has woken.
const NEW: &str = "$new";

/// A message by its mailbox and UID.
pub(crate) type MessagePlace = (MailboxId, Uid);

/// A message that is waiting.
pub(crate) struct WaitingMessage {
    pub(crate) thread: ThreadId,
    pub(crate) place: MessagePlace,
    pub(crate) row: SnoozeRow,
}

impl WaitingMessage {
    /// Decodes a row of [`AccountTable::Snoozed`].
    pub(super) fn from_row(row_key: &[u8], bytes: &[u8]) -> Result<Self, Failure> {
        let (thread, place) = key::threads::member_of(row_key).ok_or_else(|| missing("id of a snoozed message"))?;
        let row = codec::decode("snooze row", bytes)?;
        Ok(Self { thread, place, row })
    }

    pub(crate) fn due_key(&self, account: AccountId) -> Vec<u8> {
        due_row(self.row.due_ms, &Due::Snoozed(account, self.place.0, self.place.1))
    }
}

/// All messages of an account that are waiting.
pub(crate) fn waiting_messages(rows: &impl Rows, account: AccountId) -> Result<Vec<WaitingMessage>, Failure> {
    waiting_in(rows, &key::table_of_account(AccountTable::Snoozed, account), usize::MAX)
}

fn waiting_in(rows: &impl Rows, range: &KeyRange, limit: usize) -> Result<Vec<WaitingMessage>, Failure> {
    let found = rows.rows(range, limit)?;
    let messages = found
        .iter()
        .map(|(row_key, bytes)| WaitingMessage::from_row(row_key, bytes));
    messages.collect()
}

/// Wakes the messages whose due rows a sweep has removed. Returns how many have woken.
pub(crate) fn wake_due(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    places: &[MessagePlace],
) -> Result<u32, Failure> {
    // An account that is being erased has no row.
    let Some(row) = buffer.row("account row", &key::account(account))? else {
        return Ok(0);
    };
    let mut txn = AccountTxn::with_row(buffer, account, row);
    let woken = txn.wake(places, txn.now_seconds())?;
    if woken > 0 {
        txn.finish();
    }
    Ok(woken)
}

/// Wakes the messages whose mailbox a RENAME has put into Trash. Many clients delete a mailbox that way, and Trash expires.
pub(crate) fn wake_in_trash(buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    let trash = mailboxes_in_trash(&all_mailboxes(buffer, account)?);
    let places = waiting_messages(buffer, account)?
        .into_iter()
        .map(|message| message.place);
    let places = Vec::from_iter(places.filter(|(mailbox, _)| trash.contains(mailbox)));
    wake_due(buffer, account, &places).map(drop)
}

impl AccountTxn<'_, '_, '_> {
    /// Whether the account is below its limit of waiting messages.
    pub(crate) fn can_snooze_more(&self) -> bool {
        self.row.snoozed.unwrap_or(0) < SNOOZED_PER_ACCOUNT
    }

    /// The mailbox that had a use before the step. `None` also in an account without a change log.
    pub(crate) fn logged_holder(&self, special: SpecialUse) -> Option<MailboxId> {
        self.row.change_log.as_ref()?.special_uses.get(&special).copied()
    }

    /// Gives a message another snooze, or none. Returns whether that has changed it.
    pub(crate) fn set_snooze(
        &mut self,
        (mailbox, mut uid): MessagePlace,
        snooze: Option<Snooze>,
    ) -> Result<bool, Failure> {
        let account = self.account;
        if cold_row(self.buffer, account, mailbox, uid)?.snooze == snooze {
            return Ok(false);
        }
        if !self.buffer.has_written(&key::cold(account, mailbox, uid)) {
            let hot = hot_row(self.buffer, account, mailbox, uid)?.ok_or_else(|| missing("hot row"))?;
            let copy = self.copy(mailbox, uid, &hot, mailbox)?;
            self.expunge(mailbox, &[(uid, hot)], ExpungeReason::Moved)?;
            uid = copy;
        }
        let mut cold = cold_row(self.buffer, account, mailbox, uid)?;
        self.end_waiting((mailbox, uid), &cold)?;
        if snooze.is_some() && !self.can_snooze_more() {
            return Err(Rejection::TooManySnoozed.into());
        }
        cold.snooze = snooze;
        self.buffer.put(key::cold(account, mailbox, uid), &cold);
        self.begin_waiting((mailbox, uid), &cold, 0);
        Ok(true)
    }

    /// If `cold` has a pending snooze, writes the rows that wake its message, though not before the log time `earliest_ms`.
    pub(super) fn begin_waiting(&mut self, place: MessagePlace, cold: &ColdRow, earliest_ms: u64) {
        let Some(snooze) = cold.snooze.filter(Snooze::is_pending) else {
            return;
        };
        let (account, thread, due_ms) = (self.account, cold.thread, snooze.until_ms().max(earliest_ms));
        let row = SnoozeRow { snooze, due_ms };
        let row_key = key::threads::member(AccountTable::Snoozed, account, thread, place);
        let due_key = WaitingMessage { thread, place, row }.due_key(account);
        self.buffer.put(row_key, &row);
        self.buffer.put_bytes(due_key, Vec::new());
        self.row.snoozed = Some(self.row.snoozed.unwrap_or(0) + 1);
    }

    /// Removes what [`Self::begin_waiting`] has written.
    pub(super) fn end_waiting(&mut self, place: MessagePlace, cold: &ColdRow) -> Result<(), Failure> {
        if cold.snooze.is_none_or(|snooze| snooze.has_woken) {
            return Ok(());
        }
        let (account, thread) = (self.account, cold.thread);
        let row_key = key::threads::member(AccountTable::Snoozed, account, thread, place);
        if let Some(row) = self.buffer.row("snooze row", &row_key)? {
            self.buffer.delete(row_key);
            self.buffer
                .delete(WaitingMessage { thread, place, row }.due_key(account));
            self.row.snoozed = self.row.snoozed.filter(|count| *count > 1).map(|count| count - 1);
        }
        Ok(())
    }

    /// Wakes the thread of a message that was received at the second `time`, and stored in `mailboxes`. That has to be in INBOX, or
    /// where the snoozed mail returns to, so that spam and the owner's sent mail wake nothing.
    pub(crate) fn wake_thread(&mut self, thread: ThreadId, mailboxes: &[MailboxId], time: i64) -> Result<(), Failure> {
        if self.row.snoozed.is_none() {
            return Ok(());
        }
        let range = key::threads::members(AccountTable::Snoozed, self.account, thread);
        let mut waiting = waiting_in(self.buffer, &range, MESSAGES_PER_COMMAND)?;
        waiting.retain(|message| mailboxes.contains(&INBOX) || mailboxes.contains(&message.row.snooze.target));
        let places = Vec::from_iter(waiting.iter().map(|message| message.place));
        self.wake(&places, time).map(drop)
    }

    /// Wakes the messages of a mailbox that this command is about to delete. Those that cannot wake are deleted with it.
    pub(crate) fn wake_before_deletion(&mut self, mailbox: MailboxId) -> Result<(), Failure> {
        if self.row.snoozed.is_none() {
            return Ok(());
        }
        let (account, waiting) = (self.account, waiting_messages(self.buffer, self.account)?);
        let mut places = Vec::from_iter(waiting.iter().map(|message| message.place));
        places.retain(|place| place.0 == mailbox);
        self.wake(&places, self.now_seconds())?;
        for place in places {
            if let Some(cold) = self
                .buffer
                .row::<ColdRow>("cold row", &key::cold(account, mailbox, place.1))?
            {
                self.end_waiting(place, &cold)?;
            }
        }
        Ok(())
    }

    fn now_seconds(&self) -> i64 {
        (self.buffer.now_ms() / 1_000).cast_signed()
    }

    /// Wakes those of the messages that are waiting, as of the second `time`. Returns how many have woken.
    fn wake(&mut self, places: &[MessagePlace], time: i64) -> Result<u32, Failure> {
        let (account, mut woken, mut trash) = (self.account, 0, None);
        let mut expunged = BTreeMap::<MailboxId, Vec<_>>::new();
        for &(mailbox, uid) in places {
            let Some(hot) = hot_row(self.buffer, account, mailbox, uid)? else {
                continue;
            };
            let cold = cold_row(self.buffer, account, mailbox, uid)?;
            let Some(snooze) = cold.snooze.filter(Snooze::is_pending) else {
                continue;
            };
            let target = self.wake_target((mailbox, snooze.target), &mut trash)?;
            if hot.flags.contains(SystemFlags::DELETED) || self.mailbox(target)?.next_uid() > u64::from(u32::MAX) {
                let retry_ms = self.buffer.now_ms().saturating_add(SNOOZE_RETRY_MS);
                self.end_waiting((mailbox, uid), &cold)?;
                self.begin_waiting((mailbox, uid), &cold, retry_ms);
                continue;
            }
            let snooze = Snooze {
                until: time,
                target,
                has_woken: true,
            };
            for ((from, old_uid), old) in self.move_back((mailbox, uid), hot, cold, snooze)? {
                expunged.entry(from).or_default().push((old_uid, old));
            }
            woken += 1;
        }
        for (mailbox, messages) in expunged {
            self.retain_bodies(mailbox, &messages, ExpungeReason::Moved)?;
        }
        Ok(woken)
    }

    /// Whether a mailbox exists and can take another message.
    pub(crate) fn takes_woken_mail(&mut self, id: MailboxId) -> Result<bool, Failure> {
        let level = self.buffer.level();
        let has_place = match self.mailbox(id) {
            Ok(row) => !row.no_select && has_room(level, row),
            Err(Failure::Rejected(_)) => false,
            Err(failure) => return Err(failure),
        };
        Ok(has_place && !self.is_restored(id)?)
    }

    /// Where a message in `from` goes that is to return to `wanted`. `trash` caches the mailboxes in Trash, which count as deleted.
    fn wake_target(
        &mut self,
        (from, wanted): (MailboxId, MailboxId),
        trash: &mut Option<BTreeSet<MailboxId>>,
    ) -> Result<MailboxId, Failure> {
        if wanted == INBOX || wanted == from || !self.takes_woken_mail(wanted)? {
            return Ok(INBOX);
        }
        if trash.is_none() {
            *trash = Some(mailboxes_in_trash(&all_mailboxes(self.buffer, self.account)?));
        }
        let is_deleted = trash.as_ref().is_some_and(|trash| trash.contains(&wanted));
        Ok(if is_deleted { INBOX } else { wanted })
    }

    /// Moves a message to the target of `snooze`, unread and with `$new`. It replaces a copy that is there already. Returns the
    /// messages that it has expunged, whose bodies the caller has to retain.
    fn move_back(
        &mut self,
        place: MessagePlace,
        hot: HotRow,
        cold: ColdRow,
        snooze: Snooze,
    ) -> Result<Vec<(MessagePlace, HotRow)>, Failure> {
        let mut replaced = vec![(place, hot.clone())];
        replaced.extend(self.other_copy_in(snooze.target, cold.email, place)?);
        let mut flags = FlagSet::default();
        for ((mailbox, _), old) in &replaced {
            let old = old.flag_set(&keywords_row(self.buffer, self.account, *mailbox)?.keywords);
            flags.system |= old.system;
            old.keywords.into_iter().for_each(|keyword| flags.add_keyword(keyword));
        }
        flags.add_keyword(Keyword::new(NEW).expect("an atom"));
        flags.keywords.truncate(KEYWORDS_PER_MESSAGE);
        let hot = HotRow {
            flags: flags.system.without(SystemFlags::SEEN),
            keywords: self.keyword_bits_in(snooze.target, &flags.keywords)?,
            modseq: self.modseq,
            created_modseq: self.modseq,
            // No UIDL is used twice (DESIGN M9).
            has_pop3_identity: false,
            ..hot
        };
        let cold = ColdRow {
            saved_ms: self.buffer.now_ms(),
            pop3: None,
            snooze: Some(snooze),
            arrived_ms: self.kept_arrival(&cold),
            ..cold
        };
        self.insert(snooze.target, None, &hot, &cold)?;
        for ((mailbox, uid), old) in &replaced {
            self.expunge_one(*mailbox, *uid, old)?;
        }
        Ok(replaced)
    }

    /// A copy of an email in `mailbox` that has no `\Deleted`, other than the one at `own`. Finds none without a change log.
    fn other_copy_in(
        &self,
        mailbox: MailboxId,
        email: EmailId,
        own: MessagePlace,
    ) -> Result<Option<(MessagePlace, HotRow)>, Failure> {
        for (row_key, _) in self
            .buffer
            .rows(&key::email_copies_in(self.account, email, mailbox), 2)?
        {
            let uid = key::email_copy_of(&row_key).ok_or_else(|| missing("id of a copy"))?.uid;
            // These rows are as they were before the step.
            if let Some(hot) = hot_row(self.buffer, self.account, mailbox, uid)?
                && (mailbox, uid) != own
                && !hot.flags.contains(SystemFlags::DELETED)
            {
                return Ok(Some(((mailbox, uid), hot)));
            }
        }
        Ok(None)
    }
}
