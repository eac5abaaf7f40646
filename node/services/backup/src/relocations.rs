//! Chooses the group that serves each account when the directory and the groups are restored to different moments. No I/O.
//!
//! Invariants
//! - The newest complete copy is chosen, even if its group has deleted it since.
//! - A copy that is live in the group that the directory names yields only to one that was in use later. After a recovery, a copy
//!   from a later move can be the older one.

use std::collections::BTreeMap;

use cluster_config::restored::Relocation;
use mail_model::{AccountId, GroupId, LogIndex};
use mailstore::record::{MoveRow, MoveState};

use super::inventory::{DirectoryAccounts, Inventories, Inventory};
use super::kept_copies::KeptCopies;

/// Where a copy stands in the history of its account: the number of a move, and the stage within it.
type Rank = (u64, Stage);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Sending,
    Left,
    Ended,
}

/// A complete copy of an account.
#[derive(Clone, Copy, Debug)]
struct AccountCopy {
    group: GroupId,
    rank: Rank,
    /// The last log time at which it was live.
    live_until_ms: u64,
    is_live: bool,
    discard_index: Option<LogIndex>,
}

impl AccountCopy {
    /// `None` if the marker says that the copy is partial or deleted.
    fn new(group: GroupId, marker: &MoveRow, time_ms: u64) -> Option<Self> {
        let (rank, live_until_ms) = match marker.state {
            MoveState::Resident => ((marker.number, Stage::Ended), time_ms),
            MoveState::Sending { .. } => ((marker.number, Stage::Sending), time_ms),
            MoveState::Left { left_ms, .. } => ((marker.number, Stage::Left), left_ms),
            MoveState::Superseded { .. } => ((0, Stage::Sending), 0),
            MoveState::Receiving { .. } | MoveState::Gone { .. } => return None,
        };
        Some(Self {
            group,
            rank,
            live_until_ms,
            is_live: marker.redirect().is_none(),
            discard_index: None,
        })
    }
}

/// The group that the directory names for an account, and the complete copies found so far.
struct Candidates {
    named: GroupId,
    copies: Vec<AccountCopy>,
}

impl Candidates {
    fn best(&self) -> Option<&AccountCopy> {
        let in_place = self.copies.iter().find(|copy| copy.group == self.named && copy.is_live);
        let may_replace = |copy: &&AccountCopy| {
            in_place.is_none_or(|live| copy.rank > live.rank && copy.live_until_ms > live.live_until_ms)
        };
        (self.copies.iter().filter(may_replace).max_by_key(|copy| copy.rank)).or(in_place)
    }

    /// Whether the group with this marker may have deleted a copy that is better than all known ones.
    fn may_improve(&self, marker: &MoveRow) -> bool {
        let highest_move = match marker.state {
            MoveState::Gone { .. } => marker.number,
            MoveState::Receiving { .. } => marker.number.saturating_sub(1),
            _ => return false,
        };
        self.best().is_none_or(|best| best.rank < (highest_move, Stage::Left))
    }
}

/// The copies of all accounts of the directory that are not erased.
pub(super) struct Copies(BTreeMap<AccountId, Candidates>);

impl Copies {
    /// Collects the copies that the groups have in their restored states.
    pub(super) fn new(accounts: &DirectoryAccounts, groups: &Inventories) -> Self {
        let mut all = BTreeMap::new();
        for (id, account) in accounts {
            let (named, copies) = (account.group, Vec::new());
            if !groups.get(&named).is_some_and(|group| group.erased.contains(id)) {
                all.insert(*id, Candidates { named, copies });
            }
        }
        let never_moved = MoveRow::default();
        for (group, inventory) in groups {
            let unmarked = inventory.live.keys().filter(|id| !inventory.markers.contains_key(id));
            for (id, marker) in unmarked.map(|id| (id, &never_moved)).chain(&inventory.markers) {
                if let Some(candidates) = all.get_mut(id) {
                    let time_ms = inventory.time_ms.unwrap_or(0);
                    candidates.copies.extend(AccountCopy::new(*group, marker, time_ms));
                }
            }
        }
        Self(all)
    }

    /// The accounts for which a group has to be replayed without the last step of their moves.
    pub(super) fn worth_looking_for(&self, inventory: &Inventory) -> KeptCopies {
        let markers = inventory.markers.iter();
        let wanted = markers.filter(|(id, marker)| self.0.get(id).is_some_and(|known| known.may_improve(marker)));
        KeptCopies(wanted.map(|(id, marker)| (*id, marker.changed)).collect())
    }

