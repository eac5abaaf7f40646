//! The roles that the settings give by address: owners, moderators and accepted senders.

use std::collections::BTreeMap;

use cluster_directory::Directory;
use mail_model::Address;
use mailing_list::{Binding, Member, MemberKey};
use mailstore::record::SETTINGS_RECORD;
use node_base::clock::now_ms;

use super::holder::{Holder, StoredRole, new_bindings};
use crate::records::{self, Head};
use crate::txn::Txn;
use crate::{List, ListError, Missing};

/// An address in a setting, as it is stored.
#[derive(Clone)]
pub(crate) struct NamedRole {
    pub(crate) key: &'static str,
    pub(crate) address: Address,
    pub(crate) holder: Holder,
}

impl List {
    /// Reads the settings for a change, and [updates](Self::update_head) them.
    pub(crate) async fn current_head(&self, txn: &mut Txn) -> Result<(Head, Vec<NamedRole>), ListError> {
        let head = txn.get(SETTINGS_RECORD).await?;
        let mut head = head.ok_or(ListError::NotFound(Missing::List))?;
        let roles = Box::pin(self.update_head(&mut head)).await?;
        Ok((head, roles))
    }

    /// Stores settings that come from [`Self::current_head`].
    pub(crate) async fn put_head(&self, txn: &mut Txn, head: &mut Head) -> Result<(), ListError> {
        Box::pin(bind_named(&self.context().directory, head)).await?;
        txn.put(SETTINGS_RECORD, &*head);
        Ok(())
    }

    /// Gives each role in `head` the present address of its holder, and drops those that are nobody's. Returns all as they were.
    pub(crate) async fn update_head(&self, head: &mut Head) -> Result<Vec<NamedRole>, ListError> {
        let named = head.settings.named();
        let mut stored = Vec::with_capacity(named.len());
        let join_times = self.join_times(head, &named).await?;
        for (_, address) in &named {
            stored.push(StoredRole {
                address,
                binding: head
                    .roles
                    .as_ref()
                    .and_then(|roles| roles.bindings.get(address).copied()),
                is_unmigrated: head.roles.is_none(),
                given_ms: Some(self.given_ms(head, join_times.get(address).copied())),
            });
        }
        let holders = self.holders(&stored).await?;
        let roles = Vec::from_iter(
            named
                .into_iter()
                .zip(holders)
                .map(|((key, address), holder)| NamedRole { key, address, holder }),
        );
        if self.role_context.has_bindings {
            apply_holders(head, &roles);
        }
        Ok(roles)
    }

    /// When the named addresses became members. The settings have no times, so these stand in while the roles have no bindings.
    async fn join_times(
        &self,
        head: &Head,
        named: &[(&'static str, Address)],
    ) -> Result<BTreeMap<Address, u64>, ListError> {
        if head.roles.is_some() || !self.role_context.has_bindings {
            return Ok(BTreeMap::new());
        }
        let names = Vec::from_iter(
            named
                .iter()
                .map(|(_, address)| records::member(&MemberKey::of(address))),
        );
        let mut members: Vec<Member> = self.records(&names).await?;
        members.retain(|member| !member.is_from_team);
        Ok(members
            .into_iter()
            .map(|member| (member.address, member.joined_ms))
            .collect())
    }

    /// See [`StoredRole::given_ms`].
    fn given_ms(&self, head: &Head, joined_ms: Option<u64>) -> (u64, u64) {
        let latest_ms = joined_ms.unwrap_or(u64::MAX);
        match (&head.roles, self.role_context.origin) {
            (Some(roles), _) => (roles.checked_ms, latest_ms),
            // The list may have been recreated for the restore.
            (None, Some(origin)) => (0, latest_ms.min(origin.time_ms)),
            (None, None) => (self.role_context.list_created_ms, latest_ms),
        }
    }
}

fn apply_holders(head: &mut Head, roles: &[NamedRole]) {
    let (mut addresses, mut bindings) = (BTreeMap::new(), BTreeMap::new());
    for role in roles {
        if let Some(present) = role.holder.address(&role.address) {
            addresses.insert(&role.address, present.clone());
            bindings.extend(role.holder.binding().map(|binding| (present.clone(), binding)));
        }
    }
    head.settings.replace_named(|stored| addresses.get(stored).cloned());
    head.roles.get_or_insert_default().bindings = bindings;
}

/// Binds the addresses that are new in the settings, and forgets those that are gone. Does nothing for a list without bindings.
pub(crate) async fn bind_named(directory: &Directory, head: &mut Head) -> Result<(), ListError> {
    let Some(roles) = &mut head.roles else {
        return Ok(());
    };
    let (mut bindings, mut unbound) = (BTreeMap::<Address, Binding>::new(), Vec::new());
    for (_, address) in head.settings.named() {
        match roles.bindings.get(&address) {
            Some(binding) => bindings.extend([(address, *binding)]),
            None => unbound.push(address),
        }
    }
    roles.checked_ms = now_ms();
    let found = new_bindings(directory, &unbound).await?;
    for (address, binding) in unbound.into_iter().zip(found) {
        bindings.extend(binding.map(|binding| (address, binding)));
    }
    roles.bindings = bindings;
    Ok(())
}
