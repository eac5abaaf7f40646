//! Writes [submissions](crate::record::SubmissionRow), together with their body references, due rows and totals.

use mail_model::{AccountId, Level, SubmissionId};

use crate::key;
use crate::limits::{SUBMISSION_LEASE_MS, SUBMISSION_TTL_MS};
use crate::record::{AccountRow, Due, SubmissionHoldReason, SubmissionRow, SubmissionStage};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{add_body_reference, due_row, release};
use crate::tables::AccountTable;

/// Reads a submission, if it exists.
pub fn submission_row(
    rows: &impl Rows,
    account: AccountId,
    id: SubmissionId,
) -> Result<Option<SubmissionRow>, Failure> {
    rows.row("submission row", &key::submission(account, id))
}

/// Adds, changes or removes a submission. One that is being sent gets a new lease.
pub(crate) fn replace_submission(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    id: SubmissionId,
    new: Option<&SubmissionRow>,
) -> Result<(), Failure> {
    // An account that is being erased has no row, and the erasure releases the bodies.
    let Some(mut account_row) = buffer.row::<AccountRow>("account row", &key::account(account))? else {
        return Ok(());
    };
    let (old, totals) = (
        submission_row(buffer, account, id)?,
        account_row.submissions.get_or_insert_default(),
    );
    buffer.delete(key::submission(account, id));
    buffer.delete(key::submission_due(account, id));
    if let Some(row) = new {
        totals.count += 1;
        buffer.put(key::submission(account, id), row);
        schedule(buffer, account, id, row);
        if let Some(body) = row.body() {
            totals.held_bytes += row.bytes;
            add_body_reference(buffer, body)?;
        }
    }
    if let Some(row) = old {
        totals.count = totals.count.saturating_sub(1);
        if let Some(body) = row.body() {
            totals.held_bytes = totals.held_bytes.saturating_sub(row.bytes);
            release(buffer, body)?;
        }
    }
    buffer.put(key::account(account), &account_row);
    Ok(())
}

/// Removes a submission whose lifetime has ended. The due row may be that of an earlier submission with the same id.
pub(crate) fn expire_submission(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    id: SubmissionId,
) -> Result<(), Failure> {
    match submission_row(buffer, account, id)? {
        Some(row) if row.body().is_none() => replace_submission(buffer, account, id, None),
        _ => Ok(()),
    }
}

/// Keeps other nodes from claiming a submission until the lease ends.
pub(crate) fn lease_submission(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, id: SubmissionId) {
    let until_ms = buffer.now_ms() + SUBMISSION_LEASE_MS;
    buffer.put(key::submission_due(account, id), &until_ms);
}

fn schedule(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, id: SubmissionId, row: &SubmissionRow) {
    let now_ms = buffer.now_ms();
    match row.stage {
        SubmissionStage::Scheduled(_) => buffer.put(key::submission_due(account, id), &row.send_at_ms),
        SubmissionStage::Held(_, hold) => {
            let notice_ms = match hold.reason {
                _ if hold.is_reported => u64::MAX,
                SubmissionHoldReason::Administrator => row.send_at_ms,
                SubmissionHoldReason::NewPassword | SubmissionHoldReason::Restored => now_ms,
            };
            buffer.put(key::submission_due(account, id), &notice_ms);
        }
        SubmissionStage::Sending(_) => lease_submission(buffer, account, id),
        SubmissionStage::Finished(_) | SubmissionStage::Cancelled => {
            let expiry = due_row(now_ms + SUBMISSION_TTL_MS, &Due::Submission(account, id));
            buffer.put_bytes(expiry, Vec::new());
        }
    }
}

/// Holds the overdue submissions of a restored or promoted group, because the former cluster may have sent them. Below level 30
/// they are cancelled. Held ones stay as they are.
pub(crate) fn stop_overdue_submissions(buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
    for (row_key, _) in buffer.rows(&key::whole_table(AccountTable::SubmissionDue), usize::MAX)? {
        let ids = key::account_of(&row_key).zip(key::id_of(&row_key).map(SubmissionId));
        let (account, id) = ids.ok_or_else(|| missing("id of a submission"))?;
        if super::is_partial(buffer, account)? {
            continue;
        }
        let is_overdue = |row: &SubmissionRow| row.hold().is_none() && row.send_at_ms <= buffer.now_ms();
        if let Some(mut row) = submission_row(buffer, account, id)?.filter(is_overdue) {
            match row.body() {
                Some(body) if buffer.level() >= Level::ONE_ZERO => row.hold_as_restored(body),
                _ => row.stage = SubmissionStage::Cancelled,
            }
            replace_submission(buffer, account, id, Some(&row))?;
        }
    }
    Ok(())
}
