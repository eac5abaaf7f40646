//! Imports accounts. Each row is compared with the directory, and only what differs is changed.
//!
//! Invariants
//! - An interrupted row is completed by importing it again. A new account becomes active only once it has its password, its login
//!   restrictions and its addresses. It can be disabled only after that.
//! - An import never replaces a password, and never removes an address or an account.

use std::collections::{BTreeMap, BTreeSet};

use admin_api::{
    AccountDetails, AccountSettings, CheckImport, Failure, Forwarding, ImportAccounts, ImportPlan, ImportRow,
};
use cluster_config::limits::IMPORT_ROWS_PER_CALL;
use cluster_directory::limits::{ACCOUNT_ADDRESSES_MAX, FORWARDING_TARGETS_MAX};
use cluster_directory::{
    AccountState, AccountSummary, AddAccount, AddAddress, Credential, DisableAccount, DomainKind, EnableAccount,
    FirstPassword, Identifier, NewAccount, OutboundSettings, Owner, PosixTrial, Read, Rejection, SetForwarding,
    SetQuota, Target,
};
use delivery::security_notice::SecurityChange;
use futures::{StreamExt, stream};
use mail_model::{AccountId, Address, Domain, Level, Secret};
use tokio::sync::Mutex;

use super::accounts::{set_store_quota, summary};
use super::aliases::{format_target, parse_members};
use super::failure::{ApiError, address, new_address};
use super::level::ensure_level;
use super::limits::IMPORT_CONCURRENCY;
use super::owner_notice::tell_owner;
use super::persons::{Difference, details};
use super::{CallContext, domain_limits, weak_passwords};

type Results = Vec<Result<ImportPlan, Failure>>;

pub(super) async fn check(node: CallContext, call: CheckImport) -> Result<Results, ApiError> {
    Importer::new(node, true).await?.run(call.rows).await
}

pub(super) async fn import(node: CallContext, call: ImportAccounts) -> Result<Results, ApiError> {
    Importer::new(node, false).await?.run(call.rows).await
}

struct Importer {
    node: CallContext,
    is_dry_run: bool,
    /// The cluster's level as this node knows it, which may be out of date.
    known_level: Level,
    domains: BTreeMap<Domain, DomainKind>,
    /// Passwords are hashed one at a time, so that logins do not queue behind the import.
    hashing: Mutex<()>,
}

/// The changes that one row needs.
struct Changes {
    address: Address,
    /// `None` if the account does not exist, or its creation was interrupted.
    existing: Option<AccountSummary>,
    settings: Difference,
    new_aliases: Vec<Address>,
    /// All addresses, and the quota, that the account is to have.
    addresses: Vec<Address>,
    quota_bytes: Option<u64>,
    /// The new targets, and whether a copy stays.
    forwarding: Option<(Vec<String>, bool)>,
    plan: ImportPlan,
}

impl Importer {
    async fn new(node: CallContext, is_dry_run: bool) -> Result<Self, ApiError> {
        let mut domains = BTreeMap::new();
        loop {
            let page = node
                .directory
                .domains(domains.keys().next_back().cloned(), Read::Fresh)
                .await?;
            domains.extend(page.rows.into_iter().map(|row| (row.domain, row.kind)));
            if !page.has_more {
                break;
            }
        }
        Ok(Self {
            known_level: node.directory.level(Read::Local).await?,
            node,
            is_dry_run,
            domains,
            hashing: Mutex::new(()),
        })
    }

    async fn run(&self, rows: Vec<ImportRow>) -> Result<Results, ApiError> {
        if rows.len() > IMPORT_ROWS_PER_CALL {
            return Err(ApiError::refused(format_args!(
                "one call imports at most {IMPORT_ROWS_PER_CALL} accounts"
            )));
        }
        let results = stream::iter(rows)
            .map(|row| Box::pin(self.import_row(row)))
            .buffered(IMPORT_CONCURRENCY);
        Ok(results
            .map(|result| result.map_err(ApiError::into_failure))
            .collect()
            .await)
    }

    async fn import_row(&self, row: ImportRow) -> Result<ImportPlan, ApiError> {
        let changes = self.compare(&row).await?;
        if !self.is_dry_run {
            self.apply(&row, &changes).await?;
            let ImportPlan { is_new, changes, .. } = &changes.plan;
            if *is_new || !changes.is_empty() {
                tracing::info!(address = row.address, is_new, ?changes, "account imported");
            }
        }
        Ok(changes.plan)
    }

