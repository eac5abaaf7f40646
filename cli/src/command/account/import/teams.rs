//! Imports the teams of a file after its accounts, and then compares them with the cluster.
//!
//! Invariant: an import adds teams, members and addresses, and never removes one.

use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};

use admin_api::{AccountRow, ChangeTeam, FailureKind, PosixNumber, TeamMembers, TeamRow};

use super::LineError;
use crate::admin_client::{AdminClient, CallError};
use crate::command::team::{self, as_stored, name_key};
use crate::command::{Global, account, note};

/// A team as a file describes it.
#[derive(Clone, Debug, Default)]
pub(super) struct TeamEntry {
    pub(super) line: usize,
    pub(super) name: String,
    pub(super) uuid: Option<String>,
    pub(super) description: Option<String>,
    pub(super) gid_number: Option<u32>,
    pub(super) addresses: Vec<String>,
    pub(super) members: Vec<Member>,
}

/// A member as a file names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Member {
    /// An account of the file, by its normalized address.
    Address(String),
    /// An account of the file or the cluster.
    Uid(String),
    /// A team of the file.
    Team(String),
    /// An entry that is not imported.
    Unknown,
}

/// What the import of the teams has done.
#[derive(Default)]
pub(super) struct Outcome {
    pub(super) created: usize,
    pub(super) updated: usize,
    pub(super) errors: Vec<LineError>,
}

/// `new_accounts` are the accounts that a dry run would have created before.
pub(super) fn import(
    global: &Global,
    client: &AdminClient,
    entries: Vec<TeamEntry>,
    new_accounts: Option<Vec<AccountRow>>,
) -> anyhow::Result<Outcome> {
    let (mut outcome, is_dry_run) = (Outcome::default(), new_accounts.is_some());
    if entries.is_empty() {
        return Ok(outcome);
    }
    let mut accounts = global.block_on(account::fetch_people(client))??;
    accounts.extend(new_accounts.unwrap_or_default());
    let entries = Vec::from_iter(merge(entries).into_values());
    let (calls, skipped) = plan(
        entries.clone(),
        &accounts,
        &global.block_on(team::fetch_teams(client))??,
    );
    if let Some(line) = skipped.first() {
        let count = skipped.len();
        note(&format!(
            "team members that are skipped because they have no account: {count}, the first in the team on line {line}"
        ));
    }
    let (mut failed, mut reported) = (BTreeSet::new(), BTreeSet::new());
    let mut pending = VecDeque::from_iter(steps(&calls).filter(|_| !is_dry_run));
    while let Some((index, call)) = pending.pop_front() {
        if failed.contains(&index) {
            continue;
        }
        match global.block_on(client.call_any(&call))? {
            Err(CallError::Failed { failure }) if failure.kind != FailureKind::Unavailable => {
                let (line, error) = (calls[index].0, format!("team {:?}: {}", call.name, failure.error));
                outcome.errors.push(LineError { line, error });
                reported.insert(name_key(&call.name));
                if matches!(call.gid_number, Some(PosixNumber::Given(_))) {
                    // The team is still of use without its number. An automatic one would not be that of its files.
                    let gid_number = call.creates.then_some(PosixNumber::Removed);
                    pending.push_front((index, ChangeTeam { gid_number, ..call }));
                } else {
                    failed.insert(index);
                }
            }
            result => drop(result?),
        }
    }
    if !is_dry_run && !calls.is_empty() {
        let (remaining, _) = plan(entries, &accounts, &global.block_on(team::fetch_teams(client))??);
        for (line, call) in remaining {
            if !reported.contains(&name_key(&call.name)) {
                let error = difference(&call);
                outcome.errors.push(LineError { line, error });
            }
        }
    }
    for (_, (_, call)) in calls.iter().enumerate().filter(|(index, _)| !failed.contains(index)) {
        *if call.creates {
            &mut outcome.created
        } else {
            &mut outcome.updated
        } += 1;
    }
    Ok(outcome)
}

/// Describes a call that is still needed after the import.
fn difference(call: &ChangeTeam) -> String {
    if call.creates {
        return format!("team {:?} is missing after the import", call.name);
    }
    let parts = [
        ("description", call.description.is_some()),
        ("addresses", call.addresses.is_some()),
        ("gid number", call.gid_number.is_some()),
        ("members", call.add != TeamMembers::default()),
    ];
    let names = Vec::from_iter(parts.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name));
    format!("team {:?} differs after the import: {}", call.name, names.join(", "))
}

