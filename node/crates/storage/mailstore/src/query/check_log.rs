//! The part of the consistency check that covers the change log, the copies, the uploaded files and the submissions.

use mail_model::{AccountId, LogIndex, SubmissionId};

use super::CheckReport;
use crate::limits::CHANGE_LOG_ENTRIES;
use crate::record::{AccountRow, BlobRow, CopyRow, SubmissionRow, SubmissionTotals};
use crate::rows::{Failure, Row, Rows, missing};
use crate::state::{all_mailboxes, copy_row_of, special_use_holders};
use crate::tables::AccountTable;
use crate::{codec, key};

fn table(rows: &impl Rows, table: AccountTable, account: AccountId) -> Result<Vec<Row>, Failure> {
    Ok(rows.rows(&key::table_of_account(table, account), usize::MAX)?)
}

pub(super) fn check_log(
    rows: &impl Rows,
    (account, row): (AccountId, &AccountRow),
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let entries = table(rows, AccountTable::ChangeLog, account)?.len() as u64;
    let copies = table(rows, AccountTable::EmailCopy, account)?.len();
    let Some(head) = &row.change_log else {
        report.expect(entries == 0 && copies == 0, || {
            "an account without a change log has rows of one".to_owned()
        });
        return Ok(());
    };
    report.expect(entries == head.last.position.min(CHANGE_LOG_ENTRIES), || {
        format!("the change log is at {}, and has {entries} entries", head.last.position)
    });
    report.expect(
        head.special_uses == special_use_holders(&all_mailboxes(rows, account)?),
        || "the change log has missed a change of special uses".to_owned(),
    );
    let mut indexed = 0;
    for (row_key, hot) in table(rows, AccountTable::Hot, account)? {
        let place = key::mailbox_of(&row_key).zip(key::uid_of(&row_key));
        let (id, expected) = copy_row_of(rows, account, place.ok_or_else(|| missing("uid of a hot row"))?, &hot)?;
        let found: Option<CopyRow> = rows.row("copy row", &key::email_copy(account, id))?;
        indexed += usize::from(found.is_some());
        report.expect(found.map_or(!head.is_complete(), |found| found == expected), || {
            format!(
                "message {} of mailbox {} has no row by its EMAILID, or a wrong one",
                id.uid, id.mailbox
            )
        });
    }
    report.expect(indexed == copies, || {
        format!("{copies} rows by EMAILID for {indexed} messages")
    });
    Ok(())
}

/// Returns the bodies that the submissions hold.
pub(super) fn check_submissions(
    rows: &impl Rows,
    (account, row): (AccountId, &AccountRow),
    report: &mut CheckReport,
) -> Result<Vec<LogIndex>, Failure> {
    let (mut bodies, mut totals) = (Vec::new(), SubmissionTotals::default());
    for (row_key, bytes) in table(rows, AccountTable::Submission, account)? {
        let id = SubmissionId(key::id_of(&row_key).ok_or_else(|| missing("id of a submission"))?);
        let submission: SubmissionRow = codec::decode("submission row", &bytes)?;
        let is_scheduled = rows.bytes(&key::submission_due(account, id))?.is_some();
        report.expect(is_scheduled == submission.body().is_some(), || {
            format!("submission {id} would never be sent, or is due after its end")
        });
        totals.count += 1;
        totals.held_bytes += submission.body().map_or(0, |_| submission.bytes);
        bodies.extend(submission.body());
    }
    let counted = row.submissions.unwrap_or_default();
    report.expect(counted == totals, || {
        format!("account counts {counted:?}, there are {totals:?}")
    });
    Ok(bodies)
}

/// The bodies of the uploaded files.
pub(super) fn blob_bodies(rows: &impl Rows, account: AccountId) -> Result<Vec<LogIndex>, Failure> {
    let blobs = table(rows, AccountTable::Blob, account)?;
    let bodies = (blobs.iter()).map(|(_, bytes)| Ok(codec::decode::<BlobRow>("blob row", bytes)?.body));
    bodies.collect()
}
