//! Whether what is stored agrees with itself, and what is done where most of it is lost.

use serde::{Deserialize, Serialize};

use super::Call;

/// Checks whether what is stored of an account agrees with itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckAccount {
    /// An address of it.
    pub address: String,
}
call!(CheckAccount, "check", CheckRow);

/// See [`CheckAccount`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckRow {
    /// Its id.
    pub account: u64,
    /// Mailboxes looked at.
    pub mailboxes: u32,
    /// Messages looked at.
    pub messages: u64,
    /// What is wrong, in words; empty when all is well.
    pub findings: Vec<String>,
}

/// Reads the next messages of an account, some megabytes of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckMail {
    /// An address of it.
    pub address: String,
    /// The `next` of the answer before; zeros at first.
    pub from: (u64, u32),
}
call!(CheckMail, "check/mail", MailCheckRow);

/// See [`CheckMail`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailCheckRow {
    /// One for each message that cannot be read, in words.
    pub findings: Vec<String>,
    /// Where to go on, unless these were the last.
    pub next: Option<(u64, u32)>,
}

/// Checks whether the bodies of a mail group agree with the messages that refer to them, of all accounts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckGroup {
    /// Which group.
    pub group: u32,
}
call!(CheckGroup, "check/group", GroupCheckRow);

/// See [`CheckGroup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupCheckRow {
    /// The group.
    pub group: u32,
    /// Bodies looked at.
    pub bodies: u64,
    /// What refers to them.
    pub references: u64,
    /// What is wrong, in words; empty when all is well.
    pub findings: Vec<String>,
}

/// Compares what all replicas of a group hold, at one entry of its log. The node that leads the group can.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompareGroup {
    /// Which group.
    pub group: u32,
}
call!(CompareGroup, "check/copies", CopiesRow);

/// See [`CompareGroup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopiesRow {
    /// Replicas that answered.
    pub copies: u64,
    /// All that the group has.
    pub copies_of: u64,
    /// What is wrong, in words; empty when all that answered are alike.
    pub findings: Vec<String>,
}

/// Has a group that has lost most of its replicas for good go on from what this node has of it, or only says what that would
/// cost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoverGroup {
    /// Which group.
    pub group: u32,
    /// Whether to do it: an administrator knows what may be lost.
    pub accept_data_loss: bool,
}
call!(change RecoverGroup, "group/recover", GroupLeft);

/// What is left of a group. See [`RecoverGroup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupLeft {
    /// The group.
    pub group: u32,
    /// The shelf of the replica that it goes on from, as `node/shelf`.
    pub from: String,
    /// When that replica was last written to, in milliseconds since 1970: what was acknowledged later is lost.
    pub written_ms: u64,
    /// What that replica lacks besides, as far as its shelf knows: it had lost something that it had acknowledged, or may have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lacks: Option<String>,
    /// Shelves of the replicas that are given up for ever.
    pub given_up: Vec<String>,
}
