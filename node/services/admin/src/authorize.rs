//! Decides whether a caller may make a call, from the call's declaration and its subjects.
//!
//! Invariants
//! - Nobody changes, or reads the private data of, an account or a team that has a privilege which they lack. The auditor of a
//!   case counts as having the permission for cases.
//! - Nor do they change what gets that account's forwarded mail, or log in to an account that may send as it.
//! - Nor do they take it out of an alias or a catch-all, or add to an alias of that account whose mail they could not get anyway.
//! - An account or a domain outside the caller's domains gets the answer of a missing one. That answer repeats only the request.
//! - The check of a certificate needs no quorum, and never fails for a subject.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use admin_api::{CallInfo, FailureKind, Permission, Privileges, Scope, Subject, Subjects};
use cluster_directory::{Directory, Read, Rejection, RoleAssignment, RoleHolder, SendAs, Target};
use futures::future::BoxFuture;
use mail_model::{AccountId, Address, Domain, Grantee};
use node_base::clock::now_ms;

use crate::alias_members::AliasMembers;
use crate::cases::secrecy::HiddenCases;
use crate::checked::Checked;
use crate::failure::{ApiError, address, domain, new_address, typed_address};
use crate::view::{View, addresses_of};
use crate::{CallContext, cases, privileges, teams};

/// Checks the call for `node.caller`, and sets the privileges, the view and the resolved subjects of `node`. After a refusal, the
/// subjects are those that were resolved until then.
pub fn authorize<'a>(
    node: &'a mut CallContext,
    info: &'a CallInfo,
    subjects: &'a Subjects,
) -> BoxFuture<'a, Result<(), ApiError>> {
    Box::pin(async move {
        node.privileges = Arc::new(privileges::of_caller(node, &node.caller).await?);
        let scope = permitted_scope(&node.privileges, info, subjects)?;
        if !node.caller.is_certificate() {
            // After this read, the local ones are fresh too.
            node.directory.level(Read::Fresh).await?;
        }
        node.hidden_cases = Arc::new(Box::pin(HiddenCases::of_caller(node)).await?);
        Box::pin(node.hidden_cases.check(&node.directory, subjects)).await?;
        node.view = Arc::new(View::of_scope(&node.directory, &scope).await?);
        if node.view.is_cluster() && !info.kind.is_audited() {
            node.checked = Arc::new(Checked::any_account());
            return Ok(());
        }
        let mut check = Check {
            directory: &node.directory,
            view: &node.view,
            privileges: info.kind.is_audited().then_some(&*node.privileges),
            checked: Checked::default(),
            seen: BTreeSet::new(),
            recipients: Vec::new(),
            members: AliasMembers::new(&node.directory),
            prefetched: BTreeMap::new(),
        };
        Box::pin(check.prefetch(subjects)).await;
        let outcome = if node.caller.is_certificate() {
            check.for_certificate(subjects).await;
            Ok(())
        } else {
            check.subjects(info, subjects).await
        };
        node.checked = Arc::new(check.checked);
        outcome?;
        Box::pin(cases::access::check_subjects(node, info)).await
    })
}

fn needs(what: String) -> ApiError {
    ApiError::forbidden(format_args!("this needs {what}"))
}

/// The part of the check that needs no request. Returns where `permission` applies.
pub(crate) fn scope_of(privileges: &Privileges, permission: Permission) -> Result<&Scope, ApiError> {
    privileges.scope(permission).ok_or_else(|| match permission {
        Permission::Certificate => needs("an administrator's certificate".to_owned()),
        _ if privileges.is_empty() => needs(format!(
            "the permission {permission}: the caller's account lacks the role, or is locked, disabled or expired"
        )),
        _ => needs(format!("the permission {permission}")),
    })
}

