//! Which replicas get a successor, and where: the table "What moves" of `docs/developer/shelves.md`. Pure (DESIGN D15): how the
//! cluster is in, moves out.
//!
//! Invariants
//! - At most one replica of a group is on its way, and [`ARRIVING_PER_SHELF_MAX`] on their way to a shelf.
//! - An intact voter never moves to where it is less safe, unless an administrator has accepted that.
//! - Every chain of moves ends: a move without need makes a group safer, or loads shelves more evenly.
//!
//! Must not know: clocks, disks, the directory.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{ReplicaId, ShelfId};

use crate::assignment::{Assignment, Groups, Stage};
use crate::limits::ARRIVING_PER_SHELF_MAX;
use crate::spots::{Shared, Spot, place_one, shared_with};
use crate::succession::{is_in_motion, seats};

/// What a shelf is good for, as far as replicas go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Use {
    /// It takes replicas.
    Open,
    /// It was nearly full lately. It takes a replica only if that has to move and is safest there.
    WasFilling,
    /// It is new, or was in trouble lately. It takes only successors of lost replicas.
    OnProbation,
    /// It keeps what it has.
    Closed,
    /// It fills up: its replicas should move away, one after the other.
    Filling,
    /// It has been away for long.
    Away,
    /// An administrator wants it empty.
    Drained,
    /// The same, even if its groups are less safe afterwards.
    DrainedAtAnyRisk,
}

/// Why a replica gets a successor, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Why {
    /// It is lost.
    Lost,
    /// It would fail together with another voter of its group, and a safer shelf can take it.
    Crowded,
    /// An administrator wants its shelf empty.
    Drained,
    /// Its shelf has been away for long.
    Away,
    /// Its shelf fills up.
    Filling,
    /// Shelves are loaded more evenly so.
    Spread,
}

/// A successor for a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move {
    /// The replica that is replaced.
    pub from: Assignment,
    /// The shelf of its successor.
    pub to: ShelfId,
    /// The reason.
    pub why: Why,
}

/// The cluster, as decisions about replicas want it.
pub(crate) struct Scene<'a> {
    /// Every shelf, with what it shares with others.
    pub(crate) spots: &'a [Spot],
    pub(crate) groups: &'a Groups,
    /// What each shelf is good for; those that are missing are closed.
    pub(crate) uses: &'a BTreeMap<ShelfId, Use>,
}

/// What was decided.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    pub(crate) moves: Vec<Move>,
    /// Lost or drained replicas that no shelf can take.
    pub(crate) homeless: Vec<Assignment>,
}

/// What a replica shares with the rest of its group. Less is safer, and voters count first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Risk {
    /// With other voters, if it votes itself. This decides what the group survives.
    voters: Shared,
    /// With learners, too.
    all: Shared,
}

/// Replicas of each shelf: all, and those on their way there.
pub(crate) struct Loads(BTreeMap<ShelfId, (u64, usize)>);

impl Loads {
    pub(crate) fn of(groups: &Groups) -> Self {
        let mut loads = Self(BTreeMap::new());
        for row in groups.values().flatten().filter(|row| !row.retired) {
            let (all, arriving) = loads.0.entry(row.place.shelf).or_default();
            *all += 1;
            *arriving += usize::from(row.stage != Stage::Member);
        }
        loads
    }

    fn all(&self, shelf: ShelfId) -> u64 {
        self.0.get(&shelf).map_or(0, |(all, _)| *all)
    }

    fn arriving(&self, shelf: ShelfId) -> usize {
        self.0.get(&shelf).map_or(0, |(_, arriving)| *arriving)
    }

    fn add(&mut self, shelf: ShelfId) {
        let (all, arriving) = self.0.entry(shelf).or_default();
        (*all, *arriving) = (*all + 1, *arriving + 1);
    }
}