    async fn compare(&self, row: &ImportRow) -> Result<Changes, ApiError> {
        let (node, address) = (&self.node, self.own_address(&row.address)?);
        let stored = match self.owner(Identifier::Address(address.clone())).await? {
            Some(Owner::Account(id)) => Some(summary(node, id).await?),
            Some(Owner::Alias) => return Err(ApiError::refused(format_args!("{address} is an alias, not an account"))),
            None => new_address(&row.address).map(|_| None)?,
        };
        if stored.as_ref().is_some_and(|stored| stored.kind.is_list()) {
            return Err(super::accounts::not_a_person(&row.address));
        }
        if stored.as_ref().is_some_and(|stored| stored.kind.is_shared()) {
            return Err(ApiError::refused(format_args!(
                "{address} is a shared account, not the account of a person"
            )));
        }
        if let Some(primary) = stored
            .as_ref()
            .and_then(|stored| stored.addresses.first())
            .filter(|primary| **primary != address)
        {
            return Err(ApiError::refused(format_args!(
                "{address} is an alias of {primary}; to update that account, write its first address"
            )));
        }
        let id = stored.as_ref().map(|stored| stored.account);
        id.map_or(Ok(()), |id| node.checked.confirm(id))?;
        let zone = &node.delivery.zone;
        let current = stored
            .as_ref()
            .map_or_else(AccountDetails::default, |stored| details(zone, stored));
        let wanted = AccountSettings {
            must_change: None,
            ..row.settings.clone()
        };
        let settings = Difference::between(zone, &current, &wanted)?;
        settings.ensure_level(node).await?;
        self.ensure_person_is_unique(id, &settings).await?;
        self.ensure_posix_is_accepted(id, &address, &current, &settings).await?;
        let known_addresses = stored
            .as_ref()
            .map_or(std::slice::from_ref(&address), |stored| &stored.addresses);
        let new_aliases = self.new_aliases(known_addresses, &row.aliases).await?;
        let addresses = [known_addresses, new_aliases.as_slice()].concat();
        let existing = stored.filter(|stored| stored.state != AccountState::Creating);
        let mut plan = ImportPlan {
            is_new: existing.is_none(),
            had_password: existing.as_ref().is_some_and(|stored| !stored.lacks_password),
            changes: settings.names.clone(),
            missing_targets: Vec::new(),
        };
        let forwarding = match &row.forwarding {
            Some(wanted) => self.changed_forwarding(id, wanted, &mut plan.missing_targets).await?,
            None => None,
        };
        let hashed = self.hashed_password(row).await?;
        if let Some(password) = row.password.as_ref().filter(|_| !plan.had_password) {
            weak_passwords::check(&node.local.config, password, &row.address).await?;
        }
        let quota_bytes = existing.as_ref().and_then(|stored| stored.quota_bytes);
        let mut new_quota = row.quota.map_or(quota_bytes, |quota| quota.bytes);
        if existing.is_none() || new_quota != quota_bytes {
            new_quota = Box::pin(domain_limits::allowed_quota(node, &addresses, new_quota)).await?;
        }
        let is_disabled = existing
            .as_ref()
            .is_some_and(|stored| stored.state == AccountState::Disabled);
        let others = [
            (
                "password",
                (row.password.is_some() || hashed.is_some()) && !plan.had_password,
            ),
            ("quota", new_quota != quota_bytes),
            ("aliases", !new_aliases.is_empty()),
            ("forwarding", forwarding.is_some()),
            ("disabled", row.is_disabled == Some(!is_disabled)),
        ];
        let changed = others.into_iter().filter(|(_, is_changed)| *is_changed);
        plan.changes.extend(changed.map(|(name, _)| name.to_owned()));
        Ok(Changes {
            address,
            existing,
            settings,
            new_aliases,
            addresses,
            quota_bytes: new_quota,
            forwarding,
            plan,
        })
    }

    async fn owner(&self, identifier: Identifier) -> Result<Option<Owner>, ApiError> {
        Ok(self.node.directory.owner(identifier, Read::Fresh).await?)
    }

