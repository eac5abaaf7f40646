//! Keeps what a hold covers when everything else lets it go, and removes it when no hold covers it any more (DESIGN D49).
//!
//! | data leaves | when | it is held by |
//! |---|---|---|
//! | its mailbox | it is deleted without undelete | [`AccountTxn::hold_discarded`] |
//! | a deleted mailbox | that is swept, and undelete does not retain it | [`AccountTxn::hold_mailbox`], then [`Keeper::hold_deleted`] |
//! | undelete | it is purged, for whatever reason | [`Keeper::hold_deleted`] |
//! | a collection, or its undelete | it is deleted, purged or replaced | [`Keeper::hold_item`], [`Keeper::hold_item_text`] |
//!
//! Invariants
//! - The entry that removes covered data from one of these places adds its held row. Apart from the erasure and the move of the
//!   whole account, only [`sweep_held`] removes such a row, and only if the present terms do not cover it.
//! - An account with held rows has one due row, for the end of its oldest row. Under a legal hold it has none. So sweeps read
//!   only one row that they do not remove.
//! - The totals have a row of their own, because callers may have a working copy of the account row.

use mail_model::{AccountId, HoldTerms, ItemId, Level, LogIndex, MailboxId, Uid};

use crate::id::derive_id;
use crate::key::collections::Home;
use crate::record::{
    AccountRow, ColdRow, DeletionRow, Due, HeldId, HeldItem, HeldMessage, HeldRow, HeldTotal, HotRow, ItemData,
};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{AccountTxn, add_body_reference, body_row, cold_row, due_row, release};
use crate::{codec, key};

/// Reads the total of an account's held data.
pub(crate) fn held_total(rows: &impl Rows, account: AccountId) -> Result<HeldTotal, Failure> {
    let row = rows.row("total of held data", &key::held::total(account))?;
    Ok(row.unwrap_or_default())
}

/// Whether the account has a hold that forbids deleting it as a whole.
pub(crate) fn has_covered_data(buffer: &WriteBuffer<'_, '_>, account: AccountId) -> Result<bool, Failure> {
    let hold = row_with_hold(buffer, account)?.and_then(|row| row.hold);
    Ok(hold.is_some_and(|hold| hold.has_covered_data(buffer.now_ms())))
}

/// The account's row, if it can have a hold. An account that is being erased has no row.
fn row_with_hold(buffer: &WriteBuffer<'_, '_>, account: AccountId) -> Result<Option<AccountRow>, Failure> {
    if buffer.level() < Level::HOLDS {
        return Ok(None);
    }
    buffer.row("account row", &key::account(account))
}

/// Adds to the held data of one account, as far as its terms cover that data.
#[derive(Clone, Copy)]
pub(crate) struct Keeper {
    account: AccountId,
    terms: HoldTerms,
}

impl Keeper {
    pub(crate) fn new(account: AccountId, row: &AccountRow) -> Self {
        let terms = row.hold_terms();
        Self { account, terms }
    }

    /// Like `new`, for a caller that has not read the account row.
    pub(crate) fn read(buffer: &WriteBuffer<'_, '_>, account: AccountId) -> Result<Self, Failure> {
        let terms = row_with_hold(buffer, account)?.map_or(HoldTerms::NONE, |row| row.hold_terms());
        Ok(Self { account, terms })
    }

    pub(crate) fn is_active(self) -> bool {
        self.terms.is_active()
    }

    /// Whether data that has arrived at this time must be kept now.
    pub(crate) fn covers(self, buffer: &WriteBuffer<'_, '_>, arrived_ms: u64) -> bool {
        self.terms.covers(arrived_ms, buffer.now_ms())
    }

    /// Holds a message of a deletion. The caller releases its own reference to the body afterwards.
    pub(crate) fn hold_deleted(
        self,
        buffer: &mut WriteBuffer<'_, '_>,
        deletion: &DeletionRow,
        (hot, cold): (&HotRow, ColdRow),
    ) -> Result<(), Failure> {
        self.hold_message(buffer, hot.body, deletion.held_message(hot, cold))
    }

    /// Holds a message, with a new reference to its body.
    pub(crate) fn hold_message(
        self,
        buffer: &mut WriteBuffer<'_, '_>,
        body: LogIndex,
        message: HeldMessage,
    ) -> Result<(), Failure> {
        let facts = body_row(buffer, body)?.facts;
        let id = message.id(&facts);
        let Some(mut total) = self.total_for_new(buffer, id)? else {
            return Ok(());
        };
        total.messages = total.messages.plus(message.amount(&facts));
        add_body_reference(buffer, body)?;
        buffer.put(key::held::row(self.account, id), &HeldRow::Message(body, message));
        self.store_total(buffer, total);
        Ok(())
    }

    /// Holds an item, and takes over the text that is stored under `text_id`. Returns false if the caller still owns that text.
    pub(crate) fn hold_item(
        self,
        buffer: &mut WriteBuffer<'_, '_>,
        text_id: ItemId,
        item: HeldItem,
    ) -> Result<bool, Failure> {
        let id = HeldItem::id_of(&item.item);
        let Some(mut total) = self.total_for_new(buffer, id)? else {
            return Ok(false);
        };
        total.items = total.items.plus(item.amount());
        buffer.put(key::held::row(self.account, id), &HeldRow::Item(text_id, item));
        self.store_total(buffer, total);
        Ok(true)
    }

    /// Holds an item with a copy of its text.
    pub(crate) fn hold_item_text(
        self,
        buffer: &mut WriteBuffer<'_, '_>,
        item: HeldItem,
        text: String,
    ) -> Result<(), Failure> {
        let row_key = key::held::row(self.account, HeldItem::id_of(&item.item));
        let (home, text_id) = (Home::new(self.account, item.kind), ItemId(derive_id(&[&row_key[..]])));
        if self.hold_item(buffer, text_id, item)? {
            let origins = Vec::new();
            buffer.put(home.item_data(text_id), &ItemData { text, origins });
        }
        Ok(())
    }

