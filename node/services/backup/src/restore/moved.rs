//! Finds the newest complete copy that the archive has of an account that has moved between groups. No I/O.
//!
//! The backups of the directory and of the groups may end at different steps of a move, and a gap may hide a whole move. If the
//! group that the directory names lacks the account, the search follows the markers, and then reads the other groups.
//!
//! Invariants
//! - The search ends at a state in which a group served the account, or finds that there is none.
//! - A copy from a later move is preferred, even if its group has deleted it since.

use std::collections::BTreeSet;
use std::sync::Arc;

use mail_model::{GroupId, LogIndex, LogPosition};
use mailstore::Holding;
use mailstore::record::MoveState;

use crate::limits::MOVE_SEARCH_PRECISION_MS;

/// A group at a time, in milliseconds since 1970.
pub(super) type PastState = (GroupId, u64);

/// Where a copy stands in the history of its account: the number of a move, and the stage within it.
type Rank = (u64, Stage);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Sending,
    Left,
    Ended,
}

/// What a past state says about the account.
pub(super) struct Sighting<'a> {
    pub(super) holding: &'a Holding,
    pub(super) position: LogPosition,
    /// Whether the archive lacks what follows this state.
    pub(super) is_last: bool,
    /// Whether a gap follows it, which may hide a move to another group and back.
    pub(super) is_before_gap: bool,
}

/// What to do next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// Restore from the state that was just read.
    Restore,
    /// Read this state.
    Read(PastState),
    /// Call [`Trail::look_before`] with times before and after this entry of this group.
    LookBefore(GroupId, LogIndex),
    /// No state has the account.
    NotFound,
}

/// A search by time for the state before the entry that deleted a copy.
struct Bisection {
    group: GroupId,
    index: LogIndex,
    before_ms: u64,
    after_ms: u64,
}

/// The search for one account.
#[derive(Default)]
pub(super) struct Trail {
    /// The requested state of the group that the directory names.
    named: PastState,
    /// The source of the move that the directory has, if it has one.
    moving_from: Option<GroupId>,
    /// The groups to read if the named one has lost the account.
    other_groups: Arc<[GroupId]>,
    to_read: BTreeSet<GroupId>,
    read: BTreeSet<GroupId>,
    /// Entries before which a group may have had a copy of at most this rank.
    deletions: BTreeSet<(Rank, GroupId, LogIndex)>,
    searched: BTreeSet<(GroupId, LogIndex)>,
    bisection: Option<Bisection>,
    best: Option<(Rank, PastState)>,
    /// The move by which the named group has given the account up.
    departure: Option<u64>,
    is_settled: bool,
}

impl Trail {
    pub(super) fn new(named: PastState, moving_from: Option<GroupId>, other_groups: Arc<[GroupId]>) -> Self {
        Self {
            named,
            moving_from,
            other_groups,
            ..Self::default()
        }
    }

    /// Whether no state has been read yet.
    pub(super) fn is_new(&self) -> bool {
        self.read.is_empty()
    }

    /// Whether the directory knows of a later home of the account than the copy that was found.
    pub(super) fn lacks_later_changes(&self) -> bool {
        self.best.is_some_and(|(rank, state)| {
            let has_arrived =
                self.departure.is_some_and(|number| rank >= (number, Stage::Ended)) && state.1 == self.named.1;
            state != self.named && self.moving_from.is_none() && !has_arrived
        })
    }

    /// Takes what `state` has of the account; `None` if the archive has lost that state.
    pub(super) fn next(&mut self, state: PastState, sighting: Option<&Sighting<'_>>) -> Next {
        let is_first = self.is_new();
        self.read.insert(state.0);
        if self.is_settled {
            return if sighting.is_some_and(|it| it.holding.is_live()) {
                Next::Restore
            } else {
                Next::NotFound
            };
        }
        if let Some(probe) = self.narrow(state, sighting) {
            return Next::Read(probe);
        }
        if is_first {
            match sighting.map(|it| (it, it.holding.state())) {
                Some((it, _)) if it.is_before_gap && !it.holding.is_erased => {
                    self.to_read.extend(self.other_groups.iter())
                }
                // The move may have ended after the archive of its source.
                Some((it, Some(MoveState::Sending { to, .. }))) if it.is_last => self.to_read.extend([*to]),
                Some((it, _)) if it.holding.is_live() || it.holding.is_erased => return Next::Restore,
                _ if self.moving_from.is_some() => self.to_read.extend(self.moving_from),
                _ => self.to_read.extend(self.other_groups.iter()),
            }
        }
        if let Some(sighting) = sighting {
            self.record(state, sighting.holding);
        }
        self.choose(state)
    }

