//! Decides which replicas get a successor, and where: the table "What moves" in `docs/developer/shelves.md`. A pure function from
//! cluster state to moves (DESIGN D15).
//!
//! Invariants
//! - At most one replica per group is in transit, and at most [`INCOMING_PER_SHELF_MAX`] to one shelf.
//! - An intact voter never moves to a less safe shelf, unless an administrator has accepted that.
//! - Every chain of moves terminates: a move leaves a shelf that accepts no replicas, makes a group safer, or enters the
//!   group's class.
//! - No successor goes where the sites forbid it (`site_rule.rs`), whatever the reason. Among equal shelves it stays at its site.
//! - No move is planned that would fill its target. A shelf that has lost a replica may still have its bodies, and is exempt.
//! - A class decides only between equally safe shelves.
//!
//! Must not know: clocks, disks, the directory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use mail_model::{GroupId, ReplicaId, ShelfId};

use crate::assignment::{Assignment, Groups, Stage};
use crate::capacity::Capacity;
use crate::domains::{SharedDomains, ShelfLocation, place_one};
use crate::limits::INCOMING_PER_SHELF_MAX;
use crate::neighbours::{Neighbours, Risk};
use crate::site::SiteRole;
use crate::site_rule::{ShelfRoles, SiteRule};
use crate::situation::Drain;
use crate::succession::{is_changing, seat_holders, seats};

/// How placement may use a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShelfUse {
    /// The shelf accepts replicas.
    Open,
    /// The shelf was nearly full recently. It accepts a replica only if the replica must move and is safest on this shelf.
    WasFilling,
    /// The shelf is new or had problems recently. It accepts only successors of lost replicas.
    OnProbation,
    /// The shelf is nearly full. It accepts only the successors of its own lost replicas, which reuse their bodies.
    NearlyFull,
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
        self.drain().is_some()
    }

    fn drain(self) -> Option<Drain> {
        match self {
            Self::Drained => Some(Drain::Safely),
            Self::DrainedAtAnyRisk => Some(Drain::AtAnyRisk),
            Self::Open
            | Self::WasFilling
            | Self::OnProbation
            | Self::NearlyFull
            | Self::Closed
            | Self::Filling
            | Self::Away => None,
        }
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
    /// The replica's group is bound to a class that its shelf does not have.
    Class,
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
pub struct PlacementView<'a> {
    /// Every shelf, with its failure domains.
    pub(crate) locations: &'a [ShelfLocation],
    pub(crate) groups: &'a Groups,
    /// The use of each shelf. Missing shelves count as closed.
    pub(crate) uses: &'a BTreeMap<ShelfId, ShelfUse>,
    pub(crate) capacity: &'a Capacity,
    pub(crate) rule: SiteRule,
    pub(crate) roles: ShelfRoles,
    /// The shelves grouped by kind. Shelves of one kind have the same node and labels, so they are equally safe.
    locations_by_kind: Vec<Vec<&'a ShelfLocation>>,
    /// Each shelf with the index of its kind.
    by_shelf: BTreeMap<ShelfId, (&'a ShelfLocation, usize)>,
    /// See [`Capacity::compression`].
    compression: OnceLock<f64>,
}

/// The result of planning.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Plan {
    pub(crate) moves: Vec<Move>,
    /// Lost or drained replicas that no shelf can take.
    pub(crate) unplaceable: Vec<Assignment>,
    /// Whether a replica waits for its turn to move into its class. Balancing would move it twice.
    pub(crate) has_waiting_class_move: bool,
}

/// What each shelf holds, including incoming replicas.
pub(crate) struct Loads(BTreeMap<ShelfId, Load>);

#[derive(Clone, Copy, Default)]
struct Load {
    /// The sum of [`Capacity::replica_load`].
    total: u64,
    mail_bytes: u64,
    incoming: usize,
    incoming_bytes: u64,
}

impl Loads {
    pub(crate) fn of(view: &PlacementView<'_>) -> Self {
        let mut loads = Self(BTreeMap::new());
        for row in view.groups.values().flatten().filter(|row| !row.retired) {
            loads.add(view.capacity, row.place.shelf, row.group, row.stage != Stage::Member);
        }
        loads
    }

