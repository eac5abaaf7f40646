//! `holdfast team`: named sets of people, for the access rules of websites and as mail addresses.

use std::collections::HashMap;
use std::process::ExitCode;

use admin_api::{
    AccountRow, AddTeam, AddTeamMembers, ChangeTeam, ListTeams, NamedMembers, PosixNumber, RemoveTeam,
    RemoveTeamMembers, TeamRow,
};
use anyhow::{Context, ensure};
use clap::Subcommand;
use mail_model::Level;
use serde::Serialize;
use unicode_normalization::UnicodeNormalization;

use super::{Changed, Global, account, level, note_warnings, posix};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows};

/// Manage teams: sets of people that LDAP shows as groups, and that can have an address
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast team add staff --address staff@example.org\n  \
    holdfast team member add staff ann@example.org bob@example.org --team students")]
pub(super) enum Team {
    /// Add a team; its name never changes, because websites refer to it
    #[command(after_help = "Example:\n  holdfast team add staff --description 'All employees'")]
    Add(Settings),
    /// Change the description, the addresses or the gid number of a team
    #[command(after_help = "Example:\n  holdfast team set staff --address staff@example.org")]
    Set(Settings),
    /// List all teams
    #[command(after_help = "Example:\n  holdfast team list")]
    List,
    /// List the direct members of a team
    #[command(after_help = "Example:\n  holdfast team show staff")]
    Show {
        /// The team
        name: String,
    },
    /// Remove a team and its addresses; the accounts of its members stay
    #[command(after_help = "Example:\n  holdfast team remove staff")]
    Remove {
        /// The team
        name: String,
    },
    #[command(subcommand)]
    Member(Member),
}

#[derive(clap::Args)]
pub(super) struct Settings {
    /// The team
    name: String,
    /// What the team is for; an empty text clears it
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// An address at which all members get mail, or none; replaces the team's addresses, and can be repeated
    #[arg(long)]
    address: Vec<String>,
    /// The team's group id on Unix machines; auto for the next one of holdfast posix set --range; none takes it away
    #[arg(long, value_name = "NUMBER", value_parser = posix::parse_number)]
    gid_number: Option<PosixNumber>,
    /// Accept a --gid-number that another group had before. The members then get any files that still have it
    #[arg(long, requires = "gid_number")]
    reuse_number: bool,
}

/// Add and remove members
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast team member add staff ann@example.org")]
pub(super) enum Member {
    /// Add people or other teams to a team
    #[command(after_help = "Example:\n  holdfast team member add staff ann@example.org --team students")]
    Add(Members),
    /// Remove people or other teams from a team
    #[command(after_help = "Example:\n  holdfast team member remove staff ann@example.org")]
    Remove(Members),
}

#[derive(clap::Args)]
pub(super) struct Members {
    /// The team
    name: String,
    /// The addresses of accounts
    #[arg(required_unless_present = "team")]
    addresses: Vec<String>,
    /// A nested team, whose members are members too; can be repeated
    #[arg(long, value_name = "NAME")]
    team: Vec<String>,
}

/// A team, with the addresses of its members instead of their numbers.
#[derive(Serialize)]
struct Shown<'a> {
    name: &'a str,
    uuid: &'a str,
    description: &'a str,
    addresses: &'a [String],
    members: Vec<&'a str>,
    teams: &'a [String],
    #[serde(skip_serializing_if = "Option::is_none")]
    gid_number: Option<u32>,
}

pub(super) fn run(global: &Global, command: &Team) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let mut status = ExitCode::SUCCESS;
    let (what, done) = match command {
        Team::List => return list(global, &client, &global.block_on(fetch_teams(&client))??).map(|()| status),
        Team::Show { name } => {
            return show(global, &client, find(&global.block_on(fetch_teams(&client))??, name)?).map(|()| status);
        }
        Team::Add(settings) => {
            let call = AddTeam {
                name: settings.name.clone(),
                description: settings.description.clone(),
                addresses: settings.addresses().unwrap_or_default(),
                gid_number: settings.gid_number(global, &client)?,
            };
            global.block_on(client.call_any(&call))??;
            if call.gid_number.is_none() {
                status = posix::status_after_adding(global, &client);
            }
            (&settings.name, "added")
        }
        Team::Set(settings) => {
            let is_given =
                settings.description.is_some() || !settings.address.is_empty() || settings.gid_number.is_some();
            ensure!(
                is_given,
                "name what to change: --description, --address or --gid-number"
            );
            let call = ChangeTeam {
                name: global.block_on(name_for_any_release(&client, &settings.name))??,
                description: settings.description.clone(),
                addresses: settings.addresses(),
                gid_number: settings.gid_number(global, &client)?,
                ..ChangeTeam::default()
            };
            global.block_on(client.call_any(&call))??;
            (&settings.name, "changed")
        }
        Team::Remove { name } => {
            let call = RemoveTeam {
                name: global.block_on(name_for_any_release(&client, name))??,
            };
            note_warnings(&global.block_on(client.call_any(&call))??.warnings);
            (name, "removed")
        }
        Team::Member(Member::Add(members)) => {
            global.block_on(client.call_any(&AddTeamMembers(members.named())))??;
            (&members.name, "changed")
        }
        Team::Member(Member::Remove(members)) => {
            let reply = global.block_on(client.call_any(&RemoveTeamMembers(members.named())))??;
            note_warnings(&reply.warnings);
            (&members.name, "changed")
        }
    };
    let text = format!("team {} is {done}", output::escaped(what));
    global.report_done(&text, &Changed { what, done })?;
    Ok(status)
}

