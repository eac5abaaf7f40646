//! The changes by which the help desk lets a person log in again.

use cluster_config::admin::Password;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Unanswered;

/// Removes the lock that an administrator has put on an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnlockAccount {
    /// An address of the account.
    pub address: String,
}

/// Sets a generated password, which works only for choosing another one. This ends the account's sessions and revokes its app
/// passwords. The second factor stays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ResetPassword {
    /// An address of the account.
    pub address: String,
}

/// A generated password. It is shown only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TemporaryPassword {
    /// The password.
    pub password: Password,
}

/// Ends an account's web sessions, and its connections to all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SignOut {
    /// An address of the account.
    pub address: String,
}

/// The reply to signing an account out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SignedOut {
    /// How many sessions and connections were ended.
    pub ended: usize,
    /// The nodes on which connections may be left.
    pub unanswered: Vec<Unanswered>,
}
