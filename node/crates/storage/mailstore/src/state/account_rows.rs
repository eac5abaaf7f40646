//! Finds all rows that belong to an account, including those in the tables that are sorted by time.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use bytes::Bytes;
use mail_model::AccountId;
use replication::KeyRange;

use super::moves::move_row;
use crate::limits::{MOVE_PAGE_BYTES, MOVE_PAGE_ROWS, MOVE_SKIPPED_ROWS};
use crate::record::{Due, MoveCursor};
use crate::rows::{Failure, Row, Rows};
use crate::tables::{self, AccountTable};
use crate::{codec, key};

/// The account that a row belongs to, and moves with. `None` for the rows of the group, and for those of a move itself.
pub fn owner_of(row_key: &[u8]) -> Option<AccountId> {
    match key::account_table_of(row_key) {
        Some(AccountTable::MovedBody | AccountTable::ChangedKey) => None,
        Some(_) => key::account_of(row_key),
        None => match *row_key.first()? {
            tables::DUE => codec::decode::<Due>("due row", key::due_of(row_key)).ok()?.account(),
            tables::DELETION_AGE | tables::DELETED_CARD_AGE | tables::DELETED_DRAFT_AGE | tables::DELETED_EVENT_AGE => {
                key::moves::account_in_age(row_key)
            }
            _ => None,
        },
    }
}

/// The first `limit` rows of a range, without those of accounts that are not live in this group.
pub(crate) fn live_rows(rows: &impl Rows, mut range: KeyRange, limit: usize) -> Result<Vec<Row>, Failure> {
    let (mut found, mut is_live, mut page_rows) = (Vec::new(), BTreeMap::new(), limit);
    loop {
        let page = rows.rows(&range, page_rows)?;
        let last_key = page.last().filter(|_| page.len() == page_rows).map(|row| row.0.clone());
        for row in page {
            let owner = owner_of(&row.0);
            if let Some(account) = owner.filter(|account| !is_live.contains_key(account)) {
                let redirect = move_row(rows, account)?.and_then(|marker| marker.redirect());
                is_live.insert(account, redirect.is_none());
            }
            if found.len() < limit && owner.is_none_or(|account| is_live[&account]) {
                found.push(row);
            }
        }
        if found.len() == limit || last_key.is_none() {
            return Ok(found);
        }
        (range, page_rows) = (key::after(range, last_key), limit.max(MOVE_PAGE_ROWS));
    }
}

/// Which tables a scan reads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tables {
    /// The account's rows, and after them those of its move.
    All,
    /// Only those of its move.
    OfMove,
}

/// One page of an account's rows.
pub(crate) struct Scan {
    pub(crate) rows: Vec<Row>,
    /// Where the next page begins.
    pub(crate) cursor: MoveCursor,
    pub(crate) is_last: bool,
}

/// Reads the rows of an account after `cursor`, in the order of their keys. A page before the last may be empty.
pub(crate) fn scan_account(
    rows: &impl Rows,
    account: AccountId,
    tables: Tables,
    cursor: &MoveCursor,
) -> Result<Scan, Failure> {
    let (mut found, mut last_key) = (Vec::<Row>::new(), cursor.0.clone());
    let (mut bytes, mut skipped, mut is_full) = (0, 0, false);
    for (mut range, is_shared) in ranges(account, tables) {
        range.from = range.from.max([&last_key[..], &[0]].concat());
        if is_full || range.to.as_ref().is_some_and(|to| *to <= range.from) {
            continue;
        }
        rows.visit(&range, &mut |row_key, value| {
            let is_own = !is_shared || owner_of(row_key) == Some(account);
            bytes += if is_own { row_key.len() + value.len() } else { 0 };
            is_full = skipped == MOVE_SKIPPED_ROWS
                || found.len() == MOVE_PAGE_ROWS
                || (!found.is_empty() && bytes > MOVE_PAGE_BYTES);
            if is_full {
                return ControlFlow::Break(());
            }
            if is_own {
                found.push((row_key.to_vec(), Bytes::copy_from_slice(value)))
            } else {
                skipped += 1;
            }
            row_key.clone_into(&mut last_key);
            ControlFlow::Continue(())
        })?;
    }
    Ok(Scan {
        rows: found,
        cursor: MoveCursor(last_key),
        is_last: !is_full,
    })
}

/// The ranges to scan in the order of their keys, each with whether it has rows of other accounts too.
fn ranges(account: AccountId, tables: Tables) -> Vec<(KeyRange, bool)> {
    let own = |table| (key::table_of_account(table, account), false);
    if tables == Tables::OfMove {
        return vec![own(AccountTable::MovedBody), own(AccountTable::ChangedKey)];
    }
    let shared = tables::TIME_INDEXES.map(|table| (KeyRange::prefix(&[table]), true));
    let mut ranges = Vec::from_iter(AccountTable::ALL.iter().copied().map(own).chain(shared));
    ranges.sort_unstable_by(|one, other| one.0.from.cmp(&other.0.from));
    ranges
}
