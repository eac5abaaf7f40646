//! Deleted mail that is retained for undelete (DESIGN M15): adding, finding, removing and purging it.
//!
//! Invariants
//! - A retained message holds one reference to its body. The caller that removes the message takes over that reference.
//! - An account over its limit has a due row, and each sweep purges more of its oldest mail.
//! - This module creates no row for an account that is being erased.

use mail_model::{AccountId, DEPTH_MAX, Keyword, MailboxId, ModSeq, Uid};

use crate::codec;
use crate::key;
use crate::limits::SWEEP_ROWS;
use crate::record::{
    AccountRow, Amount, ColdRow, DeletedTotal, DeletionRow, Due, HotRow, MailboxLocation, RetainedMessage, TombstoneRow,
};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::messages::cold_row;
use crate::state::tombstones::put_bare_tombstone;
use crate::state::{AccountTxn, TOP, due_row, hot_row, keywords_row, mailbox_row, name_of, release};

/// Whether deleted mail is retained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeletedMailFate {
    /// It cannot be recovered.
    Discarded,
    /// It is retained for undelete.
    Retained,
}

/// Reads the total of an account's retained deleted mail.
pub(crate) fn deleted_total(rows: &impl Rows, account: AccountId) -> Result<DeletedTotal, Failure> {
    let row = rows.row("total of deleted mail", &key::deleted_total(account))?;
    Ok(row.unwrap_or_default())
}

/// The working copy of one deletion during a command or query.
pub(crate) struct Deletion {
    account: AccountId,
    pub(crate) modseq: ModSeq,
    pub(crate) row: DeletionRow,
    /// The amount of this deletion's messages that the account's total currently includes.
    amount_in_total: Amount,
}

impl Deletion {
    /// Opens the deletion made at `modseq`, if it is still retained.
    pub(crate) fn open(rows: &impl Rows, account: AccountId, modseq: ModSeq) -> Result<Option<Self>, Failure> {
        let row = rows.row("deletion row", &key::deletion(account, modseq))?;
        Ok(row.map(|row| Self::new(account, modseq, row)))
    }

    /// Returns at most `limit` deletions from the modseq `since` on, oldest first.
    pub(crate) fn list_since(
        rows: &impl Rows,
        account: AccountId,
        since: ModSeq,
        limit: usize,
    ) -> Result<Vec<Self>, Failure> {
        let mut deletions = Vec::new();
        for (key, bytes) in rows.rows(&key::deletions_since(account, since), limit)? {
            let modseq = key::deletion_of(&key).ok_or_else(|| missing("modseq of a deletion"))?;
            deletions.push(Self::new(account, modseq, codec::decode("deletion row", &bytes)?));
        }
        Ok(deletions)
    }

    fn new(account: AccountId, modseq: ModSeq, row: DeletionRow) -> Self {
        Self {
            account,
            modseq,
            amount_in_total: row.remaining,
            row,
        }
    }

    /// Returns at most `limit` of the deletion's messages from the UID `from` on, ascending.
    pub(crate) fn messages(&self, rows: &impl Rows, from: u32, limit: usize) -> Result<Vec<(Uid, HotRow)>, Failure> {
        let range = match self.row.is_mailbox_deletion {
            true => key::hot_rows_from(self.account, self.row.location.mailbox, from),
            false => key::deleted_messages(self.account, self.modseq, from),
        };
        let mut messages = Vec::new();
        for (key, bytes) in rows.rows(&range, limit)? {
            let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a deleted message"))?;
            let hot = match self.row.is_mailbox_deletion {
                true => HotRow::from_bytes(&bytes)?,
                false => deleted_hot_row(&bytes)?,
            };
            messages.push((uid, hot));
        }
        Ok(messages)
    }

    /// The hot and cold rows of one message of the deletion.
    pub(crate) fn message(&self, rows: &impl Rows, uid: Uid) -> Result<Option<(HotRow, ColdRow)>, Failure> {
        let (account, mailbox) = (self.account, self.row.location.mailbox);
        if self.row.is_mailbox_deletion {
            let hot = hot_row(rows, account, mailbox, uid)?;
            return hot
                .map(|hot| Ok((hot, cold_row(rows, account, mailbox, uid)?)))
                .transpose();
        }
        let retained: Option<RetainedMessage> =
            rows.row("deleted message", &key::deleted_message(account, self.modseq, uid))?;
        retained
            .map(|retained| Ok((HotRow::from_bytes(&retained.hot)?, retained.cold)))
            .transpose()
    }

    /// The keywords of one message of the deletion.
    pub(crate) fn keywords(&self, hot: &HotRow) -> Vec<Keyword> {
        let keyword_of = |number| self.row.keywords.get(&u32::try_from(number).ok()?).cloned();
        hot.keywords.iter().filter_map(keyword_of).collect()
    }

