//! Deleted mail that is retained for undelete (DESIGN M15): adding, finding and removing it.
//!
//! Invariants
//! - A retained message holds one reference to its body. The caller that removes the message takes over that reference.
//! - A deletion is in the age index of drafts exactly while it retains one.
//! - This module creates no row for an account that is being erased.

use mail_model::{AccountId, DEPTH_MAX, Keyword, Level, MailboxId, ModSeq, SystemFlags, Uid};

use crate::codec;
use crate::key;
use crate::limits::SWEEP_ROWS;
use crate::record::{
    Amount, ColdRow, DeletedDrafts, DeletedTotal, DeletionRow, DraftTotal, HotRow, MailboxLocation, RetainedMessage,
    TombstoneRow,
};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::messages::cold_row;
use crate::state::special::is_for_drafts;
use crate::state::tombstones::put_bare_tombstone;
use crate::state::{AccountTxn, Keeper, TOP, hot_row, keywords_row, mailbox_row, name_of, release, trim_deleted};

/// Whether deleted mail is retained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeletedMailFate {
    /// It cannot be recovered. A [hold](super::held) keeps it all the same.
    Discarded,
    /// It is retained for undelete.
    Retained,
}

/// Reads the total of an account's retained deleted mail.
pub(crate) fn deleted_total(rows: &impl Rows, account: AccountId) -> Result<DeletedTotal, Failure> {
    let row = rows.row("total of deleted mail", &key::undelete::deleted_total(account))?;
    Ok(row.unwrap_or_default())
}

/// The working copy of one deletion during a command or query.
pub(crate) struct Deletion {
    pub(super) account: AccountId,
    pub(crate) modseq: ModSeq,
    pub(crate) row: DeletionRow,
    /// The amount of this deletion's messages that the account's total currently includes.
    amount_in_total: Amount,
    /// The same for the total of drafts.
    draft_charge_in_total: Amount,
}

impl Deletion {
    /// Opens the deletion made at `modseq`, if it is still retained.
    pub(crate) fn open(rows: &impl Rows, account: AccountId, modseq: ModSeq) -> Result<Option<Self>, Failure> {
        let row = rows.row("deletion row", &key::undelete::deletion(account, modseq))?;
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
        for (key, bytes) in rows.rows(&key::undelete::deletions_since(account, since), limit)? {
            let modseq = key::undelete::deletion_of(&key).ok_or_else(|| missing("modseq of a deletion"))?;
            deletions.push(Self::new(account, modseq, codec::decode("deletion row", &bytes)?));
        }
        Ok(deletions)
    }

    /// The first mailbox from `first` on that was [discarded under a hold](super::held), and is not swept yet. Only for reading.
    pub(crate) fn held_mailbox_from(
        rows: &impl Rows,
        account: AccountId,
        first: MailboxId,
    ) -> Result<Option<Self>, Failure> {
        let Some((_, bytes)) = rows.rows(&key::held::mailboxes_from(account, first), 1)?.pop() else {
            return Ok(None);
        };
        let row = codec::decode("held mailbox", &bytes)?;
        Ok(Some(Self::new(account, ModSeq(0), row)))
    }

    fn new(account: AccountId, modseq: ModSeq, row: DeletionRow) -> Self {
        Self {
            account,
            modseq,
            amount_in_total: row.remaining,
            draft_charge_in_total: row.draft_charge(),
            row,
        }
    }

