//! Imports accounts. Each row is compared with the directory, and only what differs is changed.
//!
//! Invariants
//! - An interrupted row is completed by importing it again. A new account becomes active only once it has its password, its login
//!   restrictions and its addresses. It can be disabled only after that.
//! - An import never replaces a password, and never removes an address or an account.

mod apply;

use std::collections::{BTreeMap, BTreeSet};

use accounts::bulk::concurrently;
use admin_api::{
    AccountDetails, AccountSettings, CheckImport, Failure, Forwarding, ImportAccounts, ImportPlan, ImportRow,
};
use cluster_config::limits::{IMPORT_ROWS_PER_CALL, IMPORT_ROWS_PER_SMALL_CALL};
use cluster_directory::limits::{ACCOUNT_ADDRESSES_MAX, FORWARDING_TARGETS_MAX};
use cluster_directory::{
    AccountState, AccountSummary, Credential, DomainKind, Identifier, OutboundSettings, Owner, PosixTrial, Read,
    Rejection, Target,
};
use futures::FutureExt;
use mail_model::{AccountId, Address, Domain, GroupId, Level};
use tokio::sync::Mutex;

use super::accounts::summary;
use super::aliases::{format_target, parse_members};
use super::failure::{ApiError, address, new_address};
use super::level::ensure_level;
use super::persons::{Difference, details, parse_uuid};
use super::{CallContext, domain_limits, usage, weak_passwords};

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
    /// What was read for all rows at once. Anything else is read when a row needs it.
    owners: BTreeMap<Identifier, Option<Owner>>,
    summaries: BTreeMap<AccountId, AccountSummary>,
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
            owners: BTreeMap::new(),
            summaries: BTreeMap::new(),
        })
    }

    async fn run(mut self, rows: Vec<ImportRow>) -> Result<Results, ApiError> {
        let is_slow = !self.node.view.is_cluster() || rows.iter().any(|row| row.password.is_some());
        let rows_max = if is_slow {
            IMPORT_ROWS_PER_SMALL_CALL
        } else {
            IMPORT_ROWS_PER_CALL
        };
        if rows.len() > rows_max {
            return Err(ApiError::refused(format_args!(
                "one call imports at most {rows_max} accounts"
            )));
        }
        if self.node.directory.supports_batches() {
            Box::pin(self.prefetch(&rows)).await?;
        }
        let mut comparisons = Vec::with_capacity(rows.len());
        for row in &rows {
            comparisons.push(self.compare(row).boxed());
        }
        let mut compared = concurrently(comparisons).await;
        let outcomes = if self.is_dry_run {
            Box::pin(self.find_mailboxes(&mut compared)).await;
            compared
        } else {
            Box::pin(self.apply(rows, compared)).await
        };
        let result = |outcome: Result<Changes, ApiError>| match outcome {
            Ok(changes) => Ok(changes.plan),
            Err(error) => Err(error.into_failure()),
        };
        Ok(outcomes.into_iter().map(result).collect())
    }

    /// Reads the owners of the rows' addresses, uids and UUIDs, and the accounts among them.
    async fn prefetch(&mut self, rows: &[ImportRow]) -> Result<(), ApiError> {
        let mut identifiers = Vec::new();
        for row in rows {
            identifiers.extend(Address::new(&row.address).ok().map(Identifier::Address));
            for alias in row.aliases.iter().take(ACCOUNT_ADDRESSES_MAX) {
                identifiers.extend(Address::new(alias).ok().map(Identifier::Address));
            }
            identifiers.extend(row.settings.uid.clone().map(Identifier::Uid));
            if let Ok(Some(uuid)) = parse_uuid(row.settings.uuid.as_deref()) {
                identifiers.push(Identifier::Uuid(uuid.into_bytes()));
            }
        }
        let owners = self.node.directory.owners(&identifiers, Read::Fresh).await?;
        let mut ids = BTreeSet::new();
        for (identifier, owner) in identifiers.into_iter().zip(owners) {
            if let Some(Owner::Account(id)) = owner {
                ids.insert(id);
            }
            self.owners.insert(identifier, owner);
        }
        let ids = Vec::from_iter(ids);
        let summaries = self.node.directory.account_summaries(&ids, Read::Fresh).await?;
        self.summaries = summaries.into_iter().map(|found| (found.account, found)).collect();
        Ok(())
    }

    /// Asks the mail groups whether they have the existing accounts. A group that does not answer fails no row.
    async fn find_mailboxes(&self, compared: &mut [Result<Changes, ApiError>]) {
        let mut by_group = BTreeMap::<GroupId, Vec<AccountId>>::new();
        for changes in compared.iter().flatten() {
            if let Some(stored) = &changes.existing {
                by_group.entry(stored.group).or_default().push(stored.account);
            }
        }
        let mut reads = Vec::new();
        for (group, accounts) in &by_group {
            reads.push(usage::read(&self.node.store, *group, accounts.clone()).boxed());
        }
        let replies = concurrently(reads).await;
        let mut presence = BTreeMap::<AccountId, bool>::new();
        for (accounts, reply) in by_group.into_values().zip(replies) {
            let Ok(found) = reply else { continue };
            presence.extend(accounts.into_iter().map(|account| (account, false)));
            presence.extend(found.into_iter().map(|(account, _)| (account, true)));
        }
        for changes in compared.iter_mut().flatten() {
            if let Some(stored) = &changes.existing {
                changes.plan.has_mailboxes = presence.get(&stored.account).copied();
            }
        }
    }

    async fn compare(&self, row: &ImportRow) -> Result<Changes, ApiError> {
        let (node, address) = (&self.node, self.own_address(&row.address)?);
        let stored = match self.owner(Identifier::Address(address.clone())).await? {
            Some(Owner::Account(id)) => match self.summaries.get(&id) {
                Some(found) => Some(found.clone()),
                None => Some(summary(node, id).await?),
            },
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
        if (settings.person.as_ref()).is_some_and(|person| self.known_level < person.level()) {
            settings.ensure_level(node).await?;
        }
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
            changes_copied_person: settings.person.is_some()
                && existing.as_ref().is_some_and(|stored| stored.source.is_some()),
            has_mailboxes: None,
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
        if let Some(owner) = self.owners.get(&identifier) {
            return Ok(*owner);
        }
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
        let targets = parse_members(node, &present).await?;
        let has_same_targets = self.stored_forms(&targets) == self.stored_forms(&current.forwarded_to);
        let is_same = has_same_targets && missing.is_empty() && keeps_copy == current.keeps_copy;
        Ok((!is_same).then(|| (wanted.targets.clone(), keeps_copy)))
    }

    /// The targets as the directory stores them: without domain aliases, and with the last spelling of an address that is repeated.
    fn stored_forms(&self, targets: &[Target]) -> BTreeSet<String> {
        let mut forms = BTreeMap::<String, String>::new();
        for target in targets {
            let mut text = target.to_string();
            if let Target::Address(written) = target
                && let Some(DomainKind::AliasOf(real)) = self.domains.get(written.domain())
                && let Ok(stored) = Address::of(written.local(), real.clone())
            {
                text = stored.to_string();
            }
            forms.insert(text.to_ascii_lowercase(), text);
        }
        forms.into_values().collect()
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
}
