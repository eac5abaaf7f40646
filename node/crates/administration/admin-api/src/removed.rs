//! Removed accounts whose mail is still retained. Such an account can be restored, or erased early.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Password;

/// Removes an account. Its mail is retained for `removed_mail_days` of the cluster file, and then erased.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveAccount {
    /// Any address of the account.
    pub address: String,
}

/// Finds out what [`RemoveAccount`] would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreviewRemove(pub RemoveAccount);

/// Lists a page of removed accounts that still have mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListRemoved {
    /// Lists only accounts with higher ids.
    #[serde(default)]
    pub after: Option<u64>,
}

/// Finds the one removed account that can still be restored, and that has this number or had this address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindRemoved {
    /// The account's number, or a former address.
    pub account: String,
}

impl FindRemoved {
    /// Selects the reply among all removed accounts. For a node that lacks this call, the tool does that.
    ///
    /// # Errors
    /// The message for the administrator, if no account matches or several do.
    pub fn select(&self, mut rows: Vec<RemovedRow>) -> Result<RemovedRow, String> {
        let account = &self.account;
        let hint = "holdfast account list --removed lists them";
        rows.retain(|row| {
            let had_address = row
                .addresses
                .iter()
                .any(|address| address.eq_ignore_ascii_case(account));
            row.kept_until_ms.is_some() && (had_address || row.account.to_string() == *account)
        });
        match rows.len() {
            0 => Err(format!(
                "there is no removed account {account} whose mail is kept; {hint}"
            )),
            1 => Ok(rows.remove(0)),
            count => Err(format!(
                "{count} removed accounts had the address {account}; name one by its number: {hint}"
            )),
        }
    }
}

/// One removed account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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
    /// Whether it was a shared account.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_shared: bool,
}

/// Restores a removed account, with its addresses and its mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestoreAccount {
    /// The account's id.
    pub account: u64,
    /// A new password; the old password was discarded. It is ignored for a mailing list and a shared account.
    pub password: Password,
}

/// Erases the mail of a removed account now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EraseAccount {
    /// The account's id.
    pub account: u64,
}
