//! Queries for the move of an account between groups. From level 20 on.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Level, LogIndex};
use minicbor::{Decode, Encode};

use super::GroupQuery;
use crate::command::MovedRow;
use crate::key;
use crate::limits::{DETAILS_BYTES, MOVE_PAGE_BODY_BYTES, MOVE_PAGE_BYTES, MOVE_PAGE_ROWS};
use crate::record::{BodyRow, MoveCursor, MoveRow, MoveState, Piece, StructureRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::{Holding, Tables, body_of, body_row, move_rows, scan_account};
use crate::tables::AccountTable;

/// Reads what the group has of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetHolding(#[n(0)] pub AccountId);

impl GroupQuery for GetHolding {
    type Reply = Holding;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Holding, Failure> {
        Holding::read(rows, self.0)
    }
}

/// Reads a page of the markers after that of an account. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListMoveRows(#[n(0)] pub Option<AccountId>);

impl GroupQuery for ListMoveRows {
    type Reply = Vec<(AccountId, MoveRow)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        move_rows(rows, self.0, MOVE_PAGE_ROWS)
    }
}

/// Reads the next rows to copy: first all rows of the account, and then those that have changed since the move began.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetMovePage {
    /// The account, which must be [`MoveState::Sending`].
    #[n(0)]
    pub account: AccountId,
    /// Its [`Holding::version`].
    #[n(1)]
    pub seen: LogIndex,
    /// The target's cursor.
    #[n(2)]
    pub cursor: MoveCursor,
}

/// A body that a row of the page refers to.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MovedBody {
    /// Its pieces and checksum.
    #[n(0)]
    pub row: BodyRow,
    /// Its envelope and structure.
    #[n(1)]
    pub structure: StructureRow,
}

/// Rows with their current values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MovePage {
    /// Each key at most once.
    #[n(0)]
    pub rows: Vec<MovedRow>,
    /// Their bodies, by id.
    #[n(1)]
    pub bodies: BTreeMap<LogIndex, MovedBody>,
    /// Where the next page begins.
    #[n(2)]
    pub cursor: MoveCursor,
    /// Whether nothing follows, so far.
    #[n(3)]
    pub is_last: bool,
}

impl GroupQuery for GetMovePage {
    type Reply = MovePage;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<MovePage, Failure> {
        let holding = Holding::read(rows, self.account)?;
        if holding.version() != self.seen || !matches!(holding.state(), Some(MoveState::Sending { .. })) {
            return Err(Rejection::MoveChanged.into());
        }
        let scan = scan_account(rows, self.account, Tables::All, &self.cursor)?;
        let (mut page, mut keys) = (MovePage::default(), BTreeSet::new());
        let (mut row_bytes, mut body_row_bytes, mut body_bytes) = (0, 0, 0);
        for (scanned_key, value) in scan.rows {
            let (row_key, value) = if key::is_in(AccountTable::ChangedKey, &scanned_key) {
                let row_key = key::moves::changed_key_of(&scanned_key);
                (row_key.to_vec(), rows.bytes(row_key)?.map(Vec::from))
            } else {
                (scanned_key.clone(), Some(Vec::from(value)))
            };
            if keys.insert(row_key.clone()) {
                row_bytes += row_key.len() + value.as_ref().map_or(0, Vec::len);
                let is_full =
                    row_bytes > MOVE_PAGE_BYTES || body_row_bytes > DETAILS_BYTES || body_bytes > MOVE_PAGE_BODY_BYTES;
                if is_full && !page.rows.is_empty() {
                    return Ok(page);
                }
                let id = value.as_ref().map(|value| body_of(&row_key, value)).transpose()?;
                if let Some(id) = id.flatten().filter(|id| !page.bodies.contains_key(id)) {
                    let (row, structure) = (body_row(rows, id)?, rows.row("structure row", &key::structure(id))?);
                    let structure: StructureRow = structure.ok_or_else(|| missing("structure row"))?;
                    body_row_bytes += structure.bytes.len() + row.pieces.len() * size_of::<Piece>();
                    body_bytes += row.facts.size;
                    page.bodies.insert(id, MovedBody { row, structure });
                }
                page.rows.push(MovedRow { key: row_key, value });
            }
            page.cursor = MoveCursor(scanned_key);
        }
        (page.cursor, page.is_last) = (scan.cursor, scan.is_last);
        if page.is_last {
            // From now on only changes count. A row that is added before this point is among them.
            let changes = key::table_of_account(AccountTable::ChangedKey, self.account);
            page.cursor.0 = page.cursor.0.max(changes.from);
        }
        Ok(page)
    }
}

/// Of these bodies of the source, returns those that have not arrived yet.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetMissingBodies {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The ids in the source.
    #[n(1)]
    pub bodies: Vec<LogIndex>,
}

impl GroupQuery for GetMissingBodies {
    type Reply = BTreeSet<LogIndex>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let keys = Vec::from_iter(self.bodies.iter().map(|id| key::moves::moved_body(self.account, *id)));
        let found = self.bodies.iter().zip(rows.multi_get_bytes(&keys)?);
        Ok(found.filter(|(_, row)| row.is_none()).map(|(id, _)| *id).collect())
    }
}
