//! App passwords, and the accounts that lack keys for SCRAM.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::AccountRow;

/// Lists the app passwords of an account, oldest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListAppPasswords {
    /// An address of the account.
    pub address: String,
}

/// One app password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AppPasswordRow {
    /// The name that the owner gave the app password.
    pub name: String,
    /// Creation time, in milliseconds since 1970.
    pub made_ms: u64,
    /// The time of the first login on the last day on which the app password was used, in milliseconds since 1970; absent if it
    /// was never used.
    pub used_ms: Option<u64>,
    /// What it opens: `mail`, `contacts`, `calendars` or `ldap`.
    #[serde(default = "mail_only")]
    pub scopes: Vec<String>,
    /// The last day on which it works, in the cluster's time zone, such as `2027-03-31`.
    #[serde(default)]
    pub end_date: Option<String>,
}

/// The scopes of every app password that an older node lists.
fn mail_only() -> Vec<String> {
    vec!["mail".to_owned()]
}

/// Revokes app passwords, which ends their sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RevokeAppPasswords {
    /// An address of the account.
    pub address: String,
    /// The name of the app password to revoke; absent to revoke all.
    pub name: Option<String>,
}

/// Removes the second factor of an account, whose owner has lost it, with all passkeys. Needs level 16.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveSecondFactor {
    /// An address of the account.
    pub address: String,
}

/// Frees an account from its OpenID Connect subjects, and ends its sessions. Needs level 23.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ResetOpenidSubjects {
    /// An address of the account.
    pub address: String,
}

/// Scans one page of accounts for passwords without SCRAM keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListWithoutScram {
    /// [`WithoutScramPage::next`] of the previous page.
    pub after: Option<u64>,
}

/// The reply to [`ListWithoutScram`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WithoutScramPage {
    /// The accounts of this page that lack keys; may be empty.
    pub rows: Vec<AccountRow>,
    /// The id of the account after which the next page begins; absent after the last page.
    pub next: Option<u64>,
}