    /// Continues after [`Next::LookBefore`], with the times between which that entry was written, if the archive has an earlier one.
    pub(super) fn look_before(&mut self, (group, index): (GroupId, LogIndex), times: Option<(u64, u64)>) -> Next {
        let Some((before_ms, after_ms)) = times else {
            return self.choose((GroupId::SYSTEM, 0));
        };
        self.bisection = Some(Bisection {
            group,
            index,
            before_ms,
            after_ms,
        });
        Next::Read((group, before_ms))
    }

    /// Returns the next state that the current bisection reads, if it continues.
    fn narrow(&mut self, state: PastState, sighting: Option<&Sighting<'_>>) -> Option<PastState> {
        let mut bisection = self.bisection.take()?;
        match sighting {
            Some(it) if it.position.entry.index >= bisection.index => bisection.after_ms = state.1,
            Some(it) if matches!(it.holding.state(), Some(MoveState::Left { .. })) => return None,
            _ => bisection.before_ms = state.1,
        }
        if bisection.after_ms <= bisection.before_ms + MOVE_SEARCH_PRECISION_MS {
            return None;
        }
        if let Some(sighting) = sighting {
            self.record(state, sighting.holding);
        }
        let probe = (bisection.group, bisection.before_ms.midpoint(bisection.after_ms));
        self.bisection = Some(bisection);
        Some(probe)
    }

    fn record(&mut self, state @ (group, _): PastState, holding: &Holding) {
        let marker = holding.marker.clone().unwrap_or_default();
        let (number, left) = (marker.number, (marker.number, Stage::Left));
        let copy = match marker.state {
            MoveState::Resident if holding.is_live() => Some(((number, Stage::Ended), state)),
            MoveState::Sending { .. } if holding.is_live() => Some(((number, Stage::Sending), state)),
            MoveState::Left { left_ms, .. } => Some((left, (group, left_ms.saturating_sub(1)))),
            MoveState::Gone { .. } => {
                self.deletions.insert((left, group, marker.changed));
                None
            }
            MoveState::Receiving { .. } => {
                (self.deletions).insert(((number.saturating_sub(1), Stage::Left), group, marker.changed));
                None
            }
            _ => None,
        };
        self.best = self.best.max(copy);
        self.to_read.extend(marker.redirect());
        if state == self.named && matches!(marker.state, MoveState::Left { .. } | MoveState::Gone { .. }) {
            self.departure = Some(number);
        }
    }

