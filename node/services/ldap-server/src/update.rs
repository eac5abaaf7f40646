//! Reads what has changed since a tree was made: the accounts that may differ, and all teams and applications.
//!
//! The directory's list of changes names those accounts. If it does not reach back far enough, or the members of several teams may
//! have changed, the recorded times of all entries name them. As in a load, times are read before values.

use std::collections::{BTreeSet, HashMap};

use cluster_directory::{Directory, EntryKey, Modified, PeopleChange, Read, Unavailable};
use ldap_tree::limits::OVERLAY_PERSONS_MAX;
use ldap_tree::{Contents, Team};
use mail_model::AccountId;
use tokio::task::spawn_blocking;

use crate::limits::TIME_LOOKUPS_MAX;
use crate::load::{Baseline, person, read_applications, read_changes, read_teams, read_times};
use crate::modified::Changes;

/// The arguments of [`ldap_tree::Tree::updated`], and what reading them has shown.
pub struct Update {
    /// The accounts whose entries are replaced or removed.
    pub accounts: BTreeSet<u64>,
    /// The new entries.
    pub contents: Contents,
    /// The next end date of these accounts, in milliseconds since 1970.
    pub(crate) next_expiry_ms: Option<u64>,
    /// Whether the times of all entries were read.
    pub has_scanned: bool,
}

impl Update {
    /// `listed` has the changes since `baseline`, if they are known.
    ///
    /// `None` if the tree must be loaded again. After that or an error, `baseline` allows no further update.
    pub async fn read(
        directory: &Directory,
        baseline: &mut Baseline,
        listed: Option<&[PeopleChange]>,
        now_ms: u64,
    ) -> anyhow::Result<Option<Self>> {
        let Some(mut changes) = baseline.changes.take() else {
            return Ok(None);
        };
        if directory.tracked_since(Read::Local).await? != Some(changes.since_ms) {
            return Ok(None);
        }
        let named = listed.unwrap_or_default().iter().filter_map(|change| change.account);
        let mut accounts = BTreeSet::from_iter(named.map(|account| account.0));
        let others = listed.map(|listed| listed.iter().filter(|change| change.account.is_none()).count());
        let mut has_scanned = match others {
            Some(0) => false,
            // A second change could undo the first, which only the times would show.
            Some(1) if baseline.is_snapshot => {
                accounts.extend(changed_members(&baseline.teams, &read_teams(directory).await?));
                false
            }
            _ => true,
        };
        has_scanned |= accounts.len() > TIME_LOOKUPS_MAX;
        if has_scanned {
            let current = read_changes(directory).await?;
            let Some(current) = current.filter(|current| current.since_ms == changes.since_ms) else {
                return Ok(None);
            };
            let compare = move || (current.accounts_changed_since(&changes), current);
            let (changed, current) = spawn_blocking(compare).await?;
            accounts.extend(changed);
            changes = current;
        } else {
            look_up_times(directory, &accounts, &baseline.teams, &mut changes).await?;
        }

        let mut contents = Contents {
            persons: Vec::new(),
            teams: read_teams(directory).await?,
            applications: read_applications(directory).await?,
        };
        let before = std::mem::take(&mut baseline.member_of_ms);
        let derive = move || {
            let member_of_ms = changes.set_team_times(&mut contents.teams);
            let differs = |account: &&u64| member_of_ms.get(*account) != before.get(*account);
            accounts.extend(member_of_ms.keys().filter(differs));
            (changes, contents, accounts, member_of_ms)
        };
        let (changes, mut contents, accounts, member_of_ms) = spawn_blocking(derive).await?;
        if accounts.len() > OVERLAY_PERSONS_MAX {
            return Ok(None);
        }

        let ids = Vec::from_iter(accounts.iter().copied().map(AccountId));
        let summaries = directory.account_summaries(&ids, Read::Local).await?;
        let persons = Vec::from_iter(summaries.into_iter().filter_map(|summary| person(summary, now_ms)));
        let next_expiry_ms = persons.iter().filter_map(|(_, expiry_ms)| *expiry_ms).min();
        contents.persons = persons.into_iter().map(|(person, _)| person).collect();
        changes.set_person_times(&mut contents.persons, &member_of_ms);
        baseline.keep_times(&mut contents);
        baseline.teams.clone_from(&contents.teams);
        baseline.member_of_ms = member_of_ms;
        baseline.changes = Some(changes);
        Ok(Some(Self {
            accounts,
            contents,
            next_expiry_ms,
            has_scanned,
        }))
    }
}

/// The changes after `seen`; `None` if the list does not reach back to it.
pub fn changes_after(changes: &[PeopleChange], seen: Option<PeopleChange>) -> Option<&[PeopleChange]> {
    let position = changes.iter().rposition(|change| Some(*change) == seen)?;
    Some(&changes[position + 1..])
}

/// The accounts that have joined or left a team.
fn changed_members(old: &[Team], new: &[Team]) -> Vec<u64> {
    let mut members = HashMap::<&str, [&[u64]; 2]>::new();
    for (side, teams) in [old, new].into_iter().enumerate() {
        for team in teams {
            members.entry(team.name.as_str()).or_default()[side] = team.accounts.as_slice();
        }
    }
    let mut changed = Vec::new();
    for sides in members.into_values().filter(|sides| sides[0] != sides[1]) {
        let [old, new] = sides.map(|accounts| BTreeSet::from_iter(accounts.iter().copied()));
        changed.extend(old.symmetric_difference(&new).copied());
    }
    changed
}

/// Reads the times of `accounts` and of all teams again.
async fn look_up_times(
    directory: &Directory,
    accounts: &BTreeSet<u64>,
    old_teams: &[Team],
    changes: &mut Changes,
) -> Result<(), Unavailable> {
    let key = |account: u64| EntryKey::Account(AccountId(account));
    for &account in accounts {
        let after = account.checked_sub(1).map(key);
        let page = directory.modifications(after, Read::Local).await?;
        let row: Option<(EntryKey, Modified)> = page.rows.into_iter().next();
        changes.entries.remove(&key(account));
        changes.entries.extend(row.filter(|row| row.0 == key(account)));
    }
    for team in old_teams {
        changes.entries.remove(&EntryKey::team(&team.name));
    }
    // The rows of teams follow those of accounts.
    let teams = read_times(directory, Some(key(u64::MAX))).await?;
    changes.entries.extend(teams);
    Ok(())
}
