//! Messages of a mailbox: adding, changing, expunging, and finding them.
//!
//! Invariants
//! - Every live message has a hot row, a cold row and one change row at its modseq, and holds one reference to its body.
//! - An expunged message has a tombstone and a change row at the tombstone's modseq. It holds its reference until the tombstone
//!   releases the body (DESIGN M3, M11). If [undelete retains](super::deleted) the message, the retained row takes over the
//!   reference.
//! - UIDs are assigned in ascending order and never reused.

use mail_model::{AccountId, EmailId, InternalDate, Keyword, Level, MailboxId, SpecialUse, SystemFlags, ThreadId, Uid};

use crate::key;
use crate::limits::PREFIX_BYTES_MAX;
use crate::record::{
    Amount, ColdRow, ExpungeReason, HotRow, KeywordBits, MailboxRow, Pop3Identity, RetainedMessage, TombstoneRow,
};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, missing};
use crate::state::tombstones::tombstone_due_key;
use crate::state::{
    AccountTxn, DeletedMailFate, StoredBody, add_body_reference, check_imported_uidl, keywords_row, registered_bits,
};
use crate::uid_set::UidSet;

/// The value of a change row, which gives the kind of change at its modseq.
pub(crate) const CHANGED: &[u8] = &[0];
/// See [`CHANGED`].
pub(crate) const EXPUNGED: &[u8] = &[1];

/// A message to be added to a mailbox.
#[derive(Clone)]
pub(crate) struct NewMailboxMessage {
    pub(crate) flags: SystemFlags,
    pub(crate) keywords: KeywordBits,
    pub(crate) date: InternalDate,
    pub(crate) email: EmailId,
    pub(crate) thread: ThreadId,
    pub(crate) prefix: Vec<u8>,
    pub(crate) pop3: Option<Pop3Identity>,
    pub(crate) downgraded_size: Option<u32>,
    pub(crate) body: StoredBody,
}

