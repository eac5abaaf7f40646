//! Account usage: bytes, messages and mailboxes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Looks an account up by any of its addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindAccount {
    /// Any address of the account.
    pub address: String,
}

/// Gets the usage of some accounts of one group. The reply omits accounts that are not in the group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetUsage {
    /// The mail group.
    pub group: u32,
    /// Ids of the accounts.
    pub accounts: Vec<u64>,
}

/// The usage of one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UsageRow {
    /// Bytes of the account's messages, as the quota counts them.
    pub used_bytes: u64,
    /// Messages in all the account's mailboxes.
    pub messages: u64,
    /// The effective quota, either the account's own or the policy's default; `None` for no limit.
    pub limit_bytes: Option<u64>,
    /// Bytes of deleted messages retained for undelete, which the quota does not count; absent below level 9.
    #[serde(default)]
    pub deleted_bytes: Option<u64>,
    /// The number of those messages.
    #[serde(default)]
    pub deleted_messages: Option<u64>,
    /// Whether the shelves of the account's group are too full for new mail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_space: bool,
}

/// Lists all mailboxes of an account by name, INBOX first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListMailboxes {
    /// An address of the account.
    pub address: String,
}

/// Assigns a special use (RFC 6154) to a mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetSpecialUse {
    /// An address of the account.
    pub address: String,
    /// The use, as in `\Sent`.
    pub special_use: String,
    /// The full name of the mailbox; `None` selects the mailbox automatically by its name.
    pub mailbox: Option<String>,
}

/// One mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MailboxRow {
    /// The mailbox's id in the account.
    pub mailbox: u64,
    /// The mailbox's full name, with `/` between levels.
    pub name: String,
    /// The mailbox's first special use (RFC 6154), as in `\Sent`.
    pub special_use: Option<String>,
    /// All special uses of the mailbox. Absent from an older node.
    #[serde(default)]
    pub special_uses: Vec<String>,
    /// The number of messages in the mailbox.
    pub messages: u32,
    /// Messages without `\Seen`.
    pub unseen: u32,
    /// Messages with `\Deleted`. They count for the quota until they are expunged.
    pub deleted: u32,
    /// The total size of the mailbox's messages, in bytes.
    pub bytes: u64,
    /// Whether the account subscribes to the mailbox. Many mail clients hide unsubscribed mailboxes.
    pub is_subscribed: bool,
    /// When the mailbox expires, in milliseconds since 1970, if a restore created it as a separate folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
}
