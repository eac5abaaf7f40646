//! The accounts, addresses and domains that a call is about. `on [...]` in `calls.rs` names methods of [`Subjects`].

use crate::{
    AccountSettings, GranteeName, ImportRow, ListRules, Permission, PosixFields, RemovalTarget, RemoveAlias,
    RoleHolder, SetSendAs, SetSubaddressing,
};

/// Something that a call names, or a further condition for making the call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The account or mailing list that has this address. The caller needs all of its domains. Unless the call is a plain read,
    /// the caller also needs all of its privileges.
    Account(String),
    /// Like [`Self::Account`], by id. The account may be removed.
    AccountId(u64),
    /// Like [`Self::Account`], for an overview that gives no access to the account. The caller does not need its privileges.
    Shown(String),
    /// An account that the call names but does not change, such as a colleague or a grantee. The caller needs its domains.
    Party(String),
    /// An address that the call creates or changes. The caller needs its domain. An account whose address it is counts as a
    /// subject too.
    Address(String),
    /// An address that is to get mail. The caller needs its domain, unless that is at another site.
    Target(String),
    /// A domain.
    Domain(String),
    /// A domain all of whose addresses the call affects. The caller also needs the privileges of everybody who has one of them.
    WholeDomain(String),
    /// A domain whose catch-all the call replaces. The caller needs the privileges of everybody whom it leads to now.
    CatchAll(String),
    /// An alias, and the targets that it loses; all, if none is named. The caller needs the privileges of everybody behind them.
    RemovedTargets(String, Vec<String>),
    /// A team that the call changes. Teams belong to no domain, so the caller needs the whole cluster, and the team's privileges.
    Team(String),
    /// The call may let the caller log in to its accounts. What these may read or send as in other accounts counts as a subject
    /// too.
    Login,
    /// The reply is a list, from which the handler omits what is outside the caller's domains.
    Rows,
    /// The caller needs the permission in the whole cluster.
    Cluster,
    /// The call may affect any account, so the caller needs the privileges of an administrator of the whole cluster.
    Everybody,
    /// The caller also needs this permission, in the whole cluster.
    Needs(Permission),
    /// The caller also needs this permission, in the domains of the other subjects.
    NeedsInDomains(Permission),
}

/// The subjects of one call. If none of them is an account, an address, a domain or the rows, the call needs the whole cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subjects(Vec<Subject>);

/// A field that holds any number of `T`.
pub(crate) trait Values<T> {
    fn values(&self) -> &[T];
}

impl<T> Values<T> for T {
    fn values(&self) -> &[T] {
        std::slice::from_ref(self)
    }
}

impl<T> Values<T> for Option<T> {
    fn values(&self) -> &[T] {
        self.as_slice()
    }
}

impl<T> Values<T> for Vec<T> {
    fn values(&self) -> &[T] {
        self
    }
}

impl<T> Values<T> for Option<Vec<T>> {
    fn values(&self) -> &[T] {
        self.as_deref().unwrap_or_default()
    }
}

impl From<Subject> for Subjects {
    fn from(subject: Subject) -> Self {
        Self(vec![subject])
    }
}

impl Subjects {
    /// The subjects, in the order of their declaration.
    #[must_use]
    pub fn as_slice(&self) -> &[Subject] {
        &self.0
    }

    /// Whether a permission in some domains is not enough.
    #[must_use]
    pub fn needs_cluster(&self) -> bool {
        use Subject::*;
        let has_domains = |subject: &Subject| {
            matches!(
                subject,
                Account(_) | AccountId(_) | Shown(_) | Address(_) | Domain(_) | WholeDomain(_) | Rows
            )
        };
        let is_cluster_wide = |subject: &Subject| matches!(subject, Team(_) | Cluster | Everybody);
        !self.0.iter().any(has_domains) || self.0.iter().any(is_cluster_wide)
    }

    fn add(&mut self, subject: fn(String) -> Subject, field: &impl Values<String>) {
        self.0.extend(field.values().iter().cloned().map(subject));
    }

    pub(crate) fn account(&mut self, field: &impl Values<String>) {
        self.add(Subject::Account, field);
    }

    pub(crate) fn account_id(&mut self, field: &impl Values<u64>) {
        self.0.extend(field.values().iter().copied().map(Subject::AccountId));
    }

    pub(crate) fn shown(&mut self, field: &impl Values<String>) {
        self.add(Subject::Shown, field);
    }

    pub(crate) fn party(&mut self, field: &impl Values<String>) {
        self.add(Subject::Party, field);
    }