impl Scene<'_> {
    /// What has to move. Where one of the `just_lost` can soon go back to its own shelf, that is waited for.
    pub(crate) fn needed(&self, just_lost: &BTreeSet<ReplicaId>) -> Plan {
        let (mut plan, mut loads) = (Plan::default(), Loads::of(self.groups));
        let mut filling_moves = self.groups.values().any(|rows| self.is_leaving_a_filling_shelf(rows));
        let resting = self.groups.iter().filter(|(group, rows)| !is_in_motion(rows, **group));
        let ready = resting.filter(|(_, rows)| !self.awaits_its_shelf(rows, just_lost));
        let seats = ready.flat_map(|(group, rows)| seats(rows, *group));
        let mut leaving: Vec<_> = seats
            .filter_map(|seat| Some((self.why_leaves(&seat, &loads)?, seat)))
            .collect();
        leaving.sort_by_key(|(why, _)| *why);
        let mut decided = BTreeSet::new();
        for (why, from) in leaving {
            if decided.contains(&from.group) {
                continue;
            }
            let to = self.place_for(&from, why, &loads);
            let Some(to) = to.filter(|to| self.may_move(&from, *to, why)) else {
                plan.homeless
                    .extend(matches!(why, Why::Lost | Why::Drained).then_some(from));
                // A group that lacks a replica moves no other.
                decided.extend((why == Why::Lost).then_some(from.group));
                continue;
            };
            decided.insert(from.group);
            if loads.arriving(to) >= ARRIVING_PER_SHELF_MAX || why == Why::Filling && filling_moves {
                continue;
            }
            filling_moves |= why == Why::Filling;
            loads.add(to);
            plan.moves.push(Move { from, to, why });
        }
        plan
    }

    /// One replica that is better elsewhere although nothing is wrong where it is. To be asked only when nothing is wrong
    /// anywhere, and nothing on its way.
    pub(crate) fn better(&self) -> Option<Move> {
        let loads = Loads::of(self.groups);
        let gain = |from: Assignment| {
            let why = Why::Spread;
            let to = self.place_for(&from, why, &loads)?;
            let (here, there) = (self.risk(&from, from.place.shelf), self.risk(&from, to));
            let evens_out = loads.all(from.place.shelf) > loads.all(to) + 1;
            (there < here || there == here && evens_out).then_some((there == here, Move { from, to, why }))
        };
        let moves = self
            .groups
            .iter()
            .flat_map(|(group, rows)| seats(rows, *group))
            .filter_map(gain);
        moves.min_by_key(|(is_as_safe, _)| *is_as_safe).map(|(_, found)| found)
    }

    /// Whether a new plan would avoid the shelf of a successor that has no room there. The new plan assumes that the data of
    /// this successor is removed.
    pub(crate) fn would_go_elsewhere(&self, arriving: &Assignment) -> bool {
        let rows = self.groups.get(&arriving.group).into_iter().flatten();
        let others: Vec<Assignment> = rows.filter(|row| row.replica != arriving.replica).copied().collect();
        let before = others
            .iter()
            .find(|row| Some(row.replica) == arriving.succeeds)
            .copied();
        let Some(before) = before else { return false };
        let (mut groups, mut uses) = (self.groups.clone(), self.uses.clone());
        groups.insert(arriving.group, others);
        uses.insert(arriving.place.shelf, Use::WasFilling);
        let anew = Scene {
            spots: self.spots,
            groups: &groups,
            uses: &uses,
        };
        let loads = Loads::of(&groups);
        let why = anew.why_leaves(&before, &loads);
        let to = why.and_then(|why| anew.place_for(&before, why, &loads));
        to != Some(arriving.place.shelf)
    }

    /// Whether a group has just lost a replica whose own shelf does not take the next one yet.
    fn awaits_its_shelf(&self, rows: &[Assignment], just_lost: &BTreeSet<ReplicaId>) -> bool {
        let is_ready = |row: &Assignment| {
            matches!(
                self.use_of(row.place.shelf),
                Use::Open | Use::WasFilling | Use::OnProbation
            )
        };
        let mut lost = rows.iter().filter(|row| just_lost.contains(&row.replica));
        lost.any(|row| !is_ready(row))
    }

    fn use_of(&self, shelf: ShelfId) -> Use {
        self.uses.get(&shelf).copied().unwrap_or(Use::Closed)
    }

    fn why_leaves(&self, seat: &Assignment, loads: &Loads) -> Option<Why> {
        match self.use_of(seat.place.shelf) {
            _ if seat.retired => Some(Why::Lost),
            _ if self.is_crowded(seat, loads) => Some(Why::Crowded),
            Use::Drained | Use::DrainedAtAnyRisk => Some(Why::Drained),
            Use::Away => Some(Why::Away),
            Use::Filling => Some(Why::Filling),
            Use::Open | Use::WasFilling | Use::OnProbation | Use::Closed => None,
        }
    }

    /// Whether a replica of a group is on its way from a shelf that fills up.
    fn is_leaving_a_filling_shelf(&self, rows: &[Assignment]) -> bool {
        let arriving = rows.iter().filter(|row| !row.retired && row.stage != Stage::Member);
        let left: Vec<_> = arriving.filter_map(|row| row.succeeds).collect();
        let mut filling = rows
            .iter()
            .filter(|row| !row.retired && self.use_of(row.place.shelf) == Use::Filling);
        filling.any(|row| left.contains(&row.replica))
    }

    /// Shelves of the other replicas of its group that `count`.
    fn beside(&self, from: &Assignment, count: fn(&Assignment) -> bool) -> Vec<ShelfId> {
        let of_group = self.groups.get(&from.group).into_iter().flatten();
        let others = of_group.filter(|row| !row.retired && row.replica != from.replica && count(row));
        others.map(|row| row.place.shelf).collect()
    }

    /// The best shelf for a successor. That of one that is lost may be ready to take it.
    pub(crate) fn place_for(&self, from: &Assignment, why: Why, loads: &Loads) -> Option<ShelfId> {
        let may_take = |spot: &Spot| match self.use_of(spot.shelf) {
            // It may have been full, and what has moved away would come back.
            Use::WasFilling if matches!(why, Why::Filling | Why::Spread) => false,
            Use::Open | Use::WasFilling => from.retired || spot.shelf != from.place.shelf,
            // Two replicas on one node for want of another would be the greater risk.
            Use::OnProbation => from.retired,
            Use::Closed | Use::Filling | Use::Away | Use::Drained | Use::DrainedAtAnyRisk => false,
        };
        let was_at = from.retired.then_some(from.place.shelf);
        let beside = self.beside(from, |_| true);
        let free = self
            .spots
            .iter()
            .filter(|spot| may_take(spot) && !beside.contains(&spot.shelf));
        let risks: BTreeMap<ShelfId, Risk> = free.map(|spot| (spot.shelf, self.risk(from, spot.shelf))).collect();
        let least = risks.values().min()?;
        let best = |may_have_filled: bool| {
            place_one(
                self.spots,
                |shelf| loads.all(shelf),
                &beside,
                was_at,
                |spot| {
                    risks.get(&spot.shelf) == Some(least)
                        && (may_have_filled || self.use_of(spot.shelf) != Use::WasFilling)
                },
            )
        };
        // A shelf that was filling has few replicas, but it would fill up again.
        best(false).or_else(|| best(true))
    }

    fn may_move(&self, from: &Assignment, to: ShelfId, why: Why) -> bool {
        match why {
            Why::Lost | Why::Crowded => true,
            Why::Drained => !self.weakens(from, to) || self.use_of(from.place.shelf) == Use::DrainedAtAnyRisk,
            Why::Away | Why::Filling | Why::Spread => self.risk(from, to) <= self.risk(from, from.place.shelf),
        }
    }

    /// Whether the group would survive less after this move.
    pub(crate) fn weakens(&self, from: &Assignment, to: ShelfId) -> bool {
        self.risk(from, to).voters > self.risk(from, from.place.shelf).voters
    }

    /// See [`Why::Crowded`].
    fn is_crowded(&self, seat: &Assignment, loads: &Loads) -> bool {
        let here = self.risk(seat, seat.place.shelf).voters;
        let is_safer = |to| self.risk(seat, to).voters < here;
        here > Shared::default() && self.place_for(seat, Why::Crowded, loads).is_some_and(is_safer)
    }

    /// The risk of a replica if it were on `shelf`.
    fn risk(&self, of: &Assignment, shelf: ShelfId) -> Risk {
        let shared = |count| shared_with(self.spots, shelf, &self.beside(of, count));
        Risk {
            voters: if of.votes {
                shared(|row| row.votes)
            } else {
                Shared::default()
            },
            all: shared(|_| true),
        }
    }
}

#[cfg(test)]
mod tests;
