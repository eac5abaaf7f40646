//! Queries about teams and LDAP applications. All need at least level 15.

use mail_model::{AccountId, Address, GroupId, Level};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Membership, Memberships, Page, Reply, Request, TeamOutline, TeamSummary};
use crate::record::Application;

impl Directory {
    /// A number that changes whenever persons, their addresses, teams or applications may have changed. It is 0 until
    /// [`TrackPeople`](crate::TrackPeople) has been applied.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn people_version(&self, read: Read) -> Result<u64, Unavailable> {
        match self.query(&Request::PeopleVersion, read).await? {
            Reply::PeopleVersion(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A team by its name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn team(&self, name: &str, read: Read) -> Result<Option<TeamSummary>, Unavailable> {
        match self.query(&Request::Team(name.to_owned()), read).await? {
            Reply::Team(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of teams by name, after `after`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn teams(&self, after: Option<String>, read: Read) -> Result<Page<TeamSummary>, Unavailable> {
        match self.query(&Request::Teams(after), read).await? {
            Reply::Teams(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the teams whose names contain `text`, after `after`. Needs level 25.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn search_teams(
        &self,
        text: String,
        after: Option<String>,
        read: Read,
    ) -> Result<Page<TeamOutline>, Unavailable> {
        match self.query(&Request::SearchTeams(text, after), read).await? {
            Reply::FoundTeams(page) => Ok(page),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The UUIDs of the team of this name, and of all teams that contain it. Needs level 25.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn team_and_ancestors(&self, name: &str, read: Read) -> Result<Vec<[u8; 16]>, Unavailable> {
        match self.query(&Request::TeamAndAncestors(name.to_owned()), read).await? {
            Reply::TeamUuids(uuids) => Ok(uuids),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The names of the teams that have `address`, also with a `+detail` or in a domain alias. Needs level 25.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn teams_with_address(&self, address: &Address, read: Read) -> Result<Vec<String>, Unavailable> {
        match self.query(&Request::TeamsWithAddress(address.clone()), read).await? {
            Reply::TeamNames(names) => Ok(names),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The teams that contain `account`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn memberships(&self, account: AccountId, read: Read) -> Result<Memberships, Unavailable> {
        if self.client.level(GroupId::SYSTEM) < Level::ADMIN_ROLES {
            return Box::pin(self.memberships_by_listing(account, read)).await;
        }
        match self.query(&Request::Memberships(account), read).await? {
            Reply::Memberships(memberships) => Ok(memberships),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// Older releases can only list all teams.
    async fn memberships_by_listing(&self, account: AccountId, mut read: Read) -> Result<Memberships, Unavailable> {
        let (mut found, mut after, mut has_more) = (Memberships::default(), None, true);
        while has_more {
            let page = self.teams(after, read).await?;
            (after, has_more) = (page.rows.last().map(|last| last.team.name.clone()), page.has_more);
            read = Read::Local;
            for summary in page.rows {
                if summary.team.members.accounts.contains(&account) {
                    found.direct.push(Membership::of(&summary));
                }
                for nested in summary.team.members.teams {
                    found.parents.entry(nested).or_default().push(summary.team.name.clone());
                }
            }
        }
        Ok(found)
    }

    /// An application by its name.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn application(&self, name: &str, read: Read) -> Result<Option<Application>, Unavailable> {
        match self.query(&Request::Application(name.to_owned()), read).await? {
            Reply::Application(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of applications by name, after `after`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn applications(&self, after: Option<String>, read: Read) -> Result<Page<Application>, Unavailable> {
        match self.query(&Request::Applications(after), read).await? {
            Reply::Applications(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }
}
