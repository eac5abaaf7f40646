//! What accounts hold: bytes, messages and mailboxes.

use serde::{Deserialize, Serialize};

use super::{AccountRow, Call, Done};

/// Looks an account up by any of its addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindAccount {
    /// An address of it.
    pub address: String,
}
call!(FindAccount, "account/find", AccountRow);

/// Asks what some accounts of one group hold. The reply leaves out those that the group does not have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetUsage {
    /// The mail group.
    pub group: u32,
    /// Ids of the accounts.
    pub accounts: Vec<u64>,
}
call!(GetUsage, "account/usage", Vec<(u64, UsageRow)>);

/// What one account holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UsageRow {
    /// Bytes of its messages, as the quota counts them.
    pub used_bytes: u64,
    /// Messages in all its mailboxes.
    pub messages: u64,
    /// The quota in force, its own or the policy's; `None` for no limit.
    pub limit_bytes: Option<u64>,
    /// Bytes of the deleted messages that undelete keeps, apart from the quota; absent below level 9.
    #[serde(default)]
    pub deleted_bytes: Option<u64>,
    /// How many messages that are.
    #[serde(default)]
    pub deleted_messages: Option<u64>,
}

/// All mailboxes of an account by name, INBOX first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListMailboxes {
    /// An address of the account.
    pub address: String,
}
call!(ListMailboxes, "mailbox/list", Vec<MailboxRow>);

/// Chooses the mailbox of a special use (RFC 6154).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChooseUse {
    /// An address of the account.
    pub address: String,
    /// The use, as in `\Sent`.
    pub special_use: String,
    /// The whole name of the mailbox; `None` lets the names decide.
    pub mailbox: Option<String>,
}
call!(change ChooseUse, "mailbox/use", Done);

/// One mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailboxRow {
    /// Its id in the account.
    pub mailbox: u64,
    /// Its whole name, with `/` between levels.
    pub name: String,
    /// Its first special use (RFC 6154), as in `\Sent`.
    pub special_use: Option<String>,
    /// All its special uses. Older nodes leave this out.
    #[serde(default)]
    pub special_uses: Vec<String>,
    /// Messages in it.
    pub messages: u32,
    /// Messages without `\Seen`.
    pub unseen: u32,
    /// Messages with `\Deleted`. They count for the quota until they are expunged.
    pub deleted: u32,
    /// Bytes of its messages.
    pub bytes: u64,
    /// Whether the account subscribes to it. Many mail programs hide the others.
    pub is_subscribed: bool,
    /// When it goes by itself, in milliseconds since 1970, if a restore has put it beside the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
}