    /// Parses an address in a domain that can have accounts.
    fn own_address(&self, text: &str) -> Result<Address, ApiError> {
        let address = address(text)?;
        let domain = address.domain().clone();
        match self.domains.get(&domain) {
            Some(DomainKind::Own { .. }) => Ok(address),
            Some(DomainKind::AliasOf(of)) => {
                Err(ApiError::refused(Rejection::DomainIsAlias { domain, of: of.clone() }))
            }
            None => Err(ApiError::refused(format_args!(
                "the cluster has no domain {domain}: holdfast domain add {domain} adds it"
            ))),
        }
    }

    async fn ensure_person_is_unique(&self, id: Option<AccountId>, settings: &Difference) -> Result<(), ApiError> {
        let Some(person) = &settings.person else {
            return Ok(());
        };
        let uid = person.uid.clone().map(|uid| ("uid", Identifier::Uid(uid)));
        let uuid = person.requires_uuid.then_some(("UUID", Identifier::Uuid(person.uuid)));
        for (what, identifier) in [uid, uuid].into_iter().flatten() {
            if let Some(Owner::Account(account)) = self.owner(identifier).await?
                && Some(account) != id
            {
                let owner = format_target(&self.node, &Target::Account(account)).await?;
                return Err(ApiError::refused(format_args!("the {what} belongs to {owner}")));
            }
        }
        Ok(())
    }

    /// Asks the directory now, so that a conflict of numbers shows in a dry run, and leaves no account half made.
    async fn ensure_posix_is_accepted(
        &self,
        account: Option<AccountId>,
        address: &Address,
        current: &AccountDetails,
        settings: &Difference,
    ) -> Result<(), ApiError> {
        let Some(person) = settings
            .person
            .as_ref()
            .filter(|person| person.posix.is_some() || current.posix.is_some())
        else {
            return Ok(());
        };
        let uid = person
            .uid
            .as_deref()
            .or(current.uid.as_deref())
            .unwrap_or(address.local());
        let trial = PosixTrial {
            account,
            uid: uid.to_owned(),
            change: person.posix.as_deref().cloned().unwrap_or_default(),
        };
        let rejection = self.node.directory.try_posix_change(trial, Read::Fresh).await?;
        rejection.map_or(Ok(()), |rejection| Err(ApiError::refused(rejection)))
    }

    async fn new_aliases(&self, known: &[Address], aliases: &[String]) -> Result<Vec<Address>, ApiError> {
        let mut new_aliases = Vec::new();
        for text in aliases {
            let alias = self.own_address(text)?;
            if known.contains(&alias) || new_aliases.contains(&alias) {
                continue;
            }
            if known.len() + new_aliases.len() >= ACCOUNT_ADDRESSES_MAX {
                return Err(ApiError::refused(format_args!(
                    "an account has at most {ACCOUNT_ADDRESSES_MAX} addresses"
                )));
            }
            if self.owner(Identifier::Address(alias)).await?.is_some() {
                return Err(ApiError::refused(format_args!(
                    "{text} belongs to another account, or is an existing alias"
                )));
            }
            new_aliases.push(new_address(text)?);
        }
        Ok(new_aliases)
    }

    /// Returns the wanted forwarding if it differs from the account's. Adds local targets that do not exist to `missing`.
    async fn changed_forwarding(
        &self,
        id: Option<AccountId>,
        wanted: &Forwarding,
        missing: &mut Vec<String>,
    ) -> Result<Option<(Vec<String>, bool)>, ApiError> {
        let node = &self.node;
        if wanted.targets.len() > FORWARDING_TARGETS_MAX {
            return Err(ApiError::refused(format_args!(
                "an account forwards to at most {FORWARDING_TARGETS_MAX} addresses"
            )));
        }
        let mut present = Vec::new();
        for text in &wanted.targets {
            let is_missing = match self.own_address(text) {
                Ok(target) => self.owner(Identifier::Address(target)).await?.is_none(),
                Err(_) => false,
            };
            if is_missing { &mut *missing } else { &mut present }.push(text.clone());
        }
        let current = match id {
            Some(id) => node.directory.outbound_settings(id, Read::Fresh).await?,
            None => OutboundSettings::default(),
        };
        let default_copy = current.keeps_copy || current.forwarded_to.is_empty();
        let keeps_copy = wanted.keeps_copy.unwrap_or(default_copy) && !wanted.targets.is_empty();
        let as_set = |targets: &[Target]| BTreeSet::from_iter(targets.iter().map(Target::to_string));
        let has_same_targets = as_set(&parse_members(node, &present).await?) == as_set(&current.forwarded_to);
        let is_same = has_same_targets && missing.is_empty() && keeps_copy == current.keeps_copy;
        Ok((!is_same).then(|| (wanted.targets.clone(), keeps_copy)))
    }

