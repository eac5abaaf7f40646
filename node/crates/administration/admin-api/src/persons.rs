//! Persons, login restrictions, moved addresses, and the import of accounts.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{Password, PosixDetails, PosixFields};

/// The part of [`AccountRow`](crate::AccountRow) that an older node does not send.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct AccountDetails {
    /// The owner's full name.
    pub name: Option<String>,
    /// The owner's given name.
    pub given_name: Option<String>,
    /// The owner's surname.
    pub surname: Option<String>,
    /// The owner's user name.
    pub uid: Option<String>,
    /// The owner's permanent identifier.
    pub uuid: Option<String>,
    /// Whether an administrator has blocked logins.
    pub is_locked: bool,
    /// The last day on which the account can log in, in the cluster's time zone, such as `2026-03-31`.
    pub end_date: Option<String>,
    /// Whether that day has passed.
    pub is_expired: bool,
    /// Whether the account has no password.
    pub lacks_password: bool,
    /// Whether the password works only for setting a new one.
    pub must_change_password: bool,
    /// The last login, in milliseconds since 1970. It is updated at most once an hour.
    pub last_login_ms: Option<u64>,
    /// The owner's telephone number. This and the following fields need level 15.
    pub phone: Option<String>,
    /// The owner's room.
    pub room: Option<String>,
    /// The owner's department.
    pub department: Option<String>,
    /// Whether address books leave the owner out.
    pub is_hidden: bool,
    /// The uid in the owner's DN, if it is not the current one.
    pub first_uid: Option<String>,
    /// Whether the owner has set up a second factor. This and the following fields need level 16.
    pub has_second_factor: bool,
    /// The owner's DN at the directory server that the account is copied from.
    pub source_dn: Option<String>,
    /// The owner's state there: `active`, `blocked`, `removed`, or `suspended` while a removal is held.
    pub source_status: Option<String>,
    /// Whether the account is a mailing list, and has no owner who logs in.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_list: bool,
    /// Whether it is a shared account, which people open with their own passwords. Needs level 25.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_shared: bool,
    /// The owner's POSIX attributes. This and the following fields need level 24.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub posix: Option<PosixDetails>,
    /// Whether the owner is excluded from automatic numbers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_posix_removed: bool,
    /// The owner's SSH keys, as lines of `authorized_keys`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ssh_keys: Vec<String>,
}

/// Changes to [`AccountDetails`]. An absent field leaves its value unchanged. An empty text clears a name or the end date.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[allow(missing_docs, reason = "the fields are those of AccountDetails")]
pub struct AccountSettings {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub given_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub surname: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uid: Option<String>,
    /// Refused if the person has another UUID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uuid: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_locked: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end_date: Option<String>,
    /// [`AccountDetails::must_change_password`]. An import applies it only to a password that it sets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub must_change: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub department: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_hidden: Option<bool>,
    #[serde(default, skip_serializing_if = "PosixFields::is_empty")]
    pub posix: PosixFields,
}

impl AccountSettings {
    /// These settings without those that need level 15.
    #[must_use]
    pub fn without_contact_details(&self) -> Self {
        Self {
            phone: None,
            room: None,
            department: None,
            is_hidden: None,
            ..self.clone()
        }
    }
}

/// Changes the settings of an account atomically.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeAccount {
    /// Any address of the account.
    pub address: String,
    /// The changes.
    pub settings: AccountSettings,
}

/// Creates or updates accounts. The reply has one result for each row. The call can be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportAccounts {
    /// At most [`IMPORT_ROWS_PER_CALL`](cluster_config::limits::IMPORT_ROWS_PER_CALL).
    pub rows: Vec<ImportRow>,
}

/// Finds out what [`ImportAccounts`] would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckImport {
    /// As in [`ImportAccounts`].
    pub rows: Vec<ImportRow>,
}

/// The wanted state of one account. An absent field leaves its value unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportRow {
    /// The first address of the account.
    pub address: String,
    /// The owner and the login restrictions.
    pub settings: AccountSettings,
    /// Used only if the account has no password.
    pub password: Option<Password>,
    /// The hash that another system has of the password. Used like `password`. Needs level 13.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_hash: Option<Password>,
    /// The account's quota.
    pub quota: Option<QuotaSetting>,
    /// Further addresses. An import never removes one.
    pub aliases: Vec<String>,
    /// The account's forwarding.
    pub forwarding: Option<Forwarding>,
    /// Whether logins and delivery are blocked.
    pub is_disabled: Option<bool>,
}

/// The quota of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QuotaSetting {
    /// 0 for no limit; absent for the policy's default.
    pub bytes: Option<u64>,
}

/// The forwarding of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Forwarding {
    /// Addresses; none turns forwarding off.
    pub targets: Vec<String>,
    /// Whether the account keeps a copy. If absent, an existing forwarding keeps its setting, and a new one keeps a copy.
    pub keeps_copy: Option<bool>,
}

/// What the import of one row changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportPlan {
    /// Whether the account is created.
    pub is_new: bool,
    /// Whether the account had a password before.
    pub had_password: bool,
    /// The names of the values that change.
    pub changes: Vec<String>,
    /// Local forwarding targets that do not exist yet. The forwarding cannot be set before they do.
    pub missing_targets: Vec<String>,
    /// Whether the row changes details of a person from the LDAP source. The next copy overwrites those that it copies.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub changes_copied_person: bool,
    /// Whether the account's mail group has its mailboxes. Only a check tells, for an existing account whose group answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_mailboxes: Option<bool>,
}

/// Sets or clears the address that senders are told when mail to an old address is refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetMoved {
    /// The old address.
    pub address: String,
    /// The new address; absent to clear the entry.
    pub moved_to: Option<String>,
}

/// Lists a page of moved addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListMoved {
    /// Lists only addresses that sort after this one.
    pub after: Option<String>,
}

/// One moved address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MovedRow {
    /// The old address.
    pub address: String,
    /// The new address.
    pub moved_to: String,
}
