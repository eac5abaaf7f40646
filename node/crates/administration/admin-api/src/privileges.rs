//! Permissions, the roles that bundle them, and what a caller may do in which domains.
//!
//! Invariant: no role has [`Permission::Certificate`].

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a call needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Permission {
    /// Find and list accounts, aliases, teams, mailing lists and domains.
    ViewAccounts,
    /// Unlock, reset a password, sign out, set the vacation reply, and undelete.
    Support,
    /// Search the delivery log.
    Trace,
    /// Add, change and remove accounts, aliases, shares, teams and spam rules.
    Accounts,
    /// Add, change and remove mailing lists, and moderate them.
    Lists,
    /// Read, import, remove and restore mail, contacts and calendars.
    Content,
    /// See the state of nodes, shelves, capacity and backup.
    ViewCluster,
    /// Drain, replace and rebalance nodes and shelves, and start a backup.
    Operate,
    /// See and change the queue.
    Queue,
    /// See the settings, the policy and the roles.
    ViewSettings,
    /// Change the domains, the policy and other settings of the cluster.
    Settings,
    /// Read the audit log.
    Audit,
    /// Assign roles and create tokens. A token never has this permission.
    Roles,
    /// See, add and release legal holds and retention rules.
    Holds,
    /// Open, approve and run the search for a case.
    Cases,
    /// Only an administrator's certificate has this permission.
    Certificate,
}

impl Permission {
    /// All permissions.
    pub const ALL: [Self; 16] = [
        Self::ViewAccounts,
        Self::Support,
        Self::Trace,
        Self::Accounts,
        Self::Lists,
        Self::Content,
        Self::ViewCluster,
        Self::Operate,
        Self::Queue,
        Self::ViewSettings,
        Self::Settings,
        Self::Audit,
        Self::Roles,
        Self::Holds,
        Self::Cases,
        Self::Certificate,
    ];

    /// Whether this is a permission of the compliance officer alone. A token gets it only on request.
    #[must_use]
    pub fn is_for_compliance(self) -> bool {
        matches!(self, Self::Holds | Self::Cases)
    }

    /// The name in JSON and on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::ViewAccounts => "view-accounts",
            Self::Support => "support",
            Self::Trace => "trace",
            Self::Accounts => "accounts",
            Self::Lists => "lists",
            Self::Content => "content",
            Self::ViewCluster => "view-cluster",
            Self::Operate => "operate",
            Self::Queue => "queue",
            Self::ViewSettings => "view-settings",
            Self::Settings => "settings",
            Self::Audit => "audit",
            Self::Roles => "roles",
            Self::Holds => "holds",
            Self::Cases => "cases",
            Self::Certificate => "certificate",
        }
    }
}

/// A fixed set of permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// Everything that does not need a certificate.
    Administrator,
    /// Nodes, shelves, the queue and the state of the backup.
    Operator,
    /// Accounts, aliases, shares, mailing lists, spam rules and the delivery log.
    DomainAdministrator,
    /// Finds accounts, helps people to log in, and looks for their mail.
    HelpDesk,
    /// Reads the settings and the audit log.
    Auditor,
    /// Legal holds, retention and cases.
    ComplianceOfficer,
}

impl Role {
    /// All roles.
    pub const ALL: [Self; 6] = [
        Self::Administrator,
        Self::Operator,
        Self::DomainAdministrator,
        Self::HelpDesk,
        Self::Auditor,
        Self::ComplianceOfficer,
    ];

    /// The name in JSON and on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Administrator => "administrator",
            Self::Operator => "operator",
            Self::DomainAdministrator => "domain-administrator",
            Self::HelpDesk => "help-desk",
            Self::Auditor => "auditor",
            Self::ComplianceOfficer => "compliance-officer",
        }
    }

    /// Whether the role has `permission`.
    #[must_use]
    pub fn has(self, permission: Permission) -> bool {
        use Permission::*;
        match self {
            Self::Administrator => permission != Certificate,
            Self::Operator => matches!(permission, ViewCluster | Operate | Queue | ViewSettings),
            Self::DomainAdministrator => matches!(permission, ViewAccounts | Support | Trace | Accounts | Lists),
            Self::HelpDesk => matches!(permission, ViewAccounts | Support | Trace),
            Self::Auditor => matches!(permission, ViewAccounts | ViewCluster | ViewSettings | Audit),
            Self::ComplianceOfficer => matches!(permission, ViewAccounts | Holds | Cases),
        }
    }
}

