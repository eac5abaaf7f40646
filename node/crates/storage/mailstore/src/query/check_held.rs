//! The part of the consistency check that covers held data. The check of collections covers the texts of held items.

use std::collections::BTreeMap;

use mail_model::{AccountId, LogIndex, MailboxId};

use super::CheckReport;
use crate::limits::CHECK_BATCH_ROWS;
use crate::record::{AccountRow, Amount, BodyRow, DeletionRow, Due, HeldItem, HeldRow, MailboxRow};
use crate::rows::{Failure, Rows};
use crate::state::{due_row, held_total};
use crate::{codec, key};

/// Visits the held rows of an account with their keys, a page at a time.
pub(super) fn for_each_held(
    rows: &impl Rows,
    account: AccountId,
    mut visit: impl FnMut(&[u8], HeldRow) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let mut last_key = None;
    loop {
        let page = rows.rows(
            &key::after(key::held::rows_since(account, 0), last_key),
            CHECK_BATCH_ROWS,
        )?;
        for (row_key, bytes) in &page {
            visit(row_key, codec::decode("held row", bytes)?)?;
        }
        match page.into_iter().next_back() {
            Some((row_key, _)) => last_key = Some(row_key),
            None => return Ok(()),
        }
    }
}

/// Returns the bodies that the held messages refer to.
pub(super) fn check_held(
    rows: &impl Rows,
    (account, row): (AccountId, &AccountRow),
    report: &mut CheckReport,
) -> Result<Vec<LogIndex>, Failure> {
    let (mut bodies, mut messages, mut items) = (Vec::new(), Amount::default(), Amount::default());
    let (mut oldest_ms, mut newest_ms) = (None, 0);
    for_each_held(rows, account, |row_key, held| {
        let id = match held {
            HeldRow::Message(body, message) => {
                bodies.push(body);
                // The check of the references reports a missing body.
                let Some(BodyRow { facts, .. }) = rows.row("body row", &key::body(body))? else {
                    return Ok(());
                };
                messages = messages.plus(message.amount(&facts));
                message.id(&facts)
            }
            HeldRow::Item(_, item) => {
                items = items.plus(item.amount());
                HeldItem::id_of(&item.item)
            }
        };
        report.expect(key::held::id_of(row_key) == Some(id), || {
            format!(
                "held data that has arrived at {} has other content than its key says",
                id.0
            )
        });
        (oldest_ms, newest_ms) = (oldest_ms.or(Some(id.0)), id.0);
        Ok(())
    })?;
    let (total, hold) = (held_total(rows, account)?, row.hold.unwrap_or_default());
    let found = (messages, items, oldest_ms.unwrap_or(0));
    report.expect((total.messages, total.items, total.oldest_ms) == found, || {
        format!("account counts {total:?} as held, there are {found:?}")
    });
    let is_scheduled = match total.due_ms {
        Some(due_ms) => rows.bytes(&due_row(due_ms, &Due::Held(account)))?.is_some(),
        None => total.is_empty() || hold.terms.is_indefinite,
    };
    report.expect(is_scheduled, || "held data would never be removed".to_owned());
    report.expect(newest_ms <= hold.last_arrival_ms, || {
        "held data is newer than the last arrival that the hold records".to_owned()
    });
    Ok(bodies)
}

/// Checks that each mailbox that was discarded under a hold waits for a sweep.
pub(super) fn check_held_mailboxes(
    rows: &impl Rows,
    account: AccountId,
    mailboxes: &BTreeMap<MailboxId, MailboxRow>,
    report: &mut CheckReport,
) -> Result<(), Failure> {
    for (_, bytes) in rows.rows(&key::held::mailboxes_from(account, MailboxId(0)), usize::MAX)? {
        let deletion: DeletionRow = codec::decode("held mailbox", &bytes)?;
        let mailbox = deletion.location.mailbox;
        let due = rows.bytes(&due_row(deletion.deleted_ms, &Due::DeletedMailbox(account, mailbox)))?;
        report.expect(due.is_some() && !mailboxes.contains_key(&mailbox), || {
            format!("the held mailbox {mailbox} is live, or would never be swept")
        });
    }
    Ok(())
}
