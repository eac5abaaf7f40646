//! Finds the principals that the user may see.
//!
//! Invariant: everybody sees the rooms, the teams that have an address, and the accounts that share something with them. Other people
//! are shown only if the site has a book of its people, and they are in it.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::Read;
use dav_wire::{PrincipalSearch, UserType};
use mail_model::{Address, Grantee};
use people_book::{Principal as Entry, PrincipalKind, Principals};

use crate::Result;
use crate::failure::{of_scheduling, of_store, unavailable};
use crate::principal::Principal;
use crate::scope::Scope;

/// The site's list, with what decides who is shown to one user.
struct Visibility {
    principals: Arc<Principals>,
    user: Grantee,
    rooms: BTreeSet<Grantee>,
    /// The accounts that share something with the user.
    owners: BTreeSet<Grantee>,
    shows_people: bool,
}

impl Visibility {
    /// `None` if it is hidden, or is the user.
    fn show(&self, entry: &Entry) -> Option<Principal> {
        let is_room = self.rooms.contains(&entry.grantee);
        let (user_type, is_listed) = match entry.kind {
            PrincipalKind::Person => (UserType::Individual, self.shows_people),
            PrincipalKind::SharedAccount if is_room => (UserType::Room, true),
            PrincipalKind::SharedAccount => (UserType::Individual, false),
            PrincipalKind::Group => (UserType::Group, true),
        };
        let is_shown = (is_listed && !entry.is_hidden) || self.owners.contains(&entry.grantee);
        if !is_shown || entry.grantee == self.user {
            return None;
        }
        Some(Principal {
            account: match entry.grantee {
                Grantee::Account(id) => Some(id),
                Grantee::Team(_) | Grantee::Everyone => None,
            },
            owner: entry.addresses.first()?.to_string(),
            name: entry.name.clone(),
            addresses: entry.addresses.iter().map(ToString::to_string).collect(),
            user_type,
        })
    }
}

impl Scope {
    /// The user's principal. Its properties are known from then on.
    pub(crate) async fn own_principal(&self) -> Result<&Principal> {
        if let Some(known) = self.principal.get() {
            return Ok(known);
        }
        let id = self.own.account.id();
        let addresses = self.scheduling()?.addresses(id).await.map_err(of_scheduling)?;
        let summary = self.service.directory.account_summary(id, Read::Local).await;
        let person = summary.map_err(|_| unavailable())?.and_then(|summary| summary.person);
        let name = person.map(|person| person.name).filter(|name| !name.is_empty());
        Ok(self.principal.get_or_init(|| Principal {
            account: Some(id),
            owner: self.owner.clone(),
            name: name.unwrap_or_else(|| self.address.clone()),
            addresses,
            user_type: UserType::Individual,
        }))
    }

    /// The principal with this primary address.
    pub(crate) async fn other_principal(&self, address: &str) -> Result<Option<Principal>> {
        let Ok(address) = Address::new(address) else {
            return Ok(None);
        };
        let visibility = self.visibility().await?;
        let mut entries = visibility.principals.list.iter();
        let entry = entries.find(|entry| entry.addresses.first() == Some(&address));
        Ok(entry.and_then(|entry| visibility.show(entry)))
    }

    /// The first `count` other principals that match, ordered by name.
    pub(crate) async fn search_principals(&self, search: Arc<PrincipalSearch>, count: usize) -> Result<Vec<Principal>> {
        let visibility = self.visibility().await?;
        let find = move || -> Vec<Principal> {
            let shown = visibility
                .principals
                .list
                .iter()
                .filter_map(|entry| visibility.show(entry));
            shown
                .filter(|principal| principal.matches(&search))
                .take(count)
                .collect()
        };
        self.run_heavy(find).await
    }

    async fn visibility(&self) -> Result<Visibility> {
        let service = &self.service;
        let principals = service.principals.principals(&service.directory).await;
        let principals = principals.map_err(|_| unavailable())?;
        let rooms = Box::pin(service.rooms.rooms(&service.store, &service.directory, &principals)).await;
        let owners = self.access.owners(&self.own.account).await.map_err(of_store)?;
        Ok(Visibility {
            principals,
            user: Grantee::Account(self.own.account.id()),
            rooms,
            owners: owners.iter().map(|it| Grantee::Account(it.standing.owner)).collect(),
            shows_people: service.people.is_some(),
        })
    }
}
