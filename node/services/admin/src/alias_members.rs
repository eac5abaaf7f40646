//! Finds the accounts that aliases and catch-alls lead to, for the check of a caller.
//!
//! Unlike the resolution of an address for delivery, this finds an account in any state, and also if it forwards its mail.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{Directory, DomainKind, Read, Target, Unavailable};
use mail_model::{AccountId, Address, Domain};

/// The aliases and catch-alls, as one call sees them.
pub(crate) struct AliasMembers<'a> {
    directory: &'a Directory,
    /// Read when first needed.
    domains: Option<BTreeMap<Domain, DomainKind>>,
}

impl<'a> AliasMembers<'a> {
    pub(crate) fn new(directory: &'a Directory) -> Self {
        Self {
            directory,
            domains: None,
        }
    }

    /// The accounts that `address` leads to, if it is an alias.
    pub(crate) async fn of_alias(&mut self, address: &Address) -> Result<Option<BTreeSet<AccountId>>, Unavailable> {
        match self.targets_of(address).await? {
            Some(targets) => self.of_targets(targets).await.map(Some),
            None => Ok(None),
        }
    }

    /// The accounts that the catch-all of `domain` leads to.
    pub(crate) async fn of_catch_all(&mut self, domain: &Domain) -> Result<BTreeSet<AccountId>, Unavailable> {
        match self.kind_of(domain).await? {
            Some(DomainKind::Own { catch_all, .. }) => self.of_targets(Vec::from_iter(catch_all)).await,
            Some(DomainKind::AliasOf(_)) | None => Ok(BTreeSet::new()),
        }
    }

    /// The accounts that these targets lead to, through aliases and teams.
    pub(crate) async fn of_targets(&mut self, mut pending: Vec<Target>) -> Result<BTreeSet<AccountId>, Unavailable> {
        let (mut accounts, mut visited) = (BTreeSet::new(), BTreeSet::new());
        while let Some(target) = pending.pop() {
            if !visited.insert(target.clone()) {
                continue;
            }
            match target {
                Target::Account(id) => {
                    accounts.insert(id);
                }
                // The domain of a remote target may have become local since.
                Target::Address(address)
                | Target::Remote(address)
                | Target::RemoteCased(address, _)
                | Target::Shared(address) => {
                    accounts.extend(self.directory.account_of(&address, Read::Local).await?);
                    pending.extend(self.targets_of(&address).await?.unwrap_or_default());
                }
                Target::Team(name) => {
                    if let Some(summary) = self.directory.team(&name, Read::Local).await? {
                        accounts.extend(summary.team.members.accounts);
                        pending.extend(summary.team.members.teams.into_iter().map(Target::Team));
                    }
                }
            }
        }
        Ok(accounts)
    }

    /// The targets of an alias, which may be written with a domain alias.
    async fn targets_of(&mut self, address: &Address) -> Result<Option<Vec<Target>>, Unavailable> {
        let stored = match self.kind_of(address.domain()).await? {
            Some(DomainKind::Own { .. }) => Some(address.clone()),
            Some(DomainKind::AliasOf(main)) => Address::of(address.local(), main).ok(),
            None => None,
        };
        match stored {
            Some(stored) => self.directory.alias(&stored, Read::Local).await,
            None => Ok(None),
        }
    }

    async fn kind_of(&mut self, domain: &Domain) -> Result<Option<DomainKind>, Unavailable> {
        if self.domains.is_none() {
            self.domains = Some(all_domains(self.directory).await?);
        }
        Ok(self.domains.as_ref().and_then(|domains| domains.get(domain)).cloned())
    }
}

pub(crate) async fn all_domains(directory: &Directory) -> Result<BTreeMap<Domain, DomainKind>, Unavailable> {
    let (mut domains, mut after) = (BTreeMap::new(), None);
    loop {
        let page = directory.domains(after, Read::Local).await?;
        after = page.rows.last().map(|last| last.domain.clone());
        domains.extend(page.rows.into_iter().map(|row| (row.domain, row.kind)));
        if !page.has_more {
            return Ok(domains);
        }
    }
}