impl Settings {
    /// Checks the level, because an older node would ignore the number.
    fn gid_number(&self, global: &Global, client: &AdminClient) -> anyhow::Result<Option<PosixNumber>> {
        if self.gid_number.is_some() {
            global.block_on(level::ensure_reached(client, Level::POSIX_ACCOUNTS))??;
        }
        Ok(posix::with_reuse(self.gid_number, self.reuse_number))
    }

    /// `None` without `--address`.
    fn addresses(&self) -> Option<Vec<String>> {
        let addresses = self.address.iter().filter(|text| !text.eq_ignore_ascii_case("none"));
        (!self.address.is_empty()).then(|| addresses.cloned().collect())
    }
}

impl Members {
    fn named(&self) -> NamedMembers {
        NamedMembers {
            name: self.name.clone(),
            addresses: self.addresses.clone(),
            teams: self.team.clone(),
        }
    }
}

/// Fetches all teams. Fails if the cluster has not reached the level that has teams.
pub(super) async fn fetch_teams(client: &AdminClient) -> anyhow::Result<Vec<TeamRow>> {
    level::ensure_reached(client, Level::LDAP).await?;
    Ok(client.fetch_all(ListTeams { after: None }).await?)
}

/// Nodes up to 0.22.0 ignore only the case of ASCII letters, so any other name is looked up first.
async fn name_for_any_release(client: &AdminClient, name: &str) -> anyhow::Result<String> {
    if name.is_ascii() {
        return Ok(name.to_owned());
    }
    Ok(find(&fetch_teams(client).await?, name)?.name.clone())
}

/// The form in which LDAP compares the names of teams.
pub(super) fn name_key(name: &str) -> String {
    Vec::from_iter(as_stored(name).to_lowercase().split_whitespace()).join(" ")
}

/// A text as a node stores it.
pub(super) fn as_stored(text: &str) -> String {
    text.replace('\u{a0}', " ").nfc().collect()
}

fn find<'t>(teams: &'t [TeamRow], name: &str) -> anyhow::Result<&'t TeamRow> {
    let found = teams.iter().find(|team| name_key(&team.name) == name_key(name));
    found.with_context(|| format!("there is no team {name:?}: holdfast team list shows all"))
}

fn by_number(accounts: &[AccountRow]) -> HashMap<u64, &AccountRow> {
    accounts.iter().map(|row| (row.account, row)).collect()
}

fn shown<'a>(team: &'a TeamRow, accounts: &HashMap<u64, &'a AccountRow>) -> Shown<'a> {
    let address = |account| accounts.get(account)?.addresses.first().map(String::as_str);
    Shown {
        name: &team.name,
        uuid: &team.uuid,
        description: &team.description,
        addresses: &team.addresses,
        members: team.members.accounts.iter().filter_map(address).collect(),
        teams: &team.members.teams,
        gid_number: team.gid_number,
    }
}

fn list(global: &Global, client: &AdminClient, teams: &[TeamRow]) -> anyhow::Result<()> {
    let numbers = teams.iter().flat_map(|team| team.members.accounts.iter().copied());
    let accounts = global.block_on(account::fetch_numbered(client, &numbers.collect()))??;
    let accounts = by_number(&accounts);
    let teams = Vec::from_iter(teams.iter().map(|team| shown(team, &accounts)));
    if global.json {
        return output::json(&teams);
    }
    let has_numbers = teams.iter().any(|team| team.gid_number.is_some());
    let row = |team: &Shown<'_>| {
        let cells = [
            team.name.to_owned(),
            team.members.len().to_string(),
            team.teams.join(", "),
            team.addresses.join(" "),
            team.description.to_owned(),
        ];
        let mut cells = Vec::from(cells.map(Cell::from));
        let number = team.gid_number.map(|number| number.to_string()).unwrap_or_default();
        cells.extend(has_numbers.then(|| Cell::from(number)));
        cells
    };
    let header = [
        "TEAM",
        "PEOPLE",
        "NESTED TEAMS",
        "ADDRESSES",
        "DESCRIPTION",
        "GID NUMBER",
    ];
    Ok(output::rows(&Rows {
        kind: None,
        header: &header[..header.len() - usize::from(!has_numbers)],
        rows: &Vec::from_iter(teams.iter().map(row)),
        empty_text: "there are no teams: holdfast team add NAME adds one",
    })?)
}

fn show(global: &Global, client: &AdminClient, team: &TeamRow) -> anyhow::Result<()> {
    let numbers = team.members.accounts.iter().copied();
    let accounts = global.block_on(account::fetch_numbered(client, &numbers.collect()))??;
    let accounts = by_number(&accounts);
    if global.json {
        return output::json(&shown(team, &accounts));
    }
    let people = team.members.accounts.iter().filter_map(|account| {
        let row = accounts.get(account)?;
        let name = row.details.name.clone().unwrap_or_default();
        Some(["person".to_owned(), row.addresses.first()?.clone(), name])
    });
    let nested = team
        .members
        .teams
        .iter()
        .map(|name| ["team".to_owned(), name.clone(), String::new()]);
    Ok(output::rows(&Rows {
        kind: None,
        header: &["KIND", "MEMBER", "NAME"],
        rows: &Vec::from_iter(people.chain(nested).map(|cells| Vec::from(cells.map(Cell::from)))),
        empty_text: "the team has no members: holdfast team member add adds some",
    })?)
}