impl AccountTxn<'_, '_, '_> {
    /// Adds a message under the next UID.
    pub(crate) fn add(&mut self, mailbox: MailboxId, message: NewMailboxMessage) -> Result<Uid, Failure> {
        self.add_as(mailbox, None, message)
    }

    /// Like `add`. An imported message may keep `source_uid`.
    pub(crate) fn add_as(
        &mut self,
        mailbox: MailboxId,
        source_uid: Option<Uid>,
        message: NewMailboxMessage,
    ) -> Result<Uid, Failure> {
        if message.prefix.len() > PREFIX_BYTES_MAX {
            return Err(Rejection::Limit(LimitKind::Size).into());
        }
        let size = |body: u64| u32::try_from(body + message.prefix.len() as u64);
        let too_large = |_| Rejection::Limit(LimitKind::Size);
        let hot = HotRow {
            flags: message.flags,
            keywords: message.keywords,
            modseq: self.modseq,
            created_modseq: self.modseq,
            date: message.date,
            size: size(message.body.facts.size).map_err(too_large)?,
            pop3_size: message
                .downgraded_size
                .unwrap_or(size(message.body.facts.pop3_size).map_err(too_large)?),
            body: message.body.id,
            has_pop3_identity: message.pop3.is_some(),
            has_downgrade: message.downgraded_size.is_some(),
        };
        let cold = ColdRow {
            email: message.email,
            thread: message.thread,
            prefix: message.prefix,
            saved_ms: self.buffer.now_ms(),
            pop3: message.pop3,
            snooze: None,
            arrived_ms: None,
        };
        self.insert(mailbox, source_uid, &hot, &cold)
    }

    /// Puts a copy of a message into another mailbox, or into the same one.
    pub(crate) fn copy(&mut self, from: MailboxId, uid: Uid, hot: &HotRow, to: MailboxId) -> Result<Uid, Failure> {
        let mut copied = hot.clone();
        copied.modseq = self.modseq;
        copied.created_modseq = self.modseq;
        copied.has_pop3_identity = false;
        let mut cold: ColdRow = cold_row(self.buffer, self.account, from, uid)?;
        cold.arrived_ms = self.kept_arrival(&cold);
        cold.saved_ms = self.buffer.now_ms();
        // A UIDL is unique in its maildrop and identifies the original message, so the copy does not inherit it.
        cold.pop3 = None;
        // Only the original wakes, so a move ends the snooze. In the mailbox for snoozed mail, a woken one would seem to be waiting.
        let is_for_snoozed = self.logged_holder(SpecialUse::Snoozed) == Some(to);
        cold.snooze = cold.snooze.filter(|snooze| snooze.has_woken && !is_for_snoozed);
        let (flags, keywords) = self.permitted_flags(to, None, (hot.flags, hot.keywords.clone()))?;
        copied.flags = flags;
        copied.keywords = self.translate_keywords(from, to, &keywords)?;
        self.insert(to, None, &copied, &cold)
    }

    /// Puts a deleted message into a mailbox again, without `\Deleted`. It takes a reference of its own to the body.
    pub(crate) fn recover_message(
        &mut self,
        to: MailboxId,
        hot: &HotRow,
        cold: ColdRow,
        keywords: &[Keyword],
    ) -> Result<Uid, Failure> {
        let hot = HotRow {
            flags: hot.flags.without(SystemFlags::DELETED),
            keywords: self.keyword_bits_in(to, keywords)?,
            modseq: self.modseq,
            created_modseq: self.modseq,
            // No UIDL is used twice (DESIGN M9).
            has_pop3_identity: false,
            ..hot.clone()
        };
        // With its old save date, mail that has expired from Junk or Trash would expire again at once.
        let saved_ms = if self.buffer.level() >= Level::PERSONS {
            self.buffer.now_ms()
        } else {
            cold.saved_ms
        };
        let snooze = cold.snooze.filter(|snooze| snooze.has_woken || self.can_snooze_more());
        let cold = ColdRow {
            pop3: None,
            saved_ms,
            snooze,
            arrived_ms: self.kept_arrival(&cold),
            ..cold
        };
        self.insert(to, None, &hot, &cold)
    }

    /// Maps keywords to the target mailbox. Those beyond its limit are dropped, because a message must always be movable (RFC
    /// 3501, section 6.4.7).
    fn translate_keywords(
        &mut self,
        from: MailboxId,
        to: MailboxId,
        bits: &KeywordBits,
    ) -> Result<KeywordBits, Failure> {
        if from == to || bits.is_empty() {
            return Ok(bits.clone());
        }
        let source_keywords = keywords_row(self.buffer, self.account, from)?.keywords;
        let keywords: Vec<_> = bits
            .iter()
            .filter_map(|number| source_keywords.get(number).cloned())
            .collect();
        self.keyword_bits_in(to, &keywords)
    }

    /// Returns the numbers of keywords in a mailbox. If new keywords would exceed its limit, returns only those already
    /// registered.
    pub(crate) fn keyword_bits_in(&mut self, to: MailboxId, keywords: &[Keyword]) -> Result<KeywordBits, Failure> {
        match self.keyword_bits(to, keywords) {
            Err(Failure::Rejected(Rejection::Limit(LimitKind::KeywordsOfMailbox))) => {
                registered_bits(self.buffer, self.account, to, keywords)
            }
            bits => bits,
        }
    }

    /// Writes the rows of a new message.
    pub(super) fn insert(
        &mut self,
        mailbox: MailboxId,
        source_uid: Option<Uid>,
        hot: &HotRow,
        cold: &ColdRow,
    ) -> Result<Uid, Failure> {
        self.check_writable(mailbox)?;
        if let Some(pop3) = &cold.pop3 {
            let uid_validity = self.mailbox(mailbox)?.uid_validity;
            check_imported_uidl(self.buffer, self.account, (mailbox, uid_validity), &pop3.uidl)?;
        }
        let row = self.touch_messages(mailbox)?;
        let uid = match source_uid {
            Some(uid) => take_source_uid(row, uid)?,
            None => take_next_uid(row)?,
        };
        row.messages += 1;
        row.bytes += u64::from(hot.size);
        update_flag_counts(row, hot.flags, SystemFlags::NONE, true);
        self.row.messages += 1;
        self.row.record_arrival(cold.arrival_ms());
        self.row.used_bytes += u64::from(hot.size);
        let account = self.account;
        self.buffer.put_bytes(key::hot(account, mailbox, uid), hot);
        self.buffer.put(key::cold(account, mailbox, uid), cold);
        self.buffer
            .put_bytes(key::change(account, mailbox, hot.modseq, uid), CHANGED);
        if let Some(pop3) = &cold.pop3 {
            self.buffer.put(key::uidl(account, mailbox, &pop3.uidl), &uid);
        }
        add_body_reference(self.buffer, hot.body)?;
        self.begin_waiting((mailbox, uid), cold, 0);
        self.update_mute((mailbox, uid), None, Some(hot))?;
        Ok(uid)
    }

    /// Sets a message's flags, as far as the sender of the command may. Returns whether they changed.
    pub(crate) fn set_flags(
        &mut self,
        mailbox: MailboxId,
        uid: Uid,
        hot: &HotRow,
        flags: SystemFlags,
        keywords: KeywordBits,
    ) -> Result<bool, Failure> {
        let (flags, keywords) = self.permitted_flags(mailbox, Some(hot), (flags, keywords))?;
        let keywords = self.without_forbidden_mute(mailbox, &hot.keywords, keywords)?;
        if hot.flags == flags && hot.keywords == keywords {
            return Ok(false);
        }
        let row = self.touch_messages(mailbox)?;
        update_flag_counts(row, flags, hot.flags, false);
        let mut changed = hot.clone();
        (changed.flags, changed.keywords, changed.modseq) = (flags, keywords, self.modseq);
        let account = self.account;
        self.buffer.delete(key::change(account, mailbox, hot.modseq, uid));
        self.buffer
            .put_bytes(key::change(account, mailbox, changed.modseq, uid), CHANGED);
        self.buffer.put_bytes(key::hot(account, mailbox, uid), &changed);
        self.update_mute((mailbox, uid), Some(hot), Some(&changed))?;
        Ok(true)
    }

    /// Expunges messages.
    pub(crate) fn expunge(
        &mut self,
        mailbox: MailboxId,
        messages: &[(Uid, HotRow)],
        reason: ExpungeReason,
    ) -> Result<(), Failure> {
        if reason == ExpungeReason::Deleted {
            self.hold_discarded(mailbox, messages)?;
        }
        for (uid, hot) in messages {
            self.expunge_one(mailbox, *uid, hot)?;
            if reason == ExpungeReason::Deleted {
                self.repay_overdraft(Amount::of(hot));
            }
        }
        self.retain_bodies(mailbox, messages, reason)
    }

    /// Expunges messages that their owner deletes.
    pub(crate) fn delete(
        &mut self,
        mailbox: MailboxId,
        messages: &[(Uid, HotRow)],
        fate: DeletedMailFate,
    ) -> Result<(), Failure> {
        match fate {
            DeletedMailFate::Retained if !self.is_restored(mailbox)? => self.expunge_and_retain(mailbox, messages),
            DeletedMailFate::Retained | DeletedMailFate::Discarded => {
                self.expunge(mailbox, messages, ExpungeReason::Deleted)
            }
        }
    }

    /// Takes a message out of its mailbox, and returns its cold row. The caller has to write its tombstone.
    pub(super) fn remove_message(&mut self, mailbox: MailboxId, uid: Uid, hot: &HotRow) -> Result<ColdRow, Failure> {
        let row = self.touch_messages(mailbox)?;
        row.messages = row.messages.saturating_sub(1);
        row.bytes = row.bytes.saturating_sub(u64::from(hot.size));
        row.unseen -= u32::from(row.unseen > 0 && !hot.flags.contains(SystemFlags::SEEN));
        row.deleted -= u32::from(row.deleted > 0 && hot.flags.contains(SystemFlags::DELETED));
        self.row.messages = self.row.messages.saturating_sub(1);
        self.row.used_bytes = self.row.used_bytes.saturating_sub(u64::from(hot.size));
        self.update_restored_total(mailbox, |sum| sum.minus(Amount::of(hot)))?;
        let (account, modseq) = (self.account, self.modseq);
        let cold = cold_row(self.buffer, account, mailbox, uid)?;
        if let Some(pop3) = &cold.pop3 {
            self.buffer.delete(key::uidl(account, mailbox, &pop3.uidl));
        }
        self.end_waiting((mailbox, uid), &cold)?;
        self.update_mute((mailbox, uid), Some(hot), None)?;
        self.buffer.delete(key::hot(account, mailbox, uid));
        self.buffer.delete(key::cold(account, mailbox, uid));
        self.buffer.delete(key::change(account, mailbox, hot.modseq, uid));
        self.buffer
            .put_bytes(key::change(account, mailbox, modseq, uid), EXPUNGED);
        Ok(cold)
    }

    /// The caller has to pass the message to [`Self::retain_bodies`].
    pub(super) fn expunge_one(&mut self, mailbox: MailboxId, uid: Uid, hot: &HotRow) -> Result<(), Failure> {
        let cold = self.remove_message(mailbox, uid, hot)?;
        let (account, modseq, now) = (self.account, self.modseq, self.buffer.now_ms());
        let tombstone = TombstoneRow {
            modseq,
            expunged_ms: now,
            email: cold.email,
            body: hot.body,
            retained: Some(RetainedMessage {
                hot: hot.to_bytes(),
                cold,
            }),
            bare_tombstone_number: None,
        };
        self.buffer.put(key::tombstone(account, mailbox, uid), &tombstone);
        let due = tombstone_due_key(account, mailbox, uid, &tombstone);
        self.buffer.put_bytes(due, Vec::new());
        Ok(())
    }
}

