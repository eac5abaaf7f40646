//! Deleted mail that is kept: listed, brought back, or dropped before its time.

use serde::{Deserialize, Serialize};

use super::Call;

/// Which deleted mail is meant. All conditions have to hold.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeletedFilter {
    /// Mail of this folder and those below it, by the name that it has now or had then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// Mail that was deleted at this time or later, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Mail that was deleted before this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before_ms: Option<u64>,
    /// A part of the From field, in any case.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// A part of the Subject field, in any case.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// Expunged drafts, too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub drafts: bool,
    /// Messages of which another folder has a copy, too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub copies: bool,
    /// The mail goes here instead of into `folder`. Without a `folder`, all folders go below this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// Asks what [`Undelete`] would bring back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListDeleted {
    /// An address of the account.
    pub address: String,
    /// Which mail.
    pub filter: DeletedFilter,
    /// How many messages the reply names, at most [`DELETED_ROWS_MAX`](crate::limits::DELETED_ROWS_MAX).
    pub limit: usize,
}
call!(ListDeleted, "mailbox/deleted", DeletedReport);

/// See [`ListDeleted`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedReport {
    /// For how many days the policy keeps deleted mail.
    pub undelete_days: u32,
    /// All selected messages.
    pub messages: u64,
    /// Their bytes.
    pub bytes: u64,
    /// Where they belong, by name. Of more than [`DELETED_ROWS_MAX`](crate::limits::DELETED_ROWS_MAX) rows the latest are here.
    pub folders: Vec<DeletedFolderRow>,
    /// The messages that were deleted last, in the order of their deletion.
    pub latest: Vec<DeletedRow>,
    /// What matches and is not selected.
    #[serde(flatten)]
    pub left_out: LeftOut,
}

/// What went with a folder, or what was expunged from it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedFolderRow {
    /// The name that it has now, or gets again.
    pub folder: String,
    /// The folder itself was deleted.
    pub is_whole: bool,
    /// Selected messages.
    pub messages: u64,
    /// Their bytes.
    pub bytes: u64,
    /// The first deletion, in milliseconds since 1970.
    pub first_ms: u64,
    /// The last one.
    pub last_ms: u64,
}

/// One deleted message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedRow {
    /// Where it would come back.
    pub folder: String,
    /// When it was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// When it had arrived (INTERNALDATE); negative before 1970.
    pub arrived_ms: i64,
    /// The From field, decoded. Long text is cut.
    pub from: String,
    /// The Subject field, in the same way.
    pub subject: String,
    /// Its bytes.
    pub bytes: u64,
}

/// Mail that matches a filter, and that a selection passes over.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeftOut {
    /// Expunged drafts.
    pub drafts: u64,
    /// The folders in which the account still has copies.
    pub still_there: Vec<StillThereRow>,
}

/// See [`LeftOut::still_there`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StillThereRow {
    /// Its name.
    pub folder: String,
    /// Of how many messages it has a copy.
    pub messages: u64,
}

/// Brings deleted mail back. A repetition doubles nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Undelete {
    /// An address of the account.
    pub address: String,
    /// Which mail.
    pub filter: DeletedFilter,
    /// Also if that takes the account over its quota.
    #[serde(default)]
    pub over_quota: bool,
}
call!(change Undelete, "mailbox/undelete", DeletedChanged);

/// Drops deleted mail for ever, with every kept copy of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForgetDeleted {
    /// An address of the account.
    pub address: String,
    /// Which mail.
    pub filter: DeletedFilter,
}
call!(change ForgetDeleted, "mailbox/forget", DeletedChanged);

/// What one call has done.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedChanged {
    /// Messages that it has brought back or dropped.
    pub messages: u64,
    /// Their bytes.
    pub bytes: u64,
    /// The names of the folders that it has selected.
    pub folders: Vec<String>,
    /// Its time was over: the same call again goes on.
    pub more: bool,
    /// Why it has stopped in the middle.
    pub trouble: Option<String>,
    /// What matches and was not selected.
    #[serde(flatten)]
    pub left_out: LeftOut,
}
