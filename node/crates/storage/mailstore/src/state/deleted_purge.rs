//! Purges mail that is [retained for undelete](super::deleted), and keeps an account within its two limits.
//!
//! Invariants
//! - Drafts never count against the limit for deleted mail, and the limit for drafts purges nothing else.
//! - An account over a limit has a due row, and each sweep purges more of what it has deleted first.

use mail_model::AccountId;

use crate::key;
use crate::limits::{CHARGED_BYTES_MIN, DELETED_DRAFT_BYTES_MAX, SWEEP_ROWS};
use crate::record::{AccountRow, Amount, DeletionRow, Due};
use crate::rows::{Failure, WriteBuffer};
use crate::state::{Deletion, Keeper, deleted_total, due_row};

/// The limit on the drafts that are retained for an account.
pub(crate) const DRAFT_LIMIT: Amount = Amount {
    messages: DELETED_DRAFT_BYTES_MAX / CHARGED_BYTES_MIN,
    bytes: DELETED_DRAFT_BYTES_MAX,
};

/// Which messages of a deletion are purged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PurgeScope {
    /// Mail and drafts. Only the mail reduces a surplus.
    All,
    /// Only drafts.
    Drafts,
}

impl PurgeScope {
    /// The UID at which the next message to purge is sought; `None` if there is none.
    fn next_uid(self, row: &DeletionRow) -> Option<u32> {
        match self {
            Self::All => (row.remaining.messages > 0).then_some(row.from_uid),
            Self::Drafts => (row.drafts.filter(|_| row.has_drafts())).map(|drafts| drafts.from_uid.max(row.from_uid)),
        }
    }

    /// The part of `purged` that reduces the surplus of this scope.
    fn counted(self, purged: Amount, is_draft: bool) -> Amount {
        if is_draft == (self == Self::Drafts) {
            purged
        } else {
            Amount::default()
        }
    }
}

/// Purges retained mail within one log entry, until it reaches a goal or uses up the entry's row budget.
#[derive(Default)]
pub(crate) struct DeletedMailPurger {
    /// Rows and pieces that the entry may still remove or skip.
    row_budget: usize,
    /// The amount by which the account still exceeds a limit.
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
        scope: PurgeScope,
    ) -> Result<(), Failure> {
        let keeper = Keeper::read(buffer, deletion.account)?;
        // An account at its limit purges about one message per newly deleted message, so the first pages are small.
        let mut page_size = 1;
        while let Some(from) = scope.next_uid(&deletion.row).filter(|_| self.should_continue()) {
            let messages = deletion.messages(buffer, from, page_size)?;
            if messages.is_empty() {
                forget_missing(&mut deletion.row, scope);
            }
            for (uid, hot) in messages {
                if !self.should_continue() {
                    break;
                }
                let is_draft = deletion.row.is_draft(&hot);
                match (scope, &mut deletion.row.drafts) {
                    (PurgeScope::Drafts, Some(drafts)) => drafts.from_uid = uid.get().saturating_add(1),
                    _ => deletion.row.from_uid = uid.get(),
                }
                if scope == PurgeScope::Drafts && !is_draft {
                    self.record_purged(Amount::default(), 1);
                    continue;
                }
                let pieces = deletion.purge(buffer, keeper, (uid, &hot))?;
                self.messages += 1;
                self.freed_bytes += if pieces > 0 { hot.size.into() } else { 0 };
                self.record_purged(scope.counted(Amount::of(&hot), is_draft), 1 + pieces);
            }
            page_size = self.row_budget.min(2 * page_size);
        }
        if deletion.row.remaining.messages == 0 {
            let had_only_drafts = deletion.row.drafts.is_some_and(|drafts| drafts.are_all);
            self.record_purged(scope.counted(deletion.row.row_charge(), had_only_drafts), 1);
        }
        deletion.close(buffer)
    }

    fn record_purged(&mut self, purged: Amount, rows: usize) {
        self.surplus = self.surplus.minus(purged);
        self.row_budget = self.row_budget.saturating_sub(rows);
    }

    /// Purges an account's oldest deletions until its mail is within `limit`. Returns whether it still may not be.
    fn trim_mail(
        &mut self,
        buffer: &mut WriteBuffer<'_, '_>,
        account: AccountId,
        limit: Amount,
    ) -> Result<bool, Failure> {
        let mut total = deleted_total(buffer, account)?;
        self.surplus = total.mail_charge().minus(limit);
        while self.should_continue() {
            let Some(oldest) = Deletion::list_since(buffer, account, total.since, 1)?.pop() else {
                return Ok(false);
            };
            total.since = oldest.modseq;
            buffer.put(key::undelete::deleted_total(account), &total);
            self.purge_from(buffer, oldest, PurgeScope::All)?;
            total = deleted_total(buffer, account)?;
        }
        Ok(!self.has_reached_goal())
    }

    /// Like [`Self::trim_mail`], for drafts. Each deletion without drafts is skipped only once.
    fn trim_drafts(&mut self, buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<bool, Failure> {
        let mut total = deleted_total(buffer, account)?;
        self.surplus = total.draft_charge().minus(DRAFT_LIMIT);
        while let Some(drafts) = total.drafts.as_mut().filter(|_| self.should_continue()) {
            let Some(oldest) = Deletion::list_since(buffer, account, drafts.since, 1)?.pop() else {
                return Ok(false);
            };
            let has_drafts = oldest.row.has_drafts();
            drafts.since.0 = oldest.modseq.0 + u64::from(!has_drafts);
            buffer.put(key::undelete::deleted_total(account), &total);
            if has_drafts {
                self.purge_from(buffer, oldest, PurgeScope::Drafts)?;
                total = deleted_total(buffer, account)?;
            } else {
                self.record_purged(Amount::default(), 1);
            }
        }
        Ok(!self.has_reached_goal())
    }
}

/// Stops counting messages that the erasure of the account has already removed.
fn forget_missing(row: &mut DeletionRow, scope: PurgeScope) {
    if let Some(drafts) = &mut row.drafts {
        row.remaining = row.remaining.minus(std::mem::take(&mut drafts.remaining));
    }
    if scope == PurgeScope::All {
        row.remaining = Amount::default();
    }
}

/// Purges an account's oldest deleted mail and drafts beyond their limits, in at most `rows` rows. A sweep purges the rest.
pub(crate) fn trim_deleted(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row: &AccountRow,
    rows: usize,
) -> Result<(), Failure> {
    let mut purger = DeletedMailPurger {
        row_budget: rows,
        ..DeletedMailPurger::default()
    };
    if purger.trim_mail(buffer, account, row.deleted_limit())? || purger.trim_drafts(buffer, account)? {
        buffer.put_bytes(due_row(0, &Due::DeletedSurplus(account)), Vec::new());
    }
    Ok(())
}