fn take_next_uid(row: &mut MailboxRow) -> Result<Uid, Rejection> {
    let next = u32::try_from(row.next_uid()).ok().and_then(Uid::new);
    let uid = next.ok_or(Rejection::Limit(LimitKind::Uids))?;
    (row.uid_next, row.uid_floor) = (row.next_uid() + 1, None);
    row.leave_source_uids();
    Ok(uid)
}

fn take_source_uid(row: &mut MailboxRow, uid: Uid) -> Result<Uid, Rejection> {
    if !row.has_only_source_uids() || u64::from(uid.get()) < row.uid_next {
        return Err(Rejection::ImportConflict);
    }
    row.uid_next = u64::from(uid.get()) + 1;
    row.uid_floor = row.uid_floor.map(|floor| floor.max(row.uid_next));
    // Clients have seen the message at the old server.
    row.first_recent = row.uid_next;
    Ok(uid)
}

/// Updates a mailbox's counts for a change of flags from `before` to `after`. A new message was not counted before.
fn update_flag_counts(row: &mut MailboxRow, after: SystemFlags, before: SystemFlags, is_new: bool) {
    let unseen_before = !is_new && !before.contains(SystemFlags::SEEN);
    let deleted_before = !is_new && before.contains(SystemFlags::DELETED);
    let adjust_count = |count: u32, was_counted: bool, is_counted: bool| {
        count.saturating_sub(u32::from(was_counted)) + u32::from(is_counted)
    };
    row.unseen = adjust_count(row.unseen, unseen_before, !after.contains(SystemFlags::SEEN));
    row.deleted = adjust_count(row.deleted, deleted_before, after.contains(SystemFlags::DELETED));
}

