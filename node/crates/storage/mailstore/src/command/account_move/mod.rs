//! ChangeMove: one step of an account's move between groups (DESIGN D40). `docs/developer/account-move.md` has the states.
//!
//! Invariants
//! - A step applies only to the state that its sender has read, so any node may send or repeat it.
//! - The source leaves only if the target has every change, and the target becomes live only with the cursor that proves this.
//! - No step deletes a live account, or a superseded copy whose data a hold covers (DESIGN D49).

mod rows;

use bytes::Bytes;
use mail_model::{AccountId, GroupId, Level, LogIndex, SubmissionId};
use minicbor::{Decode, Encode};

use super::resume_after_recovery::{SkipVisibility, advance_account_counters};
use super::{AnyCommand, GroupCommand};
use crate::event::RELOCATED_EVENT;
use crate::limits::{MOVE_PAUSE_MS_MAX, RECOVERY_COUNTER_SKIP};
use crate::record::{Amount, Arrival, MoveCursor, MoveRow, MoveState, SubmissionStage};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{
    AccountTxn, BodySource, Holding, INBOX, account_row, announce_calendar_work, announce_push_subscriptions,
    has_covered_data, mailbox_row, submission_row,
};
use crate::tables::{self, AccountTable};
use crate::{codec, key};

pub use rows::MovedRow;

/// Advances the move of an account in this group. Replies whether rows still wait to be deleted.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeMove {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// [`Holding::version`], as the sender has read it.
    #[n(1)]
    pub seen: LogIndex,
    /// The step.
    #[n(2)]
    pub step: MoveStep,
}

