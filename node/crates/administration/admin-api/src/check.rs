//! Consistency checks, and recovery of a group that has lost its quorum.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Checks the stored data of an account for consistency.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckAccount {
    /// Any address of the account.
    pub address: String,
}

/// The reply to [`CheckAccount`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckRow {
    /// The account's id.
    pub account: u64,
    /// Mailboxes checked.
    pub mailboxes: u32,
    /// Messages checked.
    pub messages: u64,
    /// Descriptions of the problems found, if any.
    pub findings: Vec<String>,
}

/// Reads the next few megabytes of an account's messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckMail {
    /// Any address of the account.
    pub address: String,
    /// The cursor: `next` of the previous reply, or zeros in the first call.
    pub from: (u64, u32),
    /// Reads what the account retains outside its mailboxes instead: `next_retained` of the previous reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retained: Option<Vec<u8>>,
}

/// The reply to [`CheckMail`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MailCheckRow {
    /// One description for each unreadable message.
    pub findings: Vec<String>,
    /// The cursor for the next call; absent after the last messages.
    pub next: Option<(u64, u32)>,
    /// The cursor for the next call once `next` is absent. Releases before 0.23.0 have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_retained: Option<Vec<u8>>,
}

/// Checks that the bodies in a mail group are consistent with the messages of all accounts that refer to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckGroup {
    /// The group.
    pub group: u32,
}

/// The reply to [`CheckGroup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GroupCheckRow {
    /// The group.
    pub group: u32,
    /// Bodies checked.
    pub bodies: u64,
    /// References to those bodies.
    pub references: u64,
    /// Descriptions of the problems found, if any.
    pub findings: Vec<String>,
}

/// Compares the state of all replicas of a group at one log entry. Must be sent to the node that leads the group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CompareGroup {
    /// The group.
    pub group: u32,
}

/// The reply to [`CompareGroup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CopiesRow {
    /// Replicas that answered.
    pub copies: u64,
    /// Total replicas of the group.
    pub copies_of: u64,
    /// Descriptions of the problems found; empty if all replicas that answered are identical.
    pub findings: Vec<String>,
}

/// Recovers a group that has permanently lost its quorum, from this node's replica, or from a more complete retired replica on any
/// node. Without `accept_data_loss`, only reports what the recovery would lose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RecoverGroup {
    /// The group.
    pub group: u32,
    /// Whether to perform the recovery: the administrator accepts the possible data loss.
    pub accept_data_loss: bool,
    /// Whether a mail group of which no copy answers starts again without any mail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_empty: bool,
    /// Whether the node replies before a long copy has ended. The caller then repeats the call at the node in `copying`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reports_progress: bool,
}

/// The reply to [`RecoverGroup`]: the surviving state of the group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GroupRecoveryReport {
    /// The group.
    pub group: u32,
    /// The shelf of the replica that the group is recovered from, as `node/shelf`, or `backup`. Empty if the group starts without mail.
    pub from: String,
    /// The last write to that replica, in milliseconds since 1970. Changes acknowledged later are lost.
    pub written_ms: u64,
    /// Other acknowledged data that the replica has lost or may have lost, as far as its shelf knows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lacks: Option<String>,
    /// Shelves of the replicas that are permanently abandoned.
    pub given_up: Vec<String>,
    /// The shelf that gets a new replica, unless the group continues on the replica in `from`. Its outgoing mail is then held.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// The pieces of messages that were damaged in every copy.
    #[serde(default)]
    pub lost_pieces: u64,
    /// Where a more complete copy may be, one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alternatives: Vec<String>,
    /// After the recovery: the deleted data and the ended access that may be back, one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub to_review: Vec<String>,
    /// Whether `to_review` has a command that has to be repeated, or something that could not be checked.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_attention: bool,
    /// Present while the copy runs: the node that copies, and the bytes so far.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copying: Option<(String, u64)>,
}

/// Makes a mail group that runs agree with the directory, as it may not after a recovery. It erases the accounts again that were
/// erased, and gives each account that the group lacks empty mailboxes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReconcileGroups {
    /// The groups.
    pub groups: Vec<u32>,
}

/// The reply to [`ReconcileGroups`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReconciledGroups {
    /// The addresses of the accounts that got empty mailboxes.
    pub created: Vec<String>,
    /// The number of accounts that were erased again.
    pub erased: u64,
    /// What is left to do, one sentence each.
    pub troubles: Vec<String>,
}
