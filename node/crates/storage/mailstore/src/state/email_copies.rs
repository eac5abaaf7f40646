//! Finds the messages that share an EMAILID. A copy is *visible* unless it has `\Deleted`, or its mailbox is deleted or is a
//! hidden [restored](super::restored) one.

use mail_model::{AccountId, DEPTH_MAX, EmailId, MailboxId, Rights, Uid};

use crate::limits::MESSAGES_PER_COMMAND;
use crate::record::{CopyId, CopyRow, HotRow, MailboxRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{TOP, Visitor, account_row, cold_row, hot_row};
use crate::{codec, key};

/// How JMAP shows a mailbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Visibility {
    /// Not at all.
    Hidden,
    /// As a restored mailbox, which takes nothing new.
    Restored,
    /// As an ordinary mailbox.
    Ordinary,
}

pub(crate) fn visibility(rows: &impl Rows, account: AccountId, mut id: MailboxId) -> Result<Visibility, Failure> {
    for _ in 0..=DEPTH_MAX {
        let Some(row) = rows.row::<MailboxRow>("mailbox row", &key::mailbox(account, id))? else {
            break;
        };
        if row.parent != TOP {
            id = row.parent;
            continue;
        }
        let Some(restored) = row.restored else {
            return Ok(Visibility::Ordinary);
        };
        if restored.is_visible && account_row(rows, account)?.restores.is_some_and(|it| it.are_in_jmap) {
            return Ok(Visibility::Restored);
        }
        break;
    }
    Ok(Visibility::Hidden)
}

/// Whether a mailbox exists and is not hidden.
pub(crate) fn is_visible_mailbox(rows: &impl Rows, account: AccountId, id: MailboxId) -> Result<bool, Failure> {
    Ok(visibility(rows, account, id)? != Visibility::Hidden)
}

/// The key and value that a message has among the copies.
pub(crate) fn copy_row_of(
    rows: &impl Rows,
    account: AccountId,
    (mailbox, uid): (MailboxId, Uid),
    hot: &[u8],
) -> Result<(CopyId, CopyRow), Failure> {
    let cold = cold_row(rows, account, mailbox, uid)?;
    let email = cold.email;
    let row = CopyRow::new(&HotRow::from_bytes(hot)?, cold.thread, cold.snooze);
    Ok((CopyId { email, mailbox, uid }, row))
}

/// Like [`visible_copies`], without the copies that the sender of the command may not read.
pub(crate) fn readable_copies(
    buffer: &WriteBuffer<'_, '_>,
    account: AccountId,
    email: EmailId,
    row_budget: &mut usize,
) -> Result<Vec<(CopyId, HotRow)>, Failure> {
    let copies = visible_copies(buffer, account, email, row_budget)?;
    let Some(actor) = buffer.actor() else { return Ok(copies) };
    let (visitor, mut readable) = (Visitor::new(buffer, account, &actor), Vec::new());
    for copy in copies {
        if visitor.rights(copy.0.mailbox)?.contains(Rights::PRESET_READ) {
            readable.push(copy);
        }
    }
    if readable.is_empty() {
        return Err(Rejection::NoSuchObject.into());
    }
    Ok(readable)
}

/// The visible copies of an email, by mailbox and UID. Rejects an email that has none. The rows that it reads, hidden
/// ones included, are taken from `row_budget`.
pub fn visible_copies(
    rows: &impl Rows,
    account: AccountId,
    email: EmailId,
    row_budget: &mut usize,
) -> Result<Vec<(CopyId, HotRow)>, Failure> {
    let limit = MESSAGES_PER_COMMAND.min(*row_budget);
    let stored = rows.rows(&key::email_copies(account, email), limit + 1)?;
    *row_budget = row_budget.saturating_sub(stored.len());
    if stored.len() > limit {
        return Err(Rejection::Limit(LimitKind::Messages).into());
    }
    let mut copies = Vec::new();
    for (row_key, bytes) in stored {
        let id = key::email_copy_of(&row_key).ok_or_else(|| missing("id of a copy"))?;
        let row: CopyRow = codec::decode("copy row", &bytes)?;
        if row.is_visible() && is_visible_mailbox(rows, account, id.mailbox)? {
            let hot = hot_row(rows, account, id.mailbox, id.uid)?;
            copies.push((id, hot.ok_or_else(|| missing("hot row of a copy"))?));
        }
    }
    if copies.is_empty() {
        Err(Rejection::NoSuchObject.into())
    } else {
        Ok(copies)
    }
}