impl fmt::Display for Permission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Permission {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        by_name(&Self::ALL, Self::name, "permission", text)
    }
}

impl FromStr for Role {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        by_name(&Self::ALL, Self::name, "role", text)
    }
}

fn by_name<T: Copy>(all: &[T], name: fn(T) -> &'static str, what: &str, text: &str) -> Result<T, String> {
    let found = all.iter().copied().find(|item| name(*item) == text);
    found.ok_or_else(|| {
        let names = Vec::from_iter(all.iter().copied().map(name));
        format!("there is no {what} {text:?}: choose from {}", names.join(", "))
    })
}

/// Where a permission applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Scope {
    /// In the whole cluster.
    Cluster,
    /// In these domains and their domain aliases.
    Domains(BTreeSet<String>),
}

impl Scope {
    /// Whether this scope contains all of `other`.
    #[must_use]
    pub fn covers(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Cluster, _) => true,
            (Self::Domains(_), Self::Cluster) => false,
            (Self::Domains(ours), Self::Domains(theirs)) => ours.is_superset(theirs),
        }
    }

    fn intersection(&self, other: &Self) -> Self {
        match (self, other) {
            (Self::Cluster, scope) | (scope, Self::Cluster) => scope.clone(),
            (Self::Domains(ours), Self::Domains(theirs)) => Self::Domains(ours & theirs),
        }
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cluster => f.write_str("the whole cluster"),
            Self::Domains(domains) => f.write_str(&Vec::from_iter(domains.iter().map(String::as_str)).join(", ")),
        }
    }
}

/// The permissions of a caller, each with its scope. No scope is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Privileges(BTreeMap<Permission, Scope>);

impl Privileges {
    /// The privileges of a certificate.
    #[must_use]
    pub fn all() -> Self {
        Self::of(Permission::ALL, &Scope::Cluster)
    }

    /// These permissions, all in one scope.
    #[must_use]
    pub fn of(permissions: impl IntoIterator<Item = Permission>, scope: &Scope) -> Self {
        let mut privileges = Self::default();
        for permission in permissions {
            privileges.add(permission, scope.clone());
        }
        privileges
    }

    /// The union of these roles.
    #[must_use]
    pub fn of_roles(roles: impl IntoIterator<Item = (Role, Scope)>) -> Self {
        let mut privileges = Self::default();
        for (role, scope) in roles {
            for permission in Permission::ALL.into_iter().filter(|permission| role.has(*permission)) {
                privileges.add(permission, scope.clone());
            }
        }
        privileges
    }

    fn add(&mut self, permission: Permission, scope: Scope) {
        match (self.0.get_mut(&permission), scope) {
            (Some(Scope::Cluster), _) => {}
            (_, Scope::Domains(domains)) if domains.is_empty() => {}
            (Some(Scope::Domains(ours)), Scope::Domains(domains)) => ours.extend(domains),
            (_, scope) => drop(self.0.insert(permission, scope)),
        }
    }

    /// Whether there is no permission at all.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Where `permission` applies, if anywhere.
    #[must_use]
    pub fn scope(&self, permission: Permission) -> Option<&Scope> {
        self.0.get(&permission)
    }

    /// Whether these privileges contain all of `other`.
    #[must_use]
    pub fn covers(&self, other: &Self) -> bool {
        let mut theirs = other.0.iter();
        theirs.all(|(permission, scope)| self.scope(*permission).is_some_and(|ours| ours.covers(scope)))
    }

    /// Whether these are all the privileges that a token can have, apart from those for compliance.
    #[must_use]
    pub fn is_cluster_administrator(&self) -> bool {
        let all = Self::of_roles([(Role::Administrator, Scope::Cluster)]).without(Permission::Roles);
        self.covers(&all.without(Permission::Holds).without(Permission::Cases))
    }

    /// What both allow.
    #[must_use]
    pub fn intersection(&self, other: &Self) -> Self {
        let mut both = Self::default();
        for (permission, ours) in &self.0 {
            if let Some(theirs) = other.scope(*permission) {
                both.add(*permission, ours.intersection(theirs));
            }
        }
        both
    }

    /// These privileges, except `permission`.
    #[must_use]
    pub fn without(mut self, permission: Permission) -> Self {
        self.0.remove(&permission);
        self
    }
}
