//! The part of the consistency check that covers snoozed and muted messages.

use std::collections::BTreeMap;

use mail_model::{AccountId, MailboxId, ThreadId};

use super::CheckReport;
use crate::key;
use crate::record::{AccountRow, ColdRow, MailboxRow};
use crate::rows::{Failure, Rows, missing};
use crate::state::{has_muting_flags, hot_row, waiting_messages};
use crate::tables::AccountTable;

/// `pending` is the number of live messages whose cold rows say that they are waiting.
pub(super) fn check_snoozes(
    rows: &impl Rows,
    (account, row): (AccountId, &AccountRow),
    pending: usize,
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let (waiting, counted) = (waiting_messages(rows, account)?, row.snoozed.unwrap_or(0));
    let found = waiting.len();
    report.expect(found == pending && found == counted as usize, || {
        format!("account counts {counted} snoozed messages, there are {pending}, and {found} would wake")
    });
    for message in waiting {
        let (mailbox, uid) = message.place;
        let cold: Option<ColdRow> = rows.row("cold row", &key::cold(account, mailbox, uid))?;
        let agrees = cold.is_some_and(|cold| (cold.thread, cold.snooze) == (message.thread, Some(message.row.snooze)));
        let is_due = rows.bytes(&message.due_key(account))?.is_some();
        report.expect(agrees && is_due, || {
            format!("message {uid} of mailbox {mailbox} is wrongly listed as snoozed, or would never wake")
        });
    }
    Ok(())
}

pub(super) fn check_mutes(
    rows: &impl Rows,
    (account, row): (AccountId, &AccountRow),
    mailboxes: &BTreeMap<MailboxId, MailboxRow>,
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let all_rows = |table| rows.rows(&key::table_of_account(table, account), usize::MAX);
    let by_thread = all_rows(AccountTable::MutedThread)?;
    let (found, by_mailbox) = (by_thread.len(), all_rows(AccountTable::MutedMessage)?.len());
    report.expect(found == by_mailbox && (found == 0 || row.has_muted), || {
        format!("{found} muted messages by thread and {by_mailbox} by mailbox, or the account does not say so")
    });
    for (row_key, _) in by_thread {
        let (thread, place) = key::threads::member_of(&row_key).ok_or_else(|| missing("id of a muted message"))?;
        let (mailbox, uid) = place;
        let listed: Option<ThreadId> = rows.row("muted message", &key::threads::muted_message(account, place))?;
        let hot = hot_row(rows, account, mailbox, uid)?;
        // The rows of a deleted mailbox wait for a sweep.
        let live = mailboxes.get(&mailbox);
        let has_flags = live.is_none_or(|live| hot.is_some_and(|hot| has_muting_flags(live, &hot)));
        report.expect(has_flags && listed == Some(thread), || {
            format!("message {uid} of mailbox {mailbox} is wrongly listed as muted")
        });
    }
    Ok(())
}
