//! Records when persons and teams change, by comparing their rows before and after a command. From level 24 on.
//!
//! Invariants
//! - Nothing is recorded before [`TrackModifications`], or for a command that leaves the entries as they were.
//! - No recorded time is earlier than one before it, whatever the leaders' clocks say.

use std::collections::BTreeSet;

use mail_model::{AccountId, Address};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, ShelfError, StateTxn};

use super::{ChangeReply, DirectoryCommand, require_cluster};
use crate::record::{AccountState, EntryKey, Members, Modified, Person, Target, Team, Tracking};
use crate::rejection::CommandError;
use crate::rows::Rows;
use crate::{key, rows};

/// Starts recording the times of changes, unless that has begun. A cluster without LDAP never does.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TrackModifications {}

impl TrackModifications {
    pub(super) fn apply(txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        if txn.row(key::MODIFICATION_TRACKING)?.is_none() {
            mark_all(txn, applied.log_time_ms);
        }
        Ok(ChangeReply::Done)
    }
}

fn mark_all(txn: &mut StateTxn<'_>, now_ms: u64) {
    let tracking = Tracking {
        since_ms: now_ms,
        latest_ms: now_ms,
    };
    rows::write(txn, key::MODIFICATION_TRACKING.to_vec(), &tracking);
}

/// The rows that a command may change, as they were before it.
pub(super) struct Before<'c> {
    command: &'c DirectoryCommand,
    tracking: Tracking,
    shown: Shown,
}

/// What LDAP shows of the subjects of one command.
#[derive(Default, PartialEq, Eq)]
struct Shown {
    person: Option<ShownPerson>,
    team: Option<Team>,
    /// The teams that an alias leads to.
    addressed_teams: BTreeSet<String>,
}

#[derive(PartialEq, Eq)]
struct ShownPerson {
    person: Person,
    addresses: Vec<Address>,
    /// What decides whether machines let the person in: a block, and the end date. `None` if no attribute shows it.
    access: Option<(bool, Option<u64>)>,
}

impl<'c> Before<'c> {
    /// `None` if nothing is to be recorded.
    pub(super) fn read(rows: &dyn Rows, command: &'c DirectoryCommand) -> Result<Option<Self>, ShelfError> {
        let Some(tracking) = rows::read(rows, key::MODIFICATION_TRACKING)? else {
            return Ok(None);
        };
        Ok(Some(Self {
            command,
            tracking,
            shown: Shown::read(rows, command)?,
        }))
    }