/// The part of the check that reads nothing. Returns where the call's permission applies.
fn permitted_scope(privileges: &Privileges, info: &CallInfo, subjects: &Subjects) -> Result<Scope, ApiError> {
    let in_cluster = |permission| needs(format!("the permission {permission} in the whole cluster"));
    let mut scope = match scope_of(privileges, info.permission)? {
        Scope::Domains(_) if subjects.needs_cluster() => return Err(in_cluster(info.permission)),
        scope => scope.clone(),
    };
    for subject in subjects.as_slice() {
        match subject {
            Subject::Needs(permission) if privileges.scope(*permission) != Some(&Scope::Cluster) => {
                return Err(in_cluster(*permission));
            }
            Subject::NeedsInDomains(permission) => {
                let both = Privileges::of([*permission], &scope).intersection(privileges);
                let narrowed = both.scope(*permission).cloned();
                scope = narrowed.ok_or_else(|| needs(format!("the permission {permission}")))?;
            }
            Subject::Everybody if !privileges.is_cluster_administrator() => {
                return Err(needs(
                    "the permissions of an administrator of the whole cluster".to_owned(),
                ));
            }
            _ => {}
        }
    }
    Ok(scope)
}

struct Check<'a> {
    directory: &'a Directory,
    view: &'a View,
    /// The caller's privileges, if they must cover those of the subjects.
    privileges: Option<&'a Privileges>,
    checked: Checked,
    /// The same as `checked.accounts`.
    seen: BTreeSet<AccountId>,
    /// The accounts, addresses and teams whose privileges the caller must cover.
    recipients: Vec<Target>,
    members: AliasMembers<'a>,
    /// The owner and the holder of addresses that were read together.
    prefetched: BTreeMap<Address, (Option<AccountId>, Option<AccountId>)>,
}

