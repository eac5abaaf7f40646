//! Decides the next step for one account, from what the directory and the groups have. No I/O and no clock.
//!
//! Invariants
//! - The account's *home* is the group that the directory names, if the account is live there. It is never given up for another
//!   copy, so nothing that it has acknowledged is lost.
//! - Otherwise the complete copy with the highest move becomes the home.
//! - The directory names the target before that becomes live.
//! - A complete copy is deleted only if the home descends from it, the account is erased, or another move needs its place.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{AccountMove, AccountPlace, MoveStage};
use mail_model::GroupId;
use mailstore::Holding;
use mailstore::command::MoveStep;
use mailstore::record::{MoveRow, MoveState};

const INTERRUPTED: &str = "a group was restored or recovered meanwhile";

/// What the directory and some groups have of an account, at one moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct Situation {
    pub(crate) place: AccountPlace,
    pub(crate) holdings: BTreeMap<GroupId, Holding>,
}

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Send this step to this group.
    InGroup(GroupId, MoveStep),
    /// Copy from the first group to the second, until the first has given the account up.
    Copy(GroupId, GroupId),
    /// Make the directory name the second group in place of the first.
    Switch(GroupId, GroupId),
    /// Discard the copy in `old` once the backup can restore the account in `home`.
    Release { old: GroupId, home: GroupId },
    /// None of these groups has a complete copy. If that holds for all groups, do this in the group that the directory names, or
    /// else create the account there.
    NoCopy(GroupId, Option<MoveStep>),
    /// Stop the move with this number.
    Fail(u64, &'static str),
    /// End the move with this number, in this stage.
    Finish(u64, MoveStage),
    /// Nothing.
    Done,
}

impl Situation {
    /// The groups that the directory or a marker names.
    pub(crate) fn named_groups(&self) -> BTreeSet<GroupId> {
        let of_move = self.place.current_move.iter().flat_map(|row| [row.from, row.to]);
        let markers = self.holdings.values().flat_map(|holding| &holding.marker);
        let of_markers = markers.flat_map(|marker| match marker.state {
            MoveState::Sending { to, .. } => Some(to),
            MoveState::Resident => marker.arrival.map(|arrival| arrival.from),
            _ => marker.redirect(),
        });
        of_move.chain(self.place.group).chain(of_markers).collect()
    }

    /// The holdings must include all of [`Self::named_groups`].
    pub(crate) fn next_step(&self) -> Step {
        let is_erased = self.place.is_erased || self.holdings.values().any(|holding| holding.is_erased);
        let step = match self.place.group {
            _ if is_erased => self.delete_other_copies(),
            // A recovered directory has lost the account. Its mail stays as it is.
            None => None,
            Some(named) if !self.holdings[&named].is_live() => Some(self.find_home(named)),
            Some(home) => (self.fence_other_copies(home))
                .or_else(|| self.advance_request(home))
                .or_else(|| self.clean_up(home)),
        };
        step.unwrap_or_else(|| self.end_move())
    }

    /// The groups have nothing left to do.
    fn end_move(&self) -> Step {
        match &self.place.current_move {
            None => Step::Done,
            Some(row) => match row.stage {
                MoveStage::Copying => Step::Fail(row.number, "the account has been erased"),
                MoveStage::Stopping | MoveStage::Switched(_) => Step::Finish(row.number, row.stage),
                MoveStage::Failed => Step::Done,
            },
        }
    }

    /// The account is not live in the group that the directory names.
    fn find_home(&self, named: GroupId) -> Step {
        let ranked = (self.holdings.iter()).filter_map(|(group, holding)| Some((rank(holding)?, *group)));
        let Some((_, best)) = ranked.max() else {
            let holding = &self.holdings[&named];
            let step = holding.state().map(|state| match state {
                MoveState::Gone { .. } => clean_step(holding).unwrap_or(MoveStep::Forget),
                _ => MoveStep::Discard(named),
            });
            return Step::NoCopy(named, step);
        };
        let holding = &self.holdings[&best];
        if holding.is_live() {
            return Step::Switch(named, best);
        }
        if let Some(MoveState::Left { to, cursor: last, .. }) = holding.state()
            && let Some(MoveState::Receiving { cursor, .. }) = self.holdings[to].state()
            && (number(&self.holdings[to]), cursor) == (number(holding), last)
        {
            return if *to == named {
                Step::InGroup(named, MoveStep::Arrive(last.clone()))
            } else {
                Step::Switch(named, *to)
            };
        }
        Step::InGroup(best, MoveStep::Resume)
    }