    fn on(&self, shelf: ShelfId) -> Load {
        self.0.get(&shelf).copied().unwrap_or_default()
    }

    pub(crate) fn add(&mut self, capacity: &Capacity, shelf: ShelfId, group: GroupId, is_incoming: bool) {
        let load = self.0.entry(shelf).or_default();
        load.total += capacity.replica_load(group);
        load.mail_bytes += capacity.group_bytes(group);
        load.incoming += usize::from(is_incoming);
        load.incoming_bytes += u64::from(is_incoming) * capacity.group_bytes(group);
    }
}

impl<'a> PlacementView<'a> {
    pub(crate) fn new(
        locations: &'a [ShelfLocation],
        groups: &'a Groups,
        uses: &'a BTreeMap<ShelfId, ShelfUse>,
        capacity: &'a Capacity,
    ) -> Self {
        let mut kinds: BTreeMap<_, Vec<&ShelfLocation>> = BTreeMap::new();
        for location in locations {
            kinds
                .entry((location.node, &location.labels))
                .or_default()
                .push(location);
        }
        let kinds: Vec<_> = kinds.into_values().collect();
        let mut by_shelf = BTreeMap::new();
        for (kind, locations) in kinds.iter().enumerate() {
            by_shelf.extend(locations.iter().map(|location| (location.shelf, (*location, kind))));
        }
        Self {
            locations,
            groups,
            uses,
            capacity,
            rule: SiteRule::new(locations, |shelf| uses.get(&shelf)?.drain()),
            roles: ShelfRoles::new(locations),
            locations_by_kind: kinds,
            by_shelf,
            compression: OnceLock::new(),
        }
    }

