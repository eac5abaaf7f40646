//! Decides which replicas get a successor, and where: the table "What moves" in `docs/developer/shelves.md`. A pure function from
//! cluster state to moves (DESIGN D15).
//!
//! Invariants
//! - At most one replica per group is in transit, and at most [`ARRIVING_PER_SHELF_MAX`] to one shelf.
//! - An intact voter never moves to a less safe shelf, unless an administrator has accepted that.
//! - Every chain of moves terminates: a move leaves a shelf that accepts no replicas, or makes a group safer.
//!
//! Must not know: clocks, disks, the directory.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{ReplicaId, ShelfId};

use crate::assignment::{Assignment, Groups, Stage};
use crate::limits::ARRIVING_PER_SHELF_MAX;
use crate::spots::{Shared, ShelfSite, place_one};
use crate::succession::{is_in_motion, seats};

/// How placement may use a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Use {
    /// It takes replicas.
    Open,
    /// It was nearly full recently. It accepts a replica only if the replica must move and is safest there.
    WasFilling,
    /// It is new or had problems recently. It accepts only successors of lost replicas.
    OnProbation,
    /// It keeps its replicas and accepts no new ones.
    Closed,
    /// It is filling up. Its replicas should move away one at a time.
    Filling,
    /// It has been unavailable for a long time.
    Away,
    /// An administrator wants it empty.
    Drained,
    /// Like `Drained`, even if its groups become less safe.
    DrainedAtAnyRisk,
}

impl Use {
    pub(crate) fn is_drained(self) -> bool {
        matches!(self, Self::Drained | Self::DrainedAtAnyRisk)
    }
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
    /// Its shelf has been unavailable for a long time.
    Away,
    /// Its shelf is filling up.
    Filling,
    /// The move balances the load across shelves.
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

/// The view of the cluster used for placement decisions.
pub(crate) struct PlacementView<'a> {
    /// Every shelf, with its failure domains.
    pub(crate) spots: &'a [ShelfSite],
    pub(crate) groups: &'a Groups,
    /// The use of each shelf. Missing shelves count as closed.
    pub(crate) uses: &'a BTreeMap<ShelfId, Use>,
    /// The shelves grouped by kind. Shelves of one kind have the same node and labels, so they are equally safe.
    kinds: Vec<Vec<&'a ShelfSite>>,
    /// Each shelf with the index of its kind.
    by_shelf: BTreeMap<ShelfId, (&'a ShelfSite, usize)>,
}

/// The result of planning.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    pub(crate) moves: Vec<Move>,
    /// Lost or drained replicas that no shelf can take.
    pub(crate) homeless: Vec<Assignment>,
}

/// The failure domains that a replica shares with the rest of its group. Lower is safer, and voters are compared first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Risk {
    /// Shared with other voters, if it votes itself. This determines which failures the group survives.
    pub(crate) voters: Shared,
    /// Shared with all other replicas, including learners.
    all: Shared,
}

/// The shelves of the other replicas of a group, as one replica sees them. The flag says that both replicas vote.
pub(crate) struct Neighbours<'a>(Vec<(&'a ShelfSite, bool)>);

impl Neighbours<'_> {
    /// The risk of the replica if it were on `site`.
    pub(crate) fn risk(&self, spot: &ShelfSite) -> Risk {
        let voters = self.0.iter().filter(|(_, both_vote)| *both_vote);
        Risk {
            voters: Shared::of(spot, voters.map(|(other, _)| *other)),
            all: Shared::of(spot, self.0.iter().map(|(other, _)| *other)),
        }
    }

    fn are_on(&self, shelf: ShelfId) -> bool {
        self.0.iter().any(|(spot, _)| spot.shelf == shelf)
    }
}

/// Replica counts per shelf: total and incoming.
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

impl<'a> PlacementView<'a> {
    pub(crate) fn new(spots: &'a [ShelfSite], groups: &'a Groups, uses: &'a BTreeMap<ShelfId, Use>) -> Self {
        let mut kinds: BTreeMap<_, Vec<&ShelfSite>> = BTreeMap::new();
        for spot in spots {
            kinds.entry((spot.node, &spot.labels)).or_default().push(spot);
        }
        let kinds: Vec<_> = kinds.into_values().collect();
        let mut by_shelf = BTreeMap::new();
        for (kind, spots) in kinds.iter().enumerate() {
            by_shelf.extend(spots.iter().map(|spot| (spot.shelf, (*spot, kind))));
        }
        Self {
            spots,
            groups,
            uses,
            kinds,
            by_shelf,
        }
    }

