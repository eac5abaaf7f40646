//! Finds, moves and ends the roles of one person in one list.

use std::collections::BTreeSet;

use cluster_directory::{Account, Directory, Read, Unavailable};
use mail_model::{AccountId, Address, Rights, SendRight};
use mailing_list::{Member, MemberKey};
use node_base::clock::now_ms;

use super::holder::Holder;
use super::named::NamedRole;
use crate::limits::{INDEXED_MEMBERSHIPS_MAX, MEMBERS_PER_ENTRY};
use crate::records::{self, decode};
use crate::txn::Attempts;
use crate::{List, ListError};

/// What somebody is to a list. Each role has the rights of those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Nothing.
    Stranger,
    /// A member.
    Member,
    /// A moderator.
    Moderator,
    /// An owner.
    Owner,
}

/// Somebody who may have roles.
#[derive(Clone, Debug, Default)]
pub struct Principal {
    /// Their account here, which has the roles that are bound to it.
    pub account: Option<AccountId>,
    /// Their addresses, which have the roles without a binding. The primary one comes first.
    pub addresses: Vec<Address>,
}

impl Principal {
    /// An account with all the addresses that it holds.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn of_account(directory: &Directory, id: AccountId, account: &Account) -> Result<Self, Unavailable> {
        let mut addresses = directory.identities(id, Read::Local).await?;
        addresses.retain(|address| !account.addresses.contains(address));
        Ok(Self {
            account: Some(id),
            addresses: [&account.addresses[..], &addresses[..]].concat(),
        })
    }

    fn has(&self, address: &Address, holder: &Holder) -> bool {
        match holder {
            Holder::Address | Holder::AddressOnly => self.addresses.contains(address),
            Holder::Account(id) | Holder::Moved(id, _) | Holder::Removed(id) => self.account == Some(*id),
            Holder::Doubtful => false,
        }
    }

    /// Those of `roles` that are theirs.
    pub(super) fn named<'a>(&self, roles: &'a [NamedRole]) -> Vec<&'a NamedRole> {
        Vec::from_iter(roles.iter().filter(|role| self.has(&role.address, &role.holder)))
    }

    /// The records of their requests to join.
    pub(super) fn request_names(&self) -> Vec<String> {
        Vec::from_iter(
            self.addresses
                .iter()
                .map(|address| records::request(&MemberKey::of(address))),
        )
    }

    /// The records by which their memberships are found: those of the addresses, and then the index of the account.
    pub(super) fn record_names(&self) -> Vec<String> {
        let members = self
            .addresses
            .iter()
            .map(|address| records::member(&MemberKey::of(address)));
        Vec::from_iter(members.chain(self.account.map(records::account)))
    }
}