    pub(crate) fn location(&self, shelf: ShelfId) -> Option<&'a ShelfLocation> {
        self.location_and_kind(shelf).map(|(location, _)| location)
    }

    pub(crate) fn location_and_kind(&self, shelf: ShelfId) -> Option<(&'a ShelfLocation, usize)> {
        self.by_shelf.get(&shelf).copied()
    }

    /// Returns the required moves. A replica in `just_lost` is skipped while its own shelf is not yet ready for the successor.
    pub(crate) fn required_moves(&self, just_lost: &BTreeSet<ReplicaId>) -> Plan {
        self.required_moves_up_to(just_lost, INCOMING_PER_SHELF_MAX)
    }

    /// Like `required_moves`, with at most `incoming_max` incoming replicas per shelf.
    pub(crate) fn required_moves_up_to(&self, just_lost: &BTreeSet<ReplicaId>, incoming_max: usize) -> Plan {
        let (mut plan, mut loads) = (Plan::default(), Loads::of(self));
        let mut has_filling_move = self.groups.values().any(|rows| self.is_leaving_a_filling_shelf(rows));
        let stable_groups = self.groups.iter().filter(|(group, rows)| !is_changing(rows, **group));
        let ready_groups = stable_groups.filter(|(_, rows)| !self.is_waiting_for_original_shelf(rows, just_lost));
        let seats = ready_groups.flat_map(|(group, rows)| seats(rows, *group));
        let mut candidates: Vec<_> = seats
            .filter_map(|seat| Some((self.move_reason(&seat)?, seat)))
            .collect();
        candidates.sort_by_key(|(move_reason, seat)| (*move_reason, self.roles.is_remote_learner(seat)));
        let (mut decided_groups, mut incomplete_groups) = (BTreeSet::new(), BTreeSet::new());
        for (mut move_reason, from) in candidates {
            let is_incomplete = incomplete_groups.contains(&from.group);
            if decided_groups.contains(&from.group) || is_incomplete && move_reason != MoveReason::Lost {
                continue;
            }
            let target_for = |reason| {
                let to = self.choose_target(&from, reason, &loads);
                to.filter(|to| self.may_move(&from, *to, reason))
            };
            let mut to = target_for(move_reason);
            // The safer shelves lack room, but the replica may have another reason to move.
            if to.is_none()
                && move_reason == MoveReason::Crowded
                && let Some(reason) = self.reason_of_shelf(&from)
            {
                (move_reason, to) = (reason, target_for(reason));
            }
            let Some(to) = to else {
                if !is_incomplete && matches!(move_reason, MoveReason::Lost | MoveReason::Drained) {
                    plan.unplaceable.push(from);
                }
                // While a group lacks a replica, none of its intact replicas moves. Another lost one may find a shelf at its site.
                if move_reason == MoveReason::Lost && !self.roles.is_remote_learner(&from) {
                    incomplete_groups.insert(from.group);
                }
                continue;
            };
            decided_groups.insert(from.group);
            if loads.on(to).incoming >= incoming_max || move_reason == MoveReason::Filling && has_filling_move {
                plan.has_waiting_class_move |= move_reason == MoveReason::Class;
                continue;
            }
            has_filling_move |= move_reason == MoveReason::Filling;
            loads.add(self.capacity, to, from.group, true);
            plan.moves.push(Move {
                from,
                to,
                reason: move_reason,
            });
        }
        plan
    }

    /// The replica that a successor replaces.
    pub(crate) fn predecessor(&self, successor: &Assignment) -> Option<Assignment> {
        let mut rows = self.groups.get(&successor.group)?.iter();
        rows.find(|row| Some(row.replica) == successor.succeeds).copied()
    }

    /// The shelf that replanning would choose for a successor, if its data were removed and its present shelf had `shelf_use`.
    pub(crate) fn replanned_target(&self, successor: &Assignment, shelf_use: ShelfUse) -> Option<ShelfId> {
        let predecessor = self.predecessor(successor)?;
        let rows = self.groups.get(&successor.group).into_iter().flatten();
        let other_rows: Vec<Assignment> = rows.filter(|row| row.replica != successor.replica).copied().collect();
        let (mut groups, mut uses) = (self.groups.clone(), self.uses.clone());
        groups.insert(successor.group, other_rows);
        uses.insert(successor.place.shelf, shelf_use);
        let replanned = PlacementView::new(self.locations, &groups, &uses, self.capacity);
        let loads = Loads::of(&replanned);
        // The measured space of its present shelf lacks what it has received so far.
        let has_room = |shelf| shelf == successor.place.shelf || replanned.has_room(shelf, &predecessor, &loads);
        replanned.best_target(&predecessor, replanned.move_reason(&predecessor)?, &loads, has_room)
    }

    /// Whether a group has just lost a replica whose shelf is not yet ready for the successor.
    fn is_waiting_for_original_shelf(&self, rows: &[Assignment], just_lost: &BTreeSet<ReplicaId>) -> bool {
        let is_ready = |row: &Assignment| {
            matches!(
                self.use_of(row.place.shelf),
                ShelfUse::Open | ShelfUse::WasFilling | ShelfUse::OnProbation | ShelfUse::NearlyFull
            )
        };
        let mut lost = rows.iter().filter(|row| just_lost.contains(&row.replica));
        lost.any(|row| !is_ready(row))
    }

    pub(crate) fn use_of(&self, shelf: ShelfId) -> ShelfUse {
        self.uses.get(&shelf).copied().unwrap_or(ShelfUse::Closed)
    }

    fn move_reason(&self, seat: &Assignment) -> Option<MoveReason> {
        // The seat planner takes the votes from a standby without a copy, and drops the learners of a former primary.
        let role = self.roles.of(seat);
        match role {
            SiteRole::Former if !(seat.retired && seat.votes && self.has_majority(seat.group)) => None,
            _ if seat.retired => Some(MoveReason::Lost),
            SiteRole::Active if self.is_crowded(seat) => Some(MoveReason::Crowded),
            _ => self.reason_of_shelf(seat),
        }
    }

    /// Why an intact replica should leave its shelf, apart from crowding.
    fn reason_of_shelf(&self, seat: &Assignment) -> Option<MoveReason> {
        match self.use_of(seat.place.shelf) {
            ShelfUse::Drained | ShelfUse::DrainedAtAnyRisk => Some(MoveReason::Drained),
            ShelfUse::Away => Some(MoveReason::Away),
            ShelfUse::Filling => Some(MoveReason::Filling),
            ShelfUse::Open | ShelfUse::WasFilling | ShelfUse::OnProbation | ShelfUse::NearlyFull | ShelfUse::Closed => {
                let stays_at_site = self.roles.of(seat) == SiteRole::Active || !seat.votes;
                (stays_at_site && !self.capacity.allows(seat.group, seat.place.shelf)).then_some(MoveReason::Class)
            }
        }
    }

    /// Whether most voters of a group are intact. After a promotion they are not, until the group has restarted from its survivor.
    fn has_majority(&self, group: GroupId) -> bool {
        let rows: &[Assignment] = self.groups.get(&group).map_or(&[], Vec::as_slice);
        let voters = || seat_holders(rows, group).filter(|row| row.votes);
        voters().filter(|row| !row.retired).count() * 2 > voters().count()
    }

    /// Whether one of a group's replicas is moving off a shelf that is filling up.
    fn is_leaving_a_filling_shelf(&self, rows: &[Assignment]) -> bool {
        let incoming = rows.iter().filter(|row| !row.retired && row.stage != Stage::Member);
        let predecessors: Vec<_> = incoming.filter_map(|row| row.succeeds).collect();
        let mut filling = rows
            .iter()
            .filter(|row| !row.retired && self.use_of(row.place.shelf) == ShelfUse::Filling);
        filling.any(|row| predecessors.contains(&row.replica))
    }

    fn neighbours_of(&self, assignment: &Assignment) -> Neighbours<'a> {
        self.neighbours(
            self.groups.get(&assignment.group).map_or(&[], Vec::as_slice),
            assignment,
        )
    }

    fn can_accept(&self, shelf: ShelfId, from: &Assignment, reason: MoveReason) -> bool {
        match self.use_of(shelf) {
            // The shelf may have been full, and the replicas that left it would move back.
            ShelfUse::WasFilling if matches!(reason, MoveReason::Filling | MoveReason::Class) => false,
            ShelfUse::Open | ShelfUse::WasFilling => from.retired || shelf != from.place.shelf,
            // Placing two replicas on one node for lack of another shelf would be riskier.
            ShelfUse::OnProbation => from.retired,
            ShelfUse::NearlyFull => from.retired && shelf == from.place.shelf,
            ShelfUse::Closed | ShelfUse::Filling | ShelfUse::Away | ShelfUse::Drained | ShelfUse::DrainedAtAnyRisk => {
                false
            }
        }
    }

    /// Whether the successor of `from` may be on this shelf.
    fn is_target(
        &self,
        to: &ShelfLocation,
        from: &Assignment,
        reason: MoveReason,
        neighbours: &Neighbours<'_>,
    ) -> bool {
        self.can_accept(to.shelf, from, reason) && !neighbours.contains_shelf(to.shelf) && neighbours.sites_allow(to)
    }

    /// Whether a shelf at another site could take a voter that finds none, if a site were allowed to have the majority.
    pub(crate) fn is_bound_to_site(&self, from: &Assignment, reason: MoveReason) -> bool {
        let neighbours = self.neighbours_of(from);
        let is_free =
            |to: &ShelfLocation| self.can_accept(to.shelf, from, reason) && !neighbours.contains_shelf(to.shelf);
        self.rule.is_stretched() && from.votes && self.locations.iter().any(is_free)
    }

    /// The best shelf for a successor, among those that have room for it. For a lost replica, this may be the original shelf.
    pub(crate) fn choose_target(&self, from: &Assignment, reason: MoveReason, loads: &Loads) -> Option<ShelfId> {
        self.best_target(from, reason, loads, |shelf| self.has_room(shelf, from, loads))
    }

    fn has_room(&self, shelf: ShelfId, from: &Assignment, loads: &Loads) -> bool {
        self.capacity.group_bytes(from.group) <= self.room_on(shelf, loads) || from.retired && shelf == from.place.shelf
    }

    /// The bytes of mail that required moves may still bring to a shelf.
    pub(crate) fn room_on(&self, shelf: ShelfId, loads: &Loads) -> u64 {
        let (load, compression) = (
            loads.on(shelf),
            self.compression.get_or_init(|| self.capacity.compression(self.groups)),
        );
        self.capacity
            .room(shelf, load.mail_bytes, load.incoming_bytes, *compression)
    }

    /// The best of the shelves that `is_allowed` accepts.
    pub(crate) fn best_target(
        &self,
        from: &Assignment,
        reason: MoveReason,
        loads: &Loads,
        is_allowed: impl Fn(ShelfId) -> bool,
    ) -> Option<ShelfId> {
        let previous_shelf = from.retired.then_some(from.place.shelf);
        let neighbours = self.neighbours_of(from);
        let is_free = |location: &&ShelfLocation| {
            is_allowed(location.shelf) && self.is_target(location, from, reason, &neighbours)
        };
        let (capacity, bytes) = (self.capacity, self.capacity.group_bytes(from.group));
        let is_in_class = |shelf| capacity.allows(from.group, shelf);
        // The used space of the previous shelf may still include the lost replica.
        let has_space =
            |shelf| Some(shelf) == previous_shelf || capacity.can_hold(shelf, loads.on(shelf).mail_bytes + bytes);
        let is_useful = |location: &&ShelfLocation| {
            reason != MoveReason::Class || is_in_class(location.shelf) && has_space(location.shelf)
        };
        let rank = |location: &ShelfLocation| {
            // A shelf that was filling has few replicas, but it would fill up again.
            let was_filling = self.use_of(location.shelf) == ShelfUse::WasFilling;
            (
                neighbours.risk(location),
                was_filling,
                !has_space(location.shelf),
                !is_in_class(location.shelf),
                !neighbours.is_own_site(location),
                // The previous shelf may still have the bodies.
                Some(location.shelf) != previous_shelf,
            )
        };
        let free_locations = self.locations.iter().filter(is_useful).filter(is_free);
        let ranks: BTreeMap<ShelfId, _> = free_locations
            .map(|location| (location.shelf, rank(location)))
            .collect();
        let best_rank = ranks.values().min()?;
        // `place_one` adds the last unit of the replica's load.
        let added_load = capacity.replica_load(from.group) - 1;
        place_one(
            self.locations,
            |shelf| loads.on(shelf).total + added_load,
            &neighbours.shelves(),
            previous_shelf,
            |location| ranks.get(&location.shelf) == Some(best_rank),
        )
    }

    pub(crate) fn may_move(&self, from: &Assignment, to: ShelfId, reason: MoveReason) -> bool {
        match reason {
            MoveReason::Lost => true,
            // The safer shelves may lack room.
            MoveReason::Crowded => self.risk(from, to).voters < self.risk(from, from.place.shelf).voters,
            MoveReason::Drained => {
                !self.reduces_fault_tolerance(from, to) || self.use_of(from.place.shelf) == ShelfUse::DrainedAtAnyRisk
            }
            MoveReason::Away | MoveReason::Filling | MoveReason::Class | MoveReason::Spread => {
                self.risk(from, to) <= self.risk(from, from.place.shelf)
            }
        }
    }

    /// Whether this move reduces the group's fault tolerance.
    pub(crate) fn reduces_fault_tolerance(&self, from: &Assignment, to: ShelfId) -> bool {
        self.risk(from, to).voters > self.risk(from, from.place.shelf).voters
    }

    /// See [`MoveReason::Crowded`].
    fn is_crowded(&self, seat: &Assignment) -> bool {
        let Some(current_location) = self.location(seat.place.shelf) else {
            return false;
        };
        let neighbours = self.neighbours_of(seat);
        let current_sharing = neighbours.risk(current_location).voters;
        let safer_kinds = self
            .locations_by_kind
            .iter()
            .filter(|kind| neighbours.risk(kind[0]).voters < current_sharing);
        let is_free = |to: &&ShelfLocation| self.is_target(to, seat, MoveReason::Crowded, &neighbours);
        current_sharing > SharedDomains::default() && safer_kinds.flatten().any(is_free)
    }

    /// The risk of a replica if it were on `shelf`.
    fn risk(&self, assignment: &Assignment, shelf: ShelfId) -> Risk {
        self.location(shelf)
            .map(|shelf_location| self.neighbours_of(assignment).risk(shelf_location))
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;
