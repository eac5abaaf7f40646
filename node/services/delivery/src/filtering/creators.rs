//! Records who adds an address to the filters or the identities of somebody else's account, and decides whether mail may still go
//! there (DESIGN D53).
//!
//! Invariants
//! - The creator is recorded before the change, so a crash never leaves a target without one.
//! - A target keeps its creator however others edit the scripts. Only removing it and adding it again gives it a new one.
//! - The creator's right is checked at each use, so it does not matter by which command, date or copy it has ended.
//! - An address that has changed hands gets mail only if it was added after that. Each use checks this too.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{Directory, Read, RoleAssignment, Unavailable};
use mail_model::{AccountId, Address, Level, Rights};
use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::query::ScriptList;
use mailstore::record::{Creators, Target};
use mailstore::{Account, StoreError};
use node_base::clock::now_ms;
use tokio::task::spawn_blocking;

use super::reachable::{self, ReadScript};
use super::{Filters, Runner, settings};
use crate::DeliveryContext;

/// Whether somebody who has added `target` to the account of `owner` has since lost the right to do so.
///
/// # Errors
/// When the directory does not answer.
pub async fn is_suspended(
    directory: &Directory,
    owner: AccountId,
    creators: &Creators,
    target: &Target,
) -> Result<bool, Unavailable> {
    let Some(creators) = creators.get(target).filter(|all| !all.is_empty()) else {
        return Ok(false);
    };
    // Only a reply that finds something is checked for its age, so the reads below must be no older than this one.
    let directory = directory.monotonic();
    let record = directory.account(owner, Read::Recent).await?;
    for creator in creators {
        let person = directory.account(creator.account, Read::Recent).await?;
        let has_right = if creator.is_by_role.is_some() {
            let roles = directory.roles_of(creator.account, Read::Recent).await?;
            (record.as_ref()).is_some_and(|owner| RoleAssignment::administer(&roles, &owner.addresses))
        } else {
            let standing = directory.standing(creator.account, owner, now_ms(), Read::Recent);
            (standing.await?).is_some_and(|standing| standing.rights.contains(Rights::PRESET_MANAGE))
        };
        let is_active = person.is_some_and(|person| person.may_act_elsewhere(creator.created_ms, now_ms()));
        if !is_active || !has_right {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether `target` was added while its address belonged to an account that no longer has it.
async fn is_for_former_holder(
    directory: &Directory,
    creators: &Creators,
    target: &Target,
) -> Result<bool, Unavailable> {
    let Some((address, reused)) = target.as_reused() else {
        return Ok(false);
    };
    let chosen_ms = creators
        .get(&reused)
        .into_iter()
        .flatten()
        .map(|creator| creator.created_ms)
        .max();
    let released_ms = release_time(directory, address).await?;
    Ok(released_ms.is_some() && chosen_ms <= released_ms)
}

/// Whether `target` gets no mail, for either of the two reasons above.
///
/// # Errors
/// When the directory does not answer.
pub async fn is_inactive(
    directory: &Directory,
    owner: AccountId,
    creators: &Creators,
    target: &Target,
) -> Result<bool, Unavailable> {
    Ok(is_suspended(directory, owner, creators, target).await?
        || is_for_former_holder(directory, creators, target).await?)
}

/// Whether the forwarding to `to` in the settings of `list` gets no mail.
///
/// # Errors
/// When the directory does not answer.
pub async fn is_forwarding_inactive(
    directory: &Directory,
    owner: AccountId,
    list: &ScriptList,
    to: &str,
) -> Result<bool, StoreError> {
    let (creators, target) = (list.creators.clone().unwrap_or_default(), filter_target(to));
    let is_inactive = Box::pin(is_inactive(directory, owner, &creators, &target)).await;
    is_inactive.map_err(unavailable)
}

/// [`is_suspended`] for the address of a redirect. One that no stored script has counts as [`Target::Computed`].
pub(super) async fn is_redirect_suspended(
    runner: Runner<'_>,
    account: &Account,
    creators: &Creators,
    to: &str,
) -> Result<bool, StoreError> {
    let mut target = filter_target(to);
    if creators.contains_key(&Target::Computed) {
        let list = account.scripts(Freshness::Seen).await?;
        if !stored_targets(runner.filters, account, &list).await?.contains(&target) {
            target = Target::Computed;
        }
    }
    let is_suspended = is_suspended(runner.directory, account.id(), creators, &target).await;
    is_suspended.map_err(unavailable)
}

/// [`is_for_former_holder`] for the address of a redirect. An address that a script computes was chosen for nobody in particular.
pub(super) async fn redirects_to_former_holder(
    runner: Runner<'_>,
    account: &Account,
    to: &str,
) -> Result<bool, StoreError> {
    let (directory, target) = (runner.directory, filter_target(to));
    // Most addresses have never changed hands, and need no read of the scripts.
    let is_released = is_for_former_holder(directory, &Creators::new(), &target).await;
    if !is_released.map_err(unavailable)? {
        return Ok(false);
    }
    let list = account.scripts(Freshness::Seen).await?;
    let creators = list.creators.clone().unwrap_or_default();
    let is_inherited = is_for_former_holder(directory, &creators, &target).await;
    Ok(is_inherited.map_err(unavailable)? && stored_targets(runner.filters, account, &list).await?.contains(&target))
}

async fn release_time(directory: &Directory, address: &str) -> Result<Option<u64>, Unavailable> {
    match Address::new(address) {
        Ok(address) => directory.release_time(&address, Read::Local).await,
        Err(_) => Ok(None),
    }
}

fn unavailable(error: Unavailable) -> StoreError {
    StoreError::Unavailable(error.to_string())
}

/// The targets of the forwarding and of all stored scripts, whether or not they run.
///
/// # Errors
/// See [`StoreError`].
pub async fn stored_targets(
    filters: &Filters,
    account: &Account,
    list: &ScriptList,
) -> Result<BTreeSet<Target>, StoreError> {
    let names = Vec::from_iter(list.scripts.iter().map(|(name, _)| name.clone()));
    let mut targets = targets_of(&reachable::read(filters, account, list, names, None).await?);
    targets.extend(forwarding_of(list)?);
    Ok(targets)
}

fn targets_of(scripts: &BTreeMap<String, ReadScript>) -> BTreeSet<Target> {
    let compiled = scripts.values().filter_map(|script| script.compiled.as_ref());
    let addresses = compiled.flat_map(sieve::Script::redirect_addresses);
    addresses
        .map(|address| address.map_or(Target::Computed, |address| filter_target(&address)))
        .collect()
}

fn forwarding_of(list: &ScriptList) -> Result<Option<Target>, StoreError> {
    Ok(settings::decode(list)?
        .forward
        .map(|forward| filter_target(&forward.to)))
}

/// The same for every spelling of an address, such as `Ann <ANN@example.org>`.
pub(super) fn filter_target(address: &str) -> Target {
    let (to, keeps_copy) = (address.to_owned(), false);
    let parsed = sieve::Forward { to, keeps_copy }.mailbox();
    Target::Filter(parsed.map_or_else(|_| address.to_lowercase(), |mailbox| mailbox.to_string().to_lowercase()))
}

/// Records the user of `account` as the creator of `added`, and which of its addresses have had another holder, if the level allows
/// it.
///
/// # Errors
/// See [`StoreError`].
pub async fn record(directory: &Directory, account: &Account, added: Vec<Target>) -> Result<(), StoreError> {
    if added.is_empty() || !records_creators(account) {
        return Ok(());
    }
    let mut targets = reused_among(directory, &added).await?;
    // What the owner adds has no creator, and only replaces an older record.
    if account.is_shared() || account.scripts(Freshness::Seen).await?.creators.is_some() {
        targets.extend(added);
    }
    if targets.is_empty() {
        return Ok(());
    }
    account.change_scripts(ScriptChange::RecordCreator(targets), None).await
}

/// Call it before an import stores a script. Its addresses are meant for their present holders.
///
/// # Errors
/// See [`StoreError`].
pub async fn record_import(directory: &Directory, account: &Account, source: &[u8]) -> Result<(), StoreError> {
    if !records_creators(account) {
        return Ok(());
    }
    let (source, language) = (source.to_vec(), sieve::Language::at(Level::ONE_ZERO, true));
    let compiled = spawn_blocking(move || sieve::Script::compile_imported(&source, language).ok()).await;
    let addresses = compiled.ok().flatten().map(|script| script.redirect_addresses());
    let targets = Vec::from_iter(
        addresses
            .iter()
            .flatten()
            .flatten()
            .map(|address| filter_target(address)),
    );
    let reused = reused_among(directory, &targets).await?;
    if reused.is_empty() {
        return Ok(());
    }
    account.change_scripts(ScriptChange::RecordCreator(reused), None).await
}

async fn reused_among(directory: &Directory, targets: &[Target]) -> Result<Vec<Target>, StoreError> {
    let mut found = Vec::new();
    for target in targets {
        if let Some((address, reused)) = target.as_reused()
            && release_time(directory, address).await.map_err(unavailable)?.is_some()
        {
            found.push(reused);
        }
    }
    Ok(found)
}

fn records_creators(account: &Account) -> bool {
    account.store().level(account.group()) >= Level::ONE_ZERO
}

/// Records an administrator as the creator of those of `added` that lead to their own account.
async fn record_administrator(
    directory: &Directory,
    account: &Account,
    person: AccountId,
    added: &[Target],
) -> Result<(), StoreError> {
    let mut own = Vec::new();
    for target in added {
        if let Target::Filter(address) = target
            && let Ok(address) = Address::new(address)
            && directory.holder_of(&address, Read::Fresh).await.map_err(unavailable)? == Some(person)
        {
            own.push(target.clone());
        }
    }
    if own.is_empty() {
        return Ok(());
    }
    (account.change_scripts(ScriptChange::RecordAdministrator(person, own), None)).await
}

/// [`Account::change_scripts`], with the creator of the targets that it adds. `administrator` is the person who uses a role for it.
pub(super) async fn change_scripts(
    context: &DeliveryContext,
    account: &Account,
    administrator: Option<AccountId>,
    change: ScriptChange,
    expected_version: Option<u64>,
) -> Result<(), StoreError> {
    if !records_creators(account) {
        return account.change_scripts(change, expected_version).await;
    }
    let (filters, list) = (&context.filters, account.scripts(Freshness::Seen).await?);
    let added = Box::pin(added_targets(filters, account, &list, &change)).await?;
    Box::pin(record(&context.directory, account, added.clone())).await?;
    if let Some(person) = administrator {
        Box::pin(record_administrator(&context.directory, account, person, &added)).await?;
    }
    account.change_scripts(change, expected_version).await?;
    if list.creators.is_some_and(|all| all.contains_key(&Target::Computed))
        && let Err(error) = Box::pin(forget_computed(filters, account)).await
    {
        tracing::debug!(account = %account.id(), %error, "failed to check for computed addresses, will retry at the next change");
    }
    Ok(())
}

async fn added_targets(
    filters: &Filters,
    account: &Account,
    list: &ScriptList,
    change: &ScriptChange,
) -> Result<Vec<Target>, StoreError> {
    let old = stored_targets(filters, account, list).await?;
    let mut new = match change {
        ScriptChange::Put(name, source)
        | ScriptChange::PutActive(name, source)
        | ScriptChange::PutLegacy(name, source) => {
            let (name, source) = (name.as_str(), source.0.as_slice());
            let scripts = reachable::read(filters, account, list, vec![name.to_owned()], Some((name, source)));
            let mut targets = targets_of(&scripts.await?);
            targets.extend(old.get(&Target::Computed).cloned());
            targets
        }
        ScriptChange::SetSettings(settings) => {
            let changed = ScriptList {
                settings: settings.clone(),
                ..ScriptList::default()
            };
            BTreeSet::from_iter(forwarding_of(&changed)?)
        }
        ScriptChange::Delete(_)
        | ScriptChange::Rename(..)
        | ScriptChange::Activate(_)
        | ScriptChange::RecordCreator(_)
        | ScriptChange::RecordAdministrator(..)
        | ScriptChange::RestoreCreators(_)
        | ScriptChange::ForgetComputed => BTreeSet::new(),
    };
    new.retain(|target| *target == Target::Computed || !old.contains(target));
    Ok(new.into_iter().collect())
}

async fn forget_computed(filters: &Filters, account: &Account) -> Result<(), StoreError> {
    let list = account.scripts(Freshness::Seen).await?;
    if stored_targets(filters, account, &list)
        .await?
        .contains(&Target::Computed)
    {
        return Ok(());
    }
    account
        .change_scripts(ScriptChange::ForgetComputed, Some(list.version))
        .await
}
