//! Finds the person or the team that a name on the old server stands for.
//!
//! Invariant: a name that may be somebody else's here gives no grantee.

use std::collections::BTreeMap;

use cluster_directory::{Directory, Identifier, Owner, Read, Unavailable};
use mail_model::{AccountId, AclGrantee, Address, Domain, Grantee};

/// The grantee, or why there is none.
type Resolved = Result<Grantee, String>;

/// Resolves the names in the lists of one account.
pub(super) struct Names<'d> {
    directory: &'d Directory,
    /// The domain of the names that have none.
    domain: Domain,
    known: BTreeMap<AclGrantee, Resolved>,
    /// The accounts that migrate, by their user names on the old server.
    logins: Option<BTreeMap<String, AccountId>>,
}

impl<'d> Names<'d> {
    pub(super) fn new(directory: &'d Directory, domain: Domain) -> Self {
        Self {
            directory,
            domain,
            known: BTreeMap::new(),
            logins: None,
        }
    }

    pub(super) async fn resolve(&mut self, name: &AclGrantee) -> Result<Resolved, Unavailable> {
        if let Some(known) = self.known.get(name) {
            return Ok(known.clone());
        }
        let resolved = match name {
            AclGrantee::Everyone => Ok(Grantee::Everyone),
            AclGrantee::Group(group) => {
                let summary = self.directory.team(group, Read::Fresh).await?;
                let team = summary.map(|summary| Grantee::Team(summary.team.uuid));
                team.ok_or_else(|| "there is no team of that name; add it, and repeat".to_owned())
            }
            AclGrantee::User(user) => self.user(&user.to_lowercase()).await?,
        };
        self.known.insert(name.clone(), resolved.clone());
        Ok(resolved)
    }

    async fn user(&mut self, name: &str) -> Result<Resolved, Unavailable> {
        let has_domain = name.contains('@');
        let address = if has_domain {
            Address::new(name)
        } else {
            Address::of(name, self.domain.clone())
        };
        let by_address = match address {
            Ok(address) => self.holder(address).await?,
            Err(_) => Err("that is not a valid address".to_owned()),
        };
        let login = match by_address {
            Ok(id) => self.login_of(id).await?,
            Err(_) => None,
        };
        let found = if login.as_deref() == Some(name) {
            by_address
        } else if let Some(id) = self.migrating_as(name).await? {
            Ok(id)
        } else if let Some(other) = login.filter(|login| !is_local_part(login, name) && !is_local_part(name, login)) {
            Err(format!("the account with that address was {other:?} on the old server"))
        } else if has_domain {
            by_address
        } else {
            match (by_address, self.owner(Identifier::Uid(name.to_owned())).await?) {
                (Ok(id), Some(other)) if id != other => {
                    Err("that is one person's address and another's uid".to_owned())
                }
                (_, Some(id)) => Ok(id),
                (by_address, None) => by_address,
            }
        };
        let Ok(id) = found else {
            return Ok(found.map(Grantee::Account));
        };
        let account = self.directory.account(id, Read::Fresh).await?;
        Ok(match account.filter(|account| account.kind.is_person()) {
            Some(_) => Ok(Grantee::Account(id)),
            None => Err("that is not a person's account here".to_owned()),
        })
    }

    /// The address of somebody who has left is often an alias of a colleague, who never had those rights.
    async fn holder(&self, address: Address) -> Result<Result<AccountId, String>, Unavailable> {
        let Some(id) = self.owner(Identifier::Address(address.clone())).await? else {
            return Ok(Err(format!("there is no account {address}; add it, and repeat")));
        };
        let account = self.directory.account(id, Read::Fresh).await?;
        Ok(match account.as_ref().and_then(|account| account.primary()) {
            Some(primary) if *primary == address => Ok(id),
            _ => Err(format!("{address} is only an alias of an account")),
        })
    }

    async fn owner(&self, identifier: Identifier) -> Result<Option<AccountId>, Unavailable> {
        Ok(match self.directory.owner(identifier, Read::Fresh).await? {
            Some(Owner::Account(id)) => Some(id),
            Some(Owner::Alias) | None => None,
        })
    }

    async fn login_of(&self, id: AccountId) -> Result<Option<String>, Unavailable> {
        let summary = self.directory.transfer(id, Read::Fresh).await?;
        let login = summary.map(|summary| summary.transfer.login.to_lowercase());
        Ok(login.filter(|login| !login.is_empty()))
    }

    async fn migrating_as(&mut self, name: &str) -> Result<Option<AccountId>, Unavailable> {
        if self.logins.is_none() {
            let (mut logins, mut after) = (BTreeMap::new(), None);
            loop {
                let page = self.directory.transfers(after, Read::Local).await?;
                after = page.rows.last().map(|summary| summary.account);
                let rows = page.rows.into_iter().filter(|row| !row.transfer.login.is_empty());
                logins.extend(rows.map(|row| (row.transfer.login.to_lowercase(), row.account)));
                if !page.has_more || after.is_none() {
                    break;
                }
            }
            self.logins = Some(logins);
        }
        Ok(self.logins.as_ref().and_then(|logins| logins.get(name).copied()))
    }
}

fn is_local_part(name: &str, address: &str) -> bool {
    address.rsplit_once('@').is_some_and(|(local, _)| local == name)
}