/// One step.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum MoveStep {
    /// In the source: begins the move with this number, to this group.
    #[n(0)]
    Send(#[n(0)] u64, #[n(1)] GroupId),
    /// In the target: begins the move with this number, from this group.
    #[n(1)]
    Receive(#[n(0)] u64, #[n(1)] GroupId),
    /// In the target: stores the body that has this id in the source.
    #[n(2)]
    AddBody(#[n(0)] LogIndex, #[n(1)] BodySource),
    /// In the target: stores the source's rows between two cursors. Their bodies must have arrived.
    #[n(3)]
    AddRows(#[n(0)] MoveCursor, #[n(1)] Vec<MovedRow>, #[n(2)] MoveCursor),
    /// In the source: makes commands wait for so many milliseconds.
    #[n(4)]
    Pause(#[n(0)] u64),
    /// In the source: gives the account up, if nothing has changed after the target's cursor. This step decides the move.
    #[n(5)]
    Leave(#[n(0)] MoveCursor),
    /// In the target: makes the account live, if it has the cursor with which the source has left.
    #[n(6)]
    Arrive(#[n(0)] MoveCursor),
    /// In the source: ends the move before it is decided.
    #[n(7)]
    Abort,
    /// Makes a complete copy live again, because its successor was lost.
    #[n(8)]
    Resume,
    /// Retires a live copy that a restore or a recovery has brought back. The move with this number has taken the account to
    /// this group. A copy that has acknowledged a change since then is kept, as by `Supersede`.
    #[n(9)]
    Retire(#[n(0)] u64, #[n(1)] GroupId),
    /// Retires and keeps a copy that is newer than the live one in this group.
    #[n(10)]
    Supersede(#[n(0)] GroupId),
    /// Begins to delete a copy that is not live. Requests go to this group.
    #[n(11)]
    Discard(#[n(0)] GroupId),
    /// Deletes the next rows of [`MoveRow::cleanup`].
    #[n(12)]
    Clean,
    /// Deletes the marker of an account that is gone.
    #[n(13)]
    Forget,
}

impl MoveStep {
    pub(super) fn adds_data(&self) -> bool {
        matches!(self, Self::Receive(..) | Self::AddBody(..) | Self::AddRows(..))
    }
}

impl GroupCommand for ChangeMove {
    type Reply = bool;

    fn level(&self) -> Level {
        // The target may reach a level later than the source, and must store no row of that level before.
        let needs_calendars = |row: &MovedRow| row.key.first().copied().is_some_and(tables::needs_calendars);
        match &self.step {
            MoveStep::AddRows(_, rows, _) if rows.iter().any(MovedRow::needs_holds) => Level::HOLDS,
            MoveStep::AddRows(_, rows, _) if rows.iter().any(needs_calendars) => Level::CALENDARS,
            _ => Level::ACCOUNT_MOVES,
        }
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let (account, holding) = (self.account, Holding::read(buffer, self.account)?);
        if holding.version() != self.seen || holding.is_erased {
            return Err(Rejection::MoveChanged.into());
        }
        let mut marker = holding.marker.clone().unwrap_or_default();
        match (&self.step, &mut marker.state) {
            (MoveStep::AddBody(id, source), MoveState::Receiving { copied, .. }) => {
                *copied = copied.plus(rows::add_body(buffer, account, *id, source)?);
            }
            (MoveStep::AddRows(after, page, next), MoveState::Receiving { cursor, .. }) if after == cursor => {
                rows::add_rows(buffer, account, page)?;
                cursor.clone_from(next);
            }
            (MoveStep::Pause(pause_ms), MoveState::Sending { paused_until_ms, .. }) => {
                *paused_until_ms = buffer.now_ms().saturating_add(MOVE_PAUSE_MS_MAX.min(*pause_ms));
            }
            (MoveStep::Clean, MoveState::Resident | MoveState::Gone { .. }) => {
                rows::clean(buffer, account, &mut marker)?
            }
            (MoveStep::Forget, MoveState::Gone { .. }) if marker.cleanup.is_none() => {
                buffer.delete(key::moves::marker(account));
                return Ok(false);
            }
            _ => {
                marker = self.next_state(buffer, &holding, marker)?;
                marker.changed = buffer.index();
                if holding.is_live() != marker.redirect().is_none() {
                    buffer.emit(account.0, RELOCATED_EVENT.to_vec());
                    announce_push_subscriptions(buffer, account)?;
                    announce_calendar_work(buffer, account)?;
                }
            }
        }
        buffer.put(key::moves::marker(account), &marker);
        Ok(marker.cleanup.is_some())
    }
}

impl ChangeMove {
    /// Encodes the command as a log payload.
    #[must_use]
    pub fn into_payload(self) -> Bytes {
        codec::encode(&AnyCommand::from(self)).into()
    }

    /// Decodes a log payload; `None` if it is another command.
    #[must_use]
    pub fn from_payload(payload: &[u8]) -> Option<Self> {
        match codec::decode("command", payload).ok()? {
            AnyCommand::ChangeMove(command) => Some(command),
            _ => None,
        }
    }

    /// The marker after a step that changes the state.
    fn next_state(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        holding: &Holding,
        old: MoveRow,
    ) -> Result<MoveRow, Failure> {
        use MoveState::{Gone, Left, Receiving, Resident, Sending, Superseded};
        let (is_live, is_clean, left_ms) = (holding.is_live(), old.cleanup.is_none(), buffer.now_ms());
        let (mut number, mut arrival) = (old.number, old.arrival);
        let state = match (&self.step, old.state) {
            (&MoveStep::Send(new_number, to), Resident) if is_live && is_clean => {
                number = new_number;
                Sending { to, paused_until_ms: 0 }
            }
            (&MoveStep::Receive(new_number, from), Resident | Gone { .. }) if !is_live && is_clean => {
                (number, arrival) = (new_number, None);
                let (cursor, copied) = (MoveCursor::default(), Amount::default());
                Receiving { from, cursor, copied }
            }
            (MoveStep::Leave(cursor), Sending { to, .. }) => {
                check_nothing_is_being_sent(buffer, self.account)?;
                check_nothing_changed(buffer, self.account, cursor)?;
                let cursor = cursor.clone();
                Left { to, cursor, left_ms }
            }
            (MoveStep::Arrive(last), Receiving { from, cursor, .. }) if *last == cursor => {
                // A list's schedule names a log index.
                AccountTxn::begin(buffer, self.account)?.wake_list();
                arrival = Some(Arrival { number, from });
                Resident
            }
            (MoveStep::Abort, Sending { .. }) => Resident,
            (MoveStep::Resume, Left { to: from, .. } | Superseded { to: from }) => {
                // The lost copy may have issued numbers (DESIGN P2).
                advance_account_counters(buffer, self.account, RECOVERY_COUNTER_SKIP, SkipVisibility::Now)?;
                arrival = Some(Arrival { number, from });
                Resident
            }
            (&MoveStep::Retire(_, to), _) if is_live && has_changed_since_recovery(buffer, self.account)? => {
                Superseded { to }
            }
            (&MoveStep::Retire(new_number, to), _) if is_live => {
                number = new_number;
                let cursor = MoveCursor::default();
                Left { to, cursor, left_ms }
            }
            (&MoveStep::Supersede(to), state) if is_live || matches!(state, Left { .. }) => Superseded { to },
            (MoveStep::Discard(_), Superseded { .. }) if has_covered_data(buffer, self.account)? => {
                return Err(Rejection::OnHold.into());
            }
            (&MoveStep::Discard(to), _) if !is_live => Gone { to },
            _ => return Err(Rejection::MoveChanged.into()),
        };
        Ok(MoveRow {
            cleanup: matches!(state, Resident | Gone { .. }).then(MoveCursor::default),
            state,
            number,
            arrival,
            changed: old.changed,
        })
    }
}

/// Checks that a copy with this cursor has all rows of the account, and all changes to them.
fn check_nothing_changed(rows: &impl Rows, account: AccountId, cursor: &MoveCursor) -> Result<(), Failure> {
    let changes = key::table_of_account(AccountTable::ChangedKey, account);
    if cursor.0.starts_with(&changes.from) && rows.is_empty(&key::after(changes, Some(cursor.0.clone())))? {
        Ok(())
    } else {
        Err(Rejection::StateMismatch.into())
    }
}

/// A repeated attempt at a submission is recognized as a duplicate only by the group that has queued the first.
fn check_nothing_is_being_sent(rows: &impl Rows, account: AccountId) -> Result<(), Failure> {
    for (due_key, _) in rows.rows(&key::table_of_account(AccountTable::SubmissionDue, account), usize::MAX)? {
        let id = SubmissionId(key::id_of(&due_key).ok_or_else(|| missing("id of a submission"))?);
        if submission_row(rows, account, id)?.is_some_and(|row| matches!(row.stage, SubmissionStage::Sending(_))) {
            return Err(Rejection::WrongStage.into());
        }
    }
    Ok(())
}

/// A restore or recovery sets the tombstone floor of every mailbox to the account's modseq.
fn has_changed_since_recovery(rows: &impl Rows, account: AccountId) -> Result<bool, Failure> {
    Ok(account_row(rows, account)?.modseq != mailbox_row(rows, account, INBOX)?.tombstone_floor)
}
