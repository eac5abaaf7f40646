//! Calls about aliases and catch-all addresses.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists a page of aliases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListAliases {
    /// Lists only aliases that sort after this one.
    #[serde(default)]
    pub after: Option<String>,
}

/// Gets the targets of one alias, if it exists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindAlias {
    /// The alias address.
    pub address: String,
}

/// One alias.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AliasRow {
    /// The alias address.
    pub address: String,
    /// The addresses that the alias expands to.
    pub targets: Vec<String>,
}

/// Creates an alias, or adds targets to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddAlias {
    /// The alias address.
    pub address: String,
    /// The targets to add.
    pub targets: Vec<String>,
}

/// Removes targets from an alias. Removes the alias itself if no target remains, or if `targets` is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveAlias {
    /// The alias.
    pub address: String,
    /// The targets to remove.
    #[serde(default)]
    pub targets: Vec<String>,
}

/// Sets the recipient of mail for a domain's unknown addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetCatchAll {
    /// The domain.
    pub domain: String,
    /// An address; if absent, such mail is rejected.
    #[serde(default)]
    pub target: Option<String>,
}
