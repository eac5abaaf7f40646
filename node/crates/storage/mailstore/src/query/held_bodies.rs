//! ListHeldBodies: the bodies that an account refers to, apart from its mailboxes and its deleted mail. From level 22 on.

use mail_model::{AccountId, Level, LogIndex};
use minicbor::{Decode, Encode};

use crate::key;
use crate::limits::{PAGE_ROWS, RESTORE_STEP_BYTES};
use crate::query::GroupQuery;
use crate::record::MoveCursor;
use crate::rows::{Failure, Rows};
use crate::state::{body_of, body_row};
use crate::tables::AccountTable;

/// The tables that are read, in the order of their keys.
const TABLES: [(AccountTable, BodyHolder); 5] = [
    (AccountTable::Tombstone, BodyHolder::Tombstone),
    (AccountTable::Blob, BodyHolder::Upload),
    (AccountTable::Submission, BodyHolder::Submission),
    (AccountTable::ScheduleIncoming, BodyHolder::Invitation),
    (AccountTable::Held, BodyHolder::Hold),
];

/// Reads a page of about [`RESTORE_STEP_BYTES`] of bodies.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListHeldBodies {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Where the previous page has ended.
    #[n(1)]
    pub after: MoveCursor,
}

/// What holds a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum BodyHolder {
    /// A message that was moved or expunged, and that open sessions can still read (DESIGN M11).
    #[n(0)]
    Tombstone,
    /// A file that a JMAP client has uploaded.
    #[n(1)]
    Upload,
    /// A message that waits to be sent.
    #[n(2)]
    Submission,
    /// A message whose calendar part waits to be applied. From level 28 on.
    #[n(3)]
    Invitation,
    /// A deleted or sent message that a legal hold or a retention rule keeps. From level 29 on.
    #[n(4)]
    Hold,
}

impl GroupQuery for ListHeldBodies {
    /// The bodies, and the end of the page if there may be more. A page before the last may be empty.
    type Reply = (Vec<(BodyHolder, LogIndex)>, Option<MoveCursor>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let (mut bodies, mut bytes, mut rows_left) = (Vec::new(), 0, PAGE_ROWS);
        for (table, holder) in TABLES {
            let mut range = key::table_of_account(table, self.account);
            range.from = range.from.max([&self.after.0[..], &[0]].concat());
            if range.to.as_ref().is_some_and(|to| *to <= range.from) {
                continue;
            }
            for (row_key, row) in rows.rows(&range, rows_left)? {
                if let Some(body) = body_of(&row_key, &row)? {
                    bytes += body_row(rows, body)?.facts.size;
                    bodies.push((holder, body));
                }
                rows_left -= 1;
                if rows_left == 0 || bytes >= RESTORE_STEP_BYTES {
                    return Ok((bodies, Some(MoveCursor(row_key))));
                }
            }
        }
        Ok((bodies, None))
    }
}
