//! Decides which replicas get a successor, and where: the table "What moves" in `docs/developer/shelves.md`. A pure function from
//! cluster state to moves (DESIGN D15).
//!
//! Invariants
//! - At most one replica per group is in transit, and at most [`INCOMING_PER_SHELF_MAX`] to one shelf.
//! - An intact voter never moves to a less safe shelf, unless an administrator has accepted that.
//! - Every chain of moves terminates: a move leaves a shelf that accepts no replicas, or makes a group safer.
//!
//! Must not know: clocks, disks, the directory.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{ReplicaId, ShelfId};

use crate::assignment::{Assignment, Groups, Stage};
use crate::limits::ARRIVING_PER_SHELF_MAX;
use crate::sites::{SharedDomains, ShelfSite, place_one};
use crate::succession::{is_changing, seats};

/// How placement may use a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ShelfUse {
    /// The shelf accepts replicas.
    Open,
    /// The shelf was nearly full recently. It accepts a replica only if the replica must move and is safest on this shelf.
    WasFilling,
    /// The shelf is new or had problems recently. It accepts only successors of lost replicas.
    OnProbation,
    /// The shelf keeps its replicas and accepts no new replicas.
    Closed,
    /// The shelf is filling up. Its replicas should move away one at a time.
    Filling,
    /// The shelf has been unavailable for a long time.
    Away,
    /// An administrator is draining the shelf.
    Drained,
    /// Like `Drained`, even if its groups become less safe.
    DrainedAtAnyRisk,
}

impl ShelfUse {
    pub(crate) fn is_drained(self) -> bool {
        matches!(self, Self::Drained | Self::DrainedAtAnyRisk)
    }
}

/// Why a replica gets a successor, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MoveReason {
    /// The replica is lost.
    Lost,
    /// The replica shares a failure domain with another voter of its group, and a safer shelf can take it.
    Crowded,
    /// An administrator is draining the replica's shelf.
    Drained,
    /// The replica's shelf has been unavailable for a long time.
    Away,
    /// The replica's shelf is filling up.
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
    pub reason: MoveReason,
}

/// The view of the cluster used for placement decisions.
pub(crate) struct PlacementView<'a> {
    /// Every shelf, with its failure domains.
    pub(crate) sites: &'a [ShelfSite],
    pub(crate) groups: &'a Groups,
    /// The use of each shelf. Missing shelves count as closed.
    pub(crate) uses: &'a BTreeMap<ShelfId, ShelfUse>,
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
    pub(crate) unplaceable: Vec<Assignment>,
}

/// The failure domains that a replica shares with the rest of its group. Lower is safer, and voters are compared first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Risk {
    /// The domains shared with other voters, if the replica is a voter. They determine which failures the group survives.
    pub(crate) voters: SharedDomains,
    /// The domains shared with all other replicas, including learners.
    all: SharedDomains,
}

/// The shelves of the other replicas of a group, as one replica sees them. The flag says that both replicas vote.
pub(crate) struct Neighbours<'a>(Vec<(&'a ShelfSite, bool)>);

impl Neighbours<'_> {
    /// The risk of the replica if it were on `site`.
    pub(crate) fn risk(&self, site: &ShelfSite) -> Risk {
        let voters = self.0.iter().filter(|(_, both_vote)| *both_vote);
        Risk {
            voters: SharedDomains::of(site, voters.map(|(other, _)| *other)),
            all: SharedDomains::of(site, self.0.iter().map(|(other, _)| *other)),
        }
    }

    fn include_shelf(&self, shelf: ShelfId) -> bool {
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

    fn total(&self, shelf: ShelfId) -> u64 {
        self.0.get(&shelf).map_or(0, |(all, _)| *all)
    }

    fn incoming(&self, shelf: ShelfId) -> usize {
        self.0.get(&shelf).map_or(0, |(_, arriving)| *arriving)
    }

    fn add(&mut self, shelf: ShelfId) {
        let (all, arriving) = self.0.entry(shelf).or_default();
        (*all, *arriving) = (*all + 1, *arriving + 1);
    }
}

impl<'a> PlacementView<'a> {
    pub(crate) fn new(sites: &'a [ShelfSite], groups: &'a Groups, uses: &'a BTreeMap<ShelfId, ShelfUse>) -> Self {
        let mut kinds: BTreeMap<_, Vec<&ShelfSite>> = BTreeMap::new();
        for site in sites {
            kinds.entry((site.node, &site.labels)).or_default().push(site);
        }
        let kinds: Vec<_> = kinds.into_values().collect();
        let mut by_shelf = BTreeMap::new();
        for (kind, sites) in kinds.iter().enumerate() {
            by_shelf.extend(sites.iter().map(|site| (site.shelf, (*site, kind))));
        }
        Self {
            sites,
            groups,
            uses,
            kinds,
            by_shelf,
        }
    }

