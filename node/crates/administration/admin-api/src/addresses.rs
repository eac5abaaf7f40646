//! The addresses of an account. Each address can be used to receive mail, send mail and log in.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Adds an address to an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddAddress {
    /// An existing address of the account.
    pub account: String,
    /// The new address.
    pub address: String,
}

/// Removes an address from its account, unless it is the account's only address. If the primary address is removed, the next
/// address becomes the primary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveAddress {
    /// The address.
    pub address: String,
}
