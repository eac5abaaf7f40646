//! What the cluster has, as far as a plan depends on it.
//!
//! The pages come from different moments. That is safe, because the directory checks each command again.

use std::collections::{HashMap, HashSet};

use cluster_directory::{
    AccountSummary, Directory, DomainKind, Identifier, Read, RoleHolder, TeamSummary, Unavailable,
};
use mail_model::{Address, Domain, Grantee, Level};

use crate::schema::SourceId;
use crate::snapshot::Snapshot;

#[derive(Debug, Default)]
pub(crate) struct State {
    pub(crate) level: Level,
    /// Each domain and domain alias, with the domain that holds its addresses.
    pub(crate) domains: HashMap<Domain, Domain>,
    /// The accounts of people.
    pub(crate) accounts: Vec<AccountSummary>,
    /// Shared accounts and mailing lists. A copy changes none, but their addresses, uids and UUIDs are taken.
    pub(crate) other_accounts: Vec<AccountSummary>,
    pub(crate) aliases: Vec<Address>,
    pub(crate) teams: Vec<TeamSummary>,
    /// The names of the teams that have a share or a role, and no group at the source.
    pub(crate) teams_with_rights: HashSet<String>,
    /// The ids of people that are the UUID of a removed account.
    pub(crate) reserved_uuids: HashSet<SourceId>,
    /// The uids of people, in lower case, that a removed account has.
    pub(crate) reserved_uids: Vec<String>,
    /// The primary addresses of the removed accounts that can still be restored.
    pub(crate) removed_addresses: HashSet<Address>,
}

impl State {
    pub(crate) async fn read(directory: &Directory, snapshot: &Snapshot, level: Level) -> Result<Self, Unavailable> {
        let mut state = Self {
            level,
            ..Self::default()
        };
        let (mut after, mut has_more) = (None, true);
        while has_more {
            let page = directory.domains(after.take(), Read::Fresh).await?;
            (after, has_more) = (page.rows.last().map(|row| row.domain.clone()), page.has_more);
            state.domains.extend(page.rows.into_iter().map(|row| match row.kind {
                DomainKind::Own { .. } => (row.domain.clone(), row.domain),
                DomainKind::AliasOf(real) => (row.domain, real),
            }));
        }
        state.read_accounts(directory).await?;
        state.read_aliases(directory).await?;
        state.read_teams(directory).await?;
        if snapshot.groups.is_some() && directory.has_sharing() {
            state.read_team_rights(directory, snapshot).await?;
        }
        if state.read_removed(directory).await? {
            state.read_reserved(directory, snapshot).await?;
        }
        Ok(state)
    }

    async fn read_accounts(&mut self, directory: &Directory) -> Result<(), Unavailable> {
        loop {
            let after = self.accounts.last().map(|row| row.account);
            let page = directory.accounts(after, Read::Fresh).await?;
            self.accounts.extend(page.rows);
            if !page.has_more {
                let all = std::mem::take(&mut self.accounts).into_iter();
                (self.accounts, self.other_accounts) = all.partition(|account| account.kind.is_person());
                return Ok(());
            }
        }
    }

    async fn read_aliases(&mut self, directory: &Directory) -> Result<(), Unavailable> {
        loop {
            let page = directory.aliases(self.aliases.last().cloned(), Read::Fresh).await?;
            self.aliases.extend(page.rows.into_iter().map(|row| row.address));
            if !page.has_more {
                return Ok(());
            }
        }
    }

    async fn read_teams(&mut self, directory: &Directory) -> Result<(), Unavailable> {
        loop {
            let after = self.teams.last().map(|row| row.team.name.clone());
            let page = directory.teams(after, Read::Fresh).await?;
            self.teams.extend(page.rows);
            if !page.has_more {
                return Ok(());
            }
        }
    }

    async fn read_team_rights(&mut self, directory: &Directory, snapshot: &Snapshot) -> Result<(), Unavailable> {
        for TeamSummary { team, .. } in &self.teams {
            let link = team.source.as_ref();
            if link.is_some_and(|link| snapshot.group_ids.contains(&link.id)) {
                continue;
            }
            let holder = RoleHolder::Team(team.name.clone());
            let roles = directory.roles_of_holder(holder.clone(), Read::Local).await?;
            let shares = directory.received_shares(Grantee::Team(team.uuid), Read::Local).await?;
            if !shares.is_empty() || roles.iter().any(|role| role.holder == holder) {
                self.teams_with_rights.insert(team.name.clone());
            }
        }
        Ok(())
    }

    /// Returns whether there is a removed account.
    async fn read_removed(&mut self, directory: &Directory) -> Result<bool, Unavailable> {
        let mut after = None;
        loop {
            let page = directory.removed_accounts(after, Read::Fresh).await?;
            after = page.rows.last().map(|row| row.account).or(after);
            let restorable = page.rows.into_iter().filter(|row| !row.record.is_erased);
            self.removed_addresses
                .extend(restorable.filter_map(|row| row.record.address));
            if !page.has_more {
                return Ok(after.is_some());
            }
        }
    }

    /// No listing has the persons of removed accounts, so this asks for each id and uid that no listed account has.
    async fn read_reserved(&mut self, directory: &Directory, snapshot: &Snapshot) -> Result<(), Unavailable> {
        let (mut ids, mut uids) = (HashSet::new(), HashSet::new());
        for account in self.accounts.iter().chain(&self.other_accounts) {
            ids.extend(account.source.as_ref().map(|link| link.entry.id));
            if let Some(person) = &account.person {
                ids.insert(person.uuid);
                uids.extend([person.uid.to_ascii_lowercase(), person.dn_uid().to_ascii_lowercase()]);
            }
        }
        for person in &snapshot.people {
            let (id, uid) = (
                person.entry.id,
                person.names.uid.as_deref().map(str::to_ascii_lowercase),
            );
            if !ids.contains(&id) && directory.owner(Identifier::Uuid(id), Read::Local).await?.is_some() {
                self.reserved_uuids.insert(id);
            }
            if let Some(uid) = uid
                && !uids.contains(&uid)
                && directory
                    .owner(Identifier::Uid(uid.clone()), Read::Local)
                    .await?
                    .is_some()
            {
                self.reserved_uids.push(uid);
            }
        }
        Ok(())
    }
}
