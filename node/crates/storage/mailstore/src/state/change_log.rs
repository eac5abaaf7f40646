//! Writes the [change log](crate::record::LogHead) and the rows of the copies. It compares the rows before and after each step,
//! so no command has to know about either.
//!
//! Invariants
//! - Within a step, what appears is logged before what disappears. So at no position does a moved email seem destroyed, or an
//!   email lack its mailbox.
//! - An account without a log gets no row.

mod copies;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use mail_model::{AccountId, DEPTH_MAX, Level, MailboxId, MailboxName, SpecialUse, SubmissionId};

use crate::event::AccountEvent;
use crate::limits::CHANGE_LOG_ENTRIES;
use crate::record::{AccountRow, ChangeKind, DataKind, LogEntry, LogHead, MailboxRow, ObjectKind, SubmissionRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{
    Visibility, account_row, all_mailboxes, find, full_names, is_visible_mailbox, special_use_holders, visibility,
};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Runs one step of a command, and logs what it changes.
pub(crate) fn logged_step<T>(
    buffer: &mut WriteBuffer<'_, '_>,
    apply: impl FnOnce(&mut WriteBuffer<'_, '_>) -> Result<T, Failure>,
) -> Result<T, Failure> {
    buffer.step(|buffer| {
        let reply = apply(buffer)?;
        if buffer.level() >= Level::JMAP {
            log_step(buffer)?;
        }
        if buffer.level() >= Level::ACCOUNT_MOVES {
            super::moves::record_changed_keys(buffer)?;
        }
        Ok(reply)
    })
}

/// The head of a log that has all its copies.
pub(crate) fn complete_log(rows: &impl Rows, account: AccountId) -> Result<LogHead, Failure> {
    let head = account_row(rows, account)?.change_log.filter(LogHead::is_complete);
    Ok(head.ok_or(Rejection::ChangesUnknown)?)
}

/// Appends a gap to a log, and returns its new head.
pub(crate) fn log_gap(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, head: LogHead) -> LogHead {
    let mut log = StepLog { buffer, account, head };
    log.append(&LogEntry::Gap);
    log.head
}

fn log_step(buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
    // Only the removal of a deleted mailbox's messages leaves the account row as it is.
    let tables = [AccountTable::Account, AccountTable::Hot].map(key::whole_table);
    let changed = tables.into_iter().flat_map(|table| buffer.changed(table));
    for account in BTreeSet::from_iter(changed.filter_map(|(key, _)| key::account_of(key))) {
        // An account that is being erased has no row.
        let Some(mut row) = buffer.row::<AccountRow>("account row", &key::account(account))? else {
            continue;
        };
        let Some(head) = row.change_log.take() else { continue };
        let first_state = head.last;
        let mut log = StepLog { buffer, account, head };
        log.compare_rows()?;
        let has_entries = log.head.last != first_state;
        row.change_log = Some(log.head);
        if has_entries {
            buffer.put(key::account(account), &row);
        }
        // Clients that wait for a push also want to know about what advances no modseq.
        if !buffer.has_event(account.0) && (has_entries || has_changed_settings(buffer, account, &row)?) {
            let event = AccountEvent {
                account,
                modseq: row.modseq,
                mailboxes: Vec::new(),
                metadata: None,
            };
            buffer.emit(account.0, event.to_bytes());
        }
    }
    Ok(())
}

fn has_changed_settings(buffer: &WriteBuffer<'_, '_>, account: AccountId, row: &AccountRow) -> Result<bool, Failure> {
    let before = account_row(buffer.before(), account)?;
    let settings = |row: &AccountRow| {
        let collections = [row.contacts, row.calendars].map(|head| head.map(|head| head.last));
        (row.scripts_version, row.quota_bytes, collections)
    };
    Ok(settings(&before) != settings(row) || before.share_notifications != row.share_notifications)
}

/// A row that the step has written or deleted.
struct ChangedRow {
    key: Vec<u8>,
    before: Option<Bytes>,
    after: Option<Bytes>,
}

/// The log of one account during one step.
struct StepLog<'w, 't, 'v> {
    buffer: &'w mut WriteBuffer<'t, 'v>,
    account: AccountId,
    head: LogHead,
}

