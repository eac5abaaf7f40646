//! ListRemovedMessages and ListRemovedItems: all that an account has outside its mailboxes and collections, whether undelete
//! retains it or a hold keeps it. From level 29 on.
//!
//! Invariant: the tables are read in the order in which data passes through them. So a listing of many pages misses nothing that
//! is purged or swept meanwhile, but may show it twice.

use mail_model::{AccountId, CollectionKind, ItemId, Level, LogIndex, MailboxId, ModSeq};
use minicbor::{Decode, Encode};

use crate::key::collections::Home;
use crate::limits::{DETAILS_BYTES, DETAILS_PER_QUERY};
use crate::query::{GroupQuery, MovedBody};
use crate::record::{DeletedItemRow, HeldItem, HeldMessage, HeldRow, ItemRow};
use crate::rows::{Failure, Rows, missing};
use crate::state::{Deletion, account_row, body_row, item_data};
use crate::{codec, key};

/// Where a listing continues. The default is its start.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum RemovedCursor {
    /// In undelete: at a deletion's modseq and a UID, or at the position of an item.
    #[n(0)]
    Deleted(#[n(0)] u64, #[n(1)] u32),
    /// In the mailboxes that were discarded under a hold, and are not swept yet: at a mailbox and a UID.
    #[n(1)]
    Mailbox(#[n(0)] MailboxId, #[n(1)] u32),
    /// In the held rows: at an arrival and a hash.
    #[n(2)]
    Held(#[n(0)] u64, #[n(1)] [u8; 16]),
}

impl Default for RemovedCursor {
    fn default() -> Self {
        Self::Deleted(0, 0)
    }
}

const FIRST_HELD: RemovedCursor = RemovedCursor::Held(0, [0; 16]);

/// A page that ends after [`DETAILS_PER_QUERY`] rows, or after [`DETAILS_BYTES`].
struct Page<T> {
    entries: Vec<T>,
    rows_left: usize,
    bytes: usize,
}

impl<T: Encode<()>> Page<T> {
    /// Calls `step` until the page is full, or there is no next cursor.
    fn fill(
        from: &RemovedCursor,
        mut step: impl FnMut(RemovedCursor, &mut Self) -> Result<Option<RemovedCursor>, Failure>,
    ) -> Result<(Vec<T>, Option<RemovedCursor>), Failure> {
        let mut page = Self {
            entries: Vec::new(),
            rows_left: DETAILS_PER_QUERY,
            bytes: 0,
        };
        let mut next = Some(from.clone());
        while let Some(cursor) = next.take_if(|_| !page.is_full()) {
            next = step(cursor, &mut page)?;
            page.add(None);
        }
        Ok((page.entries, next))
    }

    fn is_full(&self) -> bool {
        self.rows_left == 0 || self.bytes >= DETAILS_BYTES
    }

    /// Counts one row, and adds its entry if it has one.
    fn add(&mut self, entry: Option<T>) {
        self.rows_left = self.rows_left.saturating_sub(1);
        self.bytes += entry.as_ref().map_or(0, |entry| codec::encode(entry).len());
        self.entries.extend(entry);
    }

    /// Adds the entries that `entry_of` makes of the held rows from `first_key` on. Returns where the next page begins.
    fn add_held(
        &mut self,
        rows: &impl Rows,
        (account, first_key): (AccountId, Vec<u8>),
        entry_of: impl Fn(HeldRow) -> Result<Option<T>, Failure>,
    ) -> Result<Option<RemovedCursor>, Failure> {
        let mut range = key::held::rows_since(account, 0);
        range.from = first_key;
        for (row_key, bytes) in rows.rows(&range, self.rows_left + 1)? {
            if self.is_full() {
                let (arrived_ms, hash) = key::held::id_of(&row_key).ok_or_else(|| missing("id of held data"))?;
                return Ok(Some(RemovedCursor::Held(arrived_ms, hash)));
            }
            self.add(entry_of(codec::decode("held row", &bytes)?)?);
        }
        Ok(None)
    }
}

/// Reads a page of an account's deleted messages, held messages and sent copies.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListRemovedMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Where the page begins.
    #[n(1)]
    pub from: RemovedCursor,
}

/// The rows of one such message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedRows {
    /// All but its body.
    #[n(0)]
    pub message: HeldMessage,
    /// The id of its body.
    #[n(1)]
    pub body_id: LogIndex,
    /// The rows of that body.
    #[n(2)]
    pub body: MovedBody,
}

impl RemovedRows {
    fn read(rows: &impl Rows, body_id: LogIndex, message: HeldMessage) -> Result<Self, Failure> {
        let structure = rows.row("structure row", &key::structure(body_id))?;
        let body = MovedBody {
            row: body_row(rows, body_id)?,
            structure: structure.ok_or_else(|| missing("structure row"))?,
        };
        Ok(Self { message, body_id, body })
    }
}

impl GroupQuery for ListRemovedMessages {
    /// The messages, and where the next page begins if there may be more. A page before the last may be empty.
    type Reply = (Vec<RemovedRows>, Option<RemovedCursor>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        account_row(rows, self.account)?;
        Page::fill(&self.from, |cursor, page| self.step(rows, cursor, page))
    }
}