/// Splits the calls, and gives each part the index of its call. All teams get their people first, so that a team exists before
/// another contains it, and so that a loop or an address that is taken does not leave a team empty.
fn steps(calls: &[(usize, ChangeTeam)]) -> impl Iterator<Item = (usize, ChangeTeam)> {
    let (mut people, mut nested, mut addresses) = (Vec::new(), Vec::new(), Vec::new());
    for (index, (_, call)) in calls.iter().enumerate() {
        let (mut rest, name) = (call.clone(), call.name.clone());
        let mut part = ChangeTeam {
            name,
            ..ChangeTeam::default()
        };
        if let wanted @ Some(_) = rest.addresses.take() {
            addresses.push((
                index,
                ChangeTeam {
                    addresses: wanted,
                    ..part.clone()
                },
            ));
        }
        part.add.teams = std::mem::take(&mut rest.add.teams);
        nested.extend((!part.add.teams.is_empty()).then_some((index, part)));
        people.push((index, rest));
    }
    // No automatic number must take one that the file has.
    people.sort_by_key(|(_, call)| call.gid_number.is_none());
    people.into_iter().chain(nested).chain(addresses)
}

/// Returns a call for each team that changes, and the line of each member that has no account.
fn plan(
    entries: Vec<TeamEntry>,
    accounts: &[AccountRow],
    stored: &[TeamRow],
) -> (Vec<(usize, ChangeTeam)>, Vec<usize>) {
    let (mut by_address, mut by_uid) = (HashMap::new(), HashMap::new());
    for row in accounts {
        by_address.extend(row.addresses.iter().map(|address| (address, row.account)));
        by_uid.extend(
            row.details
                .uid
                .iter()
                .map(|uid| (uid.to_ascii_lowercase(), row.account)),
        );
    }
    let stored: HashMap<_, _> = stored.iter().map(|team| (name_key(&team.name), team)).collect();
    let (mut calls, mut skipped, missing) = (Vec::new(), Vec::new(), TeamRow::default());
    for (key, entry) in merge(entries) {
        let before = stored.get(&key).copied().unwrap_or(&missing);
        let (mut people, mut teams) = (BTreeSet::new(), Vec::new());
        for member in entry.members {
            let account = match member {
                Member::Address(address) => by_address.get(&address),
                Member::Uid(uid) => by_uid.get(&uid.to_ascii_lowercase()),
                Member::Team(name) => {
                    let is_member = before
                        .members
                        .teams
                        .iter()
                        .any(|nested| name_key(nested) == name_key(&name));
                    teams.extend((!is_member).then_some(name));
                    continue;
                }
                Member::Unknown => None,
            };
            people.extend(account);
            skipped.extend(account.is_none().then_some(entry.line));
        }
        people.retain(|account| before.members.accounts.binary_search(account).is_err());
        let mut addresses = before.addresses.clone();
        addresses.extend(
            entry
                .addresses
                .into_iter()
                .filter(|address| !before.addresses.contains(address)),
        );
        let call = ChangeTeam {
            creates: before.name.is_empty(),
            description: entry.description.filter(|text| as_stored(text) != before.description),
            addresses: Some(addresses).filter(|addresses| *addresses != before.addresses),
            gid_number: entry
                .gid_number
                .filter(|number| before.gid_number != Some(*number))
                .map(PosixNumber::Given),
            add: TeamMembers {
                accounts: people.into_iter().collect(),
                teams,
            },
            ..ChangeTeam::default()
        };
        if call != ChangeTeam::default() {
            let name = if call.creates { entry.name } else { before.name.clone() };
            calls.push((
                entry.line,
                ChangeTeam {
                    name,
                    uuid: entry.uuid,
                    ..call
                },
            ));
        }
    }
    (calls, skipped)
}

/// Joins the members of entries that name the same team.
fn merge(entries: Vec<TeamEntry>) -> BTreeMap<String, TeamEntry> {
    let mut merged = BTreeMap::new();
    for mut entry in entries {
        let members = std::mem::take(&mut entry.members);
        merged
            .entry(name_key(&entry.name))
            .or_insert(entry)
            .members
            .extend(members);
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_team_lacks_is_added() {
        let account = |account: u64| AccountRow {
            account,
            group: 1,
            state: "active".to_owned(),
            addresses: vec![format!("{account}@a.org")],
            quota_bytes: None,
            created_ms: 0,
            details: Default::default(),
        };
        let entry = |line, name: &str, address: &str| TeamEntry {
            line,
            name: name.to_owned(),
            members: vec![Member::Address(address.to_owned())],
            ..TeamEntry::default()
        };
        let team = |name: &str| TeamRow {
            name: name.to_owned(),
            members: TeamMembers {
                accounts: vec![1],
                teams: Vec::new(),
            },
            ..TeamRow::default()
        };
        let entries = vec![
            entry(2, "lab", "1@a.org"),
            entry(3, "LAB", "2@a.org"),
            entry(4, "same", "1@a.org"),
            entry(5, "new", "9@a.org"),
        ];
        let (calls, skipped) = plan(entries, &[account(1), account(2)], &[team("Lab"), team("Same")]);
        let calls = calls
            .iter()
            .map(|(line, call)| (*line, &*call.name, call.creates, &call.add.accounts[..]));
        assert_eq!(
            Vec::from_iter(calls),
            [(2, "Lab", false, &[2][..]), (5, "new", true, &[])]
        );
        assert_eq!(skipped, [5]);
    }
}