impl StepLog<'_, '_, '_> {
    fn compare_rows(&mut self) -> Result<(), Failure> {
        let (mailboxes, has_gap) = self.changed_mailboxes()?;
        let (destroyed, others): (Vec<_>, Vec<_>) =
            (mailboxes.into_iter()).partition(|(_, kind)| *kind == ChangeKind::Destroyed);
        for (id, kind) in others {
            self.append(&LogEntry::Mailbox(id, kind));
        }
        self.log_copies()?;
        for (id, kind) in destroyed {
            self.log_messages_of_deleted(id)?;
            self.append(&LogEntry::Mailbox(id, kind));
        }
        self.log_objects()?;
        if has_gap {
            self.append(&LogEntry::Gap);
        }
        Ok(())
    }

    fn changed_rows(&self, range: replication::KeyRange) -> Result<Vec<ChangedRow>, Failure> {
        let mut rows = Vec::new();
        for (key, after) in self.buffer.changed(range) {
            let (key, before, after) = (key.clone(), self.buffer.before().bytes(key)?, after.clone());
            rows.extend((before != after).then_some(ChangedRow { key, before, after }));
        }
        Ok(rows)
    }

    fn changed_in(&self, table: AccountTable) -> Result<Vec<ChangedRow>, Failure> {
        self.changed_rows(key::table_of_account(table, self.account))
    }

    /// The visible mailboxes whose properties have changed, and whether the step changes more than the log can list.
    fn changed_mailboxes(&mut self) -> Result<(BTreeMap<MailboxId, ChangeKind>, bool), Failure> {
        let (mut changes, mut has_gap, mut renamed) = (BTreeMap::new(), false, BTreeSet::new());
        for row in self.changed_in(AccountTable::Mailbox)? {
            let id = key::mailbox_of(&row.key).ok_or_else(|| missing("id of a mailbox"))?;
            let (before, after) = (mailbox_of(row.before)?, mailbox_of(row.after)?);
            let Some(kind) = ChangeKind::between(before.as_ref().map(properties), after.as_ref().map(properties))
            else {
                continue;
            };
            let is_renamed =
                (before.zip(after)).is_some_and(|(old, new)| (old.parent, old.leaf) != (new.parent, new.leaf));
            renamed.extend(is_renamed.then_some(id));
            let old = visibility(self.buffer.before(), self.account, id)?;
            let new = visibility(self.buffer, self.account, id)?;
            // A restored mailbox was renamed or shown, which changes all its messages and children.
            has_gap |= kind == ChangeKind::Updated && old != new;
            changes.extend(([old, new] != [Visibility::Hidden; 2]).then_some((id, kind)));
        }
        let mut updated = self.changed_subscriptions()?;
        if !changes.is_empty() {
            let mailboxes = all_mailboxes(self.buffer, self.account)?;
            if !renamed.is_empty() {
                updated.extend(self.subscribed_below(&mailboxes, &renamed)?);
            }
            let uses = special_use_holders(&mailboxes);
            let old_uses = std::mem::replace(&mut self.head.special_uses, uses.clone());
            for special in SpecialUse::ALL.iter().filter(|it| old_uses.get(it) != uses.get(it)) {
                updated.extend(old_uses.get(special).into_iter().chain(uses.get(special)));
                // Every count of unread threads depends on which mailbox is Trash.
                updated.extend(mailboxes.keys().filter(|_| *special == SpecialUse::Trash));
            }
        }
        for id in updated {
            if is_visible_mailbox(self.buffer, self.account, id)? {
                changes.entry(id).or_insert(ChangeKind::Updated);
            }
        }
        Ok((changes, has_gap))
    }

    /// The mailboxes whose names were subscribed or unsubscribed.
    fn changed_subscriptions(&self) -> Result<Vec<MailboxId>, Failure> {
        let mut mailboxes = Vec::new();
        for row in self.changed_in(AccountTable::Subscription)? {
            let name = std::str::from_utf8(key::after_account(&row.key)).ok();
            let name = name.and_then(|name| MailboxName::new(name).ok());
            match name.map(|name| find(self.buffer, self.account, &name)) {
                Some(Ok(id)) => mailboxes.push(id),
                Some(Err(Failure::Rejected(_))) | None => {}
                Some(Err(failure)) => return Err(failure),
            }
        }
        Ok(mailboxes)
    }

    /// The subscribed mailboxes below `renamed`. Their new names may have been subscribed while no mailbox had them.
    fn subscribed_below(
        &self,
        mailboxes: &BTreeMap<MailboxId, MailboxRow>,
        renamed: &BTreeSet<MailboxId>,
    ) -> Result<Vec<MailboxId>, Failure> {
        let mut subscribed = Vec::new();
        for (id, name) in full_names(mailboxes) {
            let ancestors = std::iter::successors(mailboxes.get(&id), |row| mailboxes.get(&row.parent));
            let has_new_name = ancestors.take(DEPTH_MAX).any(|row| renamed.contains(&row.parent));
            if has_new_name && self.buffer.bytes(&key::subscription(self.account, &name))?.is_some() {
                subscribed.push(id);
            }
        }
        Ok(subscribed)
    }

    fn log_objects(&mut self) -> Result<(), Failure> {
        for row in self.changed_rows(key::object_values(self.account, ObjectKind::Identity))? {
            let id = key::object_name_of(&row.key).ok_or_else(|| missing("name of an object"))?;
            if let Some(kind) = ChangeKind::between(row.before, row.after) {
                self.append(&LogEntry::Object(DataKind::Identity, id.to_owned(), kind));
            }
        }
        for row in self.changed_in(AccountTable::Submission)? {
            let id = SubmissionId(key::id_of(&row.key).ok_or_else(|| missing("id of a submission"))?);
            if let Some(kind) = ChangeKind::between(listed_submission(row.before)?, listed_submission(row.after)?) {
                self.append(&LogEntry::Object(DataKind::Submission, id.to_string(), kind));
            }
        }
        Ok(())
    }

    fn append(&mut self, entry: &LogEntry) {
        let head = &mut self.head;
        head.last.position += 1;
        let position = head.last.position;
        self.buffer.put(key::log_entry(self.account, position), entry);
        if let Some(expired) = position.checked_sub(CHANGE_LOG_ENTRIES) {
            self.buffer.delete(key::log_entry(self.account, expired));
            head.floor = head.floor.max(expired);
        }
        let kinds: &[DataKind] = match entry {
            LogEntry::Copy(_, Some(before), Some(after)) if before.counts_like(after) => &[DataKind::Email],
            LogEntry::Copy(_, Some(_), Some(_)) => &[DataKind::Email, DataKind::Mailbox],
            LogEntry::Copy(..) => &[DataKind::Email, DataKind::Mailbox, DataKind::Thread],
            LogEntry::Mailbox(..) => &[DataKind::Mailbox, DataKind::MailboxProperties],
            LogEntry::Object(kind, ..) => std::slice::from_ref(kind),
            LogEntry::Hidden => &[],
            LogEntry::Gap => {
                (head.floor, head.last_gap) = (position, position);
                (head.positions).retain(|kind, _| matches!(kind, DataKind::Identity | DataKind::Submission));
                &[]
            }
        };
        head.positions.extend(kinds.iter().map(|kind| (*kind, position)));
    }
}

fn mailbox_of(row: Option<Bytes>) -> Result<Option<MailboxRow>, Failure> {
    Ok(row.map(|row| codec::decode("mailbox row", &row)).transpose()?)
}

/// The fields of a mailbox row that decide its properties.
fn properties(row: &MailboxRow) -> impl PartialEq {
    let (name, uses) = ((row.parent, &row.leaf), (row.special_use, &row.chosen_uses));
    let is_shown = row.restored.map(|restored| restored.is_visible);
    (name, uses, row.no_select, row.sort_order, is_shown, &row.grants)
}

fn listed_submission(row: Option<Bytes>) -> Result<Option<SubmissionRow>, Failure> {
    let row = row.map(|row| codec::decode::<SubmissionRow>("submission row", &row));
    Ok(row.transpose()?.filter(|row| !row.is_hidden))
}
