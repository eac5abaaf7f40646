//! ChangeAccountMove: the directory's part in the move of an account to another group (DESIGN D40).
//!
//! Invariants
//! - An account has at most one move, and only `Switch` changes its group.
//! - A step of the worker names what it has read, so a late one changes nothing.

use mail_model::{AccountId, GroupId};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, existing_account};
use crate::limits::MOVE_ERROR_CHARS_MAX;
use crate::record::{AccountMove, AccountState, MoveStage};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Starts, stops or advances the move of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeAccountMove {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The step.
    #[n(1)]
    pub step: AccountMoveStep,
}

/// One step. Those of the administrator can be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum AccountMoveStep {
    /// The administrator asks for a move to this group. Nothing happens if the account is there.
    #[n(0)]
    Start(#[n(0)] GroupId),
    /// The administrator stops the move, or dismisses one that has failed.
    #[n(1)]
    Stop,
    /// The worker stops the move with this number, for this reason.
    #[n(2)]
    Fail(#[n(0)] u64, #[n(1)] String),
    /// The worker has found that the account belongs in the second group, and no longer in the first.
    #[n(3)]
    Switch(#[n(0)] GroupId, #[n(1)] GroupId),
    /// The worker has nothing left to do for the move with this number, in this stage.
    #[n(4)]
    Finish(#[n(0)] u64, #[n(1)] MoveStage),
}

impl ChangeAccountMove {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        use AccountMoveStep::{Fail, Finish, Start, Stop, Switch};
        let (account, current) = (self.account, rows::account_move(txn, self.account)?);
        let next = match (&self.step, current) {
            (&Start(to), current) => start(txn, applied, (account, to), current)?,
            (&Switch(from, to), current) => Some(switch(txn, applied, account, (from, to), current)?),
            (Stop, None) => None,
            (Stop, Some(row)) => match row.stage {
                MoveStage::Copying | MoveStage::Stopping => Some(stopped(row, None)),
                MoveStage::Switched(_) => return Err(Rejection::AccountHasMoved { to: row.to }.into()),
                MoveStage::Failed => None,
            },
            (Fail(number, error), Some(row)) if (row.number, row.stage) == (*number, MoveStage::Copying) => {
                Some(stopped(row, Some(error)))
            }
            (Finish(number, stage), Some(row)) if (row.number, row.stage) == (*number, *stage) => {
                let is_shown = row.error.is_some() && rows::account(txn, account)?.is_some();
                let stage = MoveStage::Failed;
                is_shown.then_some(AccountMove { stage, ..row })
            }
            (Fail(..) | Finish(..), _) => return Err(Rejection::MoveChanged.into()),
        };
        match next {
            Some(row) => rows::write(txn, key::account_move(account), &row),
            None => txn.delete(key::account_move(account)),
        }
        Ok(ChangeReply::Done)
    }
}

fn stopped(row: AccountMove, error: Option<&str>) -> AccountMove {
    AccountMove {
        stage: MoveStage::Stopping,
        error: error.map(|error| error.chars().take(MOVE_ERROR_CHARS_MAX).collect()),
        ..row
    }
}

fn start(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    (account, to): (AccountId, GroupId),
    current: Option<AccountMove>,
) -> Result<Option<AccountMove>, CommandError> {
    let record = existing_account(txn, account)?;
    if record.state == AccountState::Creating {
        return Err(Rejection::AccountNotReady.into());
    }
    check_open_group(txn, to)?;
    match current.as_ref().map(|row| (row.stage, row.to)) {
        Some((MoveStage::Copying | MoveStage::Switched(_), target)) if target == to => Ok(current),
        Some((MoveStage::Copying | MoveStage::Stopping, to)) => Err(Rejection::AccountIsMoving { to }.into()),
        Some((MoveStage::Switched(_), to)) => Err(Rejection::AccountHasMoved { to }.into()),
        Some((MoveStage::Failed, _)) | None if record.group == to => Ok(None),
        Some((MoveStage::Failed, _)) | None => Ok(Some(new_move(txn, applied, record.group, to)?)),
    }
}

fn check_open_group(txn: &StateTxn<'_>, group: GroupId) -> Result<(), CommandError> {
    let exists = group != GroupId::SYSTEM && rows::group(txn, group)?.is_some();
    if exists && !rows::seats(txn)?.forming.contains(&group) {
        Ok(())
    } else {
        Err(Rejection::NoSuchGroup { group }.into())
    }
}

fn new_move(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    from: GroupId,
    to: GroupId,
) -> Result<AccountMove, CommandError> {
    let last: u64 = rows::read(txn, key::LAST_MOVE)?.unwrap_or(0);
    let number = applied.log_time_ms.max(last.saturating_add(1));
    rows::write(txn, key::LAST_MOVE.to_vec(), &number);
    Ok(AccountMove {
        number,
        from,
        to,
        stage: MoveStage::Copying,
        error: None,
    })
}

fn switch(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    account: AccountId,
    (from, to): (GroupId, GroupId),
    current: Option<AccountMove>,
) -> Result<AccountMove, CommandError> {
    check_open_group(txn, to)?;
    match (rows::account(txn, account)?, rows::removed(txn, account)?) {
        (Some(mut record), _) if record.group == from => {
            record.group = to;
            rows::write(txn, key::account(account), &record);
            for (id, change) in [(from, -1), (to, 1)] {
                if let Some(mut group) = rows::group(txn, id)? {
                    group.accounts = group.accounts.saturating_add_signed(change);
                    rows::write(txn, key::group(id), &group);
                }
            }
        }
        (None, Some(mut removed)) if removed.group == from && !removed.is_erased => {
            removed.group = to;
            rows::write(txn, key::removed(account), &removed);
        }
        _ => return Err(Rejection::MoveChanged.into()),
    }
    let row = match current.filter(|row| row.stage != MoveStage::Failed) {
        Some(row) if row.to != to => return Ok(stopped(row, Some("a group was restored or recovered meanwhile"))),
        Some(row) => row,
        // The directory has lost the move, or the groups have.
        None => new_move(txn, applied, from, to)?,
    };
    Ok(AccountMove {
        stage: MoveStage::Switched(applied.index),
        error: None,
        ..row
    })
}

/// Rejects the removal of an account that is being copied, and forgets a move that has failed. Call it after all other checks.
pub(super) fn prepare_removal(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), CommandError> {
    match rows::account_move(txn, account)?.map(|row| (row.stage, row.to)) {
        Some((MoveStage::Copying, to)) => return Err(Rejection::AccountIsMoving { to }.into()),
        Some((MoveStage::Failed, _)) => txn.delete(key::account_move(account)),
        Some((MoveStage::Stopping | MoveStage::Switched(_), _)) | None => {}
    }
    Ok(())
}
