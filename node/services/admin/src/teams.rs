//! Teams and their addresses.
//!
//! A call changes the team first and its addresses afterwards. Repeating an interrupted call completes it.

use admin_api::{ChangeTeam, Done, ListTeams, Page, RemoveTeam, TeamMembers, TeamRow};
use cluster_directory::limits::TEAM_ADDRESSES_MAX;
use cluster_directory::text::{checked_text, entry_name};
use cluster_directory::{
    AddAlias, ChangeTeam as ChangeInDirectory, Identifier, Members, Read, Rejection, RemoveAlias,
    RemoveTeam as RemoveFromDirectory, Target, TeamSummary,
};
use mail_model::{AccountId, Address};
use uuid::Uuid;

use super::CallContext;
use super::failure::{ApiError, new_address};
use super::persons::parse_uuid;

pub(super) async fn list(node: CallContext, call: ListTeams) -> Result<Page<TeamRow>, ApiError> {
    let page = node.directory.teams(call.after, Read::Fresh).await?;
    let row = |TeamSummary { team, addresses, .. }| TeamRow {
        name: team.name,
        uuid: Uuid::from_bytes(team.uuid).to_string(),
        description: team.description,
        addresses: addresses.iter().map(ToString::to_string).collect(),
        members: TeamMembers {
            accounts: team.members.accounts.iter().map(|account| account.0).collect(),
            teams: team.members.teams.into_iter().collect(),
        },
    };
    Ok(Page {
        rows: page.rows.into_iter().map(row).collect(),
        more: page.has_more,
    })
}

fn members(members: &TeamMembers) -> Result<Members, ApiError> {
    Ok(Members {
        accounts: members.accounts.iter().copied().map(AccountId).collect(),
        teams: members
            .teams
            .iter()
            .map(|name| entry_name(name))
            .collect::<Result<_, _>>()?,
    })
}

pub(super) async fn change(node: CallContext, call: ChangeTeam) -> Result<Done, ApiError> {
    let (name, uuid) = (entry_name(&call.name)?, parse_uuid(call.uuid.as_deref())?);
    let before = node.directory.team(&name, Read::Fresh).await?;
    let current = before.map(|summary| summary.addresses).unwrap_or_default();
    let wanted = match &call.addresses {
        Some(texts) => available_addresses(&node, texts, &current).await?,
        None => current.clone(),
    };
    let description = call.description.as_deref();
    let command = ChangeInDirectory {
        name: name.clone(),
        new_uuid: call.creates.then(|| uuid.unwrap_or_else(Uuid::new_v4).into_bytes()),
        description: description.map(|text| checked_text("description", text)).transpose()?,
        remove: members(&call.remove)?,
        add: members(&call.add)?,
        source: None,
    };
    node.directory.change(command).await?;
    tracing::info!(team = name, "team changed");
    let has_changed = call.creates || description.is_some() || [call.add, call.remove] != <[TeamMembers; 2]>::default();
    let result = replace_addresses(&node, &name, &current, &wanted).await;
    result.map_err(|error| match has_changed {
        true => ApiError::uncertain(format_args!("the team is saved, but not its addresses: {error}")),
        false => error,
    })?;
    Ok(Done {})
}

/// Parses the addresses that a team is to have, and refuses those that lead elsewhere or are not in a domain of the cluster.
async fn available_addresses(
    node: &CallContext,
    texts: &[String],
    current: &[Address],
) -> Result<Vec<Address>, ApiError> {
    if texts.len() > TEAM_ADDRESSES_MAX {
        return Err(ApiError::refused(format_args!(
            "a team has at most {TEAM_ADDRESSES_MAX} addresses"
        )));
    }
    let addresses = texts
        .iter()
        .map(|text| new_address(text))
        .collect::<Result<Vec<_>, _>>()?;
    let domains = node.directory.domain_names(Read::Fresh).await?;
    for address in addresses.iter().filter(|address| !current.contains(address)) {
        let domain = address.domain().clone();
        if !domains.contains(&domain) {
            return Err(ApiError::refused(Rejection::NoSuchDomain { domain }));
        }
        let owner = node.directory.owner(Identifier::Address(address.clone()), Read::Fresh);
        if owner.await?.is_some() {
            return Err(ApiError::refused(format_args!(
                "{address} belongs to an account, an alias or another team"
            )));
        }
    }
    Ok(addresses)
}

async fn replace_addresses(
    node: &CallContext,
    team: &str,
    current: &[Address],
    wanted: &[Address],
) -> Result<(), ApiError> {
    let targets = || vec![Target::Team(team.to_owned())];
    for address in wanted.iter().filter(|address| !current.contains(address)).cloned() {
        node.directory
            .change(AddAlias {
                address,
                targets: targets(),
            })
            .await?;
    }
    for address in current.iter().filter(|address| !wanted.contains(address)).cloned() {
        node.directory
            .change(RemoveAlias {
                address,
                targets: targets(),
            })
            .await?;
    }
    Ok(())
}

pub(super) async fn remove(node: CallContext, call: RemoveTeam) -> Result<Done, ApiError> {
    let name = entry_name(&call.name)?;
    let Some(summary) = node.directory.team(&name, Read::Fresh).await? else {
        return Err(ApiError::refused(Rejection::NoSuchTeam { name }));
    };
    if let Some(parent) = summary.parent {
        return Err(ApiError::refused(format_args!(
            "the team is a member of {parent:?}: first run holdfast team member remove {parent:?} --team {name:?}"
        )));
    }
    replace_addresses(&node, &name, &summary.addresses, &[]).await?;
    node.directory.change(RemoveFromDirectory { name }).await?;
    tracing::info!(team = summary.team.name, "team removed");
    Ok(Done {})
}
