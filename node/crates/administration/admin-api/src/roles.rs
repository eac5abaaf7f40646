//! Assigns roles, and limits what the administrators of a domain may hand out.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{Role, Scope};

/// Who has a role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum RoleHolder {
    /// The person who has this address.
    Account(String),
    /// The members of the team of this name, and of the teams in it.
    Team(String),
}

impl fmt::Display for RoleHolder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Account(address) => f.write_str(address),
            Self::Team(name) => write!(f, "team {name}"),
        }
    }
}

/// Gives a role to a person or a team. If the holder has the role already, the new scope replaces the old one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AssignRole {
    /// Who gets the role.
    pub holder: RoleHolder,
    /// The role.
    pub role: Role,
    /// Where the role applies.
    pub scope: Scope,
}

/// The reply to assigning or revoking a role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RoleChanged {
    /// Consequences that the administrator may not expect, one sentence each.
    pub warnings: Vec<String>,
}

/// Takes a role from a person or a team.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevokeRole {
    /// Who has the role.
    pub holder: RoleHolder,
    /// The role.
    pub role: Role,
}

/// Lists who has which role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListRoles {
    /// Lists only the roles of this person, with those of their teams.
    #[serde(default)]
    pub address: Option<String>,
}

/// One role of one holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RoleRow {
    /// Who has the role.
    pub holder: RoleHolder,
    /// The role.
    pub role: Role,
    /// Where the role applies.
    pub scope: Scope,
}

/// Replaces the limits of a domain. They bind every caller whose permission does not cover the whole cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetDomainLimits {
    /// The domain.
    pub domain: String,
    /// How many accounts, shared mailboxes and mailing lists may have an address in the domain; absent for no limit.
    pub accounts_max: Option<u32>,
    /// The largest quota of one account, in bytes; absent for no limit.
    pub quota_bytes_max: Option<u64>,
}

/// Lists the domains that have limits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListDomainLimits {
    /// Lists only this domain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
}

/// The limits of one domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainLimitsRow {
    /// The domain.
    pub domain: String,
    /// How many accounts, shared mailboxes and mailing lists have an address in the domain.
    pub accounts: u32,
    /// The limit for that number.
    pub accounts_max: Option<u32>,
    /// The largest quota of one account, in bytes.
    pub quota_bytes_max: Option<u64>,
}
