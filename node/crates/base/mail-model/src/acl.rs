//! The access control lists of other servers, and the grants that an import makes of them. Both name people and groups by text,
//! which only a node can resolve.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Rights;

/// Whom an entry is for. Dovecot lets each kind replace the kinds before it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AclIdentifier {
    /// Everybody.
    Anyone,
    /// Everybody who has logged in.
    Authenticated,
    /// The members of a group.
    Group(String),
    /// The owner of the folder.
    Owner,
    /// One user, by login name.
    User(String),
    /// The members of a group, whatever their own entries say.
    GroupOverride(String),
}

/// Where an entry stands. Dovecot lets each place replace the places before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AclScope {
    /// At the top of the namespace, for those whom no other entry matches.
    Default,
    /// In the folder's own list.
    Folder,
    /// In the server's global file.
    Global,
}

/// One entry of an access control list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AclEntry {
    /// Where it stands.
    pub scope: AclScope,
    /// Whom it is for.
    pub identifier: AclIdentifier,
    /// Whether it takes the rights away.
    pub is_negative: bool,
    /// The rights that exist here.
    pub rights: Rights,
    /// The letters or names of the others, apart from `p`, which delivery does not need here.
    pub unsupported: Vec<String>,
}

/// A grantee, by its name on the old server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum AclGrantee {
    /// Everybody who can log in.
    Everyone,
    /// The team of this name.
    Group(String),
    /// An address, or a login name without a domain.
    User(String),
}

impl fmt::Display for AclGrantee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Everyone => f.write_str("everyone"),
            Self::Group(name) => write!(f, "the group {name:?}"),
            Self::User(name) => write!(f, "the user {name:?}"),
        }
    }
}

/// The rights of one grantee.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NamedGrant {
    /// Who has them.
    pub grantee: AclGrantee,
    /// The rights.
    pub rights: Rights,
}

/// All grants of one folder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FolderGrants {
    /// The folder's name here.
    pub folder: String,
    /// Empty if the folder is not shared.
    pub grants: Vec<NamedGrant>,
    /// Whether it had mail before the import, which these grantees could not read. It then gets no new grantee.
    #[serde(default)]
    pub has_other_mail: bool,
}

/// What an import of rights has done.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportedRights {
    /// The grants that were set, changed or removed. A dry run counts those that would be.
    pub changed: u64,
    /// What was left as it is here, and why.
    pub notes: Vec<String>,
    /// The rights that cannot be given, and why.
    pub missing: Vec<String>,
}