    /// Removes the rows of one message of the deletion. The caller has to release the body.
    pub(crate) fn remove(&mut self, buffer: &mut WriteBuffer<'_, '_>, uid: Uid, hot: &HotRow) {
        let (account, mailbox) = (self.account, self.row.location.mailbox);
        if self.row.is_mailbox_deletion {
            buffer.delete(key::hot(account, mailbox, uid));
            buffer.delete(key::cold(account, mailbox, uid));
        } else {
            buffer.delete(key::deleted_message(account, self.modseq, uid));
        }
        self.row.remaining = self.row.remaining.minus(Amount::of(hot));
    }

    /// Writes the deletion and its account's total. Removes the deletion if no message is left.
    pub(crate) fn close(self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let mut total = deleted_total(buffer, self.account)?;
        total.mail = total.mail.minus(self.amount_in_total.minus(self.row.remaining));
        if self.row.remaining.messages > 0 {
            buffer.put(key::deletion(self.account, self.modseq), &self.row);
        } else {
            buffer.delete(key::deletion(self.account, self.modseq));
            buffer.delete(key::deletion_age(self.row.deleted_ms, self.account, self.modseq));
            total.deletions = total.deletions.minus(self.row.row_charge());
        }
        match total.deletions.messages {
            0 => buffer.delete(key::deleted_total(self.account)),
            _ => buffer.put(key::deleted_total(self.account), &total),
        }
        Ok(())
    }
}

/// Decodes the hot row from the row of a retained expunged message.
pub(crate) fn deleted_hot_row(bytes: &[u8]) -> Result<HotRow, Failure> {
    let retained: RetainedMessage = codec::decode("deleted message", bytes)?;
    Ok(HotRow::from_bytes(&retained.hot)?)
}

/// Purges retained mail within one log entry, until it reaches a goal or uses up the entry's row budget.
#[derive(Default)]
pub(crate) struct DeletedMailPurger {
    /// Rows and pieces that the entry may still remove.
    row_budget: usize,
    /// The amount by which the account still exceeds its limit.
    surplus: Amount,
    /// The body bytes to free.
    wanted_bytes: u64,
    /// The number of messages purged.
    pub(crate) messages: u64,
    /// The size of the purged messages whose bodies had no other reference.
    pub(crate) freed_bytes: u64,
}

impl DeletedMailPurger {
    /// Creates a purger that stops once `wanted_bytes` of bodies are freed.
    pub(crate) fn with_byte_goal(wanted_bytes: u64) -> Self {
        Self {
            row_budget: SWEEP_ROWS,
            wanted_bytes,
            ..Self::default()
        }
    }

    pub(crate) fn has_reached_goal(&self) -> bool {
        self.surplus == Amount::default() && self.freed_bytes >= self.wanted_bytes
    }

    pub(crate) fn should_continue(&self) -> bool {
        self.row_budget > 0 && !self.has_reached_goal()
    }

    /// Purges messages of one deletion, lowest UIDs first.
    pub(crate) fn purge_from(
        &mut self,
        buffer: &mut WriteBuffer<'_, '_>,
        mut deletion: Deletion,
    ) -> Result<(), Failure> {
        // An account at its limit purges about one message per newly deleted message, so the first pages are small.
        let mut page_size = 1;
        while deletion.row.remaining.messages > 0 && self.should_continue() {
            let messages = deletion.messages(buffer, deletion.row.from_uid, page_size)?;
            if messages.is_empty() {
                // The erasure of the account has already removed the messages.
                deletion.row.remaining = Amount::default();
            }
            for (uid, hot) in messages {
                if !self.should_continue() {
                    break;
                }
                deletion.remove(buffer, uid, &hot);
                deletion.row.from_uid = uid.get();
                let pieces = release(buffer, hot.body)?;
                self.messages += 1;
                self.freed_bytes += if pieces > 0 { hot.size.into() } else { 0 };
                self.record_purged(Amount::of(&hot), 1 + pieces);
            }
            page_size = self.row_budget.min(2 * page_size);
        }
        if deletion.row.remaining.messages == 0 {
            self.record_purged(deletion.row.row_charge(), 1);
        }
        deletion.close(buffer)
    }

    fn record_purged(&mut self, purged: Amount, rows: usize) {
        self.surplus = self.surplus.minus(purged);
        self.row_budget = self.row_budget.saturating_sub(rows);
    }
}

