//! The moves of accounts between mail groups. All calls can be repeated. A call names at most
//! [`cluster_config::limits::ACCOUNT_MOVES_PER_CALL`] addresses.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Requests moves. The reply has one item for each address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartAccountMoves {
    /// Where the accounts go. The journal sorts the fields by name and cuts a long line, so this one has to come first.
    #[serde(rename = "destination")]
    pub target: MoveTarget,
    /// Whether a superseded copy in the target may be deleted. If not, such a move is refused.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub discards_superseded: bool,
    /// Any address of each account or mailing list.
    #[serde(rename = "for")]
    pub addresses: Vec<String>,
}

/// Where accounts go.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MoveTarget {
    /// This mail group.
    Group(u32),
    /// Any group that is bound to this class.
    Class(String),
}

/// The reply to [`StartAccountMoves`] for one account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MoveStart {
    /// The move is recorded. The groups are equal if the account is where it should be.
    Accepted {
        /// The source.
        from_group: u32,
        /// The target.
        to_group: u32,
    },
    /// An earlier move has to end first, which it does by itself.
    Busy,
    /// The account cannot move, for this reason.
    Refused(String),
}

/// Stops moves that have not switched, and dismisses those that have failed. [`GetAccountMoves`] shows whether it was in time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StopAccountMoves {
    /// Any address of each account or mailing list.
    pub addresses: Vec<String>,
}

/// Gets the state of accounts. The reply has one item for each address: `None` if no account has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetAccountMoves {
    /// Any address of each account or mailing list.
    pub addresses: Vec<String>,
}

/// Lists a page of the moves that have not ended, or have failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListAccountMoves {
    /// Lists only accounts with higher ids.
    pub after: Option<u64>,
}

/// Lists the copies that a group keeps since a restore or recovery, with changes that the live account lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListSupersededCopies {
    /// The group.
    pub group: u32,
}

/// One such copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SupersededCopyRow {
    /// The account's id.
    pub account: u64,
    /// Its primary address; absent if it has been removed.
    pub address: Option<String>,
    /// The group that keeps the copy.
    pub group: u32,
}

/// The route that reads such a copy. A body is the group in four big-endian bytes, and then a request of a transfer.
pub const SUPERSEDED_TRANSFER_PATH: &str = "/v1/mail/superseded";

/// An account and its move. Without a move, both groups are the account's group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountMoveRow {
    /// The account's id.
    pub account: u64,
    /// Its primary address; absent if it has been removed.
    pub address: Option<String>,
    /// The source.
    pub from_group: u32,
    /// The target.
    pub to_group: u32,
    /// How far the move is.
    pub state: AccountMoveState,
    /// The figures of the copy, while it runs.
    pub progress: Option<CopyProgress>,
    /// Why the move has failed.
    pub error: Option<String>,
    /// A group that did not answer. The move may be further than `state` says.
    pub unanswered_group: Option<u32>,
}

/// How far a move is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AccountMoveState {
    /// There is no move, and the account's group serves it.
    #[default]
    Settled,
    /// There is no move, but the account's group is not known to serve it.
    Unavailable,
    /// The copy has not begun.
    Waiting,
    /// The source serves the account, and the target gets a copy.
    Copying,
    /// The source has given the account up, and the target does not serve it yet.
    Switching,
    /// The target serves the account. The source keeps its copy until the backup and any standby site have the new one.
    WaitingForBackup,
    /// The target serves the account, and the source deletes its copy.
    DeletingOldCopy,
    /// A stop is recorded, but the source may still give the account up.
    Stopping,
    /// The account stays in the source, and the target deletes its partial copy.
    Stopped,
    /// An error has ended the move, and the account is in the source.
    Failed,
}

/// The figures of a copy. The totals are estimates: they include deleted mail, and count a body once for each of its messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CopyProgress {
    /// The bytes that the target has.
    pub copied_bytes: u64,
    /// The bytes of the account.
    pub bytes: u64,
    /// The messages that the target has.
    pub copied_messages: u64,
    /// The messages of the account.
    pub messages: u64,
}