impl ListRemovedMessages {
    fn step(
        &self,
        rows: &impl Rows,
        cursor: RemovedCursor,
        page: &mut Page<RemovedRows>,
    ) -> Result<Option<RemovedCursor>, Failure> {
        let account = self.account;
        Ok(Some(match cursor {
            RemovedCursor::Deleted(modseq, uid) => {
                match Deletion::list_since(rows, account, ModSeq(modseq), 1)?.pop() {
                    Some(deletion) => {
                        let (modseq, uid) = add_deletion(rows, &deletion, deletion.modseq.0, (modseq, uid), page)?;
                        RemovedCursor::Deleted(modseq, uid)
                    }
                    None => RemovedCursor::Mailbox(MailboxId(0), 0),
                }
            }
            RemovedCursor::Mailbox(first, uid) => match Deletion::held_mailbox_from(rows, account, first)? {
                Some(deletion) => {
                    let own = deletion.row.location.mailbox;
                    let (mailbox, uid) = add_deletion(rows, &deletion, own.0, (first.0, uid), page)?;
                    RemovedCursor::Mailbox(MailboxId(mailbox), uid)
                }
                None => FIRST_HELD,
            },
            RemovedCursor::Held(arrived_ms, hash) => {
                let first_key = key::held::row(account, (arrived_ms, hash));
                return page.add_held(rows, (account, first_key), |row| match row {
                    HeldRow::Message(body, message) => RemovedRows::read(rows, body, message).map(Some),
                    HeldRow::Item(..) => Ok(None),
                });
            }
        }))
    }
}

/// Adds messages of the deletion that has `number` in its table. The cursor is such a number and a UID. Returns the next cursor.
fn add_deletion(
    rows: &impl Rows,
    deletion: &Deletion,
    number: u64,
    (first_number, first_uid): (u64, u32),
    page: &mut Page<RemovedRows>,
) -> Result<(u64, u32), Failure> {
    let from = if number == first_number { first_uid } else { 0 };
    for (uid, _) in deletion.messages(rows, from.max(deletion.row.from_uid), page.rows_left + 1)? {
        if page.is_full() {
            return Ok((number, uid.get()));
        }
        let (hot, cold) = deletion.message(rows, uid)?.ok_or_else(|| missing("deleted message"))?;
        let message = deletion.row.held_message(&hot, cold);
        page.add(Some(RemovedRows::read(rows, hot.body, message)?));
    }
    Ok((number + 1, 0))
}

/// Reads a page of an account's deleted cards or events, and of their earlier versions.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListRemovedItems {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Cards or events.
    #[n(1)]
    pub kind: CollectionKind,
    /// Where the page begins.
    #[n(2)]
    pub from: RemovedCursor,
}

/// A deleted card or event, or an earlier version of one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedItem {
    /// Its last row.
    #[n(0)]
    pub item: ItemRow,
    /// The title that its collection had.
    #[n(1)]
    pub collection_title: String,
    /// The log time at which it was deleted or replaced.
    #[n(2)]
    pub removed_ms: u64,
    /// Who has done that, unless the owner has.
    #[n(3)]
    pub removed_by: Option<AccountId>,
    /// A newer version has replaced it.
    #[n(4)]
    pub is_replaced: bool,
    /// The vCard or the iCalendar object.
    #[n(5)]
    pub text: String,
}

impl GroupQuery for ListRemovedItems {
    /// Like that of [`ListRemovedMessages`].
    type Reply = (Vec<RemovedItem>, Option<RemovedCursor>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        account_row(rows, self.account)?;
        Page::fill(&self.from, |cursor, page| self.step(rows, cursor, page))
    }
}

impl ListRemovedItems {
    fn step(
        &self,
        rows: &impl Rows,
        cursor: RemovedCursor,
        page: &mut Page<RemovedItem>,
    ) -> Result<Option<RemovedCursor>, Failure> {
        match cursor {
            RemovedCursor::Deleted(position, _) => {
                let range = Home::new(self.account, self.kind).deleted_items_from(position);
                for (_, bytes) in rows.rows(&range, page.rows_left + 1)? {
                    let deleted: DeletedItemRow = codec::decode("deleted item", &bytes)?;
                    if page.is_full() {
                        return Ok(Some(RemovedCursor::Deleted(deleted.position, 0)));
                    }
                    page.add(Some(self.read(rows, deleted.item.id, deleted.held_item(self.kind))?));
                }
                Ok(Some(FIRST_HELD))
            }
            RemovedCursor::Mailbox(..) => Ok(Some(FIRST_HELD)),
            RemovedCursor::Held(arrived_ms, hash) => {
                let first_key = key::held::row(self.account, (arrived_ms, hash));
                page.add_held(rows, (self.account, first_key), |row| match row {
                    HeldRow::Item(text_id, held) if held.kind == self.kind => self.read(rows, text_id, held).map(Some),
                    HeldRow::Item(..) | HeldRow::Message(..) => Ok(None),
                })
            }
        }
    }

    fn read(&self, rows: &impl Rows, text_id: ItemId, held: HeldItem) -> Result<RemovedItem, Failure> {
        Ok(RemovedItem {
            text: item_data(rows, Home::new(self.account, self.kind), text_id)?.text,
            item: held.item,
            collection_title: held.collection_title,
            removed_ms: held.removed_ms,
            removed_by: held.removed_by,
            is_replaced: held.is_replaced,
        })
    }
}