/// Purges an account's oldest deleted mail beyond its limit, removing at most `rows` rows. A sweep purges any remaining surplus.
pub(crate) fn trim_deleted(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row: &AccountRow,
    rows: usize,
) -> Result<(), Failure> {
    let mut total = deleted_total(buffer, account)?;
    let mut purger = DeletedMailPurger {
        row_budget: rows,
        surplus: total.mail.plus(total.deletions).minus(row.deleted_limit()),
        ..DeletedMailPurger::default()
    };
    while purger.should_continue() {
        let Some(oldest) = Deletion::list_since(buffer, account, total.since, 1)?.pop() else {
            return Ok(());
        };
        total.since = oldest.modseq;
        buffer.put(key::deleted_total(account), &total);
        purger.purge_from(buffer, oldest)?;
        total = deleted_total(buffer, account)?;
    }
    if !purger.has_reached_goal() {
        buffer.put_bytes(due_row(0, &Due::DeletedSurplus(account)), Vec::new());
    }
    Ok(())
}

impl AccountTxn<'_, '_, '_> {
    /// Expunges messages and retains them for undelete. Their tombstones are bare (hold no copy of the rows) from the start,
    /// because sessions read the retained rows (DESIGN M11).
    pub(crate) fn expunge_and_retain(&mut self, mailbox: MailboxId, messages: &[(Uid, HotRow)]) -> Result<(), Failure> {
        if messages.is_empty() {
            return Ok(());
        }
        let (account, modseq) = (self.account, self.modseq);
        let mut deletion = self.new_deletion_row(mailbox)?;
        let is_used = |number: &u32| messages.iter().any(|(_, hot)| hot.keywords.contains(*number as usize));
        deletion.keywords.retain(|number, _| is_used(number));
        for (uid, hot) in messages {
            let cold = self.remove_message(mailbox, *uid, hot)?;
            let tombstone = TombstoneRow {
                modseq,
                expunged_ms: deletion.deleted_ms,
                email: cold.email,
                body: hot.body,
                retained: None,
                bare_tombstone_number: None,
            };
            put_bare_tombstone(self.buffer, account, mailbox, *uid, tombstone)?;
            let retained = RetainedMessage {
                hot: hot.to_bytes(),
                cold,
            };
            self.buffer.put(key::deleted_message(account, modseq, *uid), &retained);
            self.repay_overdraft(Amount::of(hot));
            deletion.remaining = deletion.remaining.plus(Amount::of(hot));
        }
        self.trim_tombstones(2 * messages.len() + SWEEP_ROWS)?;
        self.record_deletion(&deletion, 2 * messages.len() + SWEEP_ROWS)
    }

    /// Retains a mailbox that this command is about to delete. No row of its messages is touched.
    pub(crate) fn retain_mailbox(&mut self, mailbox: MailboxId, contents: Amount) -> Result<(), Failure> {
        let deletion = DeletionRow {
            is_mailbox_deletion: true,
            remaining: contents,
            ..self.new_deletion_row(mailbox)?
        };
        self.record_deletion(&deletion, SWEEP_ROWS)
    }

    /// Builds a deletion row that has no messages yet and all keywords of the mailbox.
    fn new_deletion_row(&self, mailbox: MailboxId) -> Result<DeletionRow, Failure> {
        let mut ancestor_ids = Vec::new();
        let mut ancestor = mailbox_row(self.buffer, self.account, mailbox)?.parent;
        while ancestor != TOP && ancestor_ids.len() < DEPTH_MAX {
            ancestor_ids.push(ancestor);
            ancestor = mailbox_row(self.buffer, self.account, ancestor)?.parent;
        }
        ancestor_ids.reverse();
        let name = name_of(self.buffer, self.account, mailbox)?;
        let keywords = keywords_row(self.buffer, self.account, mailbox)?.keywords;
        Ok(DeletionRow {
            deleted_ms: self.buffer.now_ms(),
            location: MailboxLocation {
                mailbox,
                name,
                ancestors: ancestor_ids,
            },
            is_mailbox_deletion: false,
            keywords: (0..).zip(keywords).collect(),
            remaining: Amount::default(),
            from_uid: 0,
        })
    }

    /// Records this command's deletion, and purges at most `rows` rows of older ones to stay within the limit.
    fn record_deletion(&mut self, deletion: &DeletionRow, rows: usize) -> Result<(), Failure> {
        let (account, modseq) = (self.account, self.modseq);
        let mut total = deleted_total(self.buffer, account)?;
        if total.deletions.messages == 0 {
            total.since = modseq;
        }
        total.mail = total.mail.plus(deletion.remaining);
        total.deletions = total.deletions.plus(deletion.row_charge());
        self.buffer.put(key::deleted_total(account), &total);
        self.buffer.put(key::deletion(account, modseq), deletion);
        let age_key = key::deletion_age(deletion.deleted_ms, account, modseq);
        self.buffer.put_bytes(age_key, Vec::new());
        trim_deleted(self.buffer, account, &self.row, rows)
    }
}
