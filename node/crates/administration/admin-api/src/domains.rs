//! Calls about domains and domain aliases.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists a page of domains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListDomains {
    /// Lists only domains that sort after this one.
    #[serde(default)]
    pub after: Option<String>,
}

/// One domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainRow {
    /// The domain name.
    pub domain: String,
    /// The target domain, if this is an alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alias_of: Option<String>,
    /// The recipient of mail for unknown addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub catch_all: Option<String>,
    /// Whether `ann+anything` reaches `ann`; absent for an alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<bool>,
}

/// Adds a domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddDomain {
    /// The domain name.
    pub domain: String,
    /// The target domain, to add an alias.
    #[serde(default)]
    pub alias_of: Option<String>,
}

/// Removes a domain that has no addresses, or a domain alias.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveDomain {
    /// The domain name.
    pub domain: String,
}
