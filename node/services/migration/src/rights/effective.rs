//! Asks the old server which rights a grantee really has there, by logging in as that user or as each member of that team.
//!
//! GETACL of an owner does not show what Dovecot's global file takes from other users, and a node does not have that file.
//!
//! Invariant: every failure gives a cause and no right. So it neither stops a switch nor lets a right pass.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{Directory, Read, Unavailable};
use mail_model::{AccountId, AclGrantee, FolderGrants, Rights};
use mail_transfer::source::Source;
use mail_transfer::{Error, FolderMap, name_folders};

use crate::limits::CHECKED_TEAM_MEMBERS_MAX;

/// The rights of other users on the shared folders of one account.
pub(super) struct EffectiveRights<'e> {
    directory: &'e Directory,
    source: &'e mut dyn Source,
    owner: AccountId,
    /// The names here, and the indexes in the source, in one order.
    names: Vec<String>,
    indexes: Vec<usize>,
    /// The answers by login name, in that order too.
    known: BTreeMap<String, Result<Vec<Rights>, String>>,
}

impl<'e> EffectiveRights<'e> {
    /// `None` if nothing is shared, or if the lists of the source are complete.
    pub(super) async fn of(
        directory: &'e Directory,
        source: &'e mut dyn Source,
        owner: AccountId,
        folders: &[FolderGrants],
    ) -> Result<Option<Self>, Error> {
        let shared = shared_names(folders);
        if shared.is_empty() || !source.may_hide_entries().await? {
            return Ok(None);
        }
        let catalog = source.catalog().await?;
        let (mut names, mut indexes) = (Vec::new(), Vec::new());
        for folder in name_folders(&catalog.folders, &FolderMap::default()) {
            if shared.contains(folder.name.as_str()) {
                names.push(folder.name.to_string());
                indexes.push(folder.index);
            }
        }
        Ok(Some(Self {
            directory,
            source,
            owner,
            names,
            indexes,
            known: BTreeMap::new(),
        }))
    }

    /// The rights on `folder` that everybody has whom `grantee` includes now, or why they are not known.
    pub(super) async fn common(&mut self, folder: &str, grantee: &AclGrantee) -> Result<Rights, String> {
        let logins = match grantee {
            AclGrantee::User(name) => vec![name.clone()],
            AclGrantee::Group(name) => logins_of_team(self.directory, name, self.owner).await?,
            AclGrantee::Everyone => return Err("they cannot be checked for every user".to_owned()),
        };
        let position = self.names.iter().position(|name| name == folder);
        let mut common = Rights::ALL;
        for login in logins {
            if !self.known.contains_key(&login) {
                let answer = self.source.rights_of(&login, &self.indexes).await;
                let answer = answer.map_err(|error| format!("they cannot be checked as {login:?}: {error}"));
                self.known.insert(login.clone(), answer);
            }
            let all = self.known[&login].as_ref().map_err(String::clone)?;
            common = common & position.and_then(|at| all.get(at)).copied().unwrap_or_default();
        }
        Ok(common)
    }
}

fn shared_names(folders: &[FolderGrants]) -> BTreeSet<&str> {
    let shared = folders.iter().filter(|folder| !folder.grants.is_empty());
    shared.map(|folder| folder.folder.as_str()).collect()
}

/// The login names on the old server of a team's direct and nested members, apart from `owner`.
async fn logins_of_team(directory: &Directory, team: &str, owner: AccountId) -> Result<Vec<String>, String> {
    let cause = |error: Unavailable| error.to_string();
    let (mut members, mut visited, mut pending) = (BTreeSet::new(), BTreeSet::new(), vec![team.to_owned()]);
    while let Some(name) = pending.pop() {
        if visited.insert(name.clone())
            && let Some(summary) = directory.team(&name, Read::Fresh).await.map_err(cause)?
        {
            members.extend(summary.team.members.accounts);
            pending.extend(summary.team.members.teams);
        }
    }
    members.remove(&owner);
    if members.len() > CHECKED_TEAM_MEMBERS_MAX {
        return Err(format!(
            "they are checked for at most {CHECKED_TEAM_MEMBERS_MAX} members"
        ));
    }
    // Somebody who does not migrate now is taken to have a login name of the same form as the owner.
    let of_owner = recorded_login(directory, owner).await.map_err(cause)?;
    let has_domain = of_owner.is_none_or(|login| login.contains('@'));
    let mut logins = Vec::new();
    for member in members {
        if let Some(login) = recorded_login(directory, member).await.map_err(cause)? {
            logins.push(login);
        } else if let Some(account) = directory.account(member, Read::Local).await.map_err(cause)? {
            let address = account.primary().map(ToString::to_string).unwrap_or_default();
            let local_part = address.rsplit_once('@').map_or("", |(local, _)| local).to_owned();
            logins.push(if has_domain { address } else { local_part });
        }
    }
    Ok(logins)
}

async fn recorded_login(directory: &Directory, account: AccountId) -> Result<Option<String>, Unavailable> {
    let summary = directory.transfer(account, Read::Local).await?;
    Ok(summary
        .map(|summary| summary.transfer.login)
        .filter(|login| !login.is_empty()))
}
