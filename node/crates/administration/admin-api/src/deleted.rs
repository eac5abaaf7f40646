//! Calls that list, restore or purge retained deleted mail.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::RemainingCopiesRow;

/// Selects deleted mail. All conditions must match.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct DeletedFilter {
    /// Mail of this folder and its subfolders, by current or former name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// Mail that was deleted at this time or later, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Mail that was deleted before this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before_ms: Option<u64>,
    /// A case-insensitive substring of the From field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// A case-insensitive substring of the Subject field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// Includes expunged drafts.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub drafts: bool,
    /// Includes messages that have a copy in another folder.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub copies: bool,
    /// The folder to restore into, instead of `folder`. Without a `folder`, all folders are restored below this folder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// Lists the mail that [`Undelete`] would restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListDeleted {
    /// An address of the account.
    pub address: String,
    /// The selection.
    pub filter: DeletedFilter,
    /// How many messages the reply lists, at most [`DELETED_ROWS_MAX`](cluster_config::limits::DELETED_ROWS_MAX).
    pub limit: usize,
}

/// The reply to [`ListDeleted`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedReport {
    /// The policy's retention period for deleted mail, in days.
    pub undelete_days: u32,
    /// The number of all selected messages.
    pub messages: u64,
    /// The total size of the selected messages, in bytes.
    pub bytes: u64,
    /// The folders of the selected messages, sorted by name. Limited to the latest
    /// [`DELETED_ROWS_MAX`](cluster_config::limits::DELETED_ROWS_MAX) rows.
    pub folders: Vec<DeletedFolderRow>,
    /// The messages that were deleted last, in the order of their deletion.
    pub latest: Vec<DeletedRow>,
    /// Mail that matches but is not selected.
    #[serde(flatten)]
    pub left_out: ExcludedMail,
}

/// Mail that was deleted together with a folder, or expunged from that folder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedFolderRow {
    /// The folder's current name, or the name that it will be restored under.
    pub folder: String,
    /// Whether the folder itself was deleted.
    pub is_whole: bool,
    /// Selected messages.
    pub messages: u64,
    /// The total size of the selected messages, in bytes.
    pub bytes: u64,
    /// The first deletion, in milliseconds since 1970.
    pub first_ms: u64,
    /// The last deletion, in milliseconds since 1970.
    pub last_ms: u64,
}

/// One deleted message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedRow {
    /// The folder that the message would be restored to.
    pub folder: String,
    /// When the message was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// The address of the person who deleted it, if that was not the owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_by: Option<String>,
    /// When the message arrived (INTERNALDATE); negative before 1970.
    pub arrived_ms: i64,
    /// The From field, decoded. Long text is truncated.
    pub from: String,
    /// The Subject field, decoded and truncated likewise.
    pub subject: String,
    /// The size of the message, in bytes.
    pub bytes: u64,
}

/// Mail that matches a filter but is excluded from the selection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExcludedMail {
    /// Expunged drafts.
    pub drafts: u64,
    /// The folders in which the account still has copies.
    pub still_there: Vec<RemainingCopiesRow>,
}

/// Restores deleted mail. Repeating the call creates no duplicates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Undelete {
    /// An address of the account.
    pub address: String,
    /// The selection.
    pub filter: DeletedFilter,
    /// Restores the mail even if the account then exceeds its quota.
    #[serde(default)]
    pub over_quota: bool,
}

/// Permanently purges deleted mail, including every retained copy of that mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ForgetDeleted {
    /// An address of the account.
    pub address: String,
    /// The selection.
    pub filter: DeletedFilter,
}

/// The result of one [`Undelete`] or [`ForgetDeleted`] call.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedMailOutcome {
    /// Messages restored or purged.
    pub messages: u64,
    /// The total size of those messages, in bytes.
    pub bytes: u64,
    /// The names of the folders that the call has selected.
    pub folders: Vec<String>,
    /// Whether the call reached its time limit. If so, repeat the call to continue.
    pub more: bool,
    /// The error that interrupted the call.
    pub trouble: Option<String>,
    /// Mail that matches but was not selected.
    #[serde(flatten)]
    pub left_out: ExcludedMail,
}
