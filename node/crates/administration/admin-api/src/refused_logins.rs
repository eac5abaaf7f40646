//! Logins that a node has refused because of wrong passwords. Each node counts its own, and forgets them when it restarts.

use std::net::IpAddr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the clients whose logins to an account the called node has refused within a day, and since the password was set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListRefusedLogins {
    /// An address of the account.
    pub address: String,
}

/// The refused logins of one client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RefusedLoginRow {
    /// The client's address.
    pub client: IpAddr,
    /// How many logins were refused.
    pub count: u32,
    /// The time of the last one, in milliseconds since 1970.
    pub last_ms: u64,
    /// Whether the node refuses even the right password from this client.
    pub is_blocked: bool,
}

/// Lifts the called node's block of a client that has sent too many wrong passwords for an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnblockLogins {
    /// An address of the account.
    pub address: String,
    /// The client's address.
    pub client: IpAddr,
}

/// The reply to [`UnblockLogins`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unblocked {
    /// Whether the client was blocked.
    pub was_blocked: bool,
}
