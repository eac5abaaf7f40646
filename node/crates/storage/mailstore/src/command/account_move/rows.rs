//! The steps of a move that add or delete the rows and bodies of the account.
//!
//! Invariant: each row counts as a reference to its body, as in a live account. So does the row that records a body's arrival.

use mail_model::{AccountId, LogIndex};
use minicbor::{Decode, Encode};

use crate::limits::MOVE_PAGE_ROWS;
use crate::record::{AccountRow, Amount, Due, MoveCursor, MoveRow, MoveState};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{
    BodySource, Tables, add_body_reference, adopt_body, body_of, discard_upload, owner_of, release, scan_account,
    with_body,
};
use crate::tables::{self, AccountTable};
use crate::{codec, key};

/// A row of the source.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MovedRow {
    /// The key of the row.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub key: Vec<u8>,
    /// `None` if it was deleted.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub value: Option<Vec<u8>>,
}

impl MovedRow {
    /// Whether only an account that has had a hold has such a row.
    pub(super) fn needs_holds(&self) -> bool {
        match key::account_table_of(&self.key) {
            Some(AccountTable::Held | AccountTable::HeldTotal | AccountTable::HeldMailbox) => true,
            Some(AccountTable::Account) => {
                let row = (self.value.as_ref()).and_then(|row| codec::decode::<AccountRow>("account row", row).ok());
                row.is_some_and(|row| row.hold.is_some())
            }
            Some(_) => false,
            None => {
                self.key.first() == Some(&tables::DUE)
                    && matches!(codec::decode("due row", key::due_of(&self.key)), Ok(Due::Held(_)))
            }
        }
    }
}

/// Stores a body, unless it has arrived before. Returns what was stored.
pub(super) fn add_body(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    source_id: LogIndex,
    source: &BodySource,
) -> Result<Amount, Failure> {
    let arrival_key = key::moves::moved_body(account, source_id);
    match (source, buffer.bytes(&arrival_key)?) {
        (BodySource::Stored { .. }, _) => return Err(Rejection::Malformed.into()),
        (BodySource::Upload { upload, .. }, Some(_)) => discard_upload(buffer, *upload)?,
        (BodySource::Inline { .. }, Some(_)) => {}
        (_, None) => {
            let body = adopt_body(buffer, source)?;
            add_body_reference(buffer, body.id)?;
            buffer.put(arrival_key, &body.id);
            let bytes = body.facts.size;
            return Ok(Amount { messages: 1, bytes });
        }
    }
    Ok(Amount::default())
}

/// Writes or deletes rows, with this group's ids for their bodies.
pub(super) fn add_rows(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, rows: &[MovedRow]) -> Result<(), Failure> {
    if rows.len() > MOVE_PAGE_ROWS || rows.iter().any(|row| owner_of(&row.key) != Some(account)) {
        return Err(Rejection::Malformed.into());
    }
    for MovedRow { key: row_key, value } in rows {
        if let Some(old) = buffer.bytes(row_key)?
            && let Some(body) = body_of(row_key, &old)?
        {
            release(buffer, body)?;
        }
        let Some(value) = value else {
            buffer.delete(row_key.clone());
            continue;
        };
        let value = match body_of(row_key, value).map_err(|_| Rejection::Malformed)? {
            None => value.clone(),
            Some(source_id) => {
                let body = buffer.row("moved body", &key::moves::moved_body(account, source_id))?;
                let body = body.ok_or(Rejection::BodyGone)?;
                add_body_reference(buffer, body)?;
                with_body(row_key, value, body).map_err(|_| Rejection::Malformed)?
            }
        };
        buffer.put_bytes(row_key.clone(), value);
    }
    Ok(())
}

/// Deletes the next page of [`MoveRow::cleanup`]. A freed piece counts as a row.
pub(super) fn clean(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, marker: &mut MoveRow) -> Result<(), Failure> {
    let Some(cursor) = &marker.cleanup else { return Ok(()) };
    let tables = match marker.state {
        MoveState::Gone { .. } => Tables::All,
        _ => Tables::OfMove,
    };
    let page = scan_account(buffer.before(), account, tables, cursor)?;
    let mut freed_pieces = 0;
    for (row_key, row) in page.rows {
        if let Some(body) = body_of(&row_key, &row)? {
            freed_pieces += release(buffer, body)?;
        }
        buffer.delete(row_key.clone());
        if freed_pieces >= MOVE_PAGE_ROWS {
            marker.cleanup = Some(MoveCursor(row_key));
            return Ok(());
        }
    }
    marker.cleanup = (!page.is_last).then_some(page.cursor);
    Ok(())
}
