//! Proposes moves of accounts between groups, for shelves that moves of replicas leave uneven. A person starts them.
//!
//! A group's *pressure* is the sum of the fills of its shelves. An account goes from a group of high pressure to one of low
//! pressure, and one of the two has a replica on the most uneven shelf.
//!
//! Invariants
//! - An account moves at most once, and only to a group of the same class whose shelves are all open and have space.
//! - Each move lowers the sum of bytes² / weight over all shelves, as moves of replicas do. So neither kind undoes the other.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, GroupId, ShelfId};

use crate::capacity::Capacity;
use crate::fills::{ShelfFill, balance_gain, counted_bytes, shelf_fills, sort_key};
use crate::forecast::Forecast;
use crate::limits::{ACCOUNT_MOVE_PARTNERS_MAX, ACCOUNT_MOVE_PERMILLE_MIN, ACCOUNT_MOVES_MAX, EVEN_GAP_PERCENT};
use crate::required_moves::PlacementView;
use crate::situation::PlannerInput;

/// An account with its group and size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AccountSize {
    /// The account.
    pub account: AccountId,
    /// The group that the directory names.
    pub group: GroupId,
    /// The bytes of its mail.
    pub bytes: u64,
}

/// A proposal to move an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AccountMove {
    /// The account, and where it is.
    pub from: AccountSize,
    /// The group to move it to.
    pub to: GroupId,
}

impl PlannerInput<'_> {
    /// Proposes up to [`ACCOUNT_MOVES_MAX`] moves of accounts that follow the moves of `forecast`, the most useful first.
    #[must_use]
    pub fn propose_account_moves(
        &self,
        forecast: &Forecast,
        recently_full: &BTreeSet<ShelfId>,
        accounts: &[AccountSize],
    ) -> Vec<AccountMove> {
        if !self.capacity.has_unequal_loads() {
            return Vec::new();
        }
        let uses = self.expected_uses(recently_full);
        let view = PlacementView::new(self.sites, &forecast.groups, &uses, self.capacity);
        let (mut search, mut moves) = (Search::new(&view, accounts), Vec::new());
        loop {
            let earlier_moves = moves.len();
            for shelf in search.uneven_shelves() {
                if moves.len() < ACCOUNT_MOVES_MAX && search.shelves[shelf].is_uneven() {
                    moves.extend(search.improve(shelf));
                }
            }
            if moves.len() == earlier_moves {
                return moves;
            }
        }
    }
}

struct Search<'a> {
    capacity: &'a Capacity,
    shelves: Vec<ShelfFill<'a>>,
    groups: BTreeMap<GroupId, Group>,
    /// The groups of each class by their pressure.
    by_pressure: BTreeMap<Option<&'a String>, BTreeSet<(u64, GroupId)>>,
}

#[derive(Default)]
struct Group {
    /// Indexes into [`Search::shelves`].
    shelves: Vec<usize>,
    bytes: u64,
    pressure: f64,
    /// The accounts that have not moved, the smallest first.
    accounts: Vec<AccountSize>,
}

/// A possible move.
struct Candidate {
    from: GroupId,
    /// The index into [`Group::accounts`].
    account: usize,
    to: GroupId,
    /// How much the sum of bytes² / weight falls.
    gain: f64,
}

impl<'a> Search<'a> {
    fn new(view: &PlacementView<'a>, accounts: &[AccountSize]) -> Self {
        let (capacity, shelves) = (view.capacity, shelf_fills(view, view.groups));
        let mut groups: BTreeMap<GroupId, Group> = BTreeMap::new();
        for (index, shelf) in shelves.iter().enumerate() {
            for id in shelf.groups.iter().filter(|id| capacity.usage.groups.contains_key(id)) {
                groups.entry(*id).or_default().shelves.push(index);
            }
        }
        // A group with a replica that is lost, or stuck on a drained shelf, would look emptier than it is.
        groups.retain(|id, group| group.shelves.len() == view.groups[id].len());
        for account in accounts.iter().filter(|account| account.bytes > 0) {
            groups
                .entry(account.group)
                .and_modify(|group| group.accounts.push(*account));
        }
        for (id, group) in &mut groups {
            group.bytes = capacity.group_bytes(*id);
            group.accounts.sort_by_key(|account| account.bytes);
        }
        let mut search = Self {
            capacity,
            shelves,
            groups,
            by_pressure: BTreeMap::new(),
        };
        for id in Vec::from_iter(search.groups.keys().copied()) {
            search.update_pressure(id);
        }
        search
    }

    fn update_pressure(&mut self, id: GroupId) {
        let Some(group) = self.groups.get_mut(&id) else { return };
        let class = self
            .by_pressure
            .entry(self.capacity.group_classes.get(&id))
            .or_default();
        class.remove(&(sort_key(group.pressure), id));
        group.pressure = group.shelves.iter().map(|index| self.shelves[*index].fill()).sum();
        class.insert((sort_key(group.pressure), id));
    }