    pub(crate) fn site(&self, shelf: ShelfId) -> Option<&'a ShelfSite> {
        self.site_and_kind(shelf).map(|(spot, _)| spot)
    }

    pub(crate) fn site_and_kind(&self, shelf: ShelfId) -> Option<(&'a ShelfSite, usize)> {
        self.by_shelf.get(&shelf).copied()
    }

    /// Returns the required moves. A replica in `just_lost` is skipped while its own shelf is not yet ready for the successor.
    pub(crate) fn required_moves(&self, just_lost: &BTreeSet<ReplicaId>) -> Plan {
        self.required_moves_up_to(just_lost, ARRIVING_PER_SHELF_MAX)
    }

    /// Like `required_moves`, with at most `incoming_max` incoming replicas per shelf.
    pub(crate) fn required_moves_up_to(&self, just_lost: &BTreeSet<ReplicaId>, arriving_max: usize) -> Plan {
        let (mut plan, mut loads) = (Plan::default(), Loads::of(self.groups));
        let mut filling_moves = self.groups.values().any(|rows| self.is_leaving_a_filling_shelf(rows));
        let stable = self.groups.iter().filter(|(group, rows)| !is_changing(rows, **group));
        let ready = stable.filter(|(_, rows)| !self.awaits_its_shelf(rows, just_lost));
        let seats = ready.flat_map(|(group, rows)| seats(rows, *group));
        let mut leaving: Vec<_> = seats
            .filter_map(|seat| Some((self.move_reason(&seat)?, seat)))
            .collect();
        leaving.sort_by_key(|(why, _)| *why);
        let mut decided = BTreeSet::new();
        for (why, from) in leaving {
            if decided.contains(&from.group) {
                continue;
            }
            let to = self.choose_target(&from, why, &loads);
            let Some(to) = to.filter(|to| self.may_move(&from, *to, why)) else {
                plan.unplaceable
                    .extend(matches!(why, MoveReason::Lost | MoveReason::Drained).then_some(from));
                // While a group lacks a replica, none of its other replicas moves.
                decided.extend((why == MoveReason::Lost).then_some(from.group));
                continue;
            };
            decided.insert(from.group);
            if loads.incoming(to) >= arriving_max || why == MoveReason::Filling && filling_moves {
                continue;
            }
            filling_moves |= why == MoveReason::Filling;
            loads.add(to);
            plan.moves.push(Move { from, to, reason: why });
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
        uses.insert(arriving.place.shelf, ShelfUse::WasFilling);
        let replanned = PlacementView::new(self.sites, &groups, &uses);
        let loads = Loads::of(&groups);
        let why = replanned.move_reason(&before);
        let to = why.and_then(|why| replanned.choose_target(&before, why, &loads));
        to != Some(arriving.place.shelf)
    }

    /// Whether a group has just lost a replica whose shelf is not yet ready for the successor.
    fn awaits_its_shelf(&self, rows: &[Assignment], just_lost: &BTreeSet<ReplicaId>) -> bool {
        let is_ready = |row: &Assignment| {
            matches!(
                self.use_of(row.place.shelf),
                ShelfUse::Open | ShelfUse::WasFilling | ShelfUse::OnProbation
            )
        };
        let mut lost = rows.iter().filter(|row| just_lost.contains(&row.replica));
        lost.any(|row| !is_ready(row))
    }

    pub(crate) fn use_of(&self, shelf: ShelfId) -> ShelfUse {
        self.uses.get(&shelf).copied().unwrap_or(ShelfUse::Closed)
    }

    fn move_reason(&self, seat: &Assignment) -> Option<MoveReason> {
        match self.use_of(seat.place.shelf) {
            _ if seat.retired => Some(MoveReason::Lost),
            _ if self.is_crowded(seat) => Some(MoveReason::Crowded),
            ShelfUse::Drained | ShelfUse::DrainedAtAnyRisk => Some(MoveReason::Drained),
            ShelfUse::Away => Some(MoveReason::Away),
            ShelfUse::Filling => Some(MoveReason::Filling),
            ShelfUse::Open | ShelfUse::WasFilling | ShelfUse::OnProbation | ShelfUse::Closed => None,
        }
    }

    /// Whether one of a group's replicas is moving off a shelf that is filling up.
    fn is_leaving_a_filling_shelf(&self, rows: &[Assignment]) -> bool {
        let arriving = rows.iter().filter(|row| !row.retired && row.stage != Stage::Member);
        let left: Vec<_> = arriving.filter_map(|row| row.succeeds).collect();
        let mut filling = rows
            .iter()
            .filter(|row| !row.retired && self.use_of(row.place.shelf) == ShelfUse::Filling);
        filling.any(|row| left.contains(&row.replica))
    }

    /// The neighbours of `assignment`, in a group that has these `rows`.
    pub(crate) fn neighbours(&self, rows: &[Assignment], of: &Assignment) -> Neighbours<'a> {
        let others = rows.iter().filter(|row| !row.retired && row.replica != of.replica);
        let spots = others.filter_map(|row| Some((self.site(row.place.shelf)?, row.votes && of.votes)));
        Neighbours(spots.collect())
    }

    fn neighbours_of(&self, of: &Assignment) -> Neighbours<'a> {
        self.neighbours(self.groups.get(&of.group).map_or(&[], Vec::as_slice), of)
    }

    fn can_accept(&self, shelf: ShelfId, from: &Assignment, why: MoveReason) -> bool {
        match self.use_of(shelf) {
            // The shelf may have been full, and the replicas that left it would move back.
            ShelfUse::WasFilling if why == MoveReason::Filling => false,
            ShelfUse::Open | ShelfUse::WasFilling => from.retired || shelf != from.place.shelf,
            // Placing two replicas on one node for lack of another shelf would be riskier.
            ShelfUse::OnProbation => from.retired,
            ShelfUse::Closed | ShelfUse::Filling | ShelfUse::Away | ShelfUse::Drained | ShelfUse::DrainedAtAnyRisk => {
                false
            }
        }
    }

    /// The best shelf for a successor. For a lost replica, this may be the original shelf.
    pub(crate) fn choose_target(&self, from: &Assignment, why: MoveReason, loads: &Loads) -> Option<ShelfId> {
        let was_at = from.retired.then_some(from.place.shelf);
        let neighbours = self.neighbours_of(from);
        let beside: Vec<ShelfId> = neighbours.0.iter().map(|(spot, _)| spot.shelf).collect();
        let is_free =
            |spot: &&ShelfSite| self.can_accept(spot.shelf, from, why) && !neighbours.include_shelf(spot.shelf);
        let free = self.sites.iter().filter(is_free);
        let risks: BTreeMap<ShelfId, Risk> = free.map(|spot| (spot.shelf, neighbours.risk(spot))).collect();
        let least = risks.values().min()?;
        let best = |may_have_filled: bool| {
            place_one(
                self.sites,
                |shelf| loads.total(shelf),
                &beside,
                was_at,
                |spot| {
                    risks.get(&spot.shelf) == Some(least)
                        && (may_have_filled || self.use_of(spot.shelf) != ShelfUse::WasFilling)
                },
            )
        };
        // A shelf that was filling has few replicas, but it would fill up again.
        best(false).or_else(|| best(true))
    }

    fn may_move(&self, from: &Assignment, to: ShelfId, why: MoveReason) -> bool {
        match why {
            MoveReason::Lost | MoveReason::Crowded => true,
            MoveReason::Drained => {
                !self.weakens(from, to) || self.use_of(from.place.shelf) == ShelfUse::DrainedAtAnyRisk
            }
            MoveReason::Away | MoveReason::Filling | MoveReason::Spread => {
                self.risk(from, to) <= self.risk(from, from.place.shelf)
            }
        }
    }

    /// Whether this move reduces the group's fault tolerance.
    pub(crate) fn weakens(&self, from: &Assignment, to: ShelfId) -> bool {
        self.risk(from, to).voters > self.risk(from, from.place.shelf).voters
    }

    /// See [`MoveReason::Crowded`].
    fn is_crowded(&self, seat: &Assignment) -> bool {
        let Some(spot) = self.site(seat.place.shelf) else {
            return false;
        };
        let neighbours = self.neighbours_of(seat);
        let here = neighbours.risk(spot).voters;
        let safer = self.kinds.iter().filter(|kind| neighbours.risk(kind[0]).voters < here);
        let is_free = |to: &&ShelfSite| {
            self.can_accept(to.shelf, seat, MoveReason::Crowded) && !neighbours.include_shelf(to.shelf)
        };
        here > SharedDomains::default() && safer.flatten().any(is_free)
    }

    /// The risk of a replica if it were on `shelf`.
    fn risk(&self, of: &Assignment, shelf: ShelfId) -> Risk {
        self.site(shelf)
            .map(|spot| self.neighbours_of(of).risk(spot))
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;
