//! Removed accounts whose mail is still retained. Such an account can be restored, or erased early.

use serde::{Deserialize, Serialize};

use crate::Password;

/// Removes an account. Its mail is retained for `removed_mail_days` of the cluster file, and then erased.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveAccount {
    /// Any address of the account.
    pub address: String,
}

/// Lists a page of removed accounts that still have mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListRemoved {
    /// Lists only accounts with higher ids.
    #[serde(default)]
    pub after: Option<u64>,
}

/// One removed account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemovedRow {
    /// The account's id.
    pub account: u64,
    /// The account's former addresses, which may have been reassigned.
    pub addresses: Vec<String>,
    /// When the account was removed, in milliseconds since 1970.
    pub removed_ms: u64,
    /// Until when the account can be restored, in milliseconds since 1970; `None` while its mail is being erased.
    pub kept_until_ms: Option<u64>,
    /// Whether the account was a mailing list.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_list: bool,
}

/// Restores a removed account, with its addresses and its mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoreAccount {
    /// The account's id.
    pub account: u64,
    /// A new password; the old password was discarded. It is ignored for a mailing list.
    pub password: Password,
}

/// Erases the mail of a removed account now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EraseAccount {
    /// The account's id.
    pub account: u64,
}