    /// Call it after the command has succeeded.
    pub(super) fn record(self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<(), ShelfError> {
        let (before, now_ms) = (self.shown, applied.log_time_ms.max(self.tracking.latest_ms));
        if matches!(
            self.command,
            DirectoryCommand::RecoverFromReplica(_) | DirectoryCommand::RebootstrapCluster(_)
        ) {
            // Clients may have copied changes that are now lost.
            mark_all(txn, now_ms);
            return Ok(());
        }
        let after = Shown::read(txn, self.command)?;
        if after == before {
            return Ok(());
        }
        let tracking = Tracking {
            latest_ms: now_ms,
            ..self.tracking
        };
        rows::write(txn, key::MODIFICATION_TRACKING.to_vec(), &tracking);
        if let Some(id) = account_of(self.command).filter(|_| before.person != after.person) {
            let is_relisted = listing(before.person.as_ref()) != listing(after.person.as_ref());
            touch(txn, &EntryKey::Account(id), now_ms, is_relisted, false)?;
        }
        for name in before.addressed_teams.symmetric_difference(&after.addressed_teams) {
            touch(txn, &EntryKey::team(name), now_ms, false, false)?;
        }
        match team_of(self.command) {
            Some(name) => record_team(txn, name, [before.team, after.team], now_ms),
            None => Ok(()),
        }
    }
}

fn record_team(txn: &mut StateTxn<'_>, name: &str, teams: [Option<Team>; 2], now_ms: u64) -> Result<(), ShelfError> {
    let exists = teams[1].is_some();
    let [old, new]: [Members; 2] = teams.map(|team| team.map(|team| team.members).unwrap_or_default());
    if exists {
        touch(txn, &EntryKey::team(name), now_ms, old != new, false)?
    } else {
        txn.delete(key::modified(&EntryKey::team(name)))
    }
    for id in old.accounts.symmetric_difference(&new.accounts) {
        if !rows::is_erased(txn, *id)? {
            touch(txn, &EntryKey::Account(*id), now_ms, false, true)?;
        }
    }
    for nested in old.teams.symmetric_difference(&new.teams) {
        touch(txn, &EntryKey::team(nested), now_ms, false, true)?;
    }
    Ok(())
}

fn touch(
    txn: &mut StateTxn<'_>,
    entry: &EntryKey,
    now_ms: u64,
    changes_members: bool,
    changes_parents: bool,
) -> Result<(), ShelfError> {
    let row = key::modified(entry);
    let before: Modified = rows::read(txn, &row)?.unwrap_or_default();
    let modified = Modified {
        entry_ms: now_ms,
        members_ms: if changes_members { now_ms } else { before.members_ms },
        parents_ms: if changes_parents { now_ms } else { before.parents_ms },
    };
    rows::write(txn, row, &modified);
    Ok(())
}

/// Deletes the row of an erased account.
pub(super) fn delete_row(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    let row = key::modified(&EntryKey::Account(account));
    if txn.row(&row)?.is_some() {
        txn.delete(row);
    }
    Ok(())
}

/// What the entries of teams show of a person.
fn listing(shown: Option<&ShownPerson>) -> Option<(&str, &str, bool, bool)> {
    shown.map(|ShownPerson { person, .. }| {
        (
            person.uid.as_str(),
            person.dn_uid(),
            person.is_hidden,
            person.posix.is_some(),
        )
    })
}

impl Shown {
    fn read(rows: &dyn Rows, command: &DirectoryCommand) -> Result<Self, ShelfError> {
        let mut shown = Self::default();
        if let Some(id) = account_of(command) {
            shown.person = ShownPerson::read(rows, id)?;
        }
        if let Some(name) = team_of(command) {
            shown.team = rows::team(rows, name)?.map(|team| Team { source: None, ..team });
        }
        if let Some(address) = alias_of(command) {
            for target in rows::alias(rows, address)?.into_iter().flat_map(|alias| alias.targets) {
                if let Target::Team(name) = target {
                    shown.addressed_teams.insert(name);
                }
            }
        }
        Ok(shown)
    }
}

impl ShownPerson {
    fn read(rows: &dyn Rows, id: AccountId) -> Result<Option<Self>, ShelfError> {
        let account = rows::account(rows, id)?;
        let account = account.filter(|account| account.state == AccountState::Active && !account.kind.is_shared());
        let Some(account) = account else {
            return Ok(None);
        };
        Ok(rows::person(rows, id)?.map(|person| {
            let rules = account.login_rules;
            let is_missing = account.source.is_some_and(|link| link.entry.is_missing);
            let is_blocked = rules.is_locked || rules.is_blocked_by_source || is_missing;
            Self {
                access: (person.posix.is_some() || !person.ssh_keys.is_empty())
                    .then_some((is_blocked, rules.expires_ms)),
                addresses: account.addresses,
                person,
            }
        }))
    }
}

/// The account whose state, names or addresses a command changes.
pub(super) fn account_of(command: &DirectoryCommand) -> Option<AccountId> {
    match command {
        DirectoryCommand::ActivateAccount(command) => Some(command.account),
        DirectoryCommand::DisableAccount(command) => Some(command.account),
        DirectoryCommand::EnableAccount(command) => Some(command.account),
        DirectoryCommand::RemoveAccount(command) => Some(command.account),
        DirectoryCommand::RestoreAccount(command) => Some(command.account),
        DirectoryCommand::UpdateAccount(command) => Some(command.account),
        DirectoryCommand::SyncAccount(command) => Some(command.account),
        DirectoryCommand::AddAddress(command) => Some(command.account),
        DirectoryCommand::RemoveAddress(command) => Some(command.account),
        DirectoryCommand::RenameAccount(command) => Some(command.account),
        DirectoryCommand::ConvertAccount(command) => Some(command.account),
        _ => None,
    }
}

fn team_of(command: &DirectoryCommand) -> Option<&str> {
    match command {
        DirectoryCommand::ChangeTeam(command) => Some(&command.name),
        DirectoryCommand::RemoveTeam(command) => Some(&command.name),
        _ => None,
    }
}

fn alias_of(command: &DirectoryCommand) -> Option<&Address> {
    match command {
        DirectoryCommand::AddAlias(command) => Some(&command.address),
        DirectoryCommand::RemoveAlias(command) => Some(&command.address),
        DirectoryCommand::RenameAccount(command) => Some(&command.address),
        _ => None,
    }
}
