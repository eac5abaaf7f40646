//! Compares the directory of a restored cluster with its groups, and with the states in the backup. No I/O.
//!
//! Invariant: every account has its changes up to the time of the group that serves it, or has a finding.
//!
//! Must not know: which copies were chosen, or why. It sees only the result, and judges by the times in the markers.

use std::collections::BTreeMap;

use cluster_config::restored::{AccountFinding, AccountOutcome};
use mail_model::{AccountId, GroupId};
use mailstore::record::{MoveRow, MoveState};

use super::inventory::{DirectoryAccount, DirectoryAccounts, Inventories, Inventory};

/// The states before and after a restore.
pub(super) struct Comparison<'a> {
    pub(super) archived_accounts: &'a DirectoryAccounts,
    /// The id that the directory would have given to the next account.
    pub(super) next_account: AccountId,
    pub(super) archived: &'a Inventories,
    /// The accounts that are live in the new cluster, with the markers that they had before its first entries.
    pub(super) restored: &'a Inventories,
}

/// The outcome, the time up to which the account has its changes, and a time at which the backup may have more.
type Verdict = (AccountOutcome, Option<u64>, Option<u64>);

impl Comparison<'_> {
    /// `accounts` is the directory of the new cluster. `is_damaged` tells whether a copy has unreadable messages.
    pub(super) fn findings(
        &self,
        accounts: &DirectoryAccounts,
        is_damaged: impl Fn(AccountId, GroupId) -> bool,
    ) -> Vec<AccountFinding> {
        let mut holders = BTreeMap::<AccountId, Vec<GroupId>>::new();
        for (group, inventory) in self.archived {
            for id in inventory.live.keys().chain(inventory.markers.keys()) {
                holders.entry(*id).or_default().push(*group);
            }
        }
        let (mut findings, no_state) = (Vec::new(), Inventory::default());
        for (&id, account) in accounts {
            let holders = holders.get(&id).map_or(&[][..], Vec::as_slice);
            let own = self.restored.get(&account.group).unwrap_or(&no_state);
            let verdict = match own.live.contains_key(&id) {
                true => self.judge_served((id, account.group), own, holders),
                // An account may be removed before its group has created it.
                false if account.is_removed && holders.is_empty() && own.time_ms.is_some() => None,
                false => Some(self.judge_empty((id, account), own, holders)),
            };
            let time_ms = verdict.map_or(own.time_ms, |(_, time_ms, _)| time_ms);
            let damage = is_damaged(id, account.group).then_some((AccountOutcome::Damaged, time_ms, None));
            for (outcome, time_ms, restore_at_ms) in verdict.into_iter().chain(damage) {
                findings.push(AccountFinding {
                    address: account.address.clone(),
                    group: account.group.0,
                    outcome,
                    time_ms,
                    restore_at_ms,
                });
            }
        }
        findings.extend(self.orphans());
        findings
    }

    /// The accounts with mail that were created after the state of the directory.
    fn orphans(&self) -> impl Iterator<Item = AccountFinding> {
        self.restored.iter().flat_map(|(group, inventory)| {
            let unknown = inventory.live.range(self.next_account..);
            unknown
                .filter(|(_, mail)| mail.messages > 0)
                .map(|(id, _)| AccountFinding {
                    address: format!("account {id}"),
                    group: group.0,
                    outcome: AccountOutcome::Orphaned,
                    time_ms: inventory.time_ms,
                    restore_at_ms: None,
                })
        })
    }

    fn judge_empty(
        &self,
        (id, account): (AccountId, &DirectoryAccount),
        own: &Inventory,
        holders: &[GroupId],
    ) -> Verdict {
        if own.erased.contains(&id) {
            return (AccountOutcome::Erased, None, None);
        }
        if holders.is_empty() && own.time_ms.is_some_and(|time_ms| time_ms <= account.created_ms) {
            return (AccountOutcome::New, None, None);
        }
        // The number of a move is the time of its request, when the source still served the account.
        let markers = holders.iter().filter_map(|group| self.archived[group].markers.get(&id));
        (
            AccountOutcome::Incomplete,
            None,
            markers.map(|marker| marker.number).max(),
        )
    }

    fn judge_served(&self, (id, group): (AccountId, GroupId), own: &Inventory, holders: &[GroupId]) -> Option<Verdict> {
        let never_moved = MoveRow::default();
        let marker = own.markers.get(&id).unwrap_or(&never_moved);
        let time_ms = match marker.state {
            MoveState::Left { left_ms, .. } => left_ms,
            _ => own.time_ms?,
        };
        let others = holders.iter().filter(|other| **other != group);
        let later_uses = others.filter_map(|other| last_use(id, &self.archived[other], (group, marker)));
        let later_use_ms = later_uses.filter(|used_ms| *used_ms > time_ms).max();
        let is_successor_lost = match marker.state {
            MoveState::Left { to, .. } => self.archived.get(&to).is_none_or(|target| target.time_ms.is_none()),
            MoveState::Superseded { .. } => true,
            _ => false,
        };
        let archived_mail = self.archived[&group].live.get(&id);
        let has_other_mail = archived_mail.is_some_and(|mail| *mail != own.live[&id]);
        if later_use_ms.is_some() || is_successor_lost || has_other_mail {
            let restore_at_ms = later_use_ms.or(has_other_mail.then_some(time_ms));
            return Some((AccountOutcome::Incomplete, Some(time_ms), restore_at_ms));
        }
        let is_in_place = archived_mail.is_some() && self.archived_accounts[&id].group == group;
        (!is_in_place).then_some((AccountOutcome::Moved, Some(time_ms), None))
    }
}

