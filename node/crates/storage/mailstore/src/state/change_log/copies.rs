//! Logs the messages that a step has added, changed or removed, and updates their rows by EMAILID.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{EmailId, MailboxId};

use super::StepLog;
use crate::key;
use crate::limits::LOGGED_MAILBOX_MESSAGES_MAX;
use crate::record::{CopyId, CopyRow, DataKind, HotRow, LogEntry};
use crate::rows::{Failure, Rows, missing};
use crate::state::{Visibility, copy_row_of, visibility};
use crate::tables::AccountTable;

/// A message that the step has added, changed or removed.
struct ChangedCopy {
    id: CopyId,
    before: Option<CopyRow>,
    after: Option<CopyRow>,
    /// Its body came with this entry, so no earlier entry has made a copy.
    has_new_body: bool,
}

impl ChangedCopy {
    /// Whether the step has removed a snoozed message that was waiting.
    fn has_stopped_waiting(&self) -> bool {
        let snooze = self.before.as_ref().and_then(CopyRow::snooze);
        self.after.is_none() && snooze.is_some_and(|snooze| snooze.is_pending())
    }

    /// Whether the step has added a message that has woken, now or earlier.
    fn is_added_as_woken(&self) -> bool {
        let snooze = self.after.as_ref().and_then(CopyRow::snooze);
        self.before.is_none() && snooze.is_some_and(|snooze| snooze.has_woken)
    }
}

impl StepLog<'_, '_, '_> {
    fn changed_copies(&self) -> Result<Vec<ChangedCopy>, Failure> {
        let (buffer, account, mut copies) = (&*self.buffer, self.account, Vec::new());
        for (row_key, hot) in buffer.changed(key::table_of_account(AccountTable::Hot, account)) {
            let place = key::mailbox_of(row_key).zip(key::uid_of(row_key));
            let (mailbox, uid) = place.ok_or_else(|| missing("uid of a hot row"))?;
            // Only a new message gets a cold row, and no UID is reused. This saves a delivery a read of the database.
            let old_hot = if buffer.has_written(&key::cold(account, mailbox, uid)) {
                None
            } else {
                buffer.before().bytes(row_key)?
            };
            let (id, before, after) = match (old_hot, hot) {
                (None, None) => continue,
                (Some(old_hot), None) => {
                    let (id, before) = copy_row_of(buffer.before(), account, (mailbox, uid), &old_hot)?;
                    (id, Some(before), None)
                }
                (old_hot, Some(hot)) => {
                    let (id, after) = copy_row_of(buffer, account, (mailbox, uid), hot)?;
                    let old_hot = old_hot.map(|bytes| HotRow::from_bytes(&bytes)).transpose()?;
                    let before = old_hot.map(|hot| CopyRow::new(&hot, after.thread, after.snooze()));
                    (id, before, Some(after))
                }
            };
            let hot = hot.as_ref().map(|bytes| HotRow::from_bytes(bytes)).transpose()?;
            let has_new_body = hot.is_some_and(|hot| hot.body == buffer.index());
            copies.push(ChangedCopy {
                id,
                before,
                after,
                has_new_body,
            });
        }
        Ok(copies)
    }

    pub(super) fn log_copies(&mut self) -> Result<(), Failure> {
        let (account, copies) = (self.account, self.changed_copies()?);
        let old_copies = copies.iter().filter(|copy| copy.before.is_some());
        let old_emails = BTreeSet::from_iter(old_copies.map(|copy| copy.id.email));
        let stopped_waiting = copies.iter().filter(|copy| copy.has_stopped_waiting());
        let stopped_waiting = BTreeSet::from_iter(stopped_waiting.map(|copy| copy.id.email));
        let (mut visibilities, mut removals) = (BTreeMap::new(), Vec::new());
        for copy in copies {
            let id = copy.id;
            // Clients announce it like new mail.
            let has_woken = copy.is_added_as_woken() && stopped_waiting.contains(&id.email);
            match &copy.after {
                Some(row) => self.buffer.put(key::email_copy(account, id), row),
                None => self.buffer.delete(key::email_copy(account, id)),
            }
            let shown = match visibilities.get(&id.mailbox) {
                Some(shown) => *shown,
                None => visibility(self.buffer, account, id.mailbox)?,
            };
            visibilities.insert(id.mailbox, shown);
            let is_visible = shown != Visibility::Hidden;
            let [before, after] = [copy.before, copy.after].map(|row| row.filter(|row| is_visible && row.is_visible()));
            match after {
                _ if before == after => {}
                None => removals.push(LogEntry::Copy(id, before, None)),
                Some(_) => {
                    self.append(&LogEntry::Copy(id, before, after));
                    let may_be_new = shown == Visibility::Ordinary && !old_emails.contains(&id.email);
                    if has_woken || (may_be_new && (copy.has_new_body || self.had_no_copy(id.email)?)) {
                        self.head.positions.insert(DataKind::Delivery, self.head.last.position);
                    }
                }
            }
        }
        removals.iter().for_each(|entry| self.append(entry));
        Ok(())
    }

    fn had_no_copy(&self, email: EmailId) -> Result<bool, Failure> {
        Ok(self.buffer.before().is_empty(&key::email_copies(self.account, email))?)
    }

    /// The rows of a deleted mailbox are removed later, but its messages disappear now.
    pub(super) fn log_messages_of_deleted(&mut self, mailbox: MailboxId) -> Result<(), Failure> {
        let (range, limit) = (
            key::hot_rows_from(self.account, mailbox, 0),
            LOGGED_MAILBOX_MESSAGES_MAX as usize,
        );
        let messages = self.buffer.before().rows(&range, limit + 1)?;
        if messages.len() > limit {
            self.append(&LogEntry::Gap);
            return Ok(());
        }
        for (row_key, hot) in messages {
            let uid = key::uid_of(&row_key).ok_or_else(|| missing("uid of a hot row"))?;
            let (id, row) = copy_row_of(self.buffer.before(), self.account, (mailbox, uid), &hot)?;
            if row.is_visible() {
                self.append(&LogEntry::Copy(id, Some(row), None));
            }
        }
        Ok(())
    }
}