impl List {
    /// The highest role of somebody who has proved who they are. Nobody can sign in as a shared account, so its roles count for
    /// the people who may read all of it and send from its address.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn role_of(&self, person: &Principal) -> Result<Role, ListError> {
        let mut role = Box::pin(self.own_role_of(person)).await?;
        let Some(account) = person.account else {
            return Ok(role);
        };
        let directory = &self.context().directory;
        let standings = Box::pin(directory.standings(account, now_ms(), Read::Local)).await?;
        for standing in standings {
            if standing.kind.is_shared()
                && standing.send != SendRight::None
                && standing.rights.contains(Rights::PRESET_READ)
                && let Some(shared) = Box::pin(self.principal_of(standing.owner)).await?
            {
                role = role.max(Box::pin(self.own_role_of(&shared)).await?);
            }
        }
        Ok(role)
    }

    async fn own_role_of(&self, person: &Principal) -> Result<Role, ListError> {
        if self.is_named(person, "owners") {
            Ok(Role::Owner)
        } else if self.is_named(person, "moderators") {
            Ok(Role::Moderator)
        } else if self.memberships(person).await?.is_empty() {
            Ok(Role::Stranger)
        } else {
            Ok(Role::Member)
        }
    }

    /// The memberships that count now. One from the team ends with the membership in the team, not with the next comparison.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn memberships(&self, person: &Principal) -> Result<Vec<Member>, ListError> {
        let mut members = Box::pin(self.stored_memberships(person)).await?;
        if members.iter().any(|member| member.is_from_team) {
            let team = Box::pin(self.team_accounts()).await?;
            let is_in_team = person.account.is_some_and(|id| team.contains(&id));
            members.retain(|member| is_in_team || !member.is_from_team);
        }
        Ok(members)
    }

    /// Removes a person from the settings, the members and the requests to join.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn end_roles(&self, person: &Principal) -> Result<(), ListError> {
        Box::pin(self.replace_addresses(person, &|_| None)).await
    }

    /// Gives the roles that a person has under the address `old`, with or without a `+detail`, the address `new`.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn move_roles(&self, person: &Principal, old: &Address, new: &Address) -> Result<(), ListError> {
        let replacement = |address: &Address| match address.split_detail() {
            _ if address == old => Some(new.clone()),
            Some((base, detail)) if base == *old => {
                let with_detail = Address::of(&format!("{}+{detail}", new.local()), new.domain().clone());
                Some(with_detail.unwrap_or_else(|_| new.clone()))
            }
            _ => Some(address.clone()),
        };
        Box::pin(self.replace_addresses(person, &replacement)).await
    }

    /// Whether a setting names the person.
    pub(crate) fn is_named(&self, person: &Principal, key: &str) -> bool {
        person.named(&self.named).iter().any(|role| role.key == key)
    }

    /// Whoever has proved `address` by mail. From level 23 on, `None` for a locked, expired or disabled account.
    pub(crate) async fn principal_at(&self, address: &Address) -> Result<Option<Principal>, ListError> {
        let person = match Box::pin(self.context().directory.holder_of(address, Read::Local)).await? {
            Some(id) => self.principal_of(id).await?,
            None => Some(Principal::default()),
        };
        Ok(person.map(|mut person| {
            person.addresses.retain(|other| other != address);
            person.addresses.insert(0, address.clone());
            person
        }))
    }

    /// Like [`Self::principal_at`], for an account.
    pub(crate) async fn principal_of(&self, id: AccountId) -> Result<Option<Principal>, ListError> {
        let directory = &self.context().directory;
        let has_roles = |account: &Account| !self.role_context.has_bindings || account.allows_sessions(now_ms());
        match directory.account(id, Read::Local).await?.filter(has_roles) {
            Some(account) => Ok(Some(Principal::of_account(directory, id, &account).await?)),
            None => Ok(None),
        }
    }

    /// The person's records, in the order of their addresses.
    pub(super) async fn stored_memberships(&self, person: &Principal) -> Result<Vec<Member>, ListError> {
        let candidates = self.candidates(person).await?;
        self.own_records(person, candidates).await
    }

    /// The members that have one of the person's addresses, or are bound to the person's account.
    pub(super) async fn candidates(&self, person: &Principal) -> Result<Vec<Member>, ListError> {
        let mut values = self.account.list_records(&person.record_names()).await?;
        let index = values.split_off(person.addresses.len()).pop().flatten();
        let mut keys: BTreeSet<String> = index.as_ref().map(decode).transpose()?.unwrap_or_default();
        let mut members = Vec::new();
        for value in values.iter().flatten() {
            let member: Member = decode(value)?;
            keys.remove(member.key().as_str());
            members.push(member);
        }
        let names = Vec::from_iter(
            keys.iter()
                .filter_map(|key| Some(records::member(&MemberKey::in_token(key)?))),
        );
        members.extend(self.records::<Member>(&names).await?);
        Ok(members)
    }

    /// The person's requests to join that wait for a moderator.
    pub(super) async fn own_requests(&self, person: &Principal) -> Result<Vec<Member>, ListError> {
        let requests = self.records(&person.request_names()).await?;
        self.own_records(person, requests).await
    }

    async fn own_records(&self, person: &Principal, members: Vec<Member>) -> Result<Vec<Member>, ListError> {
        let holders = self.member_holders(&members).await?;
        let own = members
            .into_iter()
            .zip(holders)
            .filter(|(member, holder)| person.has(&member.address, holder));
        Ok(Vec::from_iter(own.map(|(member, _)| member)))
    }

    /// Gives each of the person's roles the address that `replacement` returns, or ends it.
    async fn replace_addresses(
        &self,
        person: &Principal,
        replacement: &(dyn Fn(&Address) -> Option<Address> + Sync),
    ) -> Result<(), ListError> {
        let mut attempts = Attempts::default();
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let (mut head, roles) = self.current_head(&mut txn).await?;
            let mut own = BTreeSet::new();
            for role in person.named(&roles) {
                own.extend(role.holder.address(&role.address).cloned());
            }
            head.settings.replace_named(|address| {
                if own.contains(address) {
                    replacement(address)
                } else {
                    Some(address.clone())
                }
            });
            self.put_head(&mut txn, &mut head).await?;
            for request in Box::pin(self.own_requests(person)).await? {
                if replacement(&request.address).is_none() {
                    txn.delete(records::request(&request.key()));
                }
            }
            let mut members = self.stored_memberships(person).await?;
            members.retain(|member| replacement(&member.address).as_ref() != Some(&member.address));
            let is_complete = members.len() <= MEMBERS_PER_ENTRY;
            members.truncate(MEMBERS_PER_ENTRY);
            for member in members {
                match (txn.member(&member.key()).await?, replacement(&member.address)) {
                    (Some(member), Some(address)) => Box::pin(self.move_member(&mut txn, member, address)).await?,
                    (Some(member), None) => txn.delete_member(&member).await?,
                    (None, _) => {}
                }
            }
            // Those that an alias has passed on still have the person's binding.
            let mut passed_on = self.candidates(person).await?;
            passed_on.retain(|member| member.account().is_some() && member.account() == person.account);
            passed_on.truncate(INDEXED_MEMBERSHIPS_MAX);
            Box::pin(self.update_members(&mut txn, passed_on)).await?;
            if attempts.commit(txn).await? && is_complete {
                return Ok(());
            }
        }
    }
}
