//! The passkeys of an account.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the passkeys of an account, oldest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListPasskeys {
    /// An address of the account.
    pub address: String,
}

/// One passkey.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PasskeyRow {
    /// Unique within the account.
    pub name: String,
    /// The domain that it was made for. It works for no other.
    pub domain: String,
    /// The time of the registration, in milliseconds since 1970.
    pub created_ms: u64,
    /// The time of the last sign-in, in milliseconds since 1970; absent if there was none.
    pub used_ms: Option<u64>,
}

/// Gives a passkey another name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RenamePasskey {
    /// An address of the account.
    pub address: String,
    /// The present name.
    pub name: String,
    /// The new name.
    pub new_name: String,
}

/// Removes a passkey, and ends the account's sessions. The second factor stays on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemovePasskey {
    /// An address of the account.
    pub address: String,
    /// The name of the passkey.
    pub name: String,
}
