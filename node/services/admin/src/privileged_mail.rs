//! Finds where people with roles have sent or shared their own mail, for the check of a caller with fewer privileges.
//!
//! Forwardings that an administrator sets are in the directory. A person's own forwarding, filters and shared folders are in that
//! person's group, so the check fails temporarily while that group is down.

use std::collections::BTreeSet;

use admin_api::Privileges;
use cluster_directory::{Read, ResolveError, RoleHolder, Target};
use delivery::filtering::creators::running_targets;
use mail_model::{AccountId, Address, Grantee, Mailbox};
use mailstore::Account;
use mailstore::front::Freshness;
use mailstore::record::{Collection, Target as ScriptTarget};

use crate::CallContext;
use crate::alias_members::AliasMembers;
use crate::failure::ApiError;
use crate::privileges::role_and_scope;

/// The accounts, aliases and teams that get mail from the own forwarding or filters of somebody with privileges beyond `ours`.
pub(crate) async fn recipients(node: &CallContext, ours: &Privileges) -> Result<BTreeSet<Target>, ApiError> {
    let mut members = AliasMembers::new(&node.directory);
    let mut roles = node.directory.roles(Read::Local).await?;
    roles.retain(|assignment| !ours.covers(&Privileges::of_roles([role_and_scope(assignment)])));
    let holders = roles.into_iter().map(|assignment| match assignment.holder {
        RoleHolder::Account(id) => Target::Account(id),
        RoleHolder::Team(name) => Target::Team(name),
    });
    let mut addresses = BTreeSet::new();
    for person in members.of_targets(holders.collect()).await? {
        addresses.extend(forwarding_addresses(node, person).await?);
    }
    let mut targets = Vec::new();
    for address in addresses {
        // Delivery also follows tags, catch-alls and the forwardings that administrators have set.
        match node.directory.resolve(&address).await {
            Ok(route) => {
                let of_accounts = route.accounts.iter().flat_map(|to| &to.forwarders);
                let forwarders = of_accounts.chain(route.remote.iter().flat_map(|to| &to.forwarders));
                targets.extend(forwarders.map(|forwarder| Target::Account(forwarder.account)));
                targets.extend(route.accounts.iter().map(|to| Target::Account(to.account)));
            }
            Err(ResolveError::Unavailable(error)) => return Err(error.into()),
            Err(_) => {}
        }
        targets.push(Target::Address(address));
    }
    Ok(members.reached_from(targets).await?)
}

/// Whether `grantee` has a right on a mail folder of `owner`.
pub(crate) async fn shares_folder(node: &CallContext, owner: AccountId, grantee: Grantee) -> Result<bool, ApiError> {
    let Some(account) = open(node, owner).await? else {
        return Ok(false);
    };
    let all = account.all_stored_grants(Freshness::Latest).await?;
    Ok(all
        .iter()
        .any(|(collection, grants)| matches!(collection, Collection::Mailbox(_)) && grants.contains_key(&grantee)))
}

async fn forwarding_addresses(node: &CallContext, person: AccountId) -> Result<Vec<Address>, ApiError> {
    let Some(account) = open(node, person).await? else {
        return Ok(Vec::new());
    };
    let list = account.scripts(Freshness::Latest).await?;
    let targets = Box::pin(running_targets(&node.delivery.filters, &account, &list)).await?;
    let addresses = targets.into_iter().filter_map(|target| match target {
        ScriptTarget::Filter(address) => Mailbox::parse(&address)?.address(),
        _ => None,
    });
    Ok(addresses.collect())
}

async fn open(node: &CallContext, id: AccountId) -> Result<Option<Account>, ApiError> {
    let record = node.directory.account(id, Read::Local).await?;
    Ok(record.map(|record| node.store.account(id, record.group)))
}