    fn choose(&mut self, last_read: PastState) -> Next {
        while let Some(group) = self.to_read.pop_first() {
            if !self.read.contains(&group) {
                return Next::Read((group, self.named.1));
            }
        }
        while let Some((rank, group, index)) = self.deletions.pop_last() {
            if self.best.is_none_or(|(best, _)| best < rank) && self.searched.insert((group, index)) {
                return Next::LookBefore(group, index);
            }
        }
        self.is_settled = true;
        match self.best {
            Some((_, state)) if state == last_read => Next::Restore,
            Some((_, state)) => Next::Read(state),
            None => Next::NotFound,
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::EntryId;
    use mailstore::record::{MoveCursor, MoveRow};

    use super::*;

    const NOW: u64 = 1_000_000;

    /// The markers of a group: each with the time from which it holds, which is also its log index, and the number of its move.
    type Timeline = Vec<(u64, u64, MoveState)>;

    fn sending(to: u32) -> MoveState {
        MoveState::Sending {
            to: GroupId(to),
            paused_until_ms: 0,
        }
    }

    /// A move that begins at `number`, leaves 10 s later, and is cleared after another 6 s.
    fn departure(number: u64, to: u32) -> Timeline {
        let (to, cursor, left_ms) = (GroupId(to), MoveCursor::default(), number + 10_000);
        vec![
            (number, number, sending(to.0)),
            (left_ms, number, MoveState::Left { to, cursor, left_ms }),
            (left_ms + 6_000, number, MoveState::Gone { to }),
        ]
    }

    fn resident(from_ms: u64, number: u64) -> Timeline {
        vec![(from_ms, number, MoveState::Resident)]
    }

    /// Searches groups 1, 2 and so on. Returns the state that is restored, and whether it lacks later changes.
    fn search(named: u32, moving_from: Option<u32>, groups: &[Timeline]) -> Option<(u32, u64, bool)> {
        search_with_gap(named, moving_from, groups, None)
    }

    fn search_with_gap(
        named: u32,
        moving_from: Option<u32>,
        groups: &[Timeline],
        gap: Option<u32>,
    ) -> Option<(u32, u64, bool)> {
        let all = (1..).zip(groups).map(|(id, _)| GroupId(id)).collect();
        let mut state = (GroupId(named), NOW);
        let (mut trail, mut next) = (Trail::new(state, moving_from.map(GroupId), all), Next::Read(state));
        for _ in 0..100 {
            next = match next {
                Next::Restore => return Some((state.0.0, state.1, trail.lacks_later_changes())),
                Next::NotFound => return None,
                Next::LookBefore(group, index) => {
                    trail.look_before((group, index), Some((index.0.saturating_sub(25_000), index.0 + 5_000)))
                }
                Next::Read(read) => {
                    state = read;
                    let found = groups[read.0.0 as usize - 1]
                        .iter()
                        .rfind(|(time_ms, ..)| *time_ms <= read.1);
                    let marker = found.cloned().map(|(time_ms, number, state)| MoveRow {
                        state,
                        number,
                        changed: LogIndex(time_ms),
                        ..MoveRow::default()
                    });
                    let holding = Holding {
                        has_account_row: marker.is_some(),
                        marker,
                        is_erased: false,
                    };
                    let entry = EntryId {
                        index: LogIndex(read.1),
                        ..EntryId::default()
                    };
                    let position = LogPosition { entry, time_ms: read.1 };
                    trail.next(
                        read,
                        Some(&Sighting {
                            holding: &holding,
                            position,
                            is_last: true,
                            is_before_gap: gap == Some(read.0.0),
                        }),
                    )
                }
            };
        }
        panic!("the search does not end");
    }

    #[test]
    fn a_target_that_lacks_the_account_yields_to_the_source_before_it_left() {
        for (steps, time_ms) in [(1, NOW), (2, 109_999), (3, 109_999)] {
            let source = [resident(0, 0), departure(100_000, 2)[..steps].to_vec()].concat();
            assert_eq!(
                search(2, None, &[source.clone(), vec![], vec![]]),
                Some((1, time_ms, true))
            );
            assert_eq!(search(2, Some(1), &[source, vec![]]), Some((1, time_ms, false)));
        }
        assert_eq!(search(2, None, &[vec![], vec![]]), None);
    }

    #[test]
    fn the_copy_of_the_latest_move_is_taken() {
        let first = [resident(0, 0), departure(100_000, 2)].concat();
        let second = |to| [resident(111_000, 100_000), departure(200_000, to)].concat();
        assert_eq!(
            search(3, None, &[first.clone(), second(3), vec![]]),
            Some((2, 209_999, true))
        );
        assert_eq!(
            search(1, None, &[first, second(1)]),
            Some((2, 209_999, true)),
            "there and back"
        );
    }

    #[test]
    fn a_gap_that_hides_a_move_there_and_back_yields_to_the_other_group() {
        let second = [resident(111_000, 100_000), departure(200_000, 1)].concat();
        assert_eq!(
            search_with_gap(1, None, &[resident(0, 0), second], Some(1)),
            Some((2, 209_999, true))
        );
        assert_eq!(
            search_with_gap(1, None, &[resident(0, 0), vec![]], Some(1)),
            Some((1, NOW, false))
        );
    }

    #[test]
    fn an_old_directory_leads_to_the_target() {
        for (steps, moving_from) in [(1, Some(1)), (2, Some(1)), (3, None)] {
            let source = [resident(0, 0), departure(100_000, 2)[..steps].to_vec()].concat();
            assert_eq!(
                search(1, moving_from, &[source, resident(111_000, 100_000)]),
                Some((2, NOW, false))
            );
        }
    }
}