/// The last time at which `other` shows an account in use elsewhere than in the copy that is served.
fn last_use(id: AccountId, other: &Inventory, (served_group, served): (GroupId, &MoveRow)) -> Option<u64> {
    let marker = other.markers.get(&id)?;
    let arrival = |marker: &MoveRow| marker.arrival.map(|arrival| arrival.number);
    match marker.state {
        MoveState::Resident | MoveState::Sending { .. } => other.time_ms.filter(|_| arrival(marker) > arrival(served)),
        MoveState::Left { left_ms, .. } => (marker.number > served.number).then_some(left_ms.saturating_sub(1)),
        MoveState::Gone { to: peer } | MoveState::Receiving { from: peer, .. } => {
            (marker.arrival.is_some() || peer != served_group).then_some(marker.number)
        }
        MoveState::Superseded { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use AccountOutcome::{Incomplete, Moved, New};
    use mailstore::record::Amount;

    use super::*;
    use crate::inventory::testing::Has::*;
    use crate::inventory::testing::{ANN, Has, directory, groups, marker};

    /// The verdict on a restore that ends with the account in `home`. That has `resumed` the copy with this marker, if any.
    fn verdict((named, home): (u32, u32), states: &[(u64, Has)], resumed: Option<Has>) -> Option<Verdict> {
        let (archived, mut restored) = (groups(states), groups(states));
        if let Some(has) = resumed {
            let own = restored.get_mut(&GroupId(home)).unwrap();
            own.markers.extend(marker(has).map(|marker| (ANN, marker)));
            own.live.insert(ANN, Amount::default());
        }
        let comparison = Comparison {
            archived_accounts: &directory(named),
            next_account: AccountId(2),
            archived: &archived,
            restored: &restored,
        };
        let finding = comparison.findings(&directory(home), |_, _| false).pop()?;
        Some((finding.outcome, finding.time_ms, finding.restore_at_ms))
    }

    #[test]
    fn account_that_is_live_in_its_group_has_no_finding() {
        for (named, states) in [
            (1, [(50, Original), (150, Receiving(100, 1))]),
            (1, [(900, Original), (900, Superseded(100, 1))]),
            (2, [(150, Gone(100, 2)), (150, Arrived(100, 1))]),
            (2, [(150, Left(100, 2)), (104, Arrived(100, 1))]),
        ] {
            assert_eq!(verdict((named, named), &states, None), None, "{states:?}");
        }
    }

    #[test]
    fn account_that_no_group_serves_is_incomplete_unless_it_is_new_or_erased() {
        for (states, expected) in [
            ([(150, Gone(100, 2)), (5, Nothing)], (Incomplete, None, Some(100))),
            ([(50, Original), (5, Nothing)], (Incomplete, None, None)),
            ([(50, Nothing), (50, Nothing)], (Incomplete, None, None)),
            ([(50, Nothing), (0, NoState)], (Incomplete, None, None)),
            ([(50, Nothing), (5, Nothing)], (New, None, None)),
            ([(50, Nothing), (50, Erased)], (AccountOutcome::Erased, None, None)),
        ] {
            assert_eq!(verdict((2, 2), &states, None), Some(expected), "{states:?}");
        }
    }

    #[test]
    fn copy_that_has_left_is_incomplete_if_the_account_is_known_to_have_lived_on() {
        for (target, outcome, restore_at_ms) in [
            (Nothing, Moved, None),
            (Receiving(100, 1), Moved, None),
            (NoState, Incomplete, None),
            (Arrived(100, 1), Incomplete, Some(300)),
            (Left(200, 3), Incomplete, Some(204)),
            (Gone(200, 3), Incomplete, Some(200)),
        ] {
            let found = verdict((2, 1), &[(150, Gone(100, 2)), (300, target)], Some(Left(100, 2)));
            assert_eq!(found, Some((outcome, Some(105), restore_at_ms)), "{target:?}");
        }
    }

    #[test]
    fn mail_of_an_account_that_the_directory_does_not_know_yet_is_named() {
        let (mut groups, accounts) = (groups(&[(50, Nothing)]), DirectoryAccounts::new());
        let mail = Amount { messages: 1, bytes: 9 };
        groups.get_mut(&GroupId(1)).unwrap().live.insert(ANN, mail);
        for (next_account, expected) in [(ANN, Some(AccountOutcome::Orphaned)), (AccountId(2), None)] {
            let comparison = Comparison {
                archived_accounts: &accounts,
                next_account,
                archived: &groups,
                restored: &groups,
            };
            let finding = comparison.findings(&accounts, |_, _| false).pop();
            assert_eq!(finding.map(|finding| finding.outcome), expected);
        }
    }

    #[test]
    fn removed_account_that_no_group_has_ever_had_is_no_loss() {
        let mut accounts = directory(1);
        accounts.get_mut(&ANN).unwrap().is_removed = true;
        for (has, count) in [(Nothing, 0), (Gone(20, 2), 1), (NoState, 1)] {
            let groups = groups(&[(50, has)]);
            let comparison = Comparison {
                archived_accounts: &accounts,
                next_account: AccountId(2),
                archived: &groups,
                restored: &groups,
            };
            assert_eq!(comparison.findings(&accounts, |_, _| false).len(), count, "{has:?}");
        }
    }

    #[test]
    fn old_live_copy_is_incomplete_beside_a_newer_one() {
        let states = [(50, Original), (150, Arrived(100, 1))];
        assert_eq!(verdict((1, 1), &states, None), Some((Incomplete, Some(50), Some(150))));
        assert_eq!(verdict((1, 2), &states, None), Some((Moved, Some(150), None)));
    }
}
