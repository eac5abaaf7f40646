//! Queries on mail retained for undelete (DESIGN M15): an account's messages, their total, the structures of their bodies, and
//! the age of the oldest in a group.

use mail_model::{AccountId, Level, LogIndex, ModSeq, SystemFlags, Uid};
use minicbor::{Decode, Encode};

use crate::limits::{DELETIONS_PER_PAGE, DETAILS_BYTES, DETAILS_PER_QUERY, DETAILS_PER_READ, PAGE_ROWS};
use crate::query::GroupQuery;
use crate::record::{Amount, HotRow, MailboxLocation, StructureRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::{DRAFT_LIMIT, Deletion, account_row, deleted_total, live_rows};
use crate::{codec, key};

/// Reads a page of an account's deleted mail, oldest deletion first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetDeleted {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The first deletion, and the first UID within it.
    #[n(1)]
    pub from: (ModSeq, u32),
}

/// At most [`PAGE_ROWS`] messages of at most [`DELETIONS_PER_PAGE`] deletions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DeletedPage {
    /// The deletions of this page. The last deletion may continue on the next page.
    #[n(0)]
    pub parts: Vec<DeletedPart>,
    /// Where the next page begins, if there may be more.
    #[n(1)]
    pub next: Option<(ModSeq, u32)>,
}

/// Messages that one command has deleted.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DeletedPart {
    /// The modseq of the deletion.
    #[n(0)]
    pub deletion: ModSeq,
    /// Its log time, in milliseconds since 1970.
    #[n(1)]
    pub deleted_ms: u64,
    /// Their former mailbox.
    #[n(2)]
    pub location: MailboxLocation,
    /// The mailbox itself was deleted.
    #[n(3)]
    pub is_mailbox_deletion: bool,
    /// Ascending by UID.
    #[n(4)]
    pub messages: Vec<DeletedMessage>,
    /// Who has deleted them, unless the owner has. From level 25 on.
    #[n(5)]
    pub deleted_by: Option<AccountId>,
}

/// One message that is retained for undelete.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DeletedMessage {
    /// The UID that it had.
    #[n(0)]
    pub uid: Uid,
    /// Its body. Within an account, messages with one body are copies of one message.
    #[n(1)]
    pub body: LogIndex,
    /// Bytes of prefix and body.
    #[n(2)]
    pub size: u32,
    /// INTERNALDATE, in seconds since 1970.
    #[n(3)]
    pub arrived_s: i64,
    /// It has `\Draft`.
    #[n(4)]
    pub is_draft: bool,
}

impl GroupQuery for GetDeleted {
    type Reply = DeletedPage;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<DeletedPage, Failure> {
        account_row(rows, self.account)?;
        let (first, first_uid) = self.from;
        let deletions = Deletion::list_since(rows, self.account, first, DELETIONS_PER_PAGE)?;
        let last = deletions.get(DELETIONS_PER_PAGE - 1);
        let mut page = DeletedPage {
            parts: Vec::new(),
            next: last.map(|last| (ModSeq(last.modseq.0 + 1), 0)),
        };
        let mut rows_left = PAGE_ROWS;
        for deletion in deletions {
            let from = if deletion.modseq == first { first_uid } else { 0 };
            let mut messages = deletion.messages(rows, from.max(deletion.row.from_uid), rows_left + 1)?;
            let next_position = messages.get(rows_left).map(|(uid, _)| (deletion.modseq, uid.get()));
            messages.truncate(rows_left);
            rows_left -= messages.len();
            page.parts.push(DeletedPart {
                deletion: deletion.modseq,
                deleted_ms: deletion.row.deleted_ms,
                deleted_by: deletion.row.deleted_by,
                location: deletion.row.location,
                is_mailbox_deletion: deletion.row.is_mailbox_deletion,
                messages: messages.into_iter().map(deleted_message).collect(),
            });
            if next_position.is_some() {
                page.next = next_position;
                break;
            }
        }
        Ok(page)
    }
}

fn deleted_message((uid, hot): (Uid, HotRow)) -> DeletedMessage {
    DeletedMessage {
        uid,
        body: hot.body,
        size: hot.size,
        arrived_s: hot.date.utc_seconds,
        is_draft: hot.flags.contains(SystemFlags::DRAFT),
    }
}

/// Reads the total of an account's retained deleted mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetDeletedTotal {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for GetDeletedTotal {
    type Reply = Amount;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Amount, Failure> {
        Ok(deleted_total(rows, self.account)?.mail)
    }
}

/// Reads how much more an account can delete before its oldest deleted mail is purged. From level 23 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetUndeleteSpace {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// What is left of an account's two limits for deleted mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UndeleteSpace {
    #[n(0)]
    mail: Amount,
    #[n(1)]
    drafts: Amount,
}

impl UndeleteSpace {
    /// Takes the space for one message, or returns false if it does not fit. `bytes` is its size, plus that of its mailbox's name
    /// and keywords. It errs on the safe side: it counts a deletion row for each message, and a draft against both limits.
    pub fn reserve(&mut self, bytes: u64, may_be_draft: bool) -> bool {
        let charge = Amount { messages: 2, bytes };
        let draft_charge = if may_be_draft { charge } else { Amount::default() };
        let fits = charge.is_within(self.mail) && draft_charge.is_within(self.drafts);
        if fits {
            self.mail = self.mail.minus(charge);
            self.drafts = self.drafts.minus(draft_charge);
        }
        fits
    }
}

impl GroupQuery for GetUndeleteSpace {
    type Reply = UndeleteSpace;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<UndeleteSpace, Failure> {
        let limit = account_row(rows, self.account)?.deleted_limit();
        let total = deleted_total(rows, self.account)?;
        Ok(UndeleteSpace {
            mail: limit.minus(total.mail_charge()),
            drafts: DRAFT_LIMIT.minus(total.draft_charge()),
        })
    }
}

/// Reads the deletion time of the group's oldest retained mail, in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetOldestDeleted {}

impl GroupQuery for GetOldestDeleted {
    type Reply = Option<u64>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Option<u64>, Failure> {
        let oldest = live_rows(rows, key::undelete::deletions_by(u64::MAX), 1)?.pop();
        let age = oldest.and_then(|(key, _)| key::undelete::deletion_age_of(&key));
        Ok(age.map(|(deleted_ms, ..)| deleted_ms))
    }
}

/// The structures of some bodies.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetStructures {
    /// At most [`DETAILS_PER_QUERY`].
    #[n(0)]
    pub bodies: Vec<LogIndex>,
}

impl GroupQuery for GetStructures {
    /// In the order asked for, with `None` for a body that is gone. The page ends early after [`DETAILS_BYTES`].
    type Reply = Vec<Option<StructureRow>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        if self.bodies.len() > DETAILS_PER_QUERY {
            return Err(Rejection::Malformed.into());
        }
        let (mut page, mut bytes) = (Vec::new(), 0);
        for bodies in self.bodies.chunks(DETAILS_PER_READ) {
            let keys: Vec<_> = bodies.iter().map(|body| key::structure(*body)).collect();
            for row in rows.multi_get_bytes(&keys)? {
                if bytes >= DETAILS_BYTES {
                    return Ok(page);
                }
                bytes += row.as_ref().map_or(0, |row| row.len());
                page.push(row.map(|row| codec::decode("structure row", &row)).transpose()?);
            }
        }
        Ok(page)
    }
}