    /// The total to which the row `id` is added. `None` if the terms do not cover it, or it is held already.
    fn total_for_new(self, buffer: &WriteBuffer<'_, '_>, id: HeldId) -> Result<Option<HeldTotal>, Failure> {
        let (arrived_ms, _) = id;
        if !self.covers(buffer, arrived_ms) || buffer.bytes(&key::held::row(self.account, id))?.is_some() {
            return Ok(None);
        }
        let mut total = held_total(buffer, self.account)?;
        if total.is_empty() || arrived_ms < total.oldest_ms {
            total.oldest_ms = arrived_ms;
        }
        Ok(Some(total))
    }

    /// Moves the due row after a change of the terms.
    pub(crate) fn reschedule(self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let total = held_total(buffer, self.account)?;
        if !total.is_empty() {
            self.store_total(buffer, total);
        }
        Ok(())
    }

    /// Writes the total and its due row. Work that is overdue waits behind the other due rows, which it must not delay.
    fn store_total(self, buffer: &mut WriteBuffer<'_, '_>, mut total: HeldTotal) {
        let end_ms = self.terms.end_ms(total.oldest_ms).filter(|_| !total.is_empty());
        let due_ms = end_ms.map(|end_ms| end_ms.max(buffer.now_ms()));
        if due_ms != total.due_ms {
            if let Some(old_ms) = total.due_ms {
                buffer.delete(due_row(old_ms, &Due::Held(self.account)));
            }
            if let Some(new_ms) = due_ms {
                buffer.put_bytes(due_row(new_ms, &Due::Held(self.account)), Vec::new());
            }
            total.due_ms = due_ms;
        }
        if total.is_empty() {
            buffer.delete(key::held::total(self.account));
        } else {
            buffer.put(key::held::total(self.account), &total);
        }
    }
}

/// Removes the held rows that the terms no longer cover, and charges them and their pieces to `row_budget`. The caller has removed
/// the due row.
pub(crate) fn sweep_held(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row_budget: &mut usize,
) -> Result<(), Failure> {
    // The erasure of an account removes its held rows.
    let Some(row) = row_with_hold(buffer, account)? else {
        return Ok(());
    };
    let (keeper, mut total) = (Keeper::new(account, &row), held_total(buffer, account)?);
    total.due_ms = None;
    // Under retention few rows end at a time, so the first pages are small.
    let (mut range, mut page_size) = (key::held::rows_since(account, total.oldest_ms), 2);
    'pages: loop {
        let page = buffer.rows(&range, page_size)?;
        let Some(last_key) = page.last().map(|(row_key, _)| row_key.clone()) else {
            break;
        };
        for (row_key, bytes) in page {
            let (arrived_ms, _) = key::held::id_of(&row_key).ok_or_else(|| missing("id of held data"))?;
            total.oldest_ms = arrived_ms;
            if *row_budget == 0 || keeper.covers(buffer, arrived_ms) {
                break 'pages;
            }
            let pieces = remove_content(buffer, account, codec::decode("held row", &bytes)?, &mut total)?;
            buffer.delete(row_key);
            *row_budget = row_budget.saturating_sub(1 + pieces);
        }
        range = key::after(range, Some(last_key));
        page_size = (2 * page_size).min(*row_budget + 1);
    }
    keeper.store_total(buffer, total);
    Ok(())
}

/// Releases the body or deletes the text of a held row. Returns the number of pieces freed.
fn remove_content(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row: HeldRow,
    total: &mut HeldTotal,
) -> Result<usize, Failure> {
    match row {
        HeldRow::Message(body, message) => {
            total.messages = total.messages.minus(message.amount(&body_row(buffer, body)?.facts));
            release(buffer, body)
        }
        HeldRow::Item(text_id, item) => {
            total.items = total.items.minus(item.amount());
            buffer.delete(Home::new(account, item.kind).item_data(text_id));
            Ok(0)
        }
    }
}

impl AccountTxn<'_, '_, '_> {
    /// The arrival to record in a copy of a message, whose save date will be later. Only an account under a hold needs it.
    pub(super) fn kept_arrival(&self, cold: &ColdRow) -> Option<u64> {
        let is_held = self.row.hold_terms().is_active();
        cold.arrived_ms.or(is_held.then_some(cold.saved_ms))
    }

    /// Holds live messages that this command is about to delete without undelete.
    pub(super) fn hold_discarded(&mut self, mailbox: MailboxId, messages: &[(Uid, HotRow)]) -> Result<(), Failure> {
        let keeper = Keeper::new(self.account, &self.row);
        if !keeper.is_active() || messages.is_empty() {
            return Ok(());
        }
        let deletion = self.new_deletion_row(mailbox)?;
        for (uid, hot) in messages {
            let cold = cold_row(self.buffer, self.account, mailbox, *uid)?;
            keeper.hold_deleted(self.buffer, &deletion, (hot, cold))?;
        }
        Ok(())
    }

    /// Marks a mailbox that this command is about to delete without undelete, so that its cleanup holds the messages.
    pub(crate) fn hold_mailbox(&mut self, mailbox: MailboxId) -> Result<(), Failure> {
        if self.row.hold_terms().is_active() {
            let deletion = DeletionRow {
                is_mailbox_deletion: true,
                ..self.new_deletion_row(mailbox)?
            };
            self.buffer.put(key::held::mailbox(self.account, mailbox), &deletion);
        }
        Ok(())
    }
}
