//! POSIX attributes and SSH keys: the settings, and the assignment of numbers to existing persons and teams.

pub mod fields;

use admin_api::{AssignPosixNumbers, AssignedNumbers, GetPosixSettings, PosixSettingsRow, SetPosixSettings};
use cluster_directory::text::passwd_path;
use cluster_directory::{
    AccountState, AccountSummary, ChangeError, ChangeTeam, Directory, DirectoryCommand, NumberChange, PersonChange,
    PosixChange, PosixRejection, PosixState, Read, Rejection, SetPosixSettings as SetInDirectory, UpdateAccount,
};
use futures::{StreamExt, stream};
use mail_model::AccountId;
use uuid::Uuid;

pub(super) use self::fields::{changed_fields, details, number_change};
use super::CallContext;
use super::failure::ApiError;
use super::limits::POSIX_ASSIGN_CONCURRENCY;

pub(super) async fn get(node: CallContext, _: GetPosixSettings) -> Result<PosixSettingsRow, ApiError> {
    row(&node.directory).await
}

/// The current settings, with the next free number.
pub async fn row(directory: &Directory) -> Result<PosixSettingsRow, ApiError> {
    let PosixState { settings, next_number } = directory.posix_state(Read::Fresh).await?;
    Ok(PosixSettingsRow {
        range: settings.range,
        next_number,
        lowest_number: settings.lowest_number,
        home_base: settings.home_base,
        shell: settings.shell,
        gid_number: settings.gid_number,
    })
}

pub(super) async fn set(node: CallContext, call: SetPosixSettings) -> Result<PosixSettingsRow, ApiError> {
    save(&node.directory, call).await?;
    tracing::info!("POSIX settings changed");
    row(&node.directory).await
}

/// Stores the settings that the call changes.
pub async fn save(directory: &Directory, call: SetPosixSettings) -> Result<(), ApiError> {
    let mut settings = directory.posix_state(Read::Fresh).await?.settings;
    settings.range = call.range.or(settings.range).filter(|_| !call.clears_range);
    settings.gid_number = call
        .gid_number
        .or(settings.gid_number)
        .filter(|_| !call.clears_gid_number);
    settings.lowest_number = call.lowest_number.unwrap_or(settings.lowest_number);
    if let Some(path) = &call.home_base {
        if path.is_empty() {
            return Err(ApiError::refused("the home base must not be empty"));
        }
        settings.home_base = passwd_path("home base", path)?;
    }
    if let Some(path) = &call.shell {
        settings.shell = passwd_path("shell", path)?;
    }
    directory.change(SetInDirectory { settings }).await?;
    Ok(())
}

pub(super) async fn assign(node: CallContext, call: AssignPosixNumbers) -> Result<AssignedNumbers, ApiError> {
    assign_page(&node.directory, call).await
}

/// The commands that give numbers, each with the name of its subject, and the call for the next page.
type Assignments = (Vec<(String, DirectoryCommand)>, Option<AssignPosixNumbers>);

/// Gives numbers to one page of the persons or teams that have none.
pub async fn assign_page(directory: &Directory, call: AssignPosixNumbers) -> Result<AssignedNumbers, ApiError> {
    if directory.posix_state(Read::Fresh).await?.settings.range.is_none() {
        return Err(ApiError::refused(PosixRejection::NoRange));
    }
    let (commands, next) = match call {
        AssignPosixNumbers::Accounts(after) => of_accounts(directory, after.map(AccountId)).await?,
        AssignPosixNumbers::Teams(after) => of_teams(directory, after).await?,
    };
    let mut results = stream::iter(commands)
        .map(|(name, command)| async move { (name, directory.change(command).await) })
        .buffered(POSIX_ASSIGN_CONCURRENCY);
    let (mut assigned, mut skipped) = (0, Vec::new());
    while let Some((name, result)) = results.next().await {
        match result {
            Ok(_) => assigned += 1,
            // It was removed meanwhile.
            Err(ChangeError::Rejected(Rejection::AccountRemoved { .. } | Rejection::NoSuchTeam { .. })) => {}
            Err(ChangeError::Rejected(rejection)) => skipped.push(format!("{name}: {rejection}")),
            Err(error) => return Err(ApiError::uncertain(error)),
        }
    }
    Ok(AssignedNumbers {
        assigned,
        skipped,
        next,
    })
}

async fn of_accounts(directory: &Directory, after: Option<AccountId>) -> Result<Assignments, ApiError> {
    let page = directory.accounts(after, Read::Fresh).await?;
    let next = if page.has_more {
        AssignPosixNumbers::Accounts(page.rows.last().map(|row| row.account.0))
    } else {
        AssignPosixNumbers::Teams(None)
    };
    let lacks_number = |row: &&AccountSummary| {
        let is_due = row
            .person
            .as_ref()
            .is_none_or(|person| person.posix.is_none() && !person.is_posix_removed);
        is_due && row.kind.is_person() && row.state != AccountState::Creating
    };
    let command = |row: &AccountSummary| {
        let change = PosixChange {
            uid_number: Some(NumberChange::Assign),
            ..PosixChange::default()
        };
        let name = row.addresses.first().map(ToString::to_string).unwrap_or_default();
        (name, update(row.account, change).into())
    };
    Ok((page.rows.iter().filter(lacks_number).map(command).collect(), Some(next)))
}

async fn of_teams(directory: &Directory, after: Option<String>) -> Result<Assignments, ApiError> {
    let page = directory.teams(after, Read::Fresh).await?;
    let last = page.rows.last().filter(|_| page.has_more);
    let next = last.map(|row| AssignPosixNumbers::Teams(Some(row.team.name.clone())));
    let teams = page.rows.into_iter().map(|row| row.team);
    let commands = teams
        .filter(|team| team.posix.is_none() && !team.is_posix_removed)
        .map(|team| {
            let name = format!("team {}", team.name);
            let command = ChangeTeam {
                name: team.name,
                gid_number: Some(NumberChange::Assign),
                ..ChangeTeam::default()
            };
            (name, command.into())
        });
    Ok((commands.collect(), next))
}

/// A command that changes only POSIX attributes and SSH keys. It creates the person if there is none.
pub fn update(account: AccountId, change: PosixChange) -> UpdateAccount {
    UpdateAccount {
        account,
        login_changes: Vec::new(),
        person: Some(PersonChange {
            uuid: Uuid::new_v4().into_bytes(),
            posix: Some(Box::new(change)),
            ..PersonChange::default()
        }),
        first_password: None,
    }
}
