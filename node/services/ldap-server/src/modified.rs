//! Derives each entry's `modifyTimestamp` from the changes that the directory has recorded. No I/O and no clock.
//!
//! | attribute | changes with |
//! |---|---|
//! | `memberOf` | the parents of the entry, and of each team above it |
//! | `member` | the members of the team, and whether each direct one is listed |
//! | `memberUid` | the same of each team below it, too |
//!
//! Whatever ends a link also records a change at both of its ends, so no derived time goes back.

use std::cmp::Reverse;
use std::collections::HashMap;

use cluster_directory::{EntryKey, Modified};
use ldap_tree::{Person, Team};
use mail_model::AccountId;

/// What the directory has recorded.
pub(crate) struct Changes {
    /// Any entry may have changed until this time.
    pub(crate) since_ms: u64,
    pub(crate) entries: HashMap<EntryKey, Modified>,
    /// The latest time when all entries were last read. No later change has an earlier one.
    pub(crate) scanned_ms: u64,
}

impl Changes {
    fn of(&self, entry: &EntryKey) -> Modified {
        self.entries.get(entry).copied().unwrap_or_default()
    }

    fn of_account(&self, account: u64) -> Modified {
        self.of(&EntryKey::Account(AccountId(account)))
    }

    /// The accounts that may have changed. Two changes can have the same time, so that includes the latest ones of `old`.
    pub(crate) fn accounts_changed_since(&self, old: &Self) -> Vec<u64> {
        let changed = self
            .entries
            .iter()
            .filter(|(entry, times)| times.entry_ms >= old.scanned_ms || old.entries.get(*entry) != Some(*times));
        let erased = old.entries.keys().filter(|entry| !self.entries.contains_key(*entry));
        let entries = changed.map(|(entry, _)| entry).chain(erased);
        entries
            .filter_map(|entry| match entry {
                EntryKey::Account(account) => Some(account.0),
                EntryKey::Team(_) => None,
            })
            .collect()
    }

    /// Sets `modified_ms` of all teams. Returns by account when the teams above its own teams last changed.
    pub(crate) fn set_team_times(&self, teams: &mut [Team]) -> HashMap<u64, u64> {
        let indexes: HashMap<&str, usize> = teams.iter().map(|team| team.name.as_str()).zip(0..).collect();
        let (mut children, mut parents) = (vec![Vec::new(); teams.len()], vec![Vec::new(); teams.len()]);
        for (index, team) in teams.iter().enumerate() {
            for nested in team.teams.iter().filter_map(|name| indexes.get(name.as_str()).copied()) {
                children[index].push(nested);
                parents[nested].push(index);
            }
        }
        let own = Vec::from_iter(teams.iter().map(|team| self.of(&EntryKey::team(&team.name))));
        let direct_ms = Vec::from_iter(teams.iter().zip(&own).map(|(team, own)| {
            let listed_ms = team.accounts.iter().map(|account| self.of_account(*account).members_ms);
            listed_ms.fold(own.members_ms, u64::max)
        }));
        let nested_ms = spread(&direct_ms, &parents);
        let above_ms = spread(&Vec::from_iter(own.iter().map(|own| own.parents_ms)), &children);

        let mut member_of_ms = HashMap::<u64, u64>::new();
        for (index, team) in teams.iter_mut().enumerate() {
            let members_ms = if team.gid_number.is_some() {
                nested_ms[index]
            } else {
                direct_ms[index]
            };
            let times = [team.created_ms, own[index].entry_ms, members_ms, above_ms[index]];
            team.modified_ms = Some(times.into_iter().fold(self.since_ms, u64::max));
            for account in team.accounts.iter().filter(|_| above_ms[index] > 0) {
                let latest_ms = member_of_ms.entry(*account).or_default();
                *latest_ms = above_ms[index].max(*latest_ms);
            }
        }
        member_of_ms
    }

    /// Sets `modified_ms` of persons. A time that a person has already is a lower bound.
    pub(crate) fn set_person_times(&self, persons: &mut [Person], member_of_ms: &HashMap<u64, u64>) {
        for person in persons {
            let own_ms = self
                .of_account(person.account)
                .entry_ms
                .max(person.created_ms)
                .max(self.since_ms);
            let member_of_ms = member_of_ms.get(&person.account).copied();
            person.modified_ms = Some(own_ms).max(member_of_ms).max(person.modified_ms);
        }
    }
}

/// For each team, the latest of its own time and those of all teams from which `links` lead to it. Pages from different moments
/// can form a loop, which does no harm.
fn spread(times_ms: &[u64], links: &[Vec<usize>]) -> Vec<u64> {
    let mut order = Vec::from_iter(0..times_ms.len());
    order.sort_unstable_by_key(|index| Reverse(times_ms[*index]));
    let mut spread = vec![None; times_ms.len()];
    for start in order {
        let mut pending = vec![start];
        while let Some(index) = pending.pop() {
            if spread[index].is_none() {
                spread[index] = Some(times_ms[start]);
                pending.extend(&links[index]);
            }
        }
    }
    spread.into_iter().map(Option::unwrap_or_default).collect()
}
