//! Queries on the uploaded files, identities and submissions of an account. From level 18 on.

use mail_model::{AccountId, Level, SubmissionId, UploadedBlobId};
use minicbor::{Decode, Encode};

use crate::limits::{DETAILS_BYTES, PAGE_ROWS, QUEUE_PAGE};
use crate::query::GroupQuery;
use crate::record::{BlobRow, ObjectKind, ObjectValue, SubmissionRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Row, Rows, missing};
use crate::state::{blob_row, live_rows, submission_row};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Reads the row of an uploaded file.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetBlob {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The file.
    #[n(1)]
    pub id: UploadedBlobId,
}

impl GroupQuery for GetBlob {
    type Reply = BlobRow;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<BlobRow, Failure> {
        Ok(blob_row(rows, self.account, self.id)?.ok_or(Rejection::NoSuchObject)?)
    }
}

/// Reads a page of the stored identities. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListIdentities {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last id of the previous page.
    #[n(1)]
    pub after: Option<String>,
}

impl GroupQuery for ListIdentities {
    type Reply = Vec<(String, ObjectValue)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let last = (self.after.as_ref()).map(|id| key::object_value(self.account, ObjectKind::Identity, id));
        let range = key::after(key::object_values(self.account, ObjectKind::Identity), last);
        let decode = |(row_key, bytes): Row| {
            let id = key::object_name_of(&row_key).ok_or_else(|| missing("name of an object"))?;
            Ok((id.to_owned(), codec::decode("value of an object", &bytes)?))
        };
        within_one_reply(rows.rows(&range, QUEUE_PAGE)?).map(decode).collect()
    }
}

/// Reads a page of the submissions. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListSubmissions {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last id of the previous page.
    #[n(1)]
    pub after: Option<SubmissionId>,
}

impl GroupQuery for ListSubmissions {
    type Reply = Vec<(SubmissionId, SubmissionRow)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let table = key::table_of_account(AccountTable::Submission, self.account);
        let range = key::after(table, self.after.map(|id| key::submission(self.account, id)));
        let decode = |(row_key, bytes): Row| {
            let id = key::id_of(&row_key).ok_or_else(|| missing("id of a submission"))?;
            Ok((SubmissionId(id), codec::decode("submission row", &bytes)?))
        };
        within_one_reply(rows.rows(&range, QUEUE_PAGE)?).map(decode).collect()
    }
}

fn within_one_reply(rows: Vec<Row>) -> impl Iterator<Item = Row> {
    let mut bytes = 0;
    rows.into_iter().take_while(move |(_, row)| {
        let fits = bytes < DETAILS_BYTES;
        bytes += row.len();
        fits
    })
}

/// Reads the unfinished submissions of a group that are due first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetDueSubmissions {}

impl GroupQuery for GetDueSubmissions {
    /// Each with the time at which it is due, ascending.
    type Reply = Vec<(u64, AccountId, SubmissionId)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let mut due = Vec::new();
        for (row_key, bytes) in live_rows(rows, key::whole_table(AccountTable::SubmissionDue), usize::MAX)? {
            let ids = key::account_of(&row_key).zip(key::id_of(&row_key).map(SubmissionId));
            let (account, id) = ids.ok_or_else(|| missing("id of a submission"))?;
            due.push((codec::decode("due time of a submission", &bytes)?, account, id));
        }
        due.sort_unstable();
        due.truncate(PAGE_ROWS);
        Ok(due)
    }
}

/// Reads a page of the unfinished submissions of all accounts of a group. The last page is empty. From level 23 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListUnfinishedSubmissions {
    /// The last submission of the previous page.
    #[n(0)]
    pub after: Option<(AccountId, SubmissionId)>,
}

impl GroupQuery for ListUnfinishedSubmissions {
    type Reply = Vec<(AccountId, SubmissionId, SubmissionRow)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let mut last_key = self.after.map(|(account, id)| key::submission_due(account, id));
        let (mut page, mut bytes) = (Vec::new(), 0);
        while page.is_empty() {
            let range = key::after(key::whole_table(AccountTable::SubmissionDue), last_key.take());
            for (due_key, _) in live_rows(rows, range, QUEUE_PAGE)? {
                let ids = key::account_of(&due_key).zip(key::id_of(&due_key).map(SubmissionId));
                let (account, id) = ids.ok_or_else(|| missing("id of a submission"))?;
                last_key = Some(key::submission_due(account, id));
                // An erasure removes the submissions before their due rows.
                let Some(row) = submission_row(rows, account, id)? else {
                    continue;
                };
                bytes += codec::encode(&row).len();
                page.push((account, id, row));
                if bytes >= DETAILS_BYTES {
                    break;
                }
            }
            if last_key.is_none() {
                break;
            }
        }
        Ok(page)
    }
}