    /// Adds the copies that a replay with `kept` has found, by its `markers`. Returns those to look for one step earlier.
    pub(super) fn add_kept(
        &mut self,
        group: GroupId,
        kept: &KeptCopies,
        markers: &BTreeMap<AccountId, MoveRow>,
    ) -> KeptCopies {
        let mut earlier = KeptCopies::default();
        for (id, &index) in &kept.0 {
            let Some((candidates, marker)) = self.0.get_mut(id).zip(markers.get(id)) else {
                continue;
            };
            if matches!(marker.state, MoveState::Left { .. }) {
                let (copy, discard_index) = (AccountCopy::new(group, marker, 0), Some(index));
                candidates
                    .copies
                    .extend(copy.map(|copy| AccountCopy { discard_index, ..copy }));
            } else if marker.changed < index && candidates.may_improve(marker) {
                earlier.0.insert(*id, marker.changed);
            }
        }
        earlier
    }

    /// The accounts whose best copy is not live in the group that the directory names.
    pub(super) fn relocations(&self) -> Vec<Relocation> {
        let relocation = |(account, candidates): (&AccountId, &Candidates)| {
            let best = candidates.best()?;
            (best.group != candidates.named || !best.is_live).then(|| Relocation {
                account: *account,
                named: candidates.named,
                home: best.group,
                discard_index: best.discard_index.map(|index| index.0),
            })
        };
        self.0.iter().filter_map(relocation).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::inventory::testing::Has::*;
    use crate::inventory::testing::{ANN, Has, directory, groups, marker};

    /// The home and the discarding entry. `earlier` is what group 1 has shown before, the latest first.
    fn relocation(named: u32, states: &[(u64, Has)], earlier: &[Has]) -> Option<(u32, Option<u64>)> {
        let groups = groups(states);
        let mut copies = Copies::new(&directory(named), &groups);
        let mut kept = copies.worth_looking_for(&groups[&GroupId(1)]);
        for has in earlier {
            assert!(kept.first_index().is_some(), "{has:?} is not looked for");
            let markers = marker(*has).map(|marker| (ANN, marker)).into_iter().collect();
            kept = copies.add_kept(GroupId(1), &kept, &markers);
        }
        assert_eq!(kept, KeptCopies::default());
        let relocation = copies.relocations().pop()?;
        Some((relocation.home.0, relocation.discard_index))
    }

    #[test]
    fn groups_that_agree_with_the_directory_are_left_alone() {
        assert_eq!(relocation(1, &[(50, Original), (50, Nothing)], &[]), None);
        assert_eq!(relocation(2, &[(150, Gone(100, 2)), (150, Arrived(100, 1))], &[]), None);
        assert_eq!(
            relocation(1, &[(250, Sending(200, 2)), (250, Receiving(200, 1))], &[]),
            None
        );
        assert_eq!(relocation(2, &[(150, Gone(100, 2)), (150, Erased)], &[]), None);
    }

    #[test]
    fn account_comes_from_its_source_if_the_target_ends_before_the_arrival() {
        for target in [Nothing, Receiving(100, 1), NoState] {
            for source in [Original, Sending(100, 2), Left(100, 2)] {
                assert_eq!(relocation(2, &[(110, source), (50, target)], &[]), Some((1, None)));
            }
            let deleted = [(150, Gone(100, 2)), (50, target)];
            assert_eq!(relocation(2, &deleted, &[Left(100, 2)]), Some((1, Some(100))));
        }
    }

    #[test]
    fn deleted_copy_is_found_behind_a_later_move_to_its_group() {
        let states = [(250, Receiving(200, 2)), (50, Nothing)];
        let found = relocation(2, &states, &[Gone(100, 2), Left(100, 2)]);
        assert_eq!(found, Some((1, Some(100))));
    }

    #[test]
    fn newer_copy_replaces_the_one_that_an_old_directory_names() {
        assert_eq!(
            relocation(1, &[(50, Original), (150, Arrived(100, 1))], &[]),
            Some((2, None))
        );
        let there_and_back = [(250, Gone(200, 2)), (50, Original)];
        assert_eq!(relocation(2, &there_and_back, &[Left(200, 2)]), Some((1, Some(200))));
    }

    #[test]
    fn copy_that_is_in_use_since_a_recovery_stays() {
        assert_eq!(relocation(1, &[(900, Original), (900, Superseded(100, 1))], &[]), None);
        assert_eq!(
            relocation(2, &[(900, Gone(200, 3)), (900, Original)], &[Left(200, 3)]),
            None
        );
    }
}
