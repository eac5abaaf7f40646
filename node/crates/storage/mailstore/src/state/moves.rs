//! How a [move](crate::record::MoveRow) affects all other commands and queries.

use std::collections::BTreeSet;

use mail_model::{AccountId, Level};
use replication::KeyRange;

use super::account_rows::owner_of;
use crate::record::{MoveCursor, MoveRow, MoveState};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::{codec, key};

pub(crate) fn move_row(rows: &impl Rows, account: AccountId) -> Result<Option<MoveRow>, Failure> {
    rows.row("move row", &key::moves::marker(account))
}

/// The first `limit` markers after that of `after`.
pub(crate) fn move_rows(
    rows: &impl Rows,
    after: Option<AccountId>,
    limit: usize,
) -> Result<Vec<(AccountId, MoveRow)>, Failure> {
    let range = key::after(key::moves::markers(), after.map(key::moves::marker));
    let mut markers = Vec::new();
    for (row_key, row) in rows.rows(&range, limit)? {
        let account = key::account_of(&row_key).ok_or_else(|| missing("account of a move row"))?;
        markers.push((account, codec::decode("move row", &row)?));
    }
    Ok(markers)
}

/// Whether a move has copied or deleted only some of the account's rows.
pub(crate) fn is_partial(rows: &impl Rows, account: AccountId) -> Result<bool, Failure> {
    Ok(move_row(rows, account)?.is_some_and(|marker| marker.is_partial()))
}

/// Rejects a query for an account that is live in another group.
pub(crate) fn check_readable(rows: &impl Rows, level: Level, account: AccountId) -> Result<(), Failure> {
    check_live(rows, level, account).map(drop)
}

/// Rejects a command for an account that is live in another group, or paused.
pub(crate) fn check_writable(buffer: &WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    match check_live(buffer, buffer.level(), account)? {
        MoveState::Sending { paused_until_ms, .. } if buffer.now_ms() < paused_until_ms => {
            Err(Rejection::Paused.into())
        }
        _ => Ok(()),
    }
}

fn check_live(rows: &impl Rows, level: Level, account: AccountId) -> Result<MoveState, Failure> {
    if level < Level::ACCOUNT_MOVES {
        return Ok(MoveState::Resident);
    }
    let marker = move_row(rows, account)?.unwrap_or_default();
    match marker.redirect() {
        Some(group) => Err(Rejection::Moved(group).into()),
        None => Ok(marker.state),
    }
}

/// Records the keys that the current step has changed, for each account that is being copied.
pub(super) fn record_changed_keys(buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
    let owners = buffer.changed(KeyRange::all()).filter_map(|(key, _)| owner_of(key));
    for account in BTreeSet::from_iter(owners) {
        if move_row(buffer, account)?.is_some_and(|marker| matches!(marker.state, MoveState::Sending { .. })) {
            let changed = buffer.changed(KeyRange::all()).map(|(key, _)| key);
            let own = changed.filter(|key| owner_of(key) == Some(account));
            for record in Vec::from_iter(own.map(|key| key::moves::changed_key(account, buffer.index(), key))) {
                buffer.put_bytes(record, Vec::new());
            }
        }
    }
    Ok(())
}

/// Ends all copying in a group that may have lost entries. The other group of a move may have seen the effects of those.
pub(crate) fn interrupt_moves(buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
    for (account, marker) in move_rows(buffer, None, usize::MAX)? {
        let state = match marker.state {
            MoveState::Sending { .. } => MoveState::Resident,
            MoveState::Receiving { from, .. } => MoveState::Gone { to: from },
            _ => continue,
        };
        let marker = MoveRow {
            state,
            changed: buffer.index(),
            cleanup: Some(MoveCursor::default()),
            ..marker
        };
        buffer.put(key::moves::marker(account), &marker);
    }
    Ok(())
}