    pub(crate) fn address(&mut self, field: &impl Values<String>) {
        self.add(Subject::Address, field);
    }

    pub(crate) fn target(&mut self, field: &impl Values<String>) {
        self.add(Subject::Target, field);
    }

    pub(crate) fn domain(&mut self, field: &impl Values<String>) {
        self.add(Subject::Domain, field);
    }

    pub(crate) fn catch_all(&mut self, field: &impl Values<String>) {
        self.add(Subject::CatchAll, field);
    }

    pub(crate) fn removed_targets(&mut self, call: &RemoveAlias) {
        let subject = Subject::RemovedTargets(call.address.clone(), call.targets.clone());
        self.0.push(subject);
    }

    pub(crate) fn team(&mut self, field: &impl Values<String>) {
        self.add(Subject::Team, field);
    }

    pub(crate) fn login(&mut self) {
        self.0.push(Subject::Login);
    }

    pub(crate) fn rows(&mut self) {
        self.0.push(Subject::Rows);
    }

    pub(crate) fn cluster(&mut self) {
        self.0.push(Subject::Cluster);
    }

    pub(crate) fn everybody(&mut self) {
        self.0.push(Subject::Everybody);
    }

    /// An address, or `@domain`.
    pub(crate) fn sender(&mut self, call: &SetSendAs) {
        self.0.push(match call.from.strip_prefix('@') {
            Some(domain) if call.allowed => Subject::WholeDomain(domain.to_owned()),
            Some(domain) => Subject::Domain(domain.to_owned()),
            None => Subject::Address(call.from.clone()),
        });
    }

    /// Without subaddressing, everybody's tagged addresses go to the catch-all, and are free for others.
    pub(crate) fn subaddressing(&mut self, call: &SetSubaddressing) {
        let subject: fn(String) -> Subject = if call.enabled {
            Subject::Domain
        } else {
            Subject::WholeDomain
        };
        self.add(subject, &call.domain);
    }

    /// POSIX numbers and SSH keys give access to machines, which belong to no domain.
    pub(crate) fn account_settings(&mut self, settings: &AccountSettings) {
        if settings.posix != PosixFields::default() {
            self.cluster();
        }
    }

    pub(crate) fn import_rows(&mut self, rows: &[ImportRow]) {
        if rows
            .iter()
            .any(|row| row.password.is_some() || row.password_hash.is_some())
        {
            self.login();
        }
        for row in rows {
            self.address(&row.address);
            self.address(&row.aliases);
            self.account_settings(&row.settings);
            if let Some(forwarding) = &row.forwarding {
                self.target(&forwarding.targets);
            }
        }
    }

    /// A list that takes its members from a team shows them, whatever their domains are.
    pub(crate) fn list_settings(&mut self, settings: &[(String, String)]) {
        if settings.iter().any(|(key, value)| key == "team" && !value.is_empty()) {
            self.cluster();
        }
    }

    pub(crate) fn rule_owner(&mut self, call: &ListRules) {
        match call {
            ListRules::OfSite => self.cluster(),
            ListRules::OfAccount(address) => self.account(address),
            ListRules::All => self.rows(),
        }
    }

    pub(crate) fn removal_targets(&mut self, targets: &[RemovalTarget]) {
        for target in targets {
            self.account_id(&target.account);
        }
    }

    /// Redirecting mail is a way of reading it.
    pub(crate) fn redirect(&mut self, address: &Option<String>) {
        if address.is_some() {
            self.0.push(Subject::Needs(Permission::Content));
        }
    }

    /// The owner may share that folder with the caller. Whoever can change the account can get at its mail anyway.
    pub(crate) fn other_folder(&mut self, folder: &Option<String>) {
        if folder.is_some() {
            self.0.push(Subject::NeedsInDomains(Permission::Accounts));
        }
    }

    /// A team, and everyone, belong to no domain.
    pub(crate) fn grantees(&mut self, field: &impl Values<GranteeName>) {
        for grantee in field.values() {
            match grantee {
                GranteeName::Account(address) => self.party(address),
                GranteeName::Team(_) | GranteeName::Everyone => self.cluster(),
            }
        }
    }

    pub(crate) fn role_holder(&mut self, holder: &RoleHolder) {
        match holder {
            RoleHolder::Account(address) => self.account(address),
            RoleHolder::Team(name) => self.team(name),
        }
    }

    /// The subjects of a request that is not a [`Call`](crate::Call), and is about one account.
    #[must_use]
    pub fn of_account(address: String) -> Self {
        Self(vec![Subject::Account(address)])
    }
}