    pub(crate) fn spot(&self, shelf: ShelfId) -> Option<&'a ShelfSite> {
        self.spot_and_kind(shelf).map(|(spot, _)| spot)
    }

    pub(crate) fn spot_and_kind(&self, shelf: ShelfId) -> Option<(&'a ShelfSite, usize)> {
        self.by_shelf.get(&shelf).copied()
    }

    /// Returns the required moves. A replica in `just_lost` is skipped while its own shelf is not yet ready for the successor.
    pub(crate) fn needed(&self, just_lost: &BTreeSet<ReplicaId>) -> Plan {
        self.needed_up_to(just_lost, ARRIVING_PER_SHELF_MAX)
    }

    /// Like `required_moves`, with at most `arriving_max` incoming replicas per shelf.
    pub(crate) fn needed_up_to(&self, just_lost: &BTreeSet<ReplicaId>, arriving_max: usize) -> Plan {
        let (mut plan, mut loads) = (Plan::default(), Loads::of(self.groups));
        let mut filling_moves = self.groups.values().any(|rows| self.is_leaving_a_filling_shelf(rows));
        let resting = self.groups.iter().filter(|(group, rows)| !is_in_motion(rows, **group));
        let ready = resting.filter(|(_, rows)| !self.awaits_its_shelf(rows, just_lost));
        let seats = ready.flat_map(|(group, rows)| seats(rows, *group));
        let mut leaving: Vec<_> = seats.filter_map(|seat| Some((self.why_leaves(&seat)?, seat))).collect();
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
            if loads.arriving(to) >= arriving_max || why == Why::Filling && filling_moves {
                continue;
            }
            filling_moves |= why == Why::Filling;
            loads.add(to);
            plan.moves.push(Move { from, to, why });
        }
        plan
    }

    /// Whether replanning would choose another shelf for a successor whose shelf is full. Assumes that this successor's data is
    /// removed.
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
        let anew = PlacementView::new(self.spots, &groups, &uses);
        let loads = Loads::of(&groups);
        let why = anew.why_leaves(&before);
        let to = why.and_then(|why| anew.place_for(&before, why, &loads));
        to != Some(arriving.place.shelf)
    }

    /// Whether a group has just lost a replica whose shelf is not yet ready for the successor.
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

    pub(crate) fn use_of(&self, shelf: ShelfId) -> Use {
        self.uses.get(&shelf).copied().unwrap_or(Use::Closed)
    }

    fn why_leaves(&self, seat: &Assignment) -> Option<Why> {
        match self.use_of(seat.place.shelf) {
            _ if seat.retired => Some(Why::Lost),
            _ if self.is_crowded(seat) => Some(Why::Crowded),
            Use::Drained | Use::DrainedAtAnyRisk => Some(Why::Drained),
            Use::Away => Some(Why::Away),
            Use::Filling => Some(Why::Filling),
            Use::Open | Use::WasFilling | Use::OnProbation | Use::Closed => None,
        }
    }

    /// Whether one of a group's replicas is moving off a shelf that is filling up.
    fn is_leaving_a_filling_shelf(&self, rows: &[Assignment]) -> bool {
        let arriving = rows.iter().filter(|row| !row.retired && row.stage != Stage::Member);
        let left: Vec<_> = arriving.filter_map(|row| row.succeeds).collect();
        let mut filling = rows
            .iter()
            .filter(|row| !row.retired && self.use_of(row.place.shelf) == Use::Filling);
        filling.any(|row| left.contains(&row.replica))
    }

    /// The neighbours of the replica `of`, in a group that has these `rows`.
    pub(crate) fn neighbours(&self, rows: &[Assignment], of: &Assignment) -> Neighbours<'a> {
        let others = rows.iter().filter(|row| !row.retired && row.replica != of.replica);
        let spots = others.filter_map(|row| Some((self.spot(row.place.shelf)?, row.votes && of.votes)));
        Neighbours(spots.collect())
    }

    fn beside(&self, of: &Assignment) -> Neighbours<'a> {
        self.neighbours(self.groups.get(&of.group).map_or(&[], Vec::as_slice), of)
    }

    fn may_take(&self, shelf: ShelfId, from: &Assignment, why: Why) -> bool {
        match self.use_of(shelf) {
            // The shelf may have been full, and the replicas that left it would move back.
            Use::WasFilling if why == Why::Filling => false,
            Use::Open | Use::WasFilling => from.retired || shelf != from.place.shelf,
            // Placing two replicas on one node for lack of another shelf would be riskier.
            Use::OnProbation => from.retired,
            Use::Closed | Use::Filling | Use::Away | Use::Drained | Use::DrainedAtAnyRisk => false,
        }
    }

    /// The best shelf for a successor. For a lost replica, this may be the original shelf.
    pub(crate) fn place_for(&self, from: &Assignment, why: Why, loads: &Loads) -> Option<ShelfId> {
        let was_at = from.retired.then_some(from.place.shelf);
        let neighbours = self.beside(from);
        let beside: Vec<ShelfId> = neighbours.0.iter().map(|(spot, _)| spot.shelf).collect();
        let is_free = |spot: &&ShelfSite| self.may_take(spot.shelf, from, why) && !neighbours.are_on(spot.shelf);
        let free = self.spots.iter().filter(is_free);
        let risks: BTreeMap<ShelfId, Risk> = free.map(|spot| (spot.shelf, neighbours.risk(spot))).collect();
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

    /// Whether this move reduces the group's fault tolerance.
    pub(crate) fn weakens(&self, from: &Assignment, to: ShelfId) -> bool {
        self.risk(from, to).voters > self.risk(from, from.place.shelf).voters
    }

    /// See [`Why::Crowded`].
    fn is_crowded(&self, seat: &Assignment) -> bool {
        let Some(spot) = self.spot(seat.place.shelf) else {
            return false;
        };
        let beside = self.beside(seat);
        let here = beside.risk(spot).voters;
        let safer = self.kinds.iter().filter(|kind| beside.risk(kind[0]).voters < here);
        let is_free = |to: &&ShelfSite| self.may_take(to.shelf, seat, Why::Crowded) && !beside.are_on(to.shelf);
        here > Shared::default() && safer.flatten().any(is_free)
    }

    /// The risk of a replica if it were on `shelf`.
    fn risk(&self, of: &Assignment, shelf: ShelfId) -> Risk {
        self.spot(shelf)
            .map(|spot| self.beside(of).risk(spot))
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;