    async fn apply(&self, row: &ImportRow, changes: &Changes) -> Result<(), ApiError> {
        let (node, directory) = (&self.node, &self.node.directory);
        let first_password = self.first_password(row, &changes.plan).await?;
        let quota_bytes = changes.quota_bytes;
        let current = changes.existing.as_ref().map_or(&[][..], |stored| &stored.addresses);
        let _reservation = Box::pin(domain_limits::reserve(node, current, &changes.addresses)).await?;
        let (account, group) = match &changes.existing {
            Some(stored) => (stored.account, stored.group),
            None => {
                let command = AddAccount {
                    address: changes.address.clone(),
                    credentials: Vec::new(),
                    quota_bytes,
                };
                let NewAccount { account, group, .. } = directory.add_account(command).await?;
                (account, group)
            }
        };
        let (has_password, has_owner) = (first_password.is_some(), changes.existing.is_some());
        if has_password || !changes.settings.names.is_empty() {
            let mut command = changes.settings.to_command(account);
            command.first_password = first_password;
            directory.change(command).await?;
        }
        if has_password && has_owner {
            tell_owner(node, account, SecurityChange::Password).await;
        }
        for address in changes.new_aliases.iter().cloned() {
            directory.change(AddAddress { account, address }).await?;
        }
        if let Some((targets, keeps_copy)) = changes
            .forwarding
            .as_ref()
            .filter(|_| changes.plan.missing_targets.is_empty())
        {
            let command = SetForwarding {
                account,
                targets: parse_members(node, targets).await?,
                keeps_copy: *keeps_copy,
            };
            directory.change(command).await?;
            if has_owner && !targets.is_empty() {
                tell_owner(node, account, SecurityChange::Forwarding(targets.clone())).await;
            }
        }
        match &changes.existing {
            None => accounts::activate(directory, &node.store, account, group, quota_bytes).await?,
            Some(stored) if row.quota.is_some() && stored.quota_bytes != quota_bytes => {
                directory.change(SetQuota { account, quota_bytes }).await?;
            }
            Some(_) => {}
        }
        // Also if the directory has the quota already: an earlier attempt may have stopped before this step.
        if changes.plan.is_new || row.quota.is_some() {
            set_store_quota(&node.directory, &node.store, account).await?;
        }
        let was_disabled = changes
            .existing
            .as_ref()
            .is_some_and(|stored| stored.state == AccountState::Disabled);
        match row.is_disabled {
            Some(true) if !was_disabled => drop(directory.change(DisableAccount { account }).await?),
            Some(false) if was_disabled => drop(directory.change(EnableAccount { account }).await?),
            _ => {}
        }
        Ok(())
    }

    async fn hashed_password(&self, row: &ImportRow) -> Result<Option<Credential>, ApiError> {
        let Some(hash) = &row.password_hash else {
            return Ok(None);
        };
        let (credential, level) = auth::legacy_credential(&hash.0)
            .map_err(|cause| ApiError::refused(format_args!("the password hash cannot be used: {cause}")))?;
        if self.known_level < level {
            ensure_level(&self.node, level).await?;
        }
        Ok(Some(credential))
    }

    async fn first_password(&self, row: &ImportRow, plan: &ImportPlan) -> Result<Option<FirstPassword>, ApiError> {
        let credentials = match (&row.password, self.hashed_password(row).await?) {
            _ if plan.had_password => return Ok(None),
            (Some(password), _) => {
                let _turn = self.hashing.lock().await;
                self.node
                    .auth
                    .make_credentials(&Secret::new(password.0.clone()))
                    .await?
            }
            (None, Some(hashed)) => vec![hashed],
            (None, None) => return Ok(None),
        };
        let must_change = row.settings.must_change == Some(true);
        Ok(Some(FirstPassword {
            credentials,
            must_change,
        }))
    }
}
