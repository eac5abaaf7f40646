//! Names the state of a move by what the directory and both groups have.

use cluster_directory::{AccountPlace, Directory, MoveStage, Read};
use futures::future::join3;
use mail_model::{AccountId, GroupId};
use mailstore::record::{Amount, MoveCursor, MoveState};
use mailstore::{Holding, Mailstore};

/// The directory's stage, the source's copy, and the target's copy.
pub type StateName = [&'static str; 3];

/// The source is live, and a part of the account has arrived.
pub(super) const COPYING: StateName = ["copying", "sending", "partial"];
/// The source has given the account up, and the directory does not know that yet.
pub(super) const DECIDED: StateName = ["copying", "left", "partial"];

/// The states of a complete move in their order, and then those of stopped moves.
pub const STATES: [StateName; 18] = [
    ["copying", "resident", "absent"],
    ["copying", "sending", "absent"],
    ["copying", "sending", "empty"],
    COPYING,
    ["copying", "paused", "partial"],
    DECIDED,
    ["switched", "left", "partial"],
    ["switched", "left", "cleaning"],
    ["switched", "left", "resident"],
    ["switched", "deleting", "resident"],
    ["switched", "absent", "resident"],
    ["stopping", "sending", "partial"],
    ["stopping", "cleaning", "partial"],
    ["stopping", "cleaning", "deleting"],
    // The group with the lower number is cleaned first.
    ["stopping", "resident", "deleting"],
    ["stopping", "cleaning", "absent"],
    ["stopping", "resident", "absent"],
    ["stopping", "left", "partial"],
];

/// One account and the two groups of its move.
#[derive(Clone, Copy, Debug)]
pub(super) struct Route {
    pub(super) account: AccountId,
    pub(super) from: GroupId,
    pub(super) to: GroupId,
}

/// What the three groups have of an account.
#[derive(Debug)]
pub(super) struct State {
    route: Route,
    place: AccountPlace,
    source: Holding,
    target: Holding,
}

impl State {
    /// `None` if a group does not answer. The three reads show one moment if at most one step is in flight.
    pub(super) async fn read(directory: Directory, store: Mailstore, route: Route) -> Option<Self> {
        let (place, source, target) = join3(
            directory.account_place(route.account, Read::Fresh),
            store.holding(route.account, route.from),
            store.holding(route.account, route.to),
        )
        .await;
        Some(Self {
            route,
            place: place.ok()?,
            source: source.ok()?,
            target: target.ok()?,
        })
    }

    pub(super) fn name(&self) -> StateName {
        let stage = match self.place.current_move.as_ref().map(|row| row.stage) {
            None => "none",
            Some(MoveStage::Copying) => "copying",
            Some(MoveStage::Stopping) => "stopping",
            Some(MoveStage::Switched(_)) => "switched",
            Some(MoveStage::Failed) => "failed",
        };
        [stage, name_of(&self.source), name_of(&self.target)]
    }

    /// Checks that the account is live at most in the group that the directory names.
    pub(super) fn check(&self) -> Result<(), String> {
        let copies = [(self.route.from, &self.source), (self.route.to, &self.target)];
        let is_misplaced = |(group, copy): (GroupId, &Holding)| copy.is_live() && self.place.group != Some(group);
        if copies.into_iter().any(is_misplaced) {
            Err(format!("a copy is live outside the account's group: {self:?}"))
        } else {
            Ok(())
        }
    }

    /// Whether the worker has nothing left to do.
    pub(super) fn has_ended(&self) -> bool {
        let current_move = self.place.current_move.as_ref();
        current_move.is_none_or(|row| row.stage == MoveStage::Failed)
    }

    /// Checks that the move has ended without an error, that the account is live in `home`, and that the other copy is deleted.
    pub(super) fn check_settled_in(&self, home: GroupId) -> Result<(), String> {
        let expected = if home == self.route.from {
            ["none", "resident", "absent"]
        } else {
            ["none", "absent", "resident"]
        };
        if self.name() == expected && self.place.group == Some(home) {
            Ok(())
        } else {
            Err(format!("the account has not settled in group {home}: {self:?}"))
        }
    }
}

fn name_of(copy: &Holding) -> &'static str {
    let has_cleanup = copy.marker.as_ref().is_some_and(|marker| marker.cleanup.is_some());
    match copy.state() {
        Some(MoveState::Resident) if has_cleanup => "cleaning",
        Some(MoveState::Gone { .. }) if has_cleanup => "deleting",
        None | Some(MoveState::Resident) if copy.is_live() => "resident",
        None | Some(MoveState::Resident | MoveState::Gone { .. }) => "absent",
        Some(MoveState::Sending { paused_until_ms: 0, .. }) => "sending",
        // The pause may be over.
        Some(MoveState::Sending { .. }) => "paused",
        Some(MoveState::Receiving { cursor, copied, .. }) => {
            if *cursor == MoveCursor::default() && *copied == Amount::default() {
                "empty"
            } else {
                "partial"
            }
        }
        Some(MoveState::Left { .. }) => "left",
        Some(MoveState::Superseded { .. }) => "superseded",
    }
}
