//! Teams, with their addresses. From level 15 on.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::ops::ControlFlow::{Break, Continue};

use mail_model::{AccountId, Address};
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use super::listing::{Page, page};
use crate::limits::{SEARCH_ROWS_MAX, TEAM_ADDRESSES_MAX};
use crate::record::{Target, Team};
use crate::rows::{self, Rows};
use crate::{key, references};

/// A team, and what refers to it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TeamSummary {
    /// The team.
    #[n(0)]
    pub team: Team,
    /// The aliases that lead directly to the team.
    #[n(1)]
    pub addresses: Vec<Address>,
    /// One of the teams that contain it directly, if any does.
    #[n(2)]
    pub parent: Option<String>,
}

/// A team without the list of its members.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TeamOutline {
    /// See [`Team::name`].
    #[n(0)]
    pub name: String,
    /// See [`Team::description`].
    #[n(1)]
    pub description: String,
    /// See [`TeamSummary::addresses`].
    #[n(2)]
    pub addresses: Vec<Address>,
    /// How many accounts and teams are its direct members.
    #[n(3)]
    pub members: u64,
}

/// The teams that contain an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Memberships {
    /// Those that contain it directly.
    #[n(0)]
    pub direct: Vec<Membership>,
    /// For each team that contains it, however indirectly, the teams that contain that one directly. It may have further teams.
    #[n(1)]
    pub parents: BTreeMap<String, Vec<String>>,
}

/// A team of which an account is a direct member.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Membership {
    /// The name of the team.
    #[n(0)]
    pub team: String,
    /// Whether the team is copied from another directory server.
    #[n(1)]
    pub is_copied: bool,
    /// Whether the team has an address and no other member.
    #[n(2)]
    pub is_last_recipient: bool,
}

impl Membership {
    pub(crate) fn of(TeamSummary { team, addresses, .. }: &TeamSummary) -> Self {
        Self {
            team: team.name.clone(),
            is_copied: team.source.is_some(),
            is_last_recipient: !addresses.is_empty()
                && team.members.accounts.len() == 1
                && team.members.teams.is_empty(),
        }
    }
}

pub(super) fn get(rows: &dyn Rows, name: &str) -> Result<Option<TeamSummary>, ShelfError> {
    rows::team(rows, name)?.map(|team| summarize(rows, team)).transpose()
}

pub(super) fn list(rows: &dyn Rows, after: Option<&str>) -> Result<Page<TeamSummary>, ShelfError> {
    let teams = page(rows, key::TEAMS, after.map(key::team), u32::MAX, |_, team: Team| {
        Some(team)
    })?;
    let summaries = teams.rows.into_iter().map(|team| summarize(rows, team));
    Ok(Page {
        rows: summaries.collect::<Result<_, _>>()?,
        has_more: teams.has_more,
    })
}

/// The teams after the name `after` whose names contain `text`, in any case.
pub(super) fn search(rows: &dyn Rows, text: &str, after: Option<&str>) -> Result<Page<TeamOutline>, ShelfError> {
    let (text, mut range) = (text.to_lowercase(), KeyRange::prefix(key::TEAMS));
    if let Some(after) = after {
        range.from = [key::team(after), vec![0]].concat();
    }
    let mut names = Vec::new();
    rows.scan_rows(&range, &mut |row, _| {
        let name = String::from_utf8_lossy(&row[key::TEAMS.len()..]);
        if name.to_lowercase().contains(&text) {
            names.push(name.into_owned());
        }
        if names.len() > SEARCH_ROWS_MAX {
            Break(())
        } else {
            Continue(())
        }
    })?;
    let mut found = Vec::new();
    for name in names.iter().take(SEARCH_ROWS_MAX) {
        found.extend(get(rows, name)?.map(|TeamSummary { team, addresses, .. }| TeamOutline {
            members: (team.members.accounts.len() + team.members.teams.len()) as u64,
            name: team.name,
            description: team.description,
            addresses,
        }));
    }
    Ok(Page {
        rows: found,
        has_more: names.len() > SEARCH_ROWS_MAX,
    })
}

/// The accounts of a team, as a list, which is faster to decode than a set.
#[derive(Decode)]
struct AccountsOnly {
    #[n(0)]
    accounts: Vec<AccountId>,
}

#[derive(Decode)]
struct NameAndAccounts {
    #[n(1)]
    name: String,
    #[n(3)]
    members: AccountsOnly,
}

/// Scans all teams, since a team's row is the only record of its members.
pub(super) fn memberships(rows: &dyn Rows, account: AccountId) -> Result<Memberships, ShelfError> {
    let (mut names, mut failure) = (Vec::new(), None);
    rows.scan_rows(&KeyRange::prefix(key::TEAMS), &mut |row, value| {
        match rows::decode::<NameAndAccounts>(row, value) {
            Ok(team) if team.members.accounts.contains(&account) => names.push(team.name),
            Ok(_) => {}
            Err(error) => failure = Some(error),
        }
        Continue(())
    })?;
    failure.map_or(Ok(()), Err)?;
    let mut direct = Vec::new();
    for name in &names {
        direct.extend(get(rows, name)?.as_ref().map(Membership::of));
    }
    let parents = parents_from(rows, names)?;
    Ok(Memberships { direct, parents })
}

/// The names of the teams that have `address`, with or without its `+detail`. A domain alias stands for its domain.
pub(super) fn with_address(rows: &dyn Rows, address: &Address) -> Result<Vec<String>, ShelfError> {
    let Some((address, _)) = rows::canonical(rows, address)? else {
        return Ok(Vec::new());
    };
    let base = address.split_detail().map(|(base, _)| base);
    let mut names = Vec::new();
    for candidate in base.iter().chain([&address]) {
        for target in rows::alias(rows, candidate)?.map_or_else(Vec::new, |alias| alias.targets) {
            if let Target::Team(name) = target {
                names.push(name);
            }
        }
    }
    Ok(names)
}

/// The UUIDs of the team of this name, and of all teams that contain it.
pub(super) fn with_ancestors(rows: &dyn Rows, name: &str) -> Result<Vec<[u8; 16]>, ShelfError> {
    let mut uuids = Vec::new();
    for name in parents_from(rows, vec![name.to_owned()])?.keys() {
        uuids.extend(rows::team(rows, name)?.map(|team| team.uuid));
    }
    Ok(uuids)
}

/// The direct parents of these teams, and those of each of their ancestors.
fn parents_from(rows: &dyn Rows, mut pending: Vec<String>) -> Result<BTreeMap<String, Vec<String>>, ShelfError> {
    let mut found = BTreeMap::new();
    while let Some(name) = pending.pop() {
        if let Entry::Vacant(entry) = found.entry(name) {
            let parents = references::parents_of(rows, entry.key(), usize::MAX)?;
            pending.extend(parents.iter().cloned());
            entry.insert(parents);
        }
    }
    Ok(found)
}

fn summarize(rows: &dyn Rows, team: Team) -> Result<TeamSummary, ShelfError> {
    Ok(TeamSummary {
        addresses: references::aliases_of(rows, &Target::Team(team.name.clone()), TEAM_ADDRESSES_MAX)?,
        parent: references::parents_of(rows, &team.name, 1)?.pop(),
        team,
    })
}
