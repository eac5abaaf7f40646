//! The search for accounts and aliases.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::AccountRow;

/// Lists a page of the accounts or aliases that match a text, by domain and then by address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SearchAddresses {
    /// What to list.
    pub kind: AddressKind,
    /// A part of an address, or of a person's name or user name, in any case. Empty for all.
    pub text: String,
    /// The last address of the previous page.
    pub after: Option<String>,
}

/// What an address belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AddressKind {
    /// A person, a shared mailbox or a mailing list.
    Account,
    /// An alias, or the address of a team.
    Alias,
}

/// One result of a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FoundAddress {
    /// The address that matches.
    pub address: String,
    /// Its account; absent for an alias.
    pub account: Option<AccountRow>,
    /// The targets of an alias.
    pub targets: Vec<String>,
}
