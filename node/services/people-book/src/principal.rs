//! Everybody who can own shared data or be given rights: people, shared accounts, teams, and everyone.
//!
//! Invariant: the list depends only on the directory, so it has the same order and tag at every node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{AccountState, AccountSummary, Directory, TeamSummary, Unavailable};
use mail_message::fold_ignoring_accents;
use mail_model::{Address, Grantee};
use mailstore::derive_id;

use crate::cache::{Cache, Follower, Update, load_accounts, load_teams};

/// What a principal is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrincipalKind {
    /// Somebody who logs in.
    Person,
    /// An account without credentials.
    SharedAccount,
    /// A team, or everyone.
    Group,
}

/// One entry of the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Principal {
    /// Who it is.
    pub grantee: Grantee,
    /// What it is.
    pub kind: PrincipalKind,
    /// The name that people see; never empty.
    pub name: String,
    /// The name, folded for searching and sorting.
    pub folded_name: String,
    /// What a team is for; may be empty.
    pub description: String,
    /// The primary address comes first.
    pub addresses: Vec<Address>,
    /// Whether lists of people leave it out: it is hidden, or not active.
    pub is_hidden: bool,
}

impl Principal {
    fn new(grantee: Grantee, kind: PrincipalKind, name: String, addresses: Vec<Address>) -> Self {
        Self {
            grantee,
            kind,
            folded_name: fold_ignoring_accents(&name),
            name,
            description: String::new(),
            addresses,
            is_hidden: false,
        }
    }

    fn of_account(account: &AccountSummary) -> Option<Self> {
        if account.kind.is_list() || account.state == AccountState::Creating {
            return None;
        }
        let (person, address) = (account.person.as_ref(), account.addresses.first()?);
        let name = person.map(|person| person.name.clone()).filter(|name| !name.is_empty());
        let kind = if account.kind.is_shared() {
            PrincipalKind::SharedAccount
        } else {
            PrincipalKind::Person
        };
        let name = name.unwrap_or_else(|| address.to_string());
        Some(Self {
            is_hidden: account.state != AccountState::Active || person.is_some_and(|person| person.is_hidden),
            ..Self::new(Grantee::Account(account.account), kind, name, account.addresses.clone())
        })
    }

    /// The tag of a list is the exclusive or of these, so a change need not hash the other entries.
    fn hash(&self) -> u128 {
        u128::from_be_bytes(derive_id(&[format!("{self:?}").as_bytes()]))
    }

    fn order(&self) -> (&str, Grantee) {
        (self.folded_name.as_str(), self.grantee)
    }

    fn of_team(TeamSummary { team, addresses, .. }: TeamSummary) -> Self {
        Self {
            description: team.description,
            ..Self::new(Grantee::Team(team.uuid), PrincipalKind::Group, team.name, addresses)
        }
    }
}

/// The list at one moment.
#[derive(Clone, Debug)]
pub struct Principals {
    /// Ordered by name.
    pub list: Vec<Principal>,
    /// The hash of the list.
    pub tag: [u8; 16],
    folded_names: BTreeMap<Grantee, String>,
    teams: BTreeSet<Grantee>,
}

impl Principals {
    /// The entry of one grantee.
    #[must_use]
    pub fn get(&self, grantee: Grantee) -> Option<&Principal> {
        self.list.get(self.index_of(grantee)?)
    }

    fn index_of(&self, grantee: Grantee) -> Option<usize> {
        let order = (self.folded_names.get(&grantee)?.as_str(), grantee);
        Some(self.list.partition_point(|other| other.order() < order))
    }

    async fn load(directory: &Directory) -> Result<Self, Unavailable> {
        let mut list = load_accounts(directory, Principal::of_account).await?;
        let mut teams = BTreeSet::new();
        for team in load_teams(directory).await? {
            let principal = Principal::of_team(team);
            teams.insert(principal.grantee);
            list.push(principal);
        }
        let everyone = Principal::new(
            Grantee::Everyone,
            PrincipalKind::Group,
            "Everyone".to_owned(),
            Vec::new(),
        );
        list.push(everyone);
        list.sort_unstable_by(|one, other| one.order().cmp(&other.order()));
        let tag = list.iter().fold(0_u128, |tag, principal| tag ^ principal.hash());
        let folded_name = |principal: &Principal| (principal.grantee, principal.folded_name.clone());
        Ok(Self {
            tag: tag.to_be_bytes(),
            folded_names: list.iter().map(folded_name).collect(),
            teams,
            list,
        })
    }

    /// Adds, replaces or removes the entry of `grantee`.
    fn set(&mut self, grantee: Grantee, new: Option<Principal>) {
        if self.get(grantee) == new.as_ref() {
            return;
        }
        let mut tag = u128::from_be_bytes(self.tag);
        if let Some(index) = self.index_of(grantee) {
            tag ^= self.list.remove(index).hash();
            self.folded_names.remove(&grantee);
        }
        if let Some(principal) = new {
            tag ^= principal.hash();
            self.folded_names.insert(grantee, principal.folded_name.clone());
            let index = self.list.partition_point(|other| other.order() < principal.order());
            self.list.insert(index, principal);
        }
        self.tag = tag.to_be_bytes();
    }
}

impl Follower for Principals {
    const HAS_TEAMS: bool = true;

    fn size(&self) -> usize {
        self.list.len()
    }

    fn apply(&mut self, update: Update) {
        for id in update.ids {
            let summary = update.accounts.iter().find(|summary| summary.account == id);
            self.set(Grantee::Account(id), summary.and_then(Principal::of_account));
        }
        let mut removed = std::mem::take(&mut self.teams);
        for principal in update.teams.into_iter().map(Principal::of_team) {
            removed.remove(&principal.grantee);
            self.teams.insert(principal.grantee);
            self.set(principal.grantee, Some(principal));
        }
        for grantee in removed {
            self.set(grantee, None);
        }
    }
}

/// Loads the list when a client asks for it, and then follows the changes to persons and teams. Cheap to clone.
#[derive(Clone, Default)]
pub struct PrincipalBook(Arc<Cache<Principals>>);

impl PrincipalBook {
    /// The list as this node's replica of the directory has it. Cancel safe.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn principals(&self, directory: &Directory) -> Result<Arc<Principals>, Unavailable> {
        let directory = &directory.monotonic();
        self.0.get(directory, Box::pin(Principals::load(directory))).await
    }
}