    /// Returns at most `limit` of the deletion's messages from the UID `from` on, ascending.
    pub(crate) fn messages(&self, rows: &impl Rows, from: u32, limit: usize) -> Result<Vec<(Uid, HotRow)>, Failure> {
        let range = if self.row.is_mailbox_deletion {
            key::hot_rows_from(self.account, self.row.location.mailbox, from)
        } else {
            key::undelete::deleted_messages(self.account, self.modseq, from)
        };
        let mut messages = Vec::new();
        for (key, bytes) in rows.rows(&range, limit)? {
            let uid = key::uid_of(&key).ok_or_else(|| missing("uid of a deleted message"))?;
            let hot = if self.row.is_mailbox_deletion {
                HotRow::from_bytes(&bytes)?
            } else {
                deleted_hot_row(&bytes)?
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
        let retained: Option<RetainedMessage> = rows.row(
            "deleted message",
            &key::undelete::deleted_message(account, self.modseq, uid),
        )?;
        retained
            .map(|retained| Ok((HotRow::from_bytes(&retained.hot)?, retained.cold)))
            .transpose()
    }

    /// The keywords of one message of the deletion.
    pub(crate) fn keywords(&self, hot: &HotRow) -> Vec<Keyword> {
        self.row.keywords_of(hot)
    }

    /// Purges one message of the deletion. A hold may keep it. Returns the number of pieces freed.
    pub(crate) fn purge(
        &mut self,
        buffer: &mut WriteBuffer<'_, '_>,
        keeper: Keeper,
        (uid, hot): (Uid, &HotRow),
    ) -> Result<usize, Failure> {
        if keeper.is_active() {
            let (_, cold) = self.message(buffer, uid)?.ok_or_else(|| missing("deleted message"))?;
            keeper.hold_deleted(buffer, &self.row, (hot, cold))?;
        }
        self.remove(buffer, uid, hot);
        release(buffer, hot.body)
    }

    /// Removes the rows of one message of the deletion. The caller has to release the body.
    pub(crate) fn remove(&mut self, buffer: &mut WriteBuffer<'_, '_>, uid: Uid, hot: &HotRow) {
        let (account, mailbox) = (self.account, self.row.location.mailbox);
        if self.row.is_mailbox_deletion {
            buffer.delete(key::hot(account, mailbox, uid));
            buffer.delete(key::cold(account, mailbox, uid));
        } else {
            buffer.delete(key::undelete::deleted_message(account, self.modseq, uid));
        }
        self.row.remaining = self.row.remaining.minus(Amount::of(hot));
        let is_draft = self.row.is_draft(hot);
        if let Some(drafts) = self.row.drafts.as_mut().filter(|_| is_draft) {
            drafts.remaining = drafts.remaining.minus(Amount::of(hot));
        }
    }

    /// Writes the deletion and its account's total. Removes the deletion if no message is left.
    pub(crate) fn close(self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let mut total = deleted_total(buffer, self.account)?;
        total.mail = total.mail.minus(self.amount_in_total.minus(self.row.remaining));
        let removed_drafts = self.draft_charge_in_total.minus(self.row.draft_charge());
        let charge = total.draft_charge().minus(removed_drafts);
        total.drafts = (total.drafts.filter(|_| charge.messages > 0)).map(|drafts| DraftTotal { charge, ..drafts });
        if removed_drafts.messages > 0 && !self.row.has_drafts() {
            buffer.delete(key::undelete::deleted_draft_age(
                self.row.deleted_ms,
                self.account,
                self.modseq,
            ));
        }
        if self.row.remaining.messages > 0 {
            buffer.put(key::undelete::deletion(self.account, self.modseq), &self.row);
        } else {
            buffer.delete(key::undelete::deletion(self.account, self.modseq));
            buffer.delete(key::undelete::deletion_age(
                self.row.deleted_ms,
                self.account,
                self.modseq,
            ));
            total.deletions = total.deletions.minus(self.row.row_charge());
        }
        match total.deletions.messages {
            0 => buffer.delete(key::undelete::deleted_total(self.account)),
            _ => buffer.put(key::undelete::deleted_total(self.account), &total),
        }
        Ok(())
    }
}

/// Decodes the hot row from the row of a retained expunged message.
pub(crate) fn deleted_hot_row(bytes: &[u8]) -> Result<HotRow, Failure> {
    let retained: RetainedMessage = codec::decode("deleted message", bytes)?;
    Ok(HotRow::from_bytes(&retained.hot)?)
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
        deletion.drafts = self.drafts_among(mailbox, messages)?;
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
            self.buffer
                .put(key::undelete::deleted_message(account, modseq, *uid), &retained);
            self.repay_overdraft(Amount::of(hot));
            deletion.remaining = deletion.remaining.plus(Amount::of(hot));
        }
        self.trim_tombstones(2 * messages.len() + SWEEP_ROWS)?;
        self.record_deletion(&deletion, 2 * messages.len() + SWEEP_ROWS)
    }

    /// The drafts among messages that are being expunged. Not all clients set `\Draft`, and some move old versions to Trash.
    fn drafts_among(&self, mailbox: MailboxId, messages: &[(Uid, HotRow)]) -> Result<Option<DeletedDrafts>, Failure> {
        if self.buffer.level() < Level::DELETED_DRAFTS {
            return Ok(None);
        }
        let is_in_drafts = is_for_drafts(self.buffer, self.account, mailbox, messages.len())?;
        let drafts = (messages.iter()).filter(|(_, hot)| is_in_drafts || hot.flags.contains(SystemFlags::DRAFT));
        let remaining = drafts.fold(Amount::default(), |sum, (_, hot)| sum.plus(Amount::of(hot)));
        Ok((remaining.messages > 0).then_some(DeletedDrafts {
            are_all: remaining.messages == messages.len() as u64,
            remaining,
            from_uid: 0,
        }))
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
    pub(super) fn new_deletion_row(&self, mailbox: MailboxId) -> Result<DeletionRow, Failure> {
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
            drafts: None,
            deleted_by: self.buffer.actor().map(|actor| actor.account),
        })
    }

    /// Records this command's deletion, and purges at most `rows` rows of older ones to stay within the limits.
    fn record_deletion(&mut self, deletion: &DeletionRow, rows: usize) -> Result<(), Failure> {
        let (account, modseq) = (self.account, self.modseq);
        let mut total = deleted_total(self.buffer, account)?;
        if total.deletions.messages == 0 {
            total.since = modseq;
        }
        total.mail = total.mail.plus(deletion.remaining);
        total.deletions = total.deletions.plus(deletion.row_charge());
        if deletion.has_drafts() {
            total.drafts = Some(DraftTotal {
                charge: total.draft_charge().plus(deletion.draft_charge()),
                since: total.drafts.map_or(modseq, |drafts| drafts.since),
            });
            let age_key = key::undelete::deleted_draft_age(deletion.deleted_ms, account, modseq);
            self.buffer.put_bytes(age_key, Vec::new());
        }
        self.buffer.put(key::undelete::deleted_total(account), &total);
        self.buffer.put(key::undelete::deletion(account, modseq), deletion);
        let age_key = key::undelete::deletion_age(deletion.deleted_ms, account, modseq);
        self.buffer.put_bytes(age_key, Vec::new());
        trim_deleted(self.buffer, account, &self.row, rows)
    }
}