    /// Ends what must not go on beside the home: another live copy, or a partial one that the home is not sending.
    fn fence_other_copies(&self, home: GroupId) -> Option<Step> {
        let own = &self.holdings[&home];
        let mut others = self.holdings.iter().filter(|(group, _)| **group != home);
        others.find_map(|(&group, holding)| {
            let step = match holding.state() {
                _ if holding.is_live() && arrival(holding) < arrival(own) => MoveStep::Retire(arrival(own), home),
                _ if holding.is_live() => MoveStep::Supersede(home),
                Some(MoveState::Left { .. }) if number(holding) > arrival(own) => MoveStep::Supersede(home),
                Some(MoveState::Receiving { .. }) if sending(own) != Some((number(holding), group)) => {
                    MoveStep::Discard(home)
                }
                _ => return None,
            };
            Some(Step::InGroup(group, step))
        })
    }

    /// Begins or continues the move that the directory asks for, and ends any other.
    fn advance_request(&self, home: GroupId) -> Option<Step> {
        let own = &self.holdings[&home];
        let request = self.place.current_move.as_ref();
        let request = request.filter(|row| row.stage == MoveStage::Copying);
        if sending(own).is_some_and(|current| request.is_none_or(|row| (row.number, row.to) != current)) {
            return Some(Step::InGroup(home, MoveStep::Abort));
        }
        let &AccountMove {
            number: wanted,
            from,
            to,
            ..
        } = request?;
        let target = &self.holdings[&to];
        Some(match target.state() {
            _ if sending(own).is_none() && (from != home || number(own) >= wanted) => Step::Fail(wanted, INTERRUPTED),
            Some(MoveState::Left { .. }) => Step::Release { old: to, home },
            // Only a move that was requested afterwards replaces a copy that is kept.
            Some(MoveState::Superseded { .. }) if number(target) >= wanted => Step::Fail(wanted, INTERRUPTED),
            Some(MoveState::Superseded { .. }) => Step::InGroup(to, MoveStep::Discard(home)),
            _ if sending(own).is_none() => Step::InGroup(home, clean_step(own).unwrap_or(MoveStep::Send(wanted, to))),
            Some(MoveState::Receiving { .. }) => Step::Copy(home, to),
            _ => Step::InGroup(to, clean_step(target).unwrap_or(MoveStep::Receive(wanted, home))),
        })
    }

    fn clean_up(&self, home: GroupId) -> Option<Step> {
        let clean = |(&group, holding): (&GroupId, &Holding)| Some(Step::InGroup(group, clean_step(holding)?));
        let former = self.holdings[&home].marker.as_ref().and_then(|marker| marker.arrival);
        let release = |(&group, holding): (&GroupId, &Holding)| match holding.state() {
            Some(MoveState::Left { .. }) => Some(Step::Release { old: group, home }),
            // It has lost its marker, without which it cannot redirect.
            None if former.is_some_and(|former| former.from == group) => {
                Some(Step::InGroup(group, MoveStep::Discard(home)))
            }
            _ => None,
        };
        (self.holdings.iter().find_map(clean)).or_else(|| self.holdings.iter().find_map(release))
    }

    /// Deletes everything of an erased account, except the live copy in its own group, which the eraser deletes.
    fn delete_other_copies(&self) -> Option<Step> {
        self.holdings.iter().find_map(|(&group, holding)| {
            let own = self.place.group.unwrap_or(group);
            let step = match holding.state() {
                _ if holding.is_erased || (holding.is_live() && self.place.group == Some(group)) => return None,
                _ if holding.is_live() => MoveStep::Retire(number(holding), own),
                Some(MoveState::Gone { .. }) => clean_step(holding).unwrap_or(MoveStep::Forget),
                Some(_) => MoveStep::Discard(own),
                None => return None,
            };
            Some(Step::InGroup(group, step))
        })
    }
}

/// Orders the complete copies of an account; `None` for any other.
fn rank(holding: &Holding) -> Option<(u64, u8)> {
    match holding.state() {
        _ if holding.is_live() => Some((arrival(holding), 2)),
        Some(MoveState::Left { .. }) => Some((number(holding), 1)),
        Some(MoveState::Superseded { .. }) => Some((arrival(holding), 0)),
        _ => None,
    }
}

/// The last move that the group has taken part in; 0 if none.
fn number(holding: &Holding) -> u64 {
    holding.marker.as_ref().map_or(0, |marker| marker.number)
}

/// The move that has brought the account to the group; 0 if none.
fn arrival(holding: &Holding) -> u64 {
    let arrival = holding.marker.as_ref().and_then(|marker| marker.arrival);
    arrival.map_or(0, |arrival| arrival.number)
}

/// The move that the group is sending, and its target.
fn sending(holding: &Holding) -> Option<(u64, GroupId)> {
    match holding.marker {
        Some(MoveRow {
            state: MoveState::Sending { to, .. },
            number,
            ..
        }) => Some((number, to)),
        _ => None,
    }
}

fn clean_step(holding: &Holding) -> Option<MoveStep> {
    holding.marker.as_ref()?.cleanup.as_ref().map(|_| MoveStep::Clean)
}