    /// The most uneven first.
    fn uneven_shelves(&self) -> Vec<usize> {
        let mut indexes = Vec::from_iter((0..self.shelves.len()).filter(|index| self.shelves[*index].is_uneven()));
        indexes.sort_by_key(|index| std::cmp::Reverse(sort_key(self.shelves[*index].deviation())));
        indexes
    }

    /// Makes the best move from a group on a shelf that is too full, or to a group on a shelf that is too empty.
    fn improve(&mut self, index: usize) -> Option<AccountMove> {
        let shelf = &self.shelves[index];
        let is_too_full = shelf.excess_bytes() > 0.0;
        let mut candidates = Vec::new();
        for &id in shelf.groups.iter().filter(|id| self.groups.contains_key(id)) {
            let class = self.by_pressure[&self.capacity.group_classes.get(&id)].iter();
            let partners = class.map(|(_, id)| *id).filter(|id| !shelf.groups.contains(id));
            if is_too_full {
                let targets = partners
                    .filter(|to| self.can_move(id, *to, 0))
                    .take(ACCOUNT_MOVE_PARTNERS_MAX);
                candidates.extend(targets.filter_map(|to| self.best_account(id, to, shelf.even_fill)));
            } else {
                let sources = partners.rev().take(ACCOUNT_MOVE_PARTNERS_MAX);
                candidates.extend(sources.filter_map(|from| self.best_account(from, id, shelf.even_fill)));
            }
        }
        let best = candidates
            .into_iter()
            .max_by_key(|candidate| sort_key(candidate.gain))?;
        let from = self.groups.get_mut(&best.from)?.accounts.remove(best.account);
        self.resize(best.from, |bytes| bytes.saturating_sub(from.bytes));
        self.resize(best.to, |bytes| bytes + from.bytes);
        Some(AccountMove { from, to: best.to })
    }

    fn can_move(&self, from: GroupId, to: GroupId, bytes: u64) -> bool {
        let capacity = self.capacity;
        let shelves_of = |id: GroupId| self.groups[&id].shelves.iter().map(|index| &self.shelves[*index]);
        let used_parts = shelves_of(from).map(|shelf| capacity.used_part(shelf.location.shelf, shelf.bytes));
        let used_part = used_parts.fold(0.0, f64::max);
        shelves_of(to).all(|shelf| {
            shelf.is_open && capacity.may_balance_up_to(shelf.location.shelf, shelf.bytes + bytes, used_part)
        })
    }

    /// The account whose size is closest to what gives two groups the same pressure.
    fn best_account(&self, from: GroupId, to: GroupId, even_fill: f64) -> Option<Candidate> {
        let (source, target) = (&self.groups[&from], &self.groups[&to]);
        let gap = source.pressure - target.pressure;
        if gap * 200.0 <= even_fill * f64::from(EVEN_GAP_PERCENT) {
            return None;
        }
        // The bytes of a shelf that has both groups do not change.
        let changed_shelves = (source.shelves.iter().chain(&target.shelves))
            .filter(|index| source.shelves.contains(index) != target.shelves.contains(index));
        let gap_per_byte: f64 = changed_shelves.map(|index| 1.0 / self.shelves[*index].weight()).sum();
        let ideal_bytes = gap / gap_per_byte;
        let useful_bytes = ideal_bytes * f64::from(ACCOUNT_MOVE_PERMILLE_MIN) / 1_000.0..=1.5 * ideal_bytes;
        let first_larger = (source.accounts).partition_point(|account| (account.bytes as f64) < ideal_bytes);
        let candidates = (first_larger.saturating_sub(1)..=first_larger).filter_map(|account| {
            let bytes = source.accounts.get(account)?.bytes;
            let gain = balance_gain(bytes as f64, gap, gap_per_byte);
            (useful_bytes.contains(&(bytes as f64)) && self.can_move(from, to, bytes)).then_some(Candidate {
                from,
                account,
                to,
                gain,
            })
        });
        candidates.max_by_key(|candidate| sort_key(candidate.gain))
    }

    fn resize(&mut self, id: GroupId, new_bytes: impl FnOnce(u64) -> u64) {
        let Some(group) = self.groups.get_mut(&id) else { return };
        let old_bytes = counted_bytes(group.bytes);
        group.bytes = new_bytes(group.bytes);
        let mut affected = BTreeSet::<GroupId>::new();
        for index in &group.shelves {
            let shelf = &mut self.shelves[*index];
            shelf.bytes = shelf.bytes - old_bytes + counted_bytes(group.bytes);
            affected.extend(&shelf.groups);
        }
        affected.into_iter().for_each(|id| self.update_pressure(id));
    }
}
