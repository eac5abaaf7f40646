//! Everybody who can own shared data or be given rights: people, shared accounts, teams, and everyone.
//!
//! Invariant: the list depends only on the directory, so it has the same order and tag at every node.

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_directory::{AccountState, AccountSummary, Directory, Read, TeamSummary, Unavailable};
use mail_message::fold_ignoring_accents;
use mail_model::{Address, Grantee};
use mailstore::derive_id;

use crate::cache::{Cache, load_accounts};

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
#[derive(Debug)]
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
        let kind = match account.kind.is_shared() {
            true => PrincipalKind::SharedAccount,
            false => PrincipalKind::Person,
        };
        let name = name.unwrap_or_else(|| address.to_string());
        Some(Self {
            is_hidden: account.state != AccountState::Active || person.is_some_and(|person| person.is_hidden),
            ..Self::new(Grantee::Account(account.account), kind, name, account.addresses.clone())
        })
    }

    fn of_team(TeamSummary { team, addresses, .. }: TeamSummary) -> Self {
        Self {
            description: team.description,
            ..Self::new(Grantee::Team(team.uuid), PrincipalKind::Group, team.name, addresses)
        }
    }
}

/// The list at one moment.
#[derive(Debug)]
pub struct Principals {
    /// Ordered by name.
    pub list: Vec<Principal>,
    /// The hash of the list.
    pub tag: [u8; 16],
    indexes: BTreeMap<Grantee, usize>,
}

impl Principals {
    /// The entry of one grantee.
    #[must_use]
    pub fn get(&self, grantee: Grantee) -> Option<&Principal> {
        self.list.get(*self.indexes.get(&grantee)?)
    }

    async fn load(directory: &Directory) -> Result<Self, Unavailable> {
        let (mut list, mut after) = (load_accounts(directory, Principal::of_account).await?, None);
        loop {
            let page = directory.teams(after, Read::Local).await?;
            after = page
                .rows
                .last()
                .filter(|_| page.has_more)
                .map(|row| row.team.name.clone());
            list.extend(page.rows.into_iter().map(Principal::of_team));
            if after.is_none() {
                break;
            }
        }
        let everyone = Principal::new(
            Grantee::Everyone,
            PrincipalKind::Group,
            "Everyone".to_owned(),
            Vec::new(),
        );
        list.push(everyone);
        list.sort_by(|one, other| (&one.folded_name, one.grantee).cmp(&(&other.folded_name, other.grantee)));
        let add = |tag: [u8; 16], principal: &Principal| derive_id(&[&tag[..], format!("{principal:?}").as_bytes()]);
        Ok(Self {
            tag: list.iter().fold([0; 16], add),
            indexes: list.iter().map(|principal| principal.grantee).zip(0..).collect(),
            list,
        })
    }
}

/// Loads the list when a client asks for it, and keeps it until a person or a team changes. Cheap to clone.
#[derive(Clone, Default)]
pub struct PrincipalBook(Arc<Cache<Principals>>);

impl PrincipalBook {
    /// The list as this node's replica of the directory has it. Cancel safe.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn principals(&self, directory: &Directory) -> Result<Arc<Principals>, Unavailable> {
        self.0.get(directory, Box::pin(Principals::load(directory))).await
    }
}
