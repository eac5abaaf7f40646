//! The reported state of a move.

use admin::internals::account_moves::progress::state_of;
use admin_api::AccountMoveState;
use cluster_directory::MoveStage;
use mail_model::{GroupId, LogIndex};
use mailstore::Holding;
use mailstore::record::{Amount, MoveCursor, MoveRow, MoveState};

fn holding(state: MoveState) -> Holding {
    let marker = MoveRow {
        state,
        ..MoveRow::default()
    };
    Holding {
        marker: Some(marker),
        has_account_row: true,
        is_erased: false,
    }
}

fn left() -> Holding {
    holding(MoveState::Left {
        to: GroupId(2),
        cursor: MoveCursor::default(),
        left_ms: 0,
    })
}

#[test]
fn an_account_has_moved_only_once_it_is_live_in_the_target() {
    let (source, live) = (left(), holding(MoveState::Resident));
    let partial = holding(MoveState::Receiving {
        from: GroupId(1),
        cursor: MoveCursor::default(),
        copied: Amount::default(),
    });
    let state = |target, has_backup| state_of(MoveStage::Switched(LogIndex(1)), Some(&source), target, has_backup);
    assert_eq!(state(Some(&partial), false), AccountMoveState::Switching);
    assert_eq!(state(None, false), AccountMoveState::Switching);
    assert_eq!(state(Some(&live), false), AccountMoveState::DeletingOldCopy);
    assert_eq!(state(Some(&live), true), AccountMoveState::WaitingForBackup);
}

#[test]
fn a_stop_is_certain_only_once_the_source_no_longer_sends() {
    let (gone, live) = (left(), holding(MoveState::Resident));
    let sending = holding(MoveState::Sending {
        to: GroupId(2),
        paused_until_ms: 0,
    });
    let state = |source| state_of(MoveStage::Stopping, source, None, false);
    assert_eq!(state(None), AccountMoveState::Stopping);
    assert_eq!(state(Some(&sending)), AccountMoveState::Stopping);
    assert_eq!(state(Some(&gone)), AccountMoveState::Switching);
    assert_eq!(state(Some(&live)), AccountMoveState::Stopped);
}
