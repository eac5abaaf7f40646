//! Send-as rights, and the accounts that send as other addresses without such a right.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Grants or revokes a send-as right.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetSendAs {
    /// An address of the account.
    pub account: String,
    /// An address, or `@` and a domain.
    pub from: String,
    /// Whether the account may send as `from`.
    pub allowed: bool,
}

/// Lists all send-as rights.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListSendAs {}

/// One right.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SendAsRow {
    /// The first address of the account.
    pub address: String,
    /// As in [`SetSendAs`].
    pub from: String,
}

/// Lists the From fields that accounts have submitted and still have no right to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListForeignFrom {}

/// One row of [`ListForeignFrom`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ForeignFromRow {
    /// The first address of the account.
    pub address: String,
    /// The address in the From field, or the text of the field if it contains no address.
    pub from: String,
    /// The IP address of the client.
    pub peer: String,
    /// When the field was seen, in milliseconds since 1970; updated at most once a day.
    pub seen_ms: u64,
}