/// Reads the ids and trace fields of a message, which must exist.
pub fn cold_row(rows: &impl Rows, account: AccountId, mailbox: MailboxId, uid: Uid) -> Result<ColdRow, Failure> {
    let row = rows.row("cold row", &key::cold(account, mailbox, uid))?;
    row.ok_or_else(|| missing("cold row"))
}

/// The hot row of a live message.
pub fn hot_row(rows: &impl Rows, account: AccountId, mailbox: MailboxId, uid: Uid) -> Result<Option<HotRow>, Failure> {
    let bytes = rows.bytes(&key::hot(account, mailbox, uid))?;
    Ok(bytes.map(|bytes| HotRow::from_bytes(&bytes)).transpose()?)
}

/// Returns the live messages of a UID set, ascending. Rejects the request if there are more than `messages_max`.
pub fn hot_rows(
    rows: &impl Rows,
    account: AccountId,
    mailbox: MailboxId,
    uids: &UidSet,
    messages_max: usize,
) -> Result<Vec<(Uid, HotRow)>, Failure> {
    if !uids.is_valid() || uids.ranges().len() > crate::limits::UID_RANGES_MAX {
        return Err(Rejection::Malformed.into());
    }
    let mut messages = Vec::new();
    for range in uids.ranges() {
        if range.first == range.last {
            messages.extend(hot_row(rows, account, mailbox, range.first)?.map(|hot| (range.first, hot)));
        } else {
            let range = key::hot_rows_between(account, mailbox, range.first.get(), range.last.get());
            for (key, bytes) in rows.rows(&range, messages_max + 1 - messages.len())? {
                let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a hot row"))?;
                messages.push((uid, HotRow::from_bytes(&bytes)?));
            }
        }
        if messages.len() > messages_max {
            return Err(Rejection::Limit(LimitKind::Messages).into());
        }
    }
    Ok(messages)
}

/// The rows of an expunged message, as long as they are retained (DESIGN M11).
pub(crate) fn retained_message(
    rows: &impl Rows,
    account: AccountId,
    mailbox: MailboxId,
    uid: Uid,
) -> Result<Option<RetainedMessage>, Failure> {
    let tombstone: Option<TombstoneRow> = rows.row("tombstone", &key::tombstone(account, mailbox, uid))?;
    match tombstone {
        None => Ok(None),
        Some(TombstoneRow {
            retained: Some(message),
            ..
        }) => Ok(Some(message)),
        Some(bare_tombstone) => rows.row(
            "deleted message",
            &key::undelete::deleted_message(account, bare_tombstone.modseq, uid),
        ),
    }
}