impl Check<'_> {
    /// Reads the addresses of a call that has several, such as an import, with two queries. After an error, each is read by itself.
    async fn prefetch(&mut self, subjects: &Subjects) {
        if !self.directory.supports_batches() {
            return;
        }
        let mut addresses = Vec::new();
        for subject in subjects.as_slice() {
            if let Subject::Address(text) = subject {
                addresses.extend(address(text).ok());
            }
        }
        if addresses.len() > 1
            && let Ok(owners) = self.directory.accounts_of(&addresses, Read::Local).await
            && let Ok(holdings) = self.directory.holdings(&addresses, Read::Local).await
        {
            let holders = holdings.into_iter().map(|holding| holding.account());
            self.prefetched = addresses.into_iter().zip(owners.into_iter().zip(holders)).collect();
        }
    }

    /// Resolves the subjects only for the audit record, as far as the directory answers.
    async fn for_certificate(&mut self, subjects: &Subjects) {
        (self.privileges, self.checked.allows_any_account) = (None, true);
        for subject in subjects.as_slice() {
            if matches!(subject, Subject::Party(_) | Subject::Target(_)) {
                continue;
            }
            let outcome = self.subject(subject).await;
            if outcome.is_err_and(|error| error.kind() == FailureKind::Unavailable) {
                return;
            }
        }
    }

    async fn subjects(&mut self, info: &CallInfo, subjects: &Subjects) -> Result<(), ApiError> {
        for subject in subjects.as_slice() {
            self.subject(subject).await?;
        }
        let is_login = subjects.as_slice().contains(&Subject::Login);
        if self.privileges.is_some() && is_login {
            for id in &self.checked.accounts {
                self.access_to_others(*id).await?;
            }
        }
        // The help desk's other calls neither open mail nor divert it.
        let changes_accounts = Subject::NeedsInDomains(Permission::Accounts);
        let gives_access =
            is_login || info.permission != Permission::Support || subjects.as_slice().contains(&changes_accounts);
        if gives_access && !self.covers_forwarders_to(&self.recipients).await? {
            return Err(ApiError::forbidden(
                "the mail of somebody with permissions that you lack is forwarded there: ask an administrator",
            ));
        }
        Ok(())
    }

    /// Refuses an account that opens another whole account, or sends as an address, that the caller could not touch. What is
    /// shared with everyone, and single folders, do not count.
    async fn access_to_others(&self, id: AccountId) -> Result<(), ApiError> {
        let mut is_allowed = self.covers_shares_of(Grantee::Account(id)).await?;
        for right in self.directory.send_as_state(id, Read::Local).await?.rights {
            is_allowed &= match right {
                SendAs::Address(address) => self.covers_address(&address).await?,
                SendAs::Domain(domain) => !self.view.hides(&domain) && self.covers_domain(domain).await?,
            };
        }
        if is_allowed {
            return Ok(());
        }
        Err(ApiError::forbidden(
            "the account has access to an account that you may not change: ask an administrator",
        ))
    }

    /// Whether the caller could touch each account that `grantee` opens as a whole.
    async fn covers_shares_of(&self, grantee: Grantee) -> Result<bool, ApiError> {
        let (mut is_covered, mut owners) = (true, Vec::new());
        for summary in self.directory.received_shares(grantee, Read::Local).await? {
            let share = &summary.share;
            if summary.grantee != Grantee::Everyone && !share.is_only_for_grants() && !share.is_expired(now_ms()) {
                is_covered &= self.view.has_account(self.directory, summary.owner).await?;
                is_covered &= self.is_covered(RoleHolder::Account(summary.owner)).await?;
                owners.push(Target::Account(summary.owner));
            }
        }
        Ok(is_covered && self.covers_forwarders_to(&owners).await?)
    }

    /// Whether the caller could touch the holder of `address`, or the teams that have it.
    async fn covers_address(&self, address: &Address) -> Result<bool, ApiError> {
        if self.view.hides(address.domain()) {
            return Ok(false);
        }
        let Some(id) = self.directory.holder_of(address, Read::Local).await? else {
            let mut is_covered = true;
            for name in self.directory.teams_with_address(address, Read::Local).await? {
                is_covered &= self.is_covered(RoleHolder::Team(name)).await?;
            }
            return Ok(is_covered);
        };
        Ok(self.view.has_account(self.directory, id).await? && self.is_covered(RoleHolder::Account(id)).await?)
    }

    /// Whether the caller has the privileges of everybody with an address in `domain`.
    async fn covers_domain(&self, domain: Domain) -> Result<bool, ApiError> {
        match self.privileges {
            Some(ours) => Ok(covers(
                ours,
                &self.directory.roles_in_domain(domain, Read::Local).await?,
            )),
            None => Ok(true),
        }
    }

    /// Whether the caller has the privileges of everybody whose mail is forwarded to one of `targets`.
    async fn covers_forwarders_to(&self, targets: &[Target]) -> Result<bool, ApiError> {
        match self.privileges {
            Some(ours) => Ok(covers(
                ours,
                &self.directory.roles_forwarding_to(targets, Read::Local).await?,
            )),
            None => Ok(true),
        }
    }

    async fn subject(&mut self, subject: &Subject) -> Result<(), ApiError> {
        match subject {
            Subject::Account(text) => self.account(text, true).await,
            Subject::Party(text) => self.account(text, false).await,
            Subject::Shown(text) => {
                let privileges = self.privileges.take();
                let outcome = self.account(text, true).await;
                self.privileges = privileges;
                outcome
            }
            Subject::AccountId(id) => {
                let account = AccountId(*id);
                let is_in_view = self.admit(account).await?;
                ensure(is_in_view, Rejection::NoSuchAccount { account })
            }
            Subject::Address(text) => self.address(text).await,
            Subject::Target(text) => self.target(text),
            Subject::Domain(text) => self.domain(domain(text)?),
            Subject::WholeDomain(text) => self.whole_domain(domain(text)?).await,
            Subject::CatchAll(text) => Box::pin(self.catch_all(text)).await,
            Subject::RemovedTargets(alias, targets) => Box::pin(self.removed_targets(alias, targets)).await,
            Subject::Team(name) => self.team(name).await,
            Subject::Login
            | Subject::Rows
            | Subject::Cluster
            | Subject::Everybody
            | Subject::Needs(_)
            | Subject::NeedsInDomains(_) => Ok(()),
        }
    }

    async fn account(&mut self, text: &str, is_subject: bool) -> Result<(), ApiError> {
        let Ok(address) = address(text) else {
            return Ok(());
        };
        let is_in_view = match self.resolve(&address).await? {
            _ if !self.view.has_domain(address.domain()) => false,
            Some(id) if is_subject => self.admit(id).await?,
            Some(id) => self.view.has_account(self.directory, id).await?,
            None => true,
        };
        ensure(is_in_view, format!("no account has the address {address}"))
    }

    async fn address(&mut self, text: &str) -> Result<(), ApiError> {
        for address in readings(text) {
            self.domain(address.domain().clone())?;
            self.recipients.push(Target::Address(address.clone()));
            // Whoever changes an alias or a tagged address of an account gets that account's mail.
            let holder = match self.resolve(&address).await? {
                None => match self.prefetched.get(&address) {
                    Some((_, holder)) => *holder,
                    None => self.directory.holder_of(&address, Read::Local).await?,
                },
                owner => owner,
            };
            if let Some(id) = holder
                && !self.admit(id).await?
            {
                return Err(ApiError::forbidden(format_args!(
                    "the address {address} is not available"
                )));
            }
            if holder.is_none() && self.privileges.is_some() {
                for name in self.directory.teams_with_address(&address, Read::Local).await? {
                    self.ensure_covered(RoleHolder::Team(name), "team").await?;
                }
                Box::pin(self.alias(&address)).await?;
            }
        }
        Ok(())
    }

    /// Checks `address` if it is an alias, or an alias with a tag. A catch-all does not count, because no address could be added to
    /// its domain then.
    async fn alias(&mut self, address: &Address) -> Result<(), ApiError> {
        if let Some(members) = self.members.of_alias(address).await? {
            // The caller could forward the mail of such a member, and so gains nothing by adding a target.
            for id in &members {
                if self.could_forward(*id).await? {
                    return Ok(());
                }
            }
            return self.ensure_members_covered(&members, "alias").await;
        }
        // An address with a tag would take that mail from all members.
        let Some((base, _)) = address.split_detail() else {
            return Ok(());
        };
        let members = self.members.of_alias(&base).await?.unwrap_or_default();
        self.ensure_members_covered(&members, "alias").await
    }

    async fn could_forward(&self, id: AccountId) -> Result<bool, ApiError> {
        Ok(self.view.has_account(self.directory, id).await?
            && self.is_covered(RoleHolder::Account(id)).await?
            && self.covers_forwarders_to(&[Target::Account(id)]).await?)
    }

    async fn removed_targets(&mut self, alias: &str, targets: &[String]) -> Result<(), ApiError> {
        let Some(alias) = address(alias).ok().filter(|_| self.privileges.is_some()) else {
            return Ok(());
        };
        // Only members count, so that the answer tells nothing about other accounts.
        let mut members = self.members.of_alias(&alias).await?.unwrap_or_default();
        if !targets.is_empty() {
            let named = Vec::from_iter(
                targets
                    .iter()
                    .filter_map(|text| address(text).ok())
                    .map(Target::Address),
            );
            let removed = self.members.of_targets(named).await?;
            members.retain(|id| removed.contains(id));
        }
        self.ensure_members_covered(&members, "alias").await
    }

    async fn catch_all(&mut self, text: &str) -> Result<(), ApiError> {
        if self.privileges.is_none() {
            return Ok(());
        }
        let members = self.members.of_catch_all(&domain(text)?).await?;
        self.ensure_members_covered(&members, "catch-all").await
    }

    async fn ensure_members_covered(&self, members: &BTreeSet<AccountId>, what: &str) -> Result<(), ApiError> {
        for id in members {
            if !self.is_covered(RoleHolder::Account(*id)).await? {
                return Err(ApiError::forbidden(format_args!(
                    "the {what} leads to somebody with permissions that you lack: ask an administrator"
                )));
            }
        }
        Ok(())
    }

    fn target(&self, text: &str) -> Result<(), ApiError> {
        for address in readings(text) {
            ensure(
                !self.view.hides(address.domain()),
                format!("there is no address {address}"),
            )?;
        }
        Ok(())
    }

    fn domain(&mut self, domain: Domain) -> Result<(), ApiError> {
        let is_in_view = self.view.has_domain(&domain);
        ensure(is_in_view, Rejection::NoSuchDomain { domain: domain.clone() })?;
        self.checked.domains.insert(domain);
        Ok(())
    }

    async fn whole_domain(&mut self, domain: Domain) -> Result<(), ApiError> {
        self.domain(domain.clone())?;
        if self.covers_domain(domain).await? {
            return Ok(());
        }
        Err(ApiError::forbidden(
            "this affects the address of somebody with permissions that you lack: ask an administrator",
        ))
    }

    async fn team(&mut self, name: &str) -> Result<(), ApiError> {
        if self.privileges.is_none() {
            return Ok(());
        }
        // A call that creates a team compares names exactly, and the others ignore the case of all letters.
        let exact = cluster_directory::text::entry_name(name)?;
        let found = teams::look_up(self.directory, name).await?;
        for name in BTreeSet::from([found.map_or_else(|| exact.clone(), |summary| summary.team.name), exact]) {
            for uuid in self.directory.team_and_ancestors(&name, Read::Local).await? {
                if !self.covers_shares_of(Grantee::Team(uuid)).await? {
                    return Err(ApiError::forbidden(
                        "the team has access to an account that you may not change: ask an administrator",
                    ));
                }
            }
            self.recipients.push(Target::Team(name.clone()));
            self.ensure_covered(RoleHolder::Team(name), "team").await?;
        }
        Ok(())
    }

    /// Looks up the owner of `address`, once.
    async fn resolve(&mut self, address: &Address) -> Result<Option<AccountId>, ApiError> {
        if let Some(owner) = self.checked.owners.get(address) {
            return Ok(*owner);
        }
        let owner = match self.prefetched.get(address) {
            Some((owner, _)) => *owner,
            None => self.directory.account_of(address, Read::Local).await?,
        };
        self.checked.owners.insert(address.clone(), owner);
        Ok(owner)
    }

    /// Adds an account to the subjects. Returns false if it is out of view.
    async fn admit(&mut self, id: AccountId) -> Result<bool, ApiError> {
        if self.seen.contains(&id) {
            return Ok(true);
        }
        let addresses = addresses_of(self.directory, id).await?;
        if !self.view.has_addresses(&addresses) {
            return Ok(false);
        }
        self.seen.insert(id);
        self.checked.accounts.push(id);
        self.recipients.extend(self.privileges.map(|_| Target::Account(id)));
        for address in addresses {
            self.checked.domains.insert(address.domain().clone());
        }
        self.ensure_covered(RoleHolder::Account(id), "account").await?;
        Ok(true)
    }

    async fn is_covered(&self, holder: RoleHolder) -> Result<bool, ApiError> {
        let Some(ours) = self.privileges else {
            return Ok(true);
        };
        // Whoever can log in as the auditor of a case reads its copies.
        if let RoleHolder::Account(id) = &holder
            && ours.scope(Permission::Cases) != Some(&Scope::Cluster)
        {
            let auditors = Box::pin(self.directory.case_auditors(Read::Local)).await?;
            if auditors.values().any(|auditor| auditor == id) {
                return Ok(false);
            }
        }
        Ok(ours.covers(&privileges::of_holder(self.directory, holder).await?))
    }

    async fn ensure_covered(&self, holder: RoleHolder, what: &str) -> Result<(), ApiError> {
        if self.is_covered(holder).await? {
            return Ok(());
        }
        Err(ApiError::forbidden(format_args!(
            "the {what} has a role with permissions that you lack: ask an administrator"
        )))
    }
}

fn covers(ours: &Privileges, theirs: &[RoleAssignment]) -> bool {
    ours.covers(&Privileges::of_roles(theirs.iter().map(privileges::role_and_scope)))
}

/// The addresses that handlers may read `text` as: a stored one, a new one, or one in angle brackets. If there is none, the handler
/// refuses the text.
fn readings(text: &str) -> BTreeSet<Address> {
    let typed = typed_address(text).map(|typed| typed.address);
    [address(text), new_address(text), typed]
        .into_iter()
        .flatten()
        .collect()
}

fn ensure(is_in_view: bool, missing: impl std::fmt::Display) -> Result<(), ApiError> {
    if is_in_view {
        Ok(())
    } else {
        Err(ApiError::not_found(missing))
    }
}
